import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { signalProcess } from "../../../lab/namespaces/processes.js";
import { alive } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "./eventually.js";

/** Waits for the effect of SIGKILL and SIGSTOP, because a process acts on a signal only when it gets a processor. */
export async function signalAndWait(pids: readonly number[], signal: NodeJS.Signals): Promise<void> {
  // A worker may already have exited with its main process.
  for (const pid of pids) signalProcess(pid, signal);
  if (signal === "SIGKILL") await eventually("the processes have exited", () => assert.ok(!pids.some(alive)));
  if (signal === "SIGSTOP") await eventually("their threads are stopped", () => assert.ok(pids.every(isStopped)));
}

function isStopped(pid: number): boolean {
  const threads = `/proc/${pid}/task`;
  return readdirSync(threads).every((each) => /\) T /.test(readFileSync(join(threads, each, "stat"), "utf8")));
}
