import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { CLUSTER_USER, userIds } from "../../../../src/daemon/system/accounts.js";
import { WorkerProcess, watchWorkerFailures } from "../../../../src/daemon/workers/worker-process.js";
import { eventually } from "../../../lab/support/eventually.js";
import { listChildProcesses } from "../child-processes.js";
import { logLines } from "../log-lines.js";

interface Pingable {
  ping(): void;
}

for (const program of ["executor-worker", "store-worker", "ipc-worker", "etcd-worker"]) {
  test(`${program} is killed only after it stops answering pings`, async (t) => {
    const timers = t.mock.method(globalThis, "setInterval", () => setTimeout(() => undefined));
    const failure = new Promise<string>((resolve) => t.after(watchWorkerFailures(resolve)));
    const worker = new WorkerProcess<Pingable>(program, {}, logLines().logger, () => undefined);
    t.after(() => worker.terminate());
    const tick = timers.mock.calls[0]?.arguments[0] as () => void;
    for (let round = 0; round < 15; round++) {
      tick();
      await worker.call("ping");
    }
    for (let round = 0; round < 4; round++) tick();
    assert.equal(await failure, `${program} stopped responding`);
  });
}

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
