import assert from "node:assert/strict";
import { test } from "node:test";
import { FairQueue, UserQueue } from "../../../../src/daemon/ipc/fair-queue.js";
import { limitsFor, Quota } from "../../../../src/daemon/ipc/quota.js";
import { Inbox } from "../inbox.js";

const queue = new FairQueue(() => undefined);

test("users take turns, and an exception evicts only its connection", async () => {
  const events = new Inbox<string>();
  const owner = { evict: () => events.put("evicted") };
  const flooder = new UserQueue(queue, false);
  const root = new UserQueue(queue, false);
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

test("traffic queries are limited in each second", () => {
  const quota = new Quota({ ...limitsFor(true, undefined), trafficQueriesPerSecond: 2 }, new UserQueue(queue, false));
  const refused = [0, 1, 2, 999, 1000, 1001, 1999, 5000].filter((now) => !quota.admitTrafficQuery(now));
  assert.deepEqual(refused, [2, 999, 1999]);
});

test("a connection beyond the limit evicts the one of median age", () => {
  const quota = new Quota({ ...limitsFor(true, undefined), connections: 4 }, new UserQueue(queue, false));
  const evicted: number[] = [];
  for (const id of [1, 2, 3, 4, 5, 6]) quota.admit({ bufferedBytes: 0, evict: () => evicted.push(id) });
  assert.deepEqual(evicted, [3, 4]);
});

test("bulk jobs run one after another, and end with their connection", async () => {
  const quota = new Quota(limitsFor(true, undefined), new UserQueue(queue, false));
  const events = new Inbox<string>();
  function* job(name: string) {
    yield events.put(`${name}1`);
    events.put(`${name}2`);
  }
  const closed = { bufferedBytes: 0, evict: () => undefined };
  quota.addBulkJob(closed, job("a"));
  for (const name of ["b", "c"]) quota.addBulkJob({ ...closed }, job(name));
  quota.release(closed);
  assert.deepEqual(await events.takeMany(4), ["b1", "b2", "c1", "c2"]);
});
