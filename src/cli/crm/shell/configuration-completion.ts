/**
 * Tab completion within `crm configure` statements. Options and their values come from the option registry in core/cib,
 * and parameters from the agent's metadata.
 */
import type { AgentMetadata, AgentParameter } from "../../../agents/metadata.js";
import { allResources, formatAgent, primitivesOf } from "../../../core/cib/configuration.js";
import { type OptionSpec, type ValueKind, valueKeywords } from "../../../core/cib/options/option.js";
import {
  CLONE_META,
  CLUSTER_PROPERTIES,
  FENCE_DEVICE_PARAMS,
  NODE_ATTRIBUTES,
  OPERATION_NAMES,
  OPERATION_OPTIONS,
  propertyNames,
  RESOURCE_META,
} from "../../../core/cib/options/registry.js";
import { resourceNames } from "../../../core/cib/setups/resource-names.js";
import type { CompletionSource } from "./completion-source.js";

interface PartialStatement {
  /** The complete words after the command name. */
  readonly words: readonly string[];
  readonly word: string;
  readonly names: CompletionSource;
}

type Candidates = readonly string[] | Promise<readonly string[]>;

/**
 * Returns the completion candidates for a `configure` command. `words` are the complete words after `command`, and
 * `word` is the partial word at the cursor.
 */
export async function configurationCandidates(
  command: string,
  words: readonly string[],
  word: string,
  source: CompletionSource,
): Promise<readonly string[]> {
  return COMPLETERS[command]?.({ words, word, names: source }) ?? [];
}

const COMPLETERS: Readonly<Record<string, (statement: PartialStatement) => Candidates>> = {
  primitive: completePrimitive,
  rsc_template: completePrimitive,
  group: (statement) =>
    statement.words.length === 0
      ? []
      : completeMembersOrMeta(statement, resourceIdCandidates(statement.names), RESOURCE_META),
  clone: completeClone,
  ms: completeClone,
  modgroup: ({ words, names }) =>
    [
      resourceIdCandidates(names),
      ["add", "remove"],
      resourceIdCandidates(names),
      ["after", "before"],
      resourceIdCandidates(names),
    ][words.length] ?? [],
  location: completeLocation,
  colocation: ({ words, names }) => [[], ["inf:", "-inf:"]][words.length] ?? resourceIdCandidates(names),
  order: ({ words, word, names }) =>
    [[], ["Mandatory:", "Optional:", "Serialize:", ...resourceIdCandidates(names)]][words.length] ?? [
      ...resourceIdCandidates(names),
      ...completePairs([SYMMETRICAL], words, word),
    ],
  tag: ({ words, names }) => (words.length === 0 ? [] : resourceIdCandidates(names)),
  node: ({ words, word, names }) =>
    words.length === 0 ? names.nodes : ["attributes", "utilization", ...completePairs(NODE_ATTRIBUTES, words, word)],
  property: ({ words, word }) => completePairs(CLUSTER_PROPERTIES, words, word),
  rsc_defaults: ({ words, word }) => completePairs(RESOURCE_META, words, word),
  op_defaults: ({ words, word }) => completePairs(OPERATION_OPTIONS, words, word),
  get_property: () => propertyNames(),
  fencing_topology: ({ names }) => [...names.nodes.map((node) => `${node}:`), ...fenceDevices(names)],
  monitor: ({ words, names }) => (words.length === 0 ? resourceIdCandidates(names) : []),
  set: completeSetPath,
  delete: ({ names }) => objectIdCandidates(names),
  rename: ({ words, names }) => (words.length === 0 ? objectIdCandidates(names) : []),
  show: ({ words, names }) => [
    ...(words.length === 0 ? ["xml", "yaml", "changed"] : []),
    ...objectIdCandidates(names),
    ...resourceNames(names.configuration),
    ...names.nodes,
  ],
  edit: ({ names }) => [...objectIdCandidates(names), ...resourceNames(names.configuration)],
  "validate-all": ({ names }) => resourceIdCandidates(names),
  "default-timeouts": ({ names }) => resourceIdCandidates(names),
  load: ({ words, word, names }) => (words.length === 0 ? ["update", "replace", "push", "xml"] : names.files(word)),
  save: ({ word, names }) => names.files(word),
  export: ({ word, names }) => names.files(word),
  import: ({ word, names }) => names.files(word),
};

const SYMMETRICAL: OptionSpec = {
  name: "symmetrical",
  value: { kind: "boolean" },
  defaultValue: "true",
  description: "",
};

// ---- resources ----

const SECTIONS = ["params", "meta", "utilization", "op"];

async function completePrimitive({ words, word, names }: PartialStatement): Promise<readonly string[]> {
  const [id, agent] = words;
  if (id === undefined) return [];
  if (agent === undefined) return agentNames(names.agents(), word);
  const metadata = await names.metadata(agent);
  const sectionIndex = words.findLastIndex((each) => SECTIONS.includes(each));
  const inSection = words.slice(sectionIndex + 1);
  switch (words[sectionIndex]) {
    case "meta":
      return [...SECTIONS, ...completePairs(RESOURCE_META, inSection, word)];
    case "utilization":
      return SECTIONS;
    case "op":
      return inSection.length === 0
        ? operationNames(metadata)
        : [...SECTIONS, ...completeOperation(inSection, word, metadata)];
    default:
      return [
        ...SECTIONS,
        ...completePairs(parameterSpecs(agent, metadata), inSection.slice(sectionIndex < 0 ? 2 : 0), word),
      ];
  }
}

/**
 * Completes one component at a time: class, provider, then type. Types of ocf:heartbeat are also offered without a
 * prefix.
 */
export function agentNames(allAgentNames: readonly string[], prefix: string): readonly string[] {
  const heartbeatTypes = allAgentNames.flatMap((name) => /^ocf:heartbeat:(.*)/.exec(name)?.[1] ?? []);
  const nextComponents = ["systemd:", "lsb:", "service:", ...allAgentNames].map((name) => {
    const colon = name.indexOf(":", prefix.length);
    return name.startsWith(prefix) && colon >= 0 ? name.slice(0, colon + 1) : name;
  });
  return [...nextComponents, ...(prefix.includes(":") ? [] : heartbeatTypes)];
}

function parameterSpecs(agent: string, metadata: AgentMetadata | undefined): readonly OptionSpec[] {
  const agentParameters = (metadata?.parameters ?? []).map(parameterSpec);
  return agent.startsWith("stonith:") ? [...agentParameters, ...FENCE_DEVICE_PARAMS] : agentParameters;
}

function parameterSpec({ name, type, defaultValue = "", shortDescription }: AgentParameter): OptionSpec {
  const value: ValueKind = type === "boolean" ? { kind: "boolean" } : { kind: "text" };
  return { name, value, defaultValue, description: shortDescription };
}

function operationNames(metadata: AgentMetadata | undefined): readonly string[] {
  const advertised = metadata?.actions.map(({ name }) => name).filter((name) => OPERATION_NAMES.includes(name)) ?? [];
  return advertised.length > 0 ? advertised : OPERATION_NAMES;
}

/** Completes the options of an operation, offering the interval and timeout that the agent recommends. */
function completeOperation(
  [name = "", ...givenPairs]: readonly string[],
  word: string,
  metadata: AgentMetadata | undefined,
) {
  const recommended = metadata?.actions.find((action) => action.name === name);
  const interval: OptionSpec = {
    name: "interval",
    value: { kind: "text" },
    defaultValue: recommended?.interval ?? "10s",
    description: "",
  };
  const options = OPERATION_OPTIONS.map((option) =>
    option.name === "timeout" && recommended?.timeout ? { ...option, defaultValue: recommended.timeout } : option,
  );
  return completePairs([interval, ...options], givenPairs, word);
}

function completeClone(statement: PartialStatement): readonly string[] {
  const { words, names } = statement;
  if (words.length < 2) return [[], resourceIdCandidates(names)][words.length] ?? [];
  return completeMembersOrMeta(statement, [], [...CLONE_META, ...RESOURCE_META]);
}

function completeMembersOrMeta(
  { words, word }: PartialStatement,
  members: readonly string[],
  options: readonly OptionSpec[],
) {
  return words.includes("meta") ? completePairs(options, words, word) : ["meta", ...members];
}

// ---- constraints, options, objects ----

function completeLocation({ words, names }: PartialStatement): readonly string[] {
  if (words.length < 2) return [[], resourceIdCandidates(names)][words.length] ?? [];
  if (words.at(-1)?.endsWith(":")) return names.nodes;
  return ["inf:", "-inf:", "rule", "role=", "resource-discovery="];
}

/** Completes the path of `set`, such as `vip.ip`. */
async function completeSetPath({ words, word, names }: PartialStatement): Promise<readonly string[]> {
  if (words.length > 0) return [];
  const [id = "", ...nameComponents] = word.split(".");
  if (nameComponents.length === 0) return resourceIdCandidates(names).map((resource) => `${resource}.`);
  const resource = names.configuration.resources.flatMap(primitivesOf).find((each) => each.id === id);
  const agent = resource && formatAgent(resource.agent);
  const parameters = agent ? parameterSpecs(agent, await names.metadata(agent)) : [];
  return [...parameters, ...RESOURCE_META].map(({ name }) => `${id}.${name}`);
}

function resourceIdCandidates({ configuration }: CompletionSource): readonly string[] {
  return allResources(configuration).map(({ id }) => id);
}

function fenceDevices({ configuration }: CompletionSource): readonly string[] {
  const primitives = configuration.resources.flatMap(primitivesOf);
  return primitives.filter(({ agent }) => agent.class === "stonith").map(({ id }) => id);
}

function objectIdCandidates(names: CompletionSource): readonly string[] {
  return [...resourceIdCandidates(names), ...names.configuration.constraints.map(({ id }) => id)];
}

/** Offers `name=` for options not yet given. After `=`, offers the allowed values, or else the default. */
function completePairs(options: readonly OptionSpec[], givenPairs: readonly string[], word: string): readonly string[] {
  const equalsIndex = word.indexOf("=");
  if (equalsIndex < 0) {
    const unusedOptions = options.filter(({ name }) => !givenPairs.some((pair) => pair.startsWith(`${name}=`)));
    return unusedOptions.map(({ name }) => `${name}=`);
  }
  const option = options.find(({ name }) => name === word.slice(0, equalsIndex));
  if (!option) return [];
  const keywords = valueKeywords(option.value);
  const values = keywords.length > 0 ? keywords : [option.defaultValue].filter(Boolean);
  return values.map((value) => `${option.name}=${value}`);
}
