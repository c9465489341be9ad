import { expect, test } from "vitest";
import type { SingleNode } from "../conformance/single-node.ts";
import type { Paxos } from "../paxos/index.ts";
import { nodeId } from "../protocol.ts";
import type { Protocol, Signature } from "../protocol.ts";
import { raft, raftConfig } from "../raft/index.ts";
import { isTotalOrderOutput } from "./index.ts";
import type { Broadcast, Deliver, Refused, TotalOrder, TotalOrderProtocol } from "./index.ts";

/** Whether the types accept a protocol of the signature S as one with the interface. */
type HasFace<S extends Signature> = Protocol<S> extends TotalOrderProtocol<S> ? "yes" : "no";

type Noise = { readonly type: "noise"; readonly volume: number };

interface Louder extends TotalOrder<Noise, Noise> {
  readonly message: never;
}
interface WithoutReads extends Signature {
  readonly request: Broadcast;
  readonly output: Deliver | Refused;
}
interface OtherDeliveries extends TotalOrder {
  readonly output: Deliver & { readonly type: "deliver"; readonly index: never };
}
interface Misdelivers extends Signature {
  readonly request: TotalOrder["request"];
  readonly output: { readonly type: "deliver"; readonly command: string };
}

test("the types tell which protocols have the interface", () => {
  const faces: readonly [
    HasFace<SingleNode>,
    HasFace<Louder>,
    HasFace<OtherDeliveries>,
    HasFace<WithoutReads>,
    HasFace<Misdelivers>,
    HasFace<Paxos>,
  ] = ["yes", "yes", "yes", "no", "no", "no"];
  expect(faces).toHaveLength(6);
});

test.each([
  ["deliver", true],
  ["restore", true],
  ["readable", true],
  ["refused", true],
  ["decide", false],
  ["toString", false],
])("an output of the type %s belongs to the interface: %s", (type, isOne) => {
  expect(isTotalOrderOutput({ type })).toBe(isOne);
});

test("code for any such protocol can give it the states that it has returned", () => {
  function afterRead<S extends Signature>(protocol: TotalOrderProtocol<S>, config: S["config"]) {
    const { state } = protocol.start(config, protocol.initial(config));
    return protocol.step(config, state, { type: "request", request: { type: "read", id: 1 } }).effects;
  }
  const config = raftConfig({ self: nodeId("ada"), voters: ["ada", "bob"].map(nodeId) });
  expect(afterRead(raft, config)).toMatchObject([{ output: { type: "refused" } }]);
});
