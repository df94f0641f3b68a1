/** Like `inLab`, for tests that use a `VmCluster`. A missing prerequisite is a failure, because the suite is run on purpose. */
import { setTimeout as delay } from "node:timers/promises";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { insideLab } from "../../../lab/namespaces/isolation.js";
import type { VmCluster } from "../../../lab/vm/cluster.js";
import { prepareVmLab } from "../../../lab/vm/image.js";
import { VM_TIMEOUT_MS } from "../../../lab/vm/node.js";
import { WRITER_COMMAND, type Write, type WriteLog } from "../../../lab/vm/writer.js";
import { inLab } from "../../lab/support/in-lab.js";

export async function inVmLab(url: string, tests: () => void): Promise<void> {
  if (!insideLab()) await prepareVmLab();
  await inLab(url, tests);
}

/** A process costs 25 ms in an emulator, and a shell agent seconds. */
export const SLOW_OPERATIONS = "op_defaults timeout=300s";

/** The resource `writer`, which runs on lb1 whenever it can. */
export const WRITER_ON_LB1 = `
  primitive writer ocf:quorate:process params command=${WRITER_COMMAND} op monitor interval=120s
  location writer-prefers-lb1 writer 100: lb1
  ${SLOW_OPERATIONS}`;

/** Polls until `find` returns something. On timeout, rejects with the cluster's status and latest events. */
export async function waitUntil<T>(
  cluster: VmCluster,
  description: string,
  find: () => T | undefined | false | Promise<T | undefined | false>,
  pollMs = 100,
): Promise<T> {
  for (const deadline = monotonicMs() + VM_TIMEOUT_MS / 2; monotonicMs() < deadline; await delay(pollMs)) {
    const found = await find();
    if (found) return found;
  }
  const { stdout } = await cluster.admin.run("crm status; crm history log | tail -n 40");
  throw new Error(`timed out waiting for: ${description}\n${stdout}`);
}

/** Waits for the first write on any of these nodes after a monotonic time. */
export function firstWrite(cluster: VmCluster, log: WriteLog, since: number, ...nodes: string[]): Promise<Write> {
  return waitUntil(cluster, `a write on ${nodes.join(" or ")}`, () => log.since(since, ...nodes)[0]);
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}
