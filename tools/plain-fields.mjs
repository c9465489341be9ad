// Gives the classes of the checker's engine a form that V8 runs faster. `plain-fields.d.mts` describes the function.
//
// A field that is declared without a value first holds `undefined`. So V8 knows nothing of its type, and checks that at each read. A
// private field has to be declared, so it becomes an ordinary one: `#size` is `$size`.
import { getLineInfo, parse } from "acorn";

export function withPlainFields(script) {
  const nodes = nodesIn(parse(script, { ecmaVersion: "latest" }));
  const variables = new Map(
    nodes.filter(({ type }) => type === "VariableDeclarator").map(({ init, id }) => [init, id]),
  );
  const namesOf = (node) => [node.id, variables.get(node)].flatMap((id) => id?.name ?? []);
  const classes = nodes.filter(isClass);
  const names = new Set(classes.flatMap(namesOf));
  const unfit = nodes.find((node) => isUnfit(node, names));
  if (unfit !== undefined) {
    const { line } = getLineInfo(script, unfit.start);
    throw new Error(`Line ${line} of the script can't get plain fields: see \`isUnfit\` in tools/plain-fields.mjs.`);
  }
  const parents = new Set(classes.flatMap(({ superClass }) => superClass?.name ?? []));
  // A class and its parent may have private fields of the same name.
  const isParent = (node) => namesOf(node).some((name) => parents.has(name));
  const characters = script.split("");
  for (const node of classes) if (!isParent(node)) change(node, characters);
  return characters.join("");
}

/** Changes a class in the characters of its script. */
function change({ body, superClass }, characters) {
  for (const { start } of nodesIn(body).filter(isPrivateName)) {
    // Without spaces, a private name may follow a word, as in `get#size`.
    characters[start] = /\w/.test(characters[start - 1]) ? " $" : "$";
  }
  for (const { type, key, value, start, end } of body.body) {
    if (type !== "PropertyDefinition" || value !== null) continue;
    // A public field may hide a getter of the parent.
    if (superClass !== null && !isPrivateName(key)) continue;
    // Spaces take its place, so that the source map stays right.
    for (let at = start; at < end; at++) if (characters[at] !== "\n") characters[at] = " ";
  }
}

/** Whether a node could mean something else afterwards. @param classes the names of the script's own classes */
function isUnfit(node, classes) {
  if (node.type === "MemberExpression") return !node.computed && node.property.name.startsWith("$");
  if (node.type === "BinaryExpression") return isPrivateName(node.left);
  if (!isClass(node)) return false;
  const parent = node.superClass?.name ?? "";
  const hasUnknownParent = node.superClass !== null && !classes.has(parent) && !(parent in globalThis);
  return hasUnknownParent || nodesIn(node.body).some(isClass);
}

const isClass = ({ type }) => type === "ClassExpression" || type === "ClassDeclaration";

const isPrivateName = ({ type }) => type === "PrivateIdentifier";

/** A node of the syntax tree, and all below it. */
function nodesIn(root) {
  const nodes = [root];
  // The loop also visits what is added during it.
  for (const node of nodes) {
    for (const child of Object.values(node).flat()) if (typeof child?.type === "string") nodes.push(child);
  }
  return nodes;
}
