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

/** Replaces the timers of new workers. Returns a function that fires that of the first one. */
function holdPingTimer(t: TestContext): () => void {
  const timers = t.mock.method(globalThis, "setInterval", () => setTimeout(() => undefined));
  return () => (timers.mock.calls[0]?.arguments[0] as (() => void) | undefined)?.();
}

async function freeze(program: string): Promise<void> {
  const pid = listChildProcesses(process.pid).find(({ commandLine }) => commandLine.includes(program))?.pid;
  assert.ok(pid);
  process.kill(pid, "SIGSTOP");
  await eventually("it has stopped", () => readFileSync(`/proc/${pid}/stat`, "latin1").includes(") T "));
}

for (const program of ["executor-worker", "store-worker", "ipc-worker", "etcd-worker"]) {
  test(`${program} is killed only once it is frozen, after three intervals`, async (t) => {
    const tick = holdPingTimer(t);
    const failure = new Promise<string>((resolve) => t.after(watchWorkerFailures((_, reason) => resolve(reason))));
    const worker = new WorkerProcess<Pingable>(program, {}, logLines().logger, () => undefined);
    t.after(() => worker.terminate());
    // A worker that is still starting gets longer.
    for (let round = 0; round < 50; round++) tick();
    for (let round = 0; round < 200; round++) {
      tick();
      await worker.ping();
    }
    await freeze(program);
    for (let round = 0; round < 3; round++) tick();
    assert.equal(await failure, `${program} stopped responding`);
  });
}

test("a call that finds the worker frozen goes to its replacement", async (t) => {
  const tick = holdPingTimer(t);
  const settings = { program: "ipc-worker", served: {}, reopen: async () => undefined, onFatal: assert.ifError };
  const worker = new RestartingWorker<Pingable>(settings, logLines().logger);
  t.after(() => worker.terminate());
  tick();
  const frozen = await worker.use((each) => each.ping().then(() => each));
  await freeze("ipc-worker");
  const answered = worker.use((each) => each.ping().then(() => each));
  for (let round = 0; round < 3; round++) tick();
  assert.notEqual(await answered, frozen);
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
    await eventually("it has dropped root", () => read("status").includes(`Uid:${`\t${account.uid}`.repeat(4)}`));
});
