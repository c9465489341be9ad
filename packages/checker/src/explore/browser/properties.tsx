import type { VNode } from "preact";
import type { Finding, SearchView, Standing } from "../messages.ts";

interface Props {
  readonly standings: readonly Standing[];
  readonly search: SearchView;
  readonly onJump: (steps: readonly string[]) => void;
}

/** Each property's verdict in this state, and the way to its witness or counterexample. */
export function Properties({ standings, search, onJump }: Props): VNode {
  // Before one of several initial states is chosen, only the search knows the properties.
  const shown =
    standings.length > 0
      ? standings
      : search.findings.map((finding) => ({ ...finding, mark: "none", text: "no state yet" }));
  return (
    <section class="properties" aria-label="Properties">
      <ul>
        {shown.map(({ kind, isOfNode, name, mark, text }) => {
          const finding = search.findings.find(
            (other) => other.kind === kind && other.isOfNode === isOfNode && other.name === name,
          );
          return (
            <li
              key={`${kind} ${isOfNode} ${name}`}
              class={mark}
              title={`${kind} ${name}: ${text}. ${finding?.text ?? ""}`}
            >
              {name}
              {mark === "bad" && <span> {text}</span>}
              {finding !== undefined && finding.steps !== null && <Jump finding={finding} onJump={onJump} />}
            </li>
          );
        })}
      </ul>
    </section>
  );
}

function Jump({ finding, onJump }: { readonly finding: Finding; readonly onJump: Props["onJump"] }): VNode {
  const { verdict, text, steps } = finding;
  return (
    <button type="button" class={verdict} title={text} onClick={() => onJump(steps ?? [])}>
      {verdict === "violated" ? "counterexample" : "witness"}
    </button>
  );
}
