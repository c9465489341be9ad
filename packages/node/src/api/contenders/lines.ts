import type { Bytes } from "../../store/types.ts";
import type { ApiMember } from "../member.ts";
import type { WatchHub } from "../watch/hub.ts";
import { Line } from "./line.ts";

/** The lines of the locks and elections that a member has open calls for. */
export class Lines {
  readonly #member: ApiMember;
  readonly #hub: WatchHub;
  readonly #lines = new Map<Bytes, Line>();

  constructor(member: ApiMember, hub: WatchHub) {
    this.#member = member;
    this.#hub = hub;
  }

  /** The line of a name, for a call that tells once when it is closed. */
  of(name: Bytes, call: { onClosed(listener: () => void): void }): Line {
    const line = this.#lines.get(name) ?? new Line(this.#member, this.#hub, name);
    this.#lines.set(name, line);
    line.calls += 1;
    call.onClosed(() => {
      line.calls -= 1;
      if (line.calls === 0) this.#lines.delete(name);
    });
    return line;
  }
}
