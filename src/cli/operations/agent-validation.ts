/** Runs an OCF agent's validate-all action on this node, for `crm ra validate` and `crm_resource --validate`. */
import { type AgentName, formatAgent, type Values } from "../../core/cib/configuration.js";
import { commandFailed, usageError } from "../common/command-error.js";

const VALIDATION_TIMEOUT_MS = 60_000;

/** Returns the exit code and output of the agent's validate-all action. Throws CommandError if it cannot be run. */
export async function runValidation(agent: AgentName, parameters: Values) {
  if (agent.class !== "ocf") throw usageError(`${agent.class} agents cannot validate parameters; only ocf agents can`);
  const [{ agentPath }, { agentEnvironment }, { runAgent }] = await Promise.all([
    import("../../agents/agent-files.js"),
    import("../../agents/agent-environment.js"),
    import("../../agents/agent-run.js"),
  ]);
  const variables = Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value] as const);
  const result = await runAgent({
    path: agentPath(agent) ?? "",
    args: ["validate-all"],
    env: { ...agentEnvironment(agent, "validate"), ...Object.fromEntries(variables) },
    timeLimitMs: VALIDATION_TIMEOUT_MS,
  });
  if (result.kind === "failed") throw commandFailed(`${formatAgent(agent)}: ${result.reason}`);
  return result;
}

export function parseParameters(pairs: readonly string[]): Values {
  return Object.fromEntries(
    pairs.map((pair) => {
      const [, parameter = "", value = ""] = /^([A-Za-z_]\w*)=(.*)$/s.exec(pair) ?? [];
      if (parameter === "") throw usageError(`invalid parameter '${pair}': expected NAME=VALUE`);
      return [parameter, value];
    }),
  );
}
