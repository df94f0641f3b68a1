/** The reference page for the agents in resource-agents/, from their metadata. */
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { type AgentParameter, parseMetadata } from "../../src/agents/metadata.js";
import { code, headingLink, prose, table } from "./markdown.js";

export function agentsPage(): string[] {
  const agents = readdirSync("resource-agents", { withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith("fence_"))
    .map((entry) => entry.name)
    .sort()
    .map((file) => ({ name: `ocf:quorate:${file}`, metadata: readMetadata(file) }));
  return [
    "# Resource agents",
    "These agents come with Quorate. `crm ra info AGENT` shows the same information for any installed agent.",
    "For the other kinds of agent, see [Resources](../concepts/resources.md#agents).",
    table(
      ["Agent", "Purpose"],
      agents.map(({ name, metadata }) => [headingLink(name), prose(metadata.shortDescription)]),
    ),
    ...agents.flatMap(({ name, metadata }) => [
      `## ${name}`,
      prose(metadata.longDescription),
      table(["Parameter", "Type", "Default", "Description"], metadata.parameters.map(parameterRow)),
      table(
        ["Action", "Recommended timeout", "Recommended interval"],
        metadata.actions.map((action) => [code(action.name), action.timeout ?? "", action.interval ?? ""]),
      ),
    ]),
  ];
}

function readMetadata(file: string) {
  const result = parseMetadata(execFileSync(`resource-agents/${file}`, ["meta-data"], { encoding: "utf8" }));
  if (result.kind !== "metadata") throw new Error(`resource-agents/${file}: ${result.reason}`);
  return result.metadata;
}

function parameterRow(parameter: AgentParameter): string[] {
  const defaultValue = parameter.defaultValue ? code(parameter.defaultValue) : "";
  const description = prose(parameter.longDescription ?? parameter.shortDescription);
  return [
    code(parameter.name),
    parameter.type,
    parameter.required ? "required" : defaultValue,
    parameter.reloadable ? `${description} Can be changed without a restart.` : description,
  ];
}
