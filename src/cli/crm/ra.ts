/** `crm ra`: lists, describes and validates the resource agents installed on this node. */
import type { AgentMetadata, AgentParameter } from "../../agents/metadata.js";
import { type AgentClass, type AgentName, formatAgent, parseAgent, type Values } from "../../core/cib/configuration.js";
import { suggestName } from "../../core/model/nearest-name.js";
import { CommandError, commandFailed, noSuchObject, usageError } from "../common/command-error.js";
import { parseParameters, runValidation } from "../operations/agent-validation.js";
import type { Session } from "../operations/session.js";
import { formatColumns, wrapText } from "./columns.js";
import type { Commands, Invocation } from "./command.js";

const CLASSES: readonly AgentClass[] = ["lsb", "ocf", "service", "stonith", "systemd"];

export const RA: Commands = {
  classes: {
    summary: "List the agent classes and the OCF providers.",
    run: async ({ session }) => {
      const { ocfProviders } = await loadAgentFiles();
      session.print(CLASSES.map((each) => (each === "ocf" ? `ocf / ${ocfProviders().join(" ")}` : each)));
    },
  },
  list: {
    arguments: "<lsb|ocf|service|stonith|systemd> [provider]",
    summary: "List the agents of a class.",
    run: list,
  },
  providers: {
    arguments: "<type> [class]",
    summary: "List the OCF providers that supply an agent.",
    run: async ({ args, session }) => {
      const { installedTypes, ocfProviders } = await loadAgentFiles();
      const providers = ocfProviders().filter((provider) => installedTypes("ocf", provider).includes(args[0] ?? ""));
      session.print([providers.join(" ")]);
    },
  },
  info: {
    arguments: "<agent>",
    summary: "Describe an agent, its parameters and its actions. Syntax: [CLASS:[PROVIDER:]]TYPE",
    run: async ({ args, session }) => {
      const agent = await resolveAgent(args[0] ?? "");
      const { readAgentMetadata } = await import("../../agents/metadata-run.js");
      const result = await readAgentMetadata(agent);
      if (result.kind !== "metadata") {
        const reason = result.kind === "unreadable" ? result.reason : "it is not installed on this node";
        throw commandFailed(`${formatAgent(agent)}: ${reason}`);
      }
      session.print(formatAgentInfo(agent, result.metadata));
    },
  },
  validate: {
    arguments: "<agent> [parameters...]",
    summary: "Ask an agent to validate NAME=VALUE parameters on this node.",
    run: validate,
  },
};

function loadAgentFiles() {
  return import("../../agents/agent-files.js");
}

async function list({ args, session }: Invocation): Promise<void> {
  const [name = "", provider] = args;
  const agentClass = CLASSES.find((each) => each === name);
  if (!agentClass) throw noSuchObject(`unknown class '${name}', known: ${CLASSES.join(" ")}`);
  const { installedTypes, ocfProviders } = await loadAgentFiles();
  if (provider !== undefined && (agentClass !== "ocf" || !ocfProviders().includes(provider))) {
    throw noSuchObject(
      `unknown provider '${provider}' for class ${name}; the OCF providers are ${ocfProviders().join(" ")}`,
    );
  }
  session.print(formatColumns(installedTypes(agentClass, provider)));
}

/** Resolves an agent name as the configuration does. A bare type may also match an agent of any class or provider. */
async function resolveAgent(text: string): Promise<AgentName> {
  const { installedAgents, isInstalled } = await loadAgentFiles();
  const agent = parseAgent(text);
  if (!agent) throw usageError(`invalid agent name '${text}': expected [CLASS:[PROVIDER:]]TYPE`);
  if (agent.class === "systemd" || isInstalled(agent)) return agent;
  const installed = installedAgents();
  const sameType = text.includes(":") ? undefined : installed.find(({ type }) => type === text);
  if (sameType) return sameType;
  const types = installed.map(({ type }) => type);
  throw noSuchObject(`${formatAgent(agent)} is not installed on this node${suggestName(agent.type, types)}`);
}

// ---- info ----

function formatAgentInfo(agent: AgentName, metadata: AgentMetadata): string[] {
  const { shortDescription, longDescription, parameters, actions } = metadata;
  const name = formatAgent(agent);
  return [
    shortDescription ? `${shortDescription} (${name})` : name,
    "",
    ...wrapText(longDescription, ""),
    "",
    "Parameters (*: required, []: default):",
    "",
    ...parameters.flatMap(formatParameter),
    "Operations' defaults (advisory minimum):",
    "",
    ...actions.filter((action) => !INTERNAL_ACTIONS.includes(action.name)).map(formatAction),
  ];
}

/** Actions that are never configured as operations. */
const INTERNAL_ACTIONS = ["meta-data", "validate-all", "metadata"];

function formatParameter({
  name,
  required,
  type,
  defaultValue,
  shortDescription,
  longDescription,
}: AgentParameter): string[] {
  const kind = defaultValue ? `${type}, [${defaultValue}]` : type;
  const heading = `${name}${required ? "*" : ""} (${kind}): ${shortDescription}`.trimEnd();
  return [heading, ...(longDescription ? wrapText(longDescription, "    ") : []), ""];
}

function formatAction({ name, timeout, interval }: AgentMetadata["actions"][number]): string {
  const timing = [timeout ? ` timeout=${timeout}` : "", interval ? ` interval=${interval}` : ""].join("");
  return `    ${name.padEnd(13)}${timing}`.trimEnd();
}

// ---- validate ----

async function validate({ args, session }: Invocation): Promise<void> {
  const [name = "", ...pairs] = args;
  return validateWithAgent(await resolveAgent(name), parseParameters(pairs), session);
}

/** Runs the agent's validate-all action on this node. Throws CommandError with the agent's exit code if it fails. */
export async function validateWithAgent(agent: AgentName, parameters: Values, session: Session): Promise<void> {
  const result = await runValidation(agent, parameters);
  for (const line of `${result.output}${result.errors}`.split("\n").filter(Boolean)) session.info(line);
  if (result.rc !== 0)
    throw new CommandError(result.rc, `${formatAgent(agent)} failed to validate these parameters on this node`);
}
