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
import type { CompletionSource } from "./completion-source.js";

interface PartialStatement {
  /** The complete words after the command name. */
  readonly words: readonly string[];
  readonly word: string;
  readonly names: CompletionSource;
}

type Candidates = readonly string[] | Promise<readonly string[]>;

export async function configurationCandidates(
  command: string,
  words: readonly string[],
  word: string,
  names: CompletionSource,
): Promise<readonly string[]> {
  return COMPLETERS[command]?.({ words, word, names }) ?? [];
}

const COMPLETERS: Readonly<Record<string, (statement: PartialStatement) => Candidates>> = {
  primitive,
  rsc_template: primitive,
  group: (statement) =>
    statement.words.length === 0 ? [] : withOptions(statement, resources(statement.names), RESOURCE_META),
  clone,
  ms: clone,
  modgroup: ({ words, names }) =>
    [resources(names), ["add", "remove"], resources(names), ["after", "before"], resources(names)][words.length] ?? [],
  location,
  colocation: ({ words, names }) => [[], ["inf:", "-inf:"]][words.length] ?? resources(names),
  order: ({ words, word, names }) =>
    [[], ["Mandatory:", "Optional:", "Serialize:", ...resources(names)]][words.length] ?? [
      ...resources(names),
      ...pairs([SYMMETRICAL], words, word),
    ],
  tag: ({ words, names }) => (words.length === 0 ? [] : resources(names)),
  node: ({ words, word, names }) =>
    words.length === 0 ? names.nodes : ["attributes", "utilization", ...pairs(NODE_ATTRIBUTES, words, word)],
  property: ({ words, word }) => pairs(CLUSTER_PROPERTIES, words, word),
  rsc_defaults: ({ words, word }) => pairs(RESOURCE_META, words, word),
  op_defaults: ({ words, word }) => pairs(OPERATION_OPTIONS, words, word),
  get_property: () => propertyNames(),
  fencing_topology: ({ names }) => [...names.nodes.map((node) => `${node}:`), ...fenceDevices(names)],
  monitor: ({ words, names }) => (words.length === 0 ? resources(names) : []),
  set: settings,
  delete: ({ names }) => objects(names),
  rename: ({ words, names }) => (words.length === 0 ? objects(names) : []),
  show: ({ words, names }) => [
    ...(words.length === 0 ? ["xml", "yaml", "changed"] : []),
    ...objects(names),
    ...names.nodes,
  ],
  edit: ({ names }) => objects(names),
  "validate-all": ({ names }) => resources(names),
  "default-timeouts": ({ names }) => resources(names),
  load: ({ words, word, names }) => (words.length === 0 ? ["update", "replace", "push", "xml"] : names.files(word)),
  save: ({ word, names }) => names.files(word),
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

async function primitive({ words, word, names }: PartialStatement): Promise<readonly string[]> {
  const [id, agent] = words;
  if (id === undefined) return [];
  if (agent === undefined) return agentNames(names.agents(), word);
  const metadata = await names.metadata(agent);
  const at = words.findLastIndex((each) => SECTIONS.includes(each));
  const inSection = words.slice(at + 1);
  switch (words[at]) {
    case "meta":
      return [...SECTIONS, ...pairs(RESOURCE_META, inSection, word)];
    case "utilization":
      return SECTIONS;
    case "op":
      return inSection.length === 0 ? operationNames(metadata) : [...SECTIONS, ...operation(inSection, word, metadata)];
    default:
      return [...SECTIONS, ...pairs(parameters(agent, metadata), inSection.slice(at < 0 ? 2 : 0), word)];
  }
}

/**
 * Completes one component at a time: class, provider, then type. Types of ocf:heartbeat are also offered without a
 * prefix.
 */
export function agentNames(all: readonly string[], prefix: string): readonly string[] {
  const short = all.flatMap((name) => /^ocf:heartbeat:(.*)/.exec(name)?.[1] ?? []);
  const staged = ["systemd:", "lsb:", "service:", ...all].map((name) => {
    const colon = name.indexOf(":", prefix.length);
    return name.startsWith(prefix) && colon >= 0 ? name.slice(0, colon + 1) : name;
  });
  return [...staged, ...(prefix.includes(":") ? [] : short)];
}

function parameters(agent: string, metadata: AgentMetadata | undefined): readonly OptionSpec[] {
  const own = (metadata?.parameters ?? []).map(parameterSpec);
  return agent.startsWith("stonith:") ? [...own, ...FENCE_DEVICE_PARAMS] : own;
}

function parameterSpec({ name, type, defaultValue = "", shortDescription }: AgentParameter): OptionSpec {
  const value: ValueKind = type === "boolean" ? { kind: "boolean" } : { kind: "text" };
  return { name, value, defaultValue, description: shortDescription };
}

function operationNames(metadata: AgentMetadata | undefined): readonly string[] {
  const own = metadata?.actions.map(({ name }) => name).filter((name) => OPERATION_NAMES.includes(name)) ?? [];
  return own.length > 0 ? own : OPERATION_NAMES;
}

/** Completes the options of an operation, offering the interval and timeout that the agent recommends. */
function operation([name = "", ...given]: readonly string[], word: string, metadata: AgentMetadata | undefined) {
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
  return pairs([interval, ...options], given, word);
}

function clone(statement: PartialStatement): readonly string[] {
  const { words, names } = statement;
  if (words.length < 2) return [[], resources(names)][words.length] ?? [];
  return withOptions(statement, [], [...CLONE_META, ...RESOURCE_META]);
}

function withOptions({ words, word }: PartialStatement, members: readonly string[], options: readonly OptionSpec[]) {
  return words.includes("meta") ? pairs(options, words, word) : ["meta", ...members];
}

// ---- constraints, options, objects ----

function location({ words, names }: PartialStatement): readonly string[] {
  if (words.length < 2) return [[], resources(names)][words.length] ?? [];
  if (words.at(-1)?.endsWith(":")) return names.nodes;
  return ["inf:", "-inf:", "rule", "role=", "resource-discovery="];
}

/** Completes the path of `set`, such as `vip.ip`. */
async function settings({ words, word, names }: PartialStatement): Promise<readonly string[]> {
  if (words.length > 0) return [];
  const [id = "", ...more] = word.split(".");
  if (more.length === 0) return resources(names).map((resource) => `${resource}.`);
  const resource = names.configuration.resources.flatMap(primitivesOf).find((each) => each.id === id);
  const agent = resource && formatAgent(resource.agent);
  const own = agent ? parameters(agent, await names.metadata(agent)) : [];
  return [...own, ...RESOURCE_META].map(({ name }) => `${id}.${name}`);
}

function resources({ configuration }: CompletionSource): readonly string[] {
  return allResources(configuration).map(({ id }) => id);
}

function fenceDevices({ configuration }: CompletionSource): readonly string[] {
  const all = configuration.resources.flatMap(primitivesOf);
  return all.filter(({ agent }) => agent.class === "stonith").map(({ id }) => id);
}

function objects(names: CompletionSource): readonly string[] {
  return [...resources(names), ...names.configuration.constraints.map(({ id }) => id)];
}

/** Offers `name=` for options not yet given. After `=`, offers the allowed values, or else the default. */
function pairs(options: readonly OptionSpec[], given: readonly string[], word: string): readonly string[] {
  const at = word.indexOf("=");
  if (at < 0) {
    const rest = options.filter(({ name }) => !given.some((pair) => pair.startsWith(`${name}=`)));
    return rest.map(({ name }) => `${name}=`);
  }
  const option = options.find(({ name }) => name === word.slice(0, at));
  if (!option) return [];
  const known = valueKeywords(option.value);
  const values = known.length > 0 ? known : [option.defaultValue].filter(Boolean);
  return values.map((value) => `${option.name}=${value}`);
}
