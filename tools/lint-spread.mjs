// An oxlint rule. A call's arguments are on the stack, so spreading a list of some ten thousand items into them throws a
// RangeError, which ends a node. The code that spreads a list rarely shows how long it can get.

/** `f.apply(null, list)` spreads too. A state machine's `apply` has three arguments. */
const isApply = ({ callee: { property }, arguments: given }) =>
  property?.type === "Identifier" && property.name === "apply" && given.length === 2;

const arguments_ = {
  create: (context) => {
    const check = (node) => {
      if (!node.arguments.some(({ type }) => type === "SpreadElement") && !isApply(node)) return;
      const message =
        "a list that is spread into arguments may be too long for the stack: loop over it, or use concat, flatMap or reduce.";
      context.report({ node, message });
    };
    return { CallExpression: check, NewExpression: check };
  },
};

export default { meta: { name: "spread" }, rules: { arguments: arguments_ } };
