/** The loop with a real single-node cluster and a fake effect host. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_QUORUM } from "../../../src/core/cib/membership/membership-config.js";
import type { Heartbeat } from "../../../src/core/cluster/membership/heartbeat.js";
import type { DiskRecord, NodeEffect } from "../../../src/core/protocol/host-io.js";
import { runSchedulerJob } from "../../../src/core/resources/planner/scheduler-job.js";
import { type EffectHandlers, Loop } from "../../../src/daemon/loop.js";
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

function setUp(change: Partial<EffectHandlers> = {}) {
  const writes = new Inbox<Write>();
  const traces = new Inbox<string>();
  const exits = new Inbox<string>();
  const noop = () => undefined;
  const unexpected = ({ kind }: NodeEffect) => Promise.reject(new Error(`unexpected effect ${kind}`));
  const effects: EffectHandlers = {
    heartbeat: noop,
    announce: noop,
    send: noop,
    persist: ({ correlationId, record }) =>
      new Promise((resolve) =>
        writes.put({ record, done: (error) => resolve({ kind: "persisted", correlationId, error }) }),
      ),
    "run-operation": unexpected,
    "withdraw-operation": noop,
    "probe-network": noop,
    "inspect-services": noop,
    "try-ports": noop,
    "survey-node": noop,
    "test-firewalls": noop,
    "survey-servers": noop,
    "run-host-task": unexpected,
    "read-traffic": unexpected,
    "check-readiness": noop,
    "test-shortage": noop,
    "run-file-task": async ({ correlationId }) => ({ kind: "file-task-finished", correlationId, result: {} }),
    "run-fence-agent": unexpected,
    "watch-fence-agents": unexpected,
    "run-scheduler": async ({ correlationId, job }) => ({
      kind: "scheduler-finished",
      correlationId,
      result: runSchedulerJob(job),
    }),
    reply: noop,
    keyring: noop,
    "generate-key": unexpected,
    "etcd-request": unexpected,
    "update-witness-key": unexpected,
    "query-witness": unexpected,
    "keepalive-interval": noop,
    "membership-config": noop,
    "run-preflight": unexpected,
    route: noop,
    alert: noop,
    "run-driver": unexpected,
    "network-healed": noop,
    "probe-firewall": noop,
    "probe-machine": noop,
    lease: noop,
    "set-check": noop,
    "record-active": noop,
    "release-proxy": noop,
    "set-start-guards": noop,
    "use-lease-gate": noop,
    "handover-data": noop,
    watchdog: noop,
    reboot: noop,
    changed: noop,
    trace: ({ event }) => traces.put(event.text),
    exit: ({ reason }) => exits.put(`exit: ${reason}`),
    ...change,
  };
  const host = { effects, fatal: (error: unknown) => exits.put(`fatal: ${(error as Error).message}`) };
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
  await eventually("a view", () => assert.notEqual(loop.state().view, undefined));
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
  await eventually("quorum", () => assert.ok(loop.state().quorate));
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

test("an effect whose promise rejects is fatal", async () => {
  const { loop, host, exits } = setUp({ persist: () => Promise.reject(new Error("rejected on purpose")) });
  loop.run(host);
  assert.equal(await exits.take(), "fatal: rejected on purpose");
});

test("a backlog of inputs is handled in order over several event-loop turns", async (context) => {
  const replies = new Inbox<number>();
  const reply = ({ id }: { readonly id: number }) => {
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

test("a heartbeat waits for the end of the turn, so that a row of datagrams delays no lease renewal", async (context) => {
  const { loop, host } = setUp();
  context.after(() => loop.stop());
  loop.run(host);
  let isHandled = false;
  loop.input({
    kind: "heartbeat",
    link: 0,
    heartbeat: {} as Heartbeat,
    // The core reads the sender first, and ignores a stranger.
    get from() {
      isHandled = true;
      return "stranger";
    },
  });
  assert.equal(isHandled, false);
  await new Promise(setImmediate);
  assert.equal(isHandled, true);
});
