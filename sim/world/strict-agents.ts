/**
 * The agents `Strict` and `StrictStateful` behave like `Reloadable` and `Stateful`. Like many real agents, they also
 * validate their parameters before every action, even a stop. They need `file`; `file=typo` is invalid, and
 * `file=absent` is not installed.
 */
import type { AgentName } from "../../src/core/cib/configuration.js";
import type { OperationSpec } from "../../src/core/cib/operations/operation-spec.js";
import { type ExitCode, OcfRc } from "../../src/core/model/ocf.js";

export function isStrict({ type }: AgentName): boolean {
  return type === "Strict" || type === "StrictStateful";
}

/** Returns the exit code with which the agent rejects the parameters, or undefined if it accepts them. */
export function validationError({ agent, params: { file } }: OperationSpec): ExitCode | undefined {
  if (!isStrict(agent)) return undefined;
  if (file === undefined || file === "typo") return OcfRc.notConfigured;
  return file === "absent" ? OcfRc.notInstalled : undefined;
}
