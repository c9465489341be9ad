// An oxlint rule. A function that calls itself, also through others, overflows the stack if a client decides how deep it goes. So each
// such cycle has to be listed with its bound in recursion-bounds.json, by one of its functions.
//
// It follows the names of a file's functions, and calls of `this`. Cycles through several files need cycles of imports,
// which another rule rejects, or callbacks, which no rule sees.

import { readFileSync } from "node:fs";

const BOUNDS = JSON.parse(readFileSync(new URL("recursion-bounds.json", import.meta.url), "utf8"));

/** The functions of a file that have a bound. */
function listedFor(path) {
  const files = Object.values(BOUNDS).flatMap(Object.entries);
  return files.flatMap(([file, names]) => (path.replaceAll("\\", "/").endsWith(`/${file}`) ? names : []));
}

const methodName = ({ type, name }) => `this.${type === "PrivateIdentifier" ? "#" : ""}${name}`;
const isFunction = (node) => /Function(Expression|Declaration)$/.test(node?.type ?? "");

/** An arrow function in an object is not a member, since its `this` is not that object. */
const isMember = ({ type, method }) => type === "MethodDefinition" || type === "PropertyDefinition" || method === true;

/** The name under which others call a function, or null if it has none. */
function nameOf({ type, id, parent }) {
  if (type === "FunctionDeclaration") return id?.name ?? null;
  if (parent.type === "VariableDeclarator") return parent.id.name ?? null;
  return isMember(parent) ? methodName(parent.key) : null;
}

/** Methods of lists that call their argument at once. Most other callbacks run later, on a stack of their own. */
const AT_ONCE = /^(map|flatMap|filter|some|every|find\w*|reduce|forEach|from)$/;
const callsAtOnce = ({ type, callee }) => type === "CallExpression" && AT_ONCE.test(callee.property?.name ?? "");

/** The named function that is on the stack while `node` runs, or null. */
function callerOf(node) {
  for (let around = node.parent; around !== null; around = around.parent) {
    if (isFunction(around) && !callsAtOnce(around.parent)) return nameOf(around) === null ? null : around;
  }
  return null;
}

const calledName = ({ name, object, property }) => (object?.type === "ThisExpression" ? methodName(property) : name);

const bounded = {
  create: (context) => {
    /** The calls in the order of the text. */
    const calls = [];
    const reachedFrom = (name) => {
      const reached = new Set([name]);
      for (const one of reached) for (const { from, to } of calls) if (from === one) reached.add(to);
      return reached;
    };
    return {
      CallExpression: (node) => {
        const caller = callerOf(node);
        if (caller === null) return;
        for (const called of callsAtOnce(node) ? [node.callee, ...node.arguments] : [node.callee]) {
          calls.push({ node: called, from: nameOf(caller), to: calledName(called) });
        }
      },
      "Program:exit": (program) => {
        const known = listedFor(context.filename);
        for (const name of known) {
          if (calls.some(({ from, to }) => from === name && reachedFrom(to).has(name))) continue;
          context.report({
            node: program,
            message: `${name} does not call itself: remove it from tools/recursion-bounds.json.`,
          });
        }
        for (const { node, from, to } of calls) {
          const reached = reachedFrom(to);
          if (!reached.has(from) || known.some((one) => reached.has(one) && reachedFrom(one).has(from))) continue;
          known.push(from);
          const message = `${from} calls itself, and may overflow the stack: use a loop, or list its bound in tools/recursion-bounds.json.`;
          context.report({ node, message });
        }
      },
    };
  },
};

export default { meta: { name: "recursion" }, rules: { bounded } };
