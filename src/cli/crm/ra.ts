/** `crm ra`: lists, describes and validates the resource agents installed on this node. */
import type { AgentMetadata, AgentParameter } from "../../agents/metadata.js";
import { type AgentClass, type AgentName, formatAgent, parseAgent, type Values } from "../../core/cib/configuration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { CommandError, noSuchObject, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "../operations/session.js";
import { inColumns } from "./columns.js";
import type { Call, Commands } from "./command.js";

const CLASSES: readonly AgentClass[] = ["lsb", "ocf", "service", "stonith", "systemd"];

export const RA: Commands = {
  classes: {
    arguments: "",
    summary: "List the agent classes and the OCF providers.",
    run: async ({ session }) => {
      const { ocfProviders } = await files();
      session.print(CLASSES.map((each) => (each === "ocf" ? `ocf / ${ocfProviders().join(" ")}` : each)));
      return ExitCode.ok;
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
    run: async ({ words, session }) => {
      const { installedTypes, ocfProviders } = await files();
      const having = ocfProviders().filter((provider) => installedTypes("ocf", provider).includes(words[0] ?? ""));
      session.print([having.join(" ")]);
      return ExitCode.ok;
    },
  },
  info: {
    arguments: "<agent>",
    summary: "Describe an agent, its parameters and its actions. Syntax: [CLASS:[PROVIDER:]]TYPE",
    run: async ({ words, session }) => {
      const agent = await installedAgent(words[0] ?? "");
      const { readAgentMetadata } = await import("../../agents/metadata-run.js");
      const answer = await readAgentMetadata(agent);
      if (answer.kind !== "metadata") {
        const why = answer.kind === "unreadable" ? answer.reason : "it is not installed on this node";
        throw new CommandError(ExitCode.error, `${formatAgent(agent)}: ${why}`);
      }
      session.print(agentLines(agent, answer.metadata));
      return ExitCode.ok;
    },
  },
  validate: {
    arguments: "<agent> [parameters...]",
    summary: "Ask an agent to validate NAME=VALUE parameters on this node.",
    run: validate,
  },
};

function files() {
  return import("../../agents/agent-files.js");
}

async function list({ words, session }: Call): Promise<number> {
  const [name = "", provider] = words;
  const agentClass = CLASSES.find((each) => each === name);
  if (!agentClass) throw noSuchObject(`unknown class '${name}', known: ${CLASSES.join(" ")}`);
  const { installedTypes, ocfProviders } = await files();
  if (provider !== undefined && (agentClass !== "ocf" || !ocfProviders().includes(provider))) {
    throw noSuchObject(
      `unknown provider '${provider}' for class ${name}; the OCF providers are ${ocfProviders().join(" ")}`,
    );
  }
  session.print(inColumns(installedTypes(agentClass, provider)));
  return ExitCode.ok;
}

/** Resolves an agent name as the configuration does. A bare type may also match an agent of any class or provider. */
async function installedAgent(text: string): Promise<AgentName> {
  const { installedAgents, isInstalled } = await files();
  const agent = parseAgent(text);
  if (!agent) throw usageError(`invalid agent name '${text}': expected [CLASS:[PROVIDER:]]TYPE`);
  if (agent.class === "systemd" || isInstalled(agent)) return agent;
  const all = installedAgents();
  const namesake = text.includes(":") ? undefined : all.find(({ type }) => type === text);
  if (namesake) return namesake;
  const nearest = nearestName(
    agent.type,
    all.map(({ type }) => type),
  );
  throw noSuchObject(
    `${formatAgent(agent)} is not installed on this node${nearest === undefined ? "" : `, nearest: ${nearest}`}`,
  );
}

// ---- info ----

function agentLines(agent: AgentName, metadata: AgentMetadata): string[] {
  const { shortDescription, longDescription, parameters, actions } = metadata;
  const name = formatAgent(agent);
  return [
    shortDescription ? `${shortDescription} (${name})` : name,
    "",
    ...wrapped(longDescription, ""),
    "",
    "Parameters (*: required, []: default):",
    "",
    ...parameters.flatMap(parameterLines),
    "Operations' defaults (advisory minimum):",
    "",
    ...actions.filter((action) => !SELF_DESCRIPTION.includes(action.name)).map(actionLine),
  ];
}

/** Actions that are never configured as operations. */
const SELF_DESCRIPTION = ["meta-data", "validate-all", "metadata"];

function parameterLines({
  name,
  required,
  type,
  defaultValue,
  shortDescription,
  longDescription,
}: AgentParameter): string[] {
  const kind = defaultValue ? `${type}, [${defaultValue}]` : type;
  const first = `${name}${required ? "*" : ""} (${kind}): ${shortDescription}`.trimEnd();
  return [first, ...(longDescription ? wrapped(longDescription, "    ") : []), ""];
}

function actionLine({ name, timeout, interval }: AgentMetadata["actions"][number]): string {
  const times = [timeout ? ` timeout=${timeout}` : "", interval ? ` interval=${interval}` : ""].join("");
  return `    ${name.padEnd(13)}${times}`.trimEnd();
}

const WIDTH = 80;

function wrapped(text: string, indent: string): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < WIDTH) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(`${indent}${word}`);
  }
  return lines;
}

// ---- validate ----

const VALIDATION_LIMIT_MS = 60_000;

async function validate({ words, session }: Call): Promise<number> {
  const [name = "", ...pairs] = words;
  return askAgent(await installedAgent(name), readParameters(pairs), session);
}

/** Runs the agent's validate-all action on this node. Throws CommandError with the agent's exit code if it fails. */
export async function askAgent(agent: AgentName, parameters: Values, session: Session): Promise<number> {
  if (agent.class !== "ocf") throw usageError(`${agent.class} agents cannot validate parameters; only ocf agents can`);
  const [{ agentPath }, { agentEnvironment }, { runAgent }] = await Promise.all([
    files(),
    import("../../agents/agent-environment.js"),
    import("../../agents/agent-run.js"),
  ]);
  const end = await runAgent({
    path: agentPath(agent) ?? "",
    args: ["validate-all"],
    env: { ...agentEnvironment(agent, "validate"), ...variablesOf(parameters) },
    timeLimitMs: VALIDATION_LIMIT_MS,
  });
  if (end.kind === "failed") throw new CommandError(ExitCode.error, `${formatAgent(agent)}: ${end.reason}`);
  for (const line of `${end.output}${end.errors}`.split("\n").filter(Boolean)) session.info(line);
  if (end.rc !== 0)
    throw new CommandError(end.rc, `${formatAgent(agent)} failed to validate these parameters on this node`);
  return ExitCode.ok;
}

function variablesOf(parameters: Values): Values {
  return Object.fromEntries(Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
}

function readParameters(pairs: readonly string[]): Values {
  return Object.fromEntries(
    pairs.map((pair) => {
      const [, parameter = "", value = ""] = /^([A-Za-z_]\w*)=(.*)$/s.exec(pair) ?? [];
      if (parameter === "") throw usageError(`invalid parameter '${pair}': expected NAME=VALUE`);
      return [parameter, value];
    }),
  );
}
