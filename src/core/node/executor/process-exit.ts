/** Reacts to the exit of a process that the agent of a running resource asked to have watched. */

import { formatAgent } from "../../cib/configuration.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { restartMonitors } from "./operations.js";
import type { StepContext } from "./state.js";

/**
 * The agents that watch one process, which lives exactly as long as the resource. Any other exit needs a monitor to
 * interpret it. For example, nginx replaces its main process during an upgrade of its binary.
 */
const WATCH_MAIN_PROCESS: readonly string[] = ["ocf:quorate:haproxy", "ocf:quorate:httpd", "ocf:quorate:lvs"];

const NOT_RUNNING = {
  kind: "exited",
  rc: OcfRc.notRunning,
  exitReason: "the main process has exited",
  execMs: 0,
  queueMs: 0,
} as const;

export function handleProcessExit(context: StepContext, resource: ResourceId): void {
  context.trace("warn", "operation.process-exited", { resource }, `a process of ${resource} has exited`);
  const agent = context.state.executor.execution.active[resource]?.agent;
  const isConclusive = agent !== undefined && WATCH_MAIN_PROCESS.includes(formatAgent(agent));
  restartMonitors(context, resource, isConclusive ? NOT_RUNNING : undefined);
}
