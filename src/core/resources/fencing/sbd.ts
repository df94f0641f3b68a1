/**
 * The precondition of fencing through a shared disk (sbd(8)). The agent only writes a message and waits, so it reports
 * success whether or not anything reads the message.
 *
 * Never: an SBD device counts for a node unless that node's last report showed sbd with a watchdog on the device's disks.
 * node/fencer/machine-facts.ts keeps the reports true.
 */
import type { Values } from "../../cib/configuration.js";
import type { SbdDaemon } from "../../cib/health/conditions.js";
import type { NodeStatus } from "../../cib/status.js";

interface Device {
  readonly agent: string;
  readonly params: Values;
}

/** By agent, the parameter that lists the disks. Without it, the agent uses those of sbd's own configuration. */
export const SBD_DISKS_PARAMETER = new Map([
  ["fence_sbd", "devices"],
  ["external/sbd", "sbd_device"],
]);

/** Each text is about the target. */
export const SBD_PROBLEMS = {
  "sbd-unknown": "the node is not known to run sbd",
  "sbd-not-running": "sbd is not running",
  "sbd-other-disks": "sbd does not watch the disks of the fence device",
  "sbd-no-watchdog": "sbd has no watchdog",
} as const;
export type SbdProblem = keyof typeof SBD_PROBLEMS;

export function isSbdDevice({ agent }: Device): boolean {
  return SBD_DISKS_PARAMETER.has(agent);
}

/**
 * Returns why the device's message would not reset the node. Undefined if it would, or if this is another kind of
 * device.
 */
export function sbdProblem({ agent, params }: Device, target: NodeStatus | undefined): SbdProblem | undefined {
  const parameter = SBD_DISKS_PARAMETER.get(agent);
  if (parameter === undefined) return undefined;
  const sbd = target?.conditions?.machine?.sbd;
  if (!sbd) return target?.state === "member" || target?.state === "lost" ? "sbd-not-running" : "sbd-unknown";
  const paths = (params[parameter] ?? "").split(/[\s,;]+/).filter((path) => path !== "");
  if (!readsMessage(sbd, paths)) return "sbd-other-disks";
  return sbd.hasWatchdog ? undefined : "sbd-no-watchdog";
}

/**
 * Returns whether sbd is certain to see a message that is written to the disks at `paths`. The agent succeeds when a
 * majority of its disks have the message, and sbd keeps its node alive while it can read a majority of its own. Every
 * two such majorities must share a disk.
 */
function readsMessage({ disks }: SbdDaemon, paths: readonly string[]): boolean {
  if (paths.length === 0) return disks.length > 0;
  const shared = disks.filter((disk) => disk.paths.some((path) => paths.includes(path))).length;
  const minority = (count: number) => Math.floor((count - 1) / 2);
  return shared > minority(paths.length) + minority(disks.length);
}
