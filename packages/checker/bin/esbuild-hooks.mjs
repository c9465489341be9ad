// Lets tsx get esbuild by `require`. For an `import`, Node would search all of esbuild's code for its exports, twice for each thread.
import { createRequire } from "node:module";

export function resolve(specifier, context, nextResolve) {
  const { parentURL = "" } = context;
  if (specifier !== "esbuild" || !parentURL.includes("/node_modules/tsx/")) return nextResolve(specifier, context);
  const require = createRequire(parentURL);
  const file = JSON.stringify(require.resolve("esbuild"));
  const names = Object.keys(require("esbuild")).filter((name) => name !== "default");
  const source = `import { createRequire } from "node:module";
    const all = createRequire(${file})(${file});
    export const { ${names.join(", ")} } = all;
    export default all;`;
  return { url: `data:text/javascript,${encodeURIComponent(source)}`, format: "module", shortCircuit: true };
}
