/** The loop with a real single-node cluster and a fake effect host. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../src/core/cib/membership-config.js";
import { runSchedulerJob } from "../../../src/core/planner/scheduler-job.js";
import type { DiskRecord } from "../../../src/core/protocol/host-io.js";
import { type EffectHost, Loop } from "../../../src/daemon/loop.js";
import { eventually } from "../../lab/support/eventually.js";
import { Inbox } from "./inbox.js";

const SETTINGS = {
  cluster: "web",
  self: "lb1",
  version: "1",
  membership: { nodes: { lb1: { id: 1, addresses: ["127.0.0.1"], votes: 1 } }, quorum: DEFAULT_QUORUM },
  incarnation: 1,
  tokenMs: 1000,
};

interface Write {
  readonly record: DiskRecord;
  readonly done: (error?: string) => void;
}

function setUp(change: Partial<EffectHost> = {}) {
  const writes = new Inbox<Write>();
  const traces = new Inbox<string>();
  const exits = new Inbox<string>();
  const noop = () => undefined;
  const host: EffectHost = {
    sendHeartbeat: noop,
    send: noop,
    persist: (record) => new Promise((done) => writes.put({ record, done })),
    runOperation: () => Promise.reject(new Error("unexpected operation")),
    probeNetwork: () => new Promise(() => undefined),
    runHostTask: async () => ({ kind: "done", message: "" }),
    readTraffic: async () => undefined,
    checkReadiness: () => new Promise(() => undefined),
    runFileTask: async () => ({}),
    runFenceAgent: () => Promise.reject(new Error("unexpected fence agent run")),
    runScheduler: (job) => Promise.resolve(runSchedulerJob(job)),
    reply: noop,
    setKeyring: () => undefined,
    askEtcd: async () => ({ kind: "failed", cause: "unreachable", reason: "no etcd" }),
    updateWitnessKey: async () => false,
    askWitness: () => Promise.reject(new Error("unexpected witness request")),
    setKeepaliveInterval: () => undefined,
    setMembership: () => undefined,
    runPreflight: async () => undefined,
    setRoute: noop,
    runAlert: () => undefined,
    announceAddresses: noop,
    probeMachine: () => undefined,
    setLease: noop,
    setCheck: noop,
    recordActive: noop,
    useLeaseGate: noop,
    storeHandoverData: noop,
    controlWatchdog: noop,
    reboot: noop,
    notifyChanged: noop,
    trace: (event) => traces.put(event.text),
    exit: (reason) => exits.put(`exit: ${reason}`),
    fatal: (error) => exits.put(`fatal: ${(error as Error).message}`),
    ...change,
  };
  const loop = new Loop(SETTINGS, { epoch: 0, revisions: [] });
  return { loop, host, writes, traces, exits };
}

test("the node installs a view only after its epoch is on disk, and exits on request", async () => {
  const { loop, host, writes, traces, exits } = setUp();
  loop.run(host);
  const { record, done } = await writes.take();
  assert.equal(record.kind, "epoch");
  await traces.until((text) => text.startsWith("proposing view 1@lb1"));
  assert.equal(loop.state().view, undefined);
  done();
  await eventually("a view", () => loop.state().view !== undefined);
  assert.deepEqual(loop.state().view?.id, { epoch: 1, node: "lb1", incarnation: 1 });
  loop.input({ kind: "shutdown" });
  assert.equal(await exits.take(), "exit: shutdown requested");
});

test("a failed write is reported to the node, which retries", async () => {
  const { loop, host, writes, exits } = setUp();
  loop.run(host);
  (await writes.take()).done("ENOSPC: no space left on device");
  const retry = await writes.take();
  retry.done();
  await eventually("quorum", () => loop.state().quorate);
  assert.equal(exits.size, 0);
  loop.stop();
});

test("inputs are queued until the loop runs", async () => {
  const { loop, host, writes, traces } = setUp();
  loop.input({ kind: "shutdown" });
  assert.equal(traces.size, 0);
  loop.run(host);
  await traces.until((text) => text === "shutting down: waiting for resources to stop or move");
  (await writes.take()).done();
  loop.stop();
});

test("an exception during a step is reported once and stops the loop", async () => {
  const broken = () => {
    throw new Error("broken on purpose");
  };
  const { loop, host, traces, exits } = setUp({ persist: broken });
  loop.run(host);
  assert.equal(await exits.take(), "fatal: broken on purpose");
  const before = traces.size;
  loop.input({ kind: "shutdown" });
  await new Promise(setImmediate);
  assert.equal(traces.size, before);
  assert.equal(exits.size, 0);
});

test("a backlog of inputs is handled in order over several event-loop turns", async (context) => {
  const replies = new Inbox<number>();
  const reply = (id: number) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    replies.put(id);
  };
  const { loop, host } = setUp({ reply });
  context.after(() => loop.stop());
  loop.run(host);
  const ids = Array.from({ length: 20 }, (_, id) => id);
  for (const id of ids) loop.input({ kind: "request", id, author: "root", request: { kind: "cleanup" } });
  await new Promise(setImmediate);
  assert.ok(replies.size < ids.length);
  assert.deepEqual(await replies.takeMany(ids.length), ids);
});
