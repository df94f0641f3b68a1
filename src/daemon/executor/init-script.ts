/**
 * Runs init scripts as resource agents (LSB 5.0, "Init Script Actions").
 *
 * Monitor maps to `status`, which has its own exit codes: 0 is running, 1 to 3 are not running, and anything else is an
 * error. Other actions share codes 0 to 7 with OCF. Init scripts take no parameters and cannot be promoted or migrated.
 */
import { AGENT_PATH, initScriptPath } from "../../agents/agent-files.js";
import { type AgentResult, type AgentRun, notRun, syntheticResult } from "../../agents/agent-process.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import { OcfRc } from "../../core/model/ocf.js";

const ENVIRONMENT = { PATH: AGENT_PATH, LC_ALL: "C" };

const ACTIONS: Readonly<Record<string, string>> = { start: "start", stop: "stop", monitor: "status", reload: "reload" };

/** Dead with a pid file, dead with a lock file, not running. */
const NOT_RUNNING: readonly number[] = [1, 2, 3];
const MAX_SHARED_RC = OcfRc.notRunning;

export async function runInitScript(
  { agent, operation, timeoutMs }: OperationSpec,
  run: (run: AgentRun) => Promise<AgentResult>,
): Promise<AgentResult> {
  const path = initScriptPath(agent);
  const action = ACTIONS[operation];
  if (path === undefined) return notRun(`${JSON.stringify(agent.type)} is not a valid init script name`);
  if (action === undefined) return syntheticResult(OcfRc.unimplemented, `init scripts do not support ${operation}`);
  const result = await run({ path, args: [action], environment: ENVIRONMENT, input: "", timeoutMs });
  if (result.kind === "exited")
    return { ...result, rc: action === "status" ? statusRc(result.rc) : actionRc(result.rc) };
  return result.kind === "not-run" && result.code === "ENOENT"
    ? { ...result, reason: `init script ${path} does not exist` }
    : result;
}

function statusRc(rc: number): number {
  if (rc === 0) return OcfRc.ok;
  return NOT_RUNNING.includes(rc) ? OcfRc.notRunning : OcfRc.error;
}

function actionRc(rc: number): number {
  return rc <= MAX_SHARED_RC ? rc : OcfRc.error;
}
