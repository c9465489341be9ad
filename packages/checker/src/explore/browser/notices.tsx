import type { VNode } from "preact";
import type { Finding, SearchView, Status } from "../messages.ts";

interface Props {
  readonly status: Status;
  readonly isConnected: boolean;
  /** Why the state can't be shown. */
  readonly fault: string;
  readonly missing: string;
  /** Whether the path leads to another state than when its address was made. */
  readonly isElsewhere: boolean;
  /** The names of the path's steps. */
  readonly path: readonly string[];
  /** The properties that the shown state breaks, which says so itself. */
  readonly broken: readonly string[];
  readonly onJump: (steps: readonly string[]) => void;
}

/** The violation that this path leads to, if the search has found it. */
export function violationOn(path: readonly string[], { findings }: SearchView): Finding | undefined {
  const isHere = ({ steps }: Finding): boolean =>
    steps !== null && steps.length === path.length && steps.every((step, index) => step === path[index]);
  return findings.find((finding) => finding.verdict === "violated" && isHere(finding));
}

/** What the user has to know besides the state. */
export function Notices(props: Props): VNode {
  const { status, isConnected, fault, missing, isElsewhere, path, broken, onJump } = props;
  const { changed, fault: loading, search } = status;
  const violation = violationOn(path, search);
  return (
    <div class="notices" role="status">
      {!isConnected && (
        <p class="bad">
          The command has ended or does not answer. The page goes on when it runs again at this address.
        </p>
      )}
      {loading !== "" && (
        <p class="bad">
          {changed} has changed and can't be used, so this is still the code before the change: <code>{loading}</code>
        </p>
      )}
      {loading === "" && changed !== "" && <p>{changed} has changed. This is the new code.</p>}
      {search.failure !== null && (
        <p class="bad">
          The search has failed: {search.failure.text}{" "}
          {search.failure.steps !== null && (
            <button type="button" onClick={() => onJump(search.failure?.steps ?? [])}>
              go there
            </button>
          )}
        </p>
      )}
      <Warnings sentences={search.warnings ?? []} />
      {violation !== undefined && !broken.includes(violation.name) && <p class="bad">{violation.text}</p>}
      {fault !== "" && <p class="bad">This state can't be computed: {fault}</p>}
      {missing !== "" && <p class="warning">{missing}</p>}
      {isElsewhere && (
        <p class="warning">
          With the code as it is now, these steps lead to another state than when this address was made.
        </p>
      )}
    </div>
  );
}

/** They stay for the whole walk, so the user can fold them. */
function Warnings({ sentences }: { readonly sentences: readonly string[] }): VNode | null {
  if (sentences.length === 0) return null;
  return (
    <details class="warning" open>
      <summary>{sentences.length === 1 ? "1 warning" : `${sentences.length} warnings`} about this model</summary>
      <ul>
        {sentences.map((sentence) => (
          <li key={sentence}>{sentence}</li>
        ))}
      </ul>
    </details>
  );
}
