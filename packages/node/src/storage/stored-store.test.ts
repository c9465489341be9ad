/** A store whose pages are on the disk, compared with the same store in memory. */

import { setImmediate as turn } from "node:timers/promises";
import { log } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { expect, test } from "vitest";
import { sweptOf } from "../store/compact.ts";
import { hashKv, range, revisionOf, storeMachine } from "../store/index.ts";
import type { StoreCommand, StoreState } from "../store/index.ts";
import { del, get, put } from "../store/testing/requests.ts";
import { inFolder, open, randomFrom, seedOfRun } from "./harness.ts";
import type { Durable } from "./harness.ts";

const STATE: Durable = { head: 1, entries: log.append(log.emptyLog<Plain>(), ["a"]), snapshot: null };
const SEED = seedOfRun();
const KEYS = 3_000;
const ROUNDS = 60;

const keyOf = (number: number): string => `key/${String(number).padStart(4, "0")}`;

function filled(): StoreState {
  const puts = Array.from({ length: KEYS }, (_, at) => put(keyOf(at), "v".repeat(at % 100)));
  return puts.reduce((state, command, at) => storeMachine.apply(state, command, at).state, storeMachine.initial);
}

function commandsFrom(random: (below: number) => number, state: StoreState): readonly StoreCommand[] {
  const few = Array.from({ length: 1 + random(12) }, (): StoreCommand => {
    const key = keyOf(random(KEYS));
    return random(4) === 0 ? del(key, "", true) : put(key, "v".repeat(random(300)), { prevKv: true });
  });
  return random(10) === 0 ? [...few, { type: "compact", revision: revisionOf(state) }] : few;
}

test(`a store gives the same answers while its pages are written, dropped and read again (QUORATE_SEED=${SEED})`, () =>
  inFolder(async (directory) => {
    const random = randomFrom(SEED);
    // Less than the pages need.
    const options = { cacheBytes: () => 200_000, sync: false };
    const storage = await open(directory, options);
    await storage.write(STATE);
    // They must not share pages, since all pages of a saved store are on the disk.
    let [stored, inMemory] = [filled(), filled()];
    const earlier: { readonly state: StoreState; readonly hash: unknown }[] = [];
    let saving = Promise.resolve();
    for (let round = 0; round < ROUNDS; round++) {
      if (round % 5 === 0) {
        await saving;
        stored = sweptOf(stored);
        // The next commands change the store while it is written.
        saving = storage.save({ applied: 1, chunks: storeMachine.toChunks(stored) });
        earlier.push({ state: stored, hash: hashKv(inMemory, 0) });
      }
      for (const command of commandsFrom(random, inMemory)) {
        const [one, other] = [stored, inMemory].map((state) => storeMachine.apply(state, command, KEYS + round));
        if (one === undefined || other === undefined) throw new Error("There are two stores.");
        expect(one.result).toEqual(other.result);
        [stored, inMemory] = [one.state, other.state];
      }
      const some = get(keyOf(random(KEYS)), "\0", { limit: 1 + random(100) });
      expect(range(stored, some)).toEqual(range(inMemory, some));
      await turn();
    }
    await saving;
    for (const { state, hash } of earlier) expect(hashKv(state, 0)).toEqual(hash);
    await storage.save({ applied: 1, chunks: storeMachine.toChunks(stored) });
    await storage.close();
    const again = await open(directory, options);
    const found = storeMachine.fromChunks(again.checkpoint?.chunks ?? []);
    expect(hashKv(found, 0)).toEqual(hashKv(inMemory, 0));
    await again.close();
  }));
