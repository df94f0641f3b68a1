import assert from "node:assert/strict";
import { test } from "node:test";
import type { IpcService } from "../../../../src/daemon/ipc/ipc-worker.js";
import { WorkerProcess } from "../../../../src/daemon/workers/worker-process.js";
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
