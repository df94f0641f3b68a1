// Tags: isolated
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { type TestContext, test } from "node:test";
import { CLUSTER_USER, userIds } from "../../../../src/daemon/system/accounts.js";
import { RestartingWorker } from "../../../../src/daemon/workers/restarting-worker.js";
import { WorkerProcess, watchWorkerFailures } from "../../../../src/daemon/workers/worker-process.js";
import { eventually } from "../../../lab/support/eventually.js";
import { listChildProcesses } from "../child-processes.js";
import { logLines } from "../log-lines.js";

interface Pingable {
  ping(): void;
}

const PING_INTERVAL_MS = 400;
const IDLE_PING_MS = 3000;

/** Replaces the timers of workers. `tick` fires the one that was set last, and `delayMs` is its delay. */
function holdPingTimer(t: TestContext) {
  const realTimeout = setTimeout;
  const held = { tick: (): void => undefined, delayMs: 0 };
  t.mock.method(globalThis, "setTimeout", (tick: () => void, delayMs: number) => {
    if (delayMs !== PING_INTERVAL_MS && delayMs !== IDLE_PING_MS) return realTimeout(tick, delayMs);
    Object.assign(held, { tick, delayMs });
    return realTimeout(() => undefined);
  });
  return held;
}

async function freeze(program: string): Promise<void> {
  const pid = listChildProcesses(process.pid).find(({ commandLine }) => commandLine.includes(program))?.pid;
  assert.ok(pid);
  process.kill(pid, "SIGSTOP");
  await eventually("it has stopped", () => assert.match(readFileSync(`/proc/${pid}/stat`, "latin1"), /\) T /));
}

for (const program of ["executor-worker", "store-worker", "ipc-worker", "etcd-worker"]) {
  test(`${program} is killed only once it is frozen, after two intervals`, async (t) => {
    const timer = holdPingTimer(t);
    const failure = new Promise<string>((resolve) => t.after(watchWorkerFailures((_, reason) => resolve(reason))));
    const worker = new WorkerProcess<Pingable>(program, {}, logLines().logger, () => undefined);
    t.after(() => worker.terminate());
    // A worker that is still starting gets longer.
    for (let round = 0; round < 50; round++) timer.tick();
    for (let round = 0; round < 200; round++) {
      timer.tick();
      await worker.ping();
    }
    await freeze(program);
    for (let round = 0; round < 2; round++) timer.tick();
    assert.equal(await failure, `${program} stopped responding`);
  });
}

test("a call that finds the worker frozen goes to its replacement", async (t) => {
  const timer = holdPingTimer(t);
  const settings = { program: "ipc-worker", served: {}, reopen: async () => undefined, onFatal: assert.ifError };
  const worker = new RestartingWorker<Pingable>(settings, logLines().logger);
  t.after(() => worker.terminate());
  const frozen = await worker.use((each) => each.ping().then(() => each));
  await freeze("ipc-worker");
  const answered = worker.use((each) => each.ping().then(() => each));
  await eventually("the call waits", () => assert.equal(timer.delayMs, PING_INTERVAL_MS));
  for (let round = 0; round < 2; round++) timer.tick();
  assert.notEqual(await answered, frozen);
});

test("a worker is checked often only while a call waits for it", async (t) => {
  const timer = holdPingTimer(t);
  const worker = new WorkerProcess<Pingable>("ipc-worker", {}, logLines().logger, () => undefined);
  t.after(() => worker.terminate());
  await worker.ping();
  assert.equal(timer.delayMs, IDLE_PING_MS);
  const answered = worker.ping();
  assert.equal(timer.delayMs, PING_INTERVAL_MS);
  await answered;
  assert.equal(timer.delayMs, IDLE_PING_MS);
});

test("an action that needs no ping does not overtake one that does", async (t) => {
  const settings = { program: "ipc-worker", served: {}, reopen: async () => undefined, onFatal: assert.ifError };
  const worker = new RestartingWorker<Pingable>(settings, logLines().logger);
  t.after(() => worker.terminate());
  const order: number[] = [];
  await Promise.all(
    [true, false, true, false].map((needsPing, index) => worker.use(() => order.push(index), needsPing)),
  );
  assert.deepEqual(order, [0, 1, 2, 3]);
});

test("a worker has a heap limit, its own OOM score, and no root if it needs none", async (t) => {
  // Only a positive adjustment can be set without privileges.
  writeFileSync("/proc/self/oom_score_adj", "999");
  const worker = new WorkerProcess<Pingable>("etcd-worker", {}, logLines().logger, () => undefined);
  t.after(() => worker.terminate());
  await worker.call("ping");
  const pid = listChildProcesses(process.pid).find(({ commandLine }) => commandLine.includes("etcd-worker"))?.pid;
  const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, "utf8");
  assert.match(read("cmdline"), /--max-old-space-size=\d+/);
  assert.equal(read("oom_score_adj"), "0\n");
  const account = process.getuid?.() === 0 && (await userIds(CLUSTER_USER));
  if (account)
    await eventually("it has dropped root", () =>
      assert.ok(read("status").includes(`Uid:${`\t${account.uid}`.repeat(4)}`)),
    );
});
