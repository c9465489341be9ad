import type { VNode } from "preact";
import type { ActionView, Marks } from "../messages.ts";

/** An action on one line, or on more if its content is long. */
export function Action({ action }: { readonly action: ActionView | null }): VNode {
  if (action === null) return <span class="action">Initial state</span>;
  const { name, place, content, drop } = action;
  return (
    <span class="action">
      <b>{name}</b> {place !== "" && <span class="place">{place.replace("->", "→")}</span>}{" "}
      {content !== "" && <code>{content}</code>}
      {drop !== undefined && ` (${drop})`}
    </span>
  );
}

/** What a step breaks, and the goals that it reaches. */
export function Badges({ breaks, meets }: Marks): VNode {
  return (
    <>
      {breaks.map((name) => (
        <span key={name} class="badge bad">
          breaks {name}
        </span>
      ))}
      {meets.map((name) => (
        <span key={name} class="badge good">
          {name}
        </span>
      ))}
    </>
  );
}
