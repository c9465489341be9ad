/** A hub of watchers without sockets, so that a test decides when each client has room. */

import { setImmediate as turn } from "node:timers/promises";
import { typeOf } from "../codec.ts";
import { ApiMember } from "../member.ts";
import type { WatchRequest } from "../messages.ts";
import type { Message } from "../transport/transport.ts";
import { WatchHub } from "../watch/hub.ts";
import { WatchSession } from "../watch/session.ts";
import { TestBackend } from "./backend.ts";
import { TEST_LIMITS } from "./serve.ts";

type KeyValue = { readonly key: Buffer; readonly value: Buffer; readonly modRevision: number };

export type Response = {
  readonly header: { readonly revision: number; readonly raftTerm: number };
  readonly watchId: number;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compactRevision: number;
  readonly fragment: boolean;
  readonly events: readonly { readonly type: number; readonly kv: KeyValue; readonly prevKv: KeyValue | null }[];
};

const [REQUEST, RESPONSE] = [typeOf("etcdserverpb.WatchRequest"), typeOf("etcdserverpb.WatchResponse")];

export class RigClient {
  readonly messages: Message[] = [];
  /** Whether its stream asks the member to pause after the next message. */
  isSlow = false;
  readonly session: WatchSession;

  constructor(member: ApiMember, hub: WatchHub) {
    const send = (message: Message): boolean => this.messages.push(message) > 0 && !this.isSlow;
    this.session = new WatchSession(member, hub, { send, queuedBytes: () => 0, finish: () => undefined });
  }

  get responses(): readonly Response[] {
    return this.messages.map((message) => {
      const decoded = RESPONSE.decode(message instanceof Uint8Array ? message : Buffer.concat(message));
      return RESPONSE.toObject(decoded, { longs: Number, defaults: true }) as Response;
    });
  }

  ask(request: object): void {
    void this.session.message(REQUEST.decode(REQUEST.encode(request).finish()) as object as WatchRequest);
  }

  watch(
    key: string,
    { rangeEnd = "", ...more }: { readonly rangeEnd?: string; readonly [field: string]: unknown } = {},
  ): void {
    this.ask({ createRequest: { key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd), ...more } });
  }

  /** It reads what waits, and everything from now on. */
  read(): void {
    this.isSlow = false;
    if (this.session.isPaused) this.session.drained();
  }
}

export class HubRig {
  readonly backend: TestBackend = new TestBackend();
  readonly hub: WatchHub;
  readonly #member: ApiMember;

  constructor(progressNotifyMs: number = 2 ** 31) {
    this.#member = new ApiMember(this.backend, { ...TEST_LIMITS, progressNotifyMs }, (_, error) => {
      throw error;
    });
    this.hub = new WatchHub(this.#member);
  }

  client(): RigClient {
    return new RigClient(this.#member, this.hub);
  }

  /** Resolves when all watchers have everything. Their clients have to read. */
  async settled(): Promise<void> {
    const { hub } = this;
    do await turn();
    while (hub.isDelivering || hub.revision < hub.appliedRevision || hub.figures.slow > 0);
  }
}
