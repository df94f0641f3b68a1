/** The reference page for the agents in resource-agents/, from their metadata. */
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { type AgentMetadata, type AgentParameter, parseMetadata } from "../../src/agents/metadata.js";
import { code, headingLink, prose, table } from "./markdown.js";

const BASIC_ACTIONS: Readonly<Record<string, string>> = {
  start: "20s",
  stop: "20s",
  "meta-data": "5s",
  "validate-all": "5s",
};

export function agentsPage(): string[] {
  const agents = readdirSync("resource-agents", { withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith("fence_"))
    .map((entry) => entry.name)
    .sort()
    .map((file) => ({ name: `ocf:quorate:${file}`, metadata: readMetadata(file) }));
  /**
   * Returns the parameter's description. Refers to the first agent that has the same parameter, unless the text is
   * short.
   */
  const describe = (agent: string, parameter: AgentParameter) => {
    const text = descriptionOf(parameter);
    const first = agents.find(({ metadata }) =>
      metadata.parameters.some((each) => each.name === parameter.name && descriptionOf(each) === text),
    );
    return first && first.name !== agent && text.length > 60 ? `As for ${headingLink(first.name)}.` : text;
  };
  return [
    "# Resource agents",
    "These agents come with Quorate. `crm ra info AGENT` shows the same information for any installed agent.",
    "For the other kinds of agent, see [Resources](../concepts/resources.md#agents).",
    "Every agent has the actions `start`, `stop`, `meta-data` and `validate-all`. Unless stated otherwise, the recommended timeout is 5s for the last two, and 20s for any other action. A *reloadable* parameter can be changed without a restart.",
    table(
      ["Agent", "Purpose"],
      agents.map(({ name, metadata }) => [headingLink(name), prose(metadata.shortDescription)]),
    ),
    ...agents.flatMap(({ name, metadata }) => [
      `## ${name}`,
      prose(metadata.longDescription),
      table(
        ["Parameter", "Type", "Default", "Description"],
        metadata.parameters.map((parameter) => parameterRow(parameter, describe(name, parameter))),
      ),
      recommendedTimes(metadata),
    ]),
  ];
}

function readMetadata(file: string) {
  const result = parseMetadata(execFileSync(`resource-agents/${file}`, ["meta-data"], { encoding: "utf8" }));
  if (result.kind !== "metadata") throw new Error(`resource-agents/${file}: ${result.reason}`);
  return result.metadata;
}

/**
 * Returns the sentence that lists an agent's actions with their intervals and timeouts. The actions that every agent
 * has are left out, unless their timeout is unusual.
 */
function recommendedTimes({ actions }: AgentMetadata): string {
  const listed = actions.flatMap(({ name, timeout, interval }) => {
    if (timeout === BASIC_ACTIONS[name]) return [];
    const times = [interval && `every ${interval}`, timeout !== "20s" && `timeout ${timeout}`].filter(Boolean);
    return times.length > 0 ? `${code(name)} (${times.join(", ")})` : code(name);
  });
  return `Actions: ${listed.join(", ")}.`;
}

function descriptionOf({ longDescription, shortDescription }: AgentParameter): string {
  return prose(longDescription ?? shortDescription);
}

function parameterRow(parameter: AgentParameter, description: string): string[] {
  const defaultValue = parameter.defaultValue ? code(parameter.defaultValue) : "";
  return [
    code(parameter.name),
    parameter.type,
    parameter.required ? "required" : defaultValue,
    parameter.reloadable ? `${description} Reloadable.` : description,
  ];
}
