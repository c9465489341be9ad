import { expect, test } from "vitest";
import { codecOf, encoder } from "./codec.ts";
import { putResponse, txnOpOf } from "./convert.ts";
import type { ResponseHeader, TxnRequest } from "./messages.ts";

/** As text, which shows the order of the fields. */
function conditionOf(compare: object): string {
  const bytes = encoder("etcdserverpb.TxnRequest")({ compare: [{ key: Buffer.from("k"), ...compare }] });
  return JSON.stringify(txnOpOf(codecOf<TxnRequest, object>("etcdserverpb.KV", "Txn").decode(bytes)).compare[0]);
}

// A session stores a digest of each request's encoding, and has to know a repeated request after an upgrade.
test.for([
  [{ target: 0, version: 3 }, '"target":"version","result":"equal","revision":3'],
  [{ target: 1, result: 2, createRevision: 4 }, '"target":"create","result":"less","revision":4'],
  [{ target: 2, result: 1, modRevision: -1 }, '"target":"mod","result":"notEqual","revision":9007199254740991'],
  [{ target: 3, value: Buffer.from("v") }, '"target":"value","result":"equal","value":"v"'],
  [{ target: 4, lease: 5 }, '"target":"lease","result":"equal","lease":"5"'],
] as const)("the fields of a condition keep their order: %j", ([compare, fields]) => {
  expect(conditionOf(compare)).toBe(`{"key":"k","rangeEnd":"",${fields}}`);
});

test("an empty value is left out, as by etcd, so that Go's clients get nil", () => {
  const lengthWith = (value: string): number => {
    const prevKv = { key: "k", value, createRevision: 2, modRevision: 2, version: 1, lease: "0" };
    return encoder("etcdserverpb.PutResponse")(putResponse({ type: "put", prevKv }, {} as ResponseHeader)).length;
  };
  // A tag, a length and a byte.
  expect(lengthWith("v") - lengthWith("")).toBe(3);
});
