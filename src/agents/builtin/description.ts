/** The metadata of a built-in agent (OCF Resource Agent API 1.1). */

/** The texts go into the XML unescaped. */
export interface AgentDescription {
  readonly type: string;
  readonly summary: string;
  readonly description: string;
  readonly parameters: readonly ParameterDescription[];
  /** Times are in seconds. `meta-data` and `validate-all` are implied. */
  readonly actions: readonly { readonly name: string; readonly timeout: number; readonly interval?: number }[];
}

type Flag = "required" | "unique" | "reloadable";

export interface ParameterDescription {
  readonly name: string;
  readonly type: "string" | "integer" | "boolean" | "time";
  readonly default?: string;
  readonly flags?: readonly Flag[];
  readonly summary: string;
  readonly description: string;
}

export function parameter(
  [name, type, byDefault, ...flags]: [string, ParameterDescription["type"], string, ...Flag[]],
  summary: string,
  description: string,
): ParameterDescription {
  return { name, type, default: byDefault, flags, summary, description };
}

/** Returns `start`, `stop`, `monitor` with this interval, and the other actions, all with the usual timeout. */
export function actions(interval: number, ...others: readonly string[]): AgentDescription["actions"] {
  return ["start", "stop", "monitor", ...others].map((name) => ({
    name,
    timeout: 20,
    ...(name === "monitor" && { interval }),
  }));
}

export function actionsOf(agent: AgentDescription): AgentDescription["actions"] {
  return [...agent.actions, { name: "meta-data", timeout: 5 }, { name: "validate-all", timeout: 5 }];
}

/** Returns the output of the `meta-data` action. */
export function formatMetadata(agent: AgentDescription): string {
  const texts = ({ summary, description }: AgentDescription | ParameterDescription) => [
    `<longdesc lang="en">${description}</longdesc>`,
    `<shortdesc lang="en">${summary}</shortdesc>`,
  ];
  return [
    '<?xml version="1.0"?>',
    '<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd" [',
    "  <!-- What OCF 1.1 adds to that DTD of OCF 1.0. -->",
    '  <!ATTLIST parameter reloadable (1|0) "0">',
    "  <!ATTLIST action name CDATA #REQUIRED>",
    "]>",
    `<resource-agent name="${agent.type}" version="1.0">`,
    "<version>1.1</version>",
    ...texts(agent),
    "<parameters>",
    ...agent.parameters.flatMap((parameter) => [
      `<parameter name="${parameter.name}"${(parameter.flags ?? []).map((flag) => ` ${flag}="1"`).join("")}>`,
      ...texts(parameter),
      `<content type="${parameter.type}"${parameter.default ? ` default="${parameter.default}"` : ""}/>`,
      "</parameter>",
    ]),
    "</parameters>",
    "<actions>",
    ...actionsOf(agent).map(({ name, timeout, interval }) => {
      return `<action name="${name}" timeout="${timeout}s"${interval ? ` interval="${interval}s" depth="0"` : ""}/>`;
    }),
    "</actions>",
    "</resource-agent>\n",
  ].join("\n");
}
