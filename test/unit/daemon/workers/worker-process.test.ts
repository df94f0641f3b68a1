import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import type { EtcdService } from "../../../../src/daemon/etcd/etcd-worker.js";
import type { IpcService } from "../../../../src/daemon/ipc/ipc-worker.js";
import { CLUSTER_USER, userIds } from "../../../../src/daemon/system/accounts.js";
import { WorkerProcess } from "../../../../src/daemon/workers/worker-process.js";
import { eventually } from "../../../lab/support/eventually.js";
import { logLines } from "../log-lines.js";

test("a worker is killed only after it stops answering pings", async (t) => {
  const timers = t.mock.method(globalThis, "setInterval", () => setTimeout(() => undefined));
  let onDeath: (error: Error) => void = () => undefined;
  const death = new Promise<Error>((resolve) => {
    onDeath = resolve;
  });
  const worker = new WorkerProcess<IpcService>("ipc-worker", {}, logLines().logger, onDeath);
  t.after(() => worker.terminate());
  worker.killWhenUnresponsive(() => worker.call("ping"));
  const tick = timers.mock.calls[0]?.arguments[0] as () => void;
  for (let round = 0; round < 5; round++) {
    tick();
    await worker.call("ping");
  }
  for (let round = 0; round < 4; round++) tick();
  assert.match((await death).message, /exited with SIGKILL/);
});

test("a worker has a heap limit, its own OOM score, and no root if it needs none", async (t) => {
  // Only a positive adjustment can be set without privileges.
  writeFileSync("/proc/self/oom_score_adj", "999");
  const worker = new WorkerProcess<EtcdService>("etcd-worker", {}, logLines().logger, () => undefined);
  t.after(() => worker.terminate());
  await worker.call("ping");
  const pid = execFileSync("pgrep", ["-P", `${process.pid}`, "-f", "etcd-worker"], { encoding: "utf8" }).trim();
  const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, "utf8");
  assert.match(read("cmdline"), /--max-old-space-size=\d+/);
  assert.equal(read("oom_score_adj"), "0\n");
  const account = process.getuid?.() === 0 && (await userIds(CLUSTER_USER));
  if (account)
    await eventually("it has dropped root", () => read("status").includes(`Uid:${`\t${account.uid}`.repeat(4)}`));
});
