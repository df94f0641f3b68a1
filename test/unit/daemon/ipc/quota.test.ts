import assert from "node:assert/strict";
import { test } from "node:test";
import { FairQueue, UserQueue } from "../../../../src/daemon/ipc/fair-queue.js";
import { limitsFor, Quota } from "../../../../src/daemon/ipc/quota.js";
import { Inbox } from "../inbox.js";

const queue = new FairQueue(() => undefined);

test("users take turns, and an exception evicts only its connection", async () => {
  const events = new Inbox<string>();
  const owner = { evict: () => events.put("evicted") };
  const [flooder, root] = [new UserQueue(queue, false), new UserQueue(queue, false)];
  flooder.add(owner, () => assert.fail());
  for (let count = 0; count < 3; count++) flooder.add(owner, () => events.put("flood"));
  root.add(owner, () => events.put("root"));
  assert.deepEqual(await events.takeMany(5), ["evicted", "root", "flood", "flood", "flood"]);
});

test("unread data is limited per user, and the connections that have been stuck longest are evicted first", () => {
  const quota = new Quota({ ...limitsFor(true, undefined), bufferedBytes: 100 }, new UserQueue(queue, false));
  const evicted: number[] = [];
  for (const id of [1, 2, 3, 4]) quota.enforceBufferLimit({ bufferedBytes: 40, evict: () => evicted.push(id) });
  assert.deepEqual(evicted, [1, 2]);
});
