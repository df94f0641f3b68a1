/** `crm_resource --validate`: runs an agent's validation on the local node, with configured or given parameters. */
import { type AgentName, formatAgent } from "../../core/cib/configuration.js";
import { primitiveValues } from "../../core/cib/options/attribute-sets.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { commandXml } from "../../status/xml/envelope.js";
import { notSupported, usageError } from "../common/command-error.js";
import type { CommandOutput } from "../common/output.js";
import { parseParameters, runValidation } from "../operations/agent-validation.js";
import { requirePrimitive } from "../operations/forced-operations.js";
import type { ResourceInvocation } from "./invocation.js";

export async function validate(invocation: ResourceInvocation): Promise<CommandOutput | number> {
  const { session, options, line } = invocation;
  if (options.get("validate"))
    throw notSupported("--validate LEVEL", "omit the level to run the agent's default validation");
  const { agent, pairs } = options.has("resource")
    ? agentFromResource(await session.state(), invocation.resource)
    : agentFromOptions(invocation);
  if (options.get("output-as") === "xml") return validateAsXml(agent, pairs);
  const { runCrmCommand } = await import("../crm/main.js");
  if (!options.has("resource") && !options.has("option"))
    session.info("validating without parameters; add them with --option NAME=VALUE");
  return runCrmCommand("ra", "validate", { args: [formatAgent(agent), ...pairs], options: {}, line, session });
}

/** Returns the result of the agent's validation as XML. pcs shows the agent's standard error from this document. */
async function validateAsXml(agent: AgentName, pairs: readonly string[]): Promise<CommandOutput> {
  const { rc, output, errors } = await runValidation(agent, parseParameters(pairs));
  const action = element("resource-agent-action", { action: "validate", ...agent }, [
    element("overrides"),
    element("agent-status", { code: rc }),
    commandXml(rc, output, errors),
  ]);
  return { lines: [], xml: [action], exitCode: rc };
}

interface AgentCall {
  readonly agent: AgentName;
  readonly pairs: readonly string[];
}

function agentFromResource(state: ClusterState, name: string): AgentCall {
  const primitive = requirePrimitive(state, name);
  const { params } = primitiveValues(primitive, state.revision.configuration);
  return { agent: primitive.agent, pairs: Object.entries(params).map(([key, value]) => `${key}=${value}`) };
}

function agentFromOptions({ options }: ResourceInvocation): AgentCall {
  const type = options.get("agent");
  if (!type) throw usageError("nothing to validate: add --resource ID, or --agent TYPE with --option NAME=VALUE");
  const standard = options.get("class") ?? "ocf";
  if (standard !== "ocf")
    throw usageError(`cannot validate an agent of class ${standard}: only ocf agents support validation`);
  return {
    agent: { class: "ocf", provider: options.get("provider") ?? "heartbeat", type },
    pairs: options.all("option"),
  };
}
