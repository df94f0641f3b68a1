/**
 * Runs fence agents according to the ClusterLabs fence-agents API: options are `name=value` lines on standard input,
 * and exit code 0 means success. Timeouts are handled as for any other agent (agent-process.ts).
 */

import { AGENT_PATH, fenceAgentPath } from "../../agents/agent-files.js";
import { type AgentResult, notRun, runAgent } from "../../agents/agent-process.js";
import { GLUE_PROGRAM, glueCall, isGluePlugin } from "../../agents/glue-plugins.js";
import type { Values } from "../../core/cib/configuration.js";
import type { FenceAgentResult, FenceAgentSpec } from "../../core/resources/fencing/agent-call.js";
import { exitReason } from "./exit-reason.js";
import { toOutcome } from "./outcome.js";

/** A device may list every machine in a data centre, and truncation must not drop the target. */
const MAX_OUTPUT_BYTES = 512 * 1024;

const ENVIRONMENT = { PATH: AGENT_PATH, LC_ALL: "C" };

/** Runs the agent named in `spec`, or the program at `path`. Never rejects: a failure to run it is in the result. */
export async function runFenceAgent(spec: FenceAgentSpec, path?: string): Promise<FenceAgentResult> {
  const startedAt = performance.now();
  const result = await (path === undefined ? invokeFenceAgent(spec) : invokeProgram(path, spec));
  const output = result.kind === "not-run" ? "" : result.stdout;
  const execMs = Math.round(performance.now() - startedAt);
  return { ...toOutcome(result), output, exitReason: exitReason(withPlainErrors(result), spec.timeoutMs), execMs };
}

/** The agents' library puts the time before each error, and follows many with a hint that would hide the cause. */
function withPlainErrors(result: AgentResult): AgentResult {
  if (result.kind === "not-run") return result;
  const stderr = result.stderr.replace(/^[\d-]{10} [\d:,]{12} ERROR: (Please use '-h' for usage$)?/gm, "");
  return { ...result, stderr };
}

/** Runs a fence agent like `runFenceAgent`, but returns the raw result of the process. */
export async function invokeFenceAgent(spec: Omit<FenceAgentSpec, "device">): Promise<AgentResult> {
  if (isGluePlugin(spec.agent)) return invokeGluePlugin(spec);
  if (/^external\/\w[\w.+-]*$/.test(spec.agent))
    return { kind: "not-run", code: "ENOENT", reason: `${spec.agent} is not installed: install cluster-glue` };
  const path = fenceAgentPath(spec.agent);
  if (path === undefined) return notRun(`${JSON.stringify(spec.agent)} is not a valid fence agent name`);
  return invokeProgram(path, spec);
}

/** Asks in both ways that the API allows, because a site's own agent often understands only one. */
export function invokeMetadataAction(path: string, timeoutMs: number): Promise<AgentResult> {
  const request = { args: ["-o", "metadata"], input: "action=metadata\n" };
  return runAgent({ path, ...request, environment: ENVIRONMENT, timeoutMs, keptBytes: MAX_OUTPUT_BYTES });
}

async function invokeGluePlugin({
  agent,
  action,
  params,
  timeoutMs,
}: Omit<FenceAgentSpec, "device">): Promise<AgentResult> {
  const call = glueCall(agent, action, params);
  if (!call) return notRun(`${agent} cannot perform the action ${action}`);
  const environment = { ...call.environment, ...ENVIRONMENT };
  const result = await runAgent({
    path: GLUE_PROGRAM,
    args: call.args,
    environment,
    input: "",
    timeoutMs,
    keptBytes: MAX_OUTPUT_BYTES,
  });
  // stonith(8) has its own error codes. From a fence agent, 2 would mean that the node is off.
  return result.kind === "exited" && result.rc !== 0 ? { ...result, rc: 1 } : result;
}

async function invokeProgram(path: string, spec: Omit<FenceAgentSpec, "device">): Promise<AgentResult> {
  const input = fenceInput({ ...spec, params: withOwnTools(spec) });
  if (input === undefined) return notRun(`a parameter of ${spec.agent} contains a line break`);
  const keptBytes = MAX_OUTPUT_BYTES;
  return runAgent({ path, args: [], environment: ENVIRONMENT, input, timeoutMs: spec.timeoutMs, keptBytes });
}

/**
 * fence_scsi derives its keys from corosync-cmapctl, which it calls in /usr/sbin. If corosync is installed beside
 * Quorate, that is corosync's own tool, which cannot answer. A key is the node's number in that list. If a removal changed
 * the numbers, the agent would revoke a key that nobody has, and report success.
 */
function withOwnTools({ agent, params }: Pick<FenceAgentSpec, "agent" | "params">): Values {
  const isSet = Object.keys(params).some((name) => name.replaceAll("-", "_") === "corosync_cmap_path");
  return agent === "fence_scsi" && !isSet ? { ...params, corosync_cmap_path: "corosync-cmapctl --stable" } : params;
}

/** Returns undefined if a value contains a line break, which would inject another option. */
function fenceInput(spec: { readonly action: string; readonly params: Values }): string | undefined {
  const lines = Object.entries({ ...spec.params, action: spec.action }).map(([name, value]) => `${name}=${value}`);
  return lines.some((line) => /[\n\r\0]/.test(line)) ? undefined : `${lines.join("\n")}\n`;
}
