/**
 * Validates a configuration against the metadata of its agents: missing agents, unknown or missing parameters, and
 * addresses used by two resources.
 *
 * An agent without readable metadata may still work, so its parameters are accepted with a warning. Call `lookUpAgents`
 * once, which runs the agents, and pass the result to `checkAgainstAgents`.
 */

import {
  type AgentName,
  allResources,
  type Configuration,
  formatAgent,
  type Primitive,
} from "../core/cib/configuration.js";
import { describeRemovedParameter } from "../core/cib/migrations/removed-parameters.js";
import { definedNames, effectiveValues, possibleValues } from "../core/cib/options/attribute-sets.js";
import { FENCE_DEVICE_PARAMS } from "../core/cib/options/registry.js";
import type { Path } from "../core/cib/path.js";
import { setupOf } from "../core/cib/setups/setups.js";
import { type Issue, Issues, reportUnknownName } from "../core/cib/validation/issue.js";
import { resourcesWithPaths } from "../core/cib/validation/resource-paths.js";
import { parseFenceSwitch } from "../core/model/boolean.js";
import { append, at } from "../core/model/collections.js";
import { parseIpAddress } from "../core/model/ip-address.js";
import { fenceDevices, withProfile } from "../core/resources/fencing/device.js";
import { hasProfile } from "../core/resources/fencing/profile.js";
import { describeTargetConflict } from "../core/resources/fencing/target-parameters.js";
import { installedAgents, isInstalled } from "./agent-files.js";
import { profileOf } from "./fence-profile.js";
import { isGluePlugin } from "./glue-plugins.js";
import type { AgentMetadata, MetadataLookup } from "./metadata.js";
import { readAgentMetadata } from "./metadata-run.js";

export interface AgentLookup {
  /** By full agent name, such as `ocf:quorate:vip`. */
  readonly byAgent: ReadonlyMap<string, MetadataLookup>;
  /** Full names of all installed agents, for suggestions. Empty unless an agent is missing. */
  readonly installed: readonly string[];
}

/** Each lookup starts a process, so only a few run at a time. */
const MAX_CONCURRENT = 4;

export async function lookUpAgents(
  configuration: Configuration,
  read: (agent: AgentName) => Promise<MetadataLookup> = readAgentMetadata,
): Promise<AgentLookup> {
  const agents = new Map<string, AgentName>();
  for (const resource of allResources(configuration))
    if (resource.kind === "primitive") agents.set(formatAgent(resource.agent), resource.agent);
  const queue = [...agents];
  const byAgent = new Map<string, MetadataLookup>();
  const processQueue = async () => {
    for (let next = queue.shift(); next; next = queue.shift())
      byAgent.set(next[0], isUnknownProgram(next[1]) ? UNKNOWN_PROGRAM : await read(next[1]));
  };
  await Promise.all(Array.from({ length: MAX_CONCURRENT }, processQueue));
  const isAnyMissing = [...byAgent.values()].some(({ kind }) => kind === "not-installed");
  return { byAgent, installed: isAnyMissing ? installedAgents().map(formatAgent) : [] };
}

const UNKNOWN_PROGRAM: MetadataLookup = { kind: "unreadable", reason: "its name does not begin with fence_" };

/**
 * Returns whether a `stonith` agent is an installed program that is not named like a fence agent. Fence agents share
 * their directories with all other programs, and reading the metadata would run the program.
 */
function isUnknownProgram(agent: AgentName): boolean {
  return (
    agent.class === "stonith" && !agent.type.startsWith("fence_") && !isGluePlugin(agent.type) && isInstalled(agent)
  );
}

/**
 * Returns the issues found by comparing each primitive with the metadata of its agent. If `configuration` is a
 * fragment, `fullConfiguration` is the configuration that contains it.
 */
export function checkAgainstAgents(
  configuration: Configuration,
  lookup: AgentLookup,
  fullConfiguration = configuration,
): readonly Issue[] {
  const issues = new Issues();
  const warned = new Set<string>();
  const addresses = new AddressIndex(fullConfiguration);
  for (const { path, resource } of resourcesWithPaths(configuration)) {
    if (resource.kind !== "primitive") continue;
    const name = formatAgent(resource.agent);
    const result = lookup.byAgent.get(name) ?? { kind: "not-installed" };
    switch (result.kind) {
      case "not-installed":
        // The trials of a set-up refuse a missing unit, and name all the nodes that lack it.
        if (resource.agent.class === "systemd" && setupOf(resource))
          issues.warning([...path, "agent"], `the unit ${resource.agent.type} is not installed on this node`);
        else reportMissingAgent(issues, [...path, "agent"], resource.agent, lookup.installed);
        break;
      case "unreadable":
        // Warn once per agent, not per resource.
        if (!warned.has(name))
          issues.warning([...path, "agent"], `parameters of ${name} cannot be checked: ${result.reason}`);
        warned.add(name);
        break;
      case "metadata":
        checkParameters(issues, path, resource, parameterNames(resource, configuration), result.metadata);
        if (resource.agent.class === "stonith") {
          checkFenceTarget(issues, path, resource, fullConfiguration, result.metadata);
          checkFenceSwitches(issues, path, resource, result.metadata);
        }
        checkAddresses(issues, path, resource, addresses, result.metadata);
        break;
    }
  }
  return issues.list;
}

function checkFenceSwitches(issues: Issues, path: Path, { params }: Primitive, { parameters }: AgentMetadata): void {
  const values = effectiveValues(params);
  for (const { name, type } of parameters)
    if (type === "boolean" && parseFenceSwitch(values[name] || "0") === undefined)
      issues.warning([...path, "params", name], `the fence agent ignores this value of ${name}: write true or false`);
}

function reportMissingAgent(issues: Issues, path: Path, agent: AgentName, installed: readonly string[]): void {
  const name = formatAgent(agent);
  // Prefer suggesting the same type from another provider over a similarly spelt type.
  const sameType = installed.find((other) => other.split(":").at(-1) === agent.type);
  const lacksProvider =
    agent.provider === "heartbeat" && !installed.some((other) => other.startsWith("ocf:heartbeat:"));
  if (sameType) issues.error(path, `agent ${name} is not installed on this node`, sameType);
  else if (lacksProvider)
    issues.error(path, `agent ${name} is not installed on this node: install the package resource-agents`);
  else reportUnknownName(issues, path, "value", "agent (not installed on this node)", name, installed);
}

/** The cluster supplies these parameters. */
const CLUSTER_SUPPLIED_PARAMS: readonly string[] = ["action", "plug", "port"];
/** Debian's agents accept these without declaring them in their metadata. */
const TRACE_PARAMS: readonly string[] = ["trace_ra", "trace_dir"];

/** Returns the names of all parameters of a primitive and its template, regardless of rules. */
function parameterNames(primitive: Primitive, { templates = [] }: Configuration): readonly string[] {
  const template = templates.find(({ id }) => id === primitive.template);
  return definedNames([...primitive.params, ...(template?.params ?? [])]);
}

function checkParameters(
  issues: Issues,
  path: Path,
  primitive: Primitive,
  params: readonly string[],
  metadata: AgentMetadata,
): void {
  const { agent } = primitive;
  const isFenceAgent = agent.class === "stonith";
  const declaredParams = metadata.parameters.map(({ name }) => name);
  const implicitParams = isFenceAgent ? FENCE_DEVICE_PARAMS.map(({ name }) => name) : TRACE_PARAMS;
  for (const name of params) {
    if (
      declaredParams.includes(name) ||
      implicitParams.includes(name) ||
      (isFenceAgent && CLUSTER_SUPPLIED_PARAMS.includes(name))
    )
      continue;
    const namePath = [...path, "params", name];
    const label = `parameter of ${formatAgent(agent)}`;
    const removed = describeRemovedParameter(agent, name);
    if (removed) issues.keyError(namePath, removed);
    else reportUnknownName(issues, namePath, "key", label, name, [...declaredParams, ...implicitParams]);
  }
  for (const name of missingParameters(agent, params, metadata))
    issues.keyError(path, `${primitive.id} lacks the required parameter ${name} of ${formatAgent(agent)}`);
}

function checkFenceTarget(
  issues: Issues,
  path: Path,
  { id }: Primitive,
  configuration: Configuration,
  metadata: AgentMetadata,
): void {
  const device = fenceDevices(configuration).find((each) => each.id === id);
  if (!device || !hasProfile(device.agent)) return;
  const profile = profileOf(metadata);
  const conflict = describeTargetConflict(withProfile(device, profile));
  if (conflict) issues.keyError([...path, "params"], conflict);
  // The preview of a change does not know the metadata of a new agent.
  if (profile.unfences && !device.unfences)
    issues.warning(
      path,
      `${device.agent} needs unfencing, so a new ${id} restarts the running resources that need fencing`,
    );
}

/**
 * Returns the required parameters that have no default and are set under neither their current nor their deprecated
 * name.
 */
function missingParameters(agent: AgentName, params: readonly string[], { parameters }: AgentMetadata): string[] {
  const clusterSupplied = agent.class === "stonith" ? CLUSTER_SUPPLIED_PARAMS : [];
  const deprecatedNames = parameters.map(({ obsoletes }) => obsoletes);
  return parameters.flatMap(({ name, required, defaultValue, obsoletes }) => {
    const isRequired = required && !defaultValue && !clusterSupplied.includes(name) && !deprecatedNames.includes(name);
    const isSet = params.includes(name) || (obsoletes !== undefined && params.includes(obsoletes));
    return isRequired && !isSet ? [name] : [];
  });
}

/**
 * Reports an address that two resources share, unless they name different interfaces. Other `unique` parameters are not
 * checked, because agents also use that flag for values that need only be unique per node, such as a configuration file.
 */
function checkAddresses(
  issues: Issues,
  path: Path,
  { id, agent, params }: Primitive,
  index: AddressIndex,
  { parameters }: AgentMetadata,
): void {
  const nics = possibleValues(params, "nic").filter(Boolean);
  const mayShareNic = (others: readonly string[]) =>
    nics.length === 0 || others.length === 0 || others.some((nic) => nics.includes(nic));
  for (const { name } of parameters.filter(({ unique }) => unique)) {
    const duplicate = index
      .usersOf(agent, name, parseAddresses(possibleValues(params, name)))
      .find((other) => other.id !== id && mayShareNic(possibleValues(other.params, "nic").filter(Boolean)));
    if (duplicate)
      issues.error(
        [...path, "params", name],
        `${id} and ${duplicate.id} use the same address: ${possibleValues(params, name).join(", ")}`,
      );
  }
}

/** Finds the users of an address without parsing the addresses of all resources for each one. */
class AddressIndex {
  private readonly primitives: ReadonlyMap<string, readonly Primitive[]>;
  /** By agent and parameter, and then by address, the positions in `primitives`. */
  private readonly users = new Map<string, ReadonlyMap<string, readonly number[]>>();

  constructor(configuration: Configuration) {
    const primitives = allResources(configuration).filter((resource) => resource.kind === "primitive");
    this.primitives = Map.groupBy(primitives, ({ agent }) => formatAgent(agent));
  }

  /** Returns the primitives of the agent that have one of the addresses in the parameter, in their configured order. */
  usersOf(agent: AgentName, parameter: string, addresses: readonly string[]): Primitive[] {
    const primitives = this.primitives.get(formatAgent(agent)) ?? [];
    const users = this.users.getOrInsertComputed(`${formatAgent(agent)} ${parameter}`, () => {
      const byAddress = new Map<string, number[]>();
      for (const [position, { params }] of primitives.entries())
        for (const address of parseAddresses(possibleValues(params, parameter))) append(byAddress, address, position);
      return byAddress;
    });
    const positions = addresses.flatMap((address) => users.get(address) ?? []);
    return positions.sort((a, b) => a - b).map((position) => at(primitives, position));
  }
}

/** Returns the IP addresses in parameter values, in canonical form. */
function parseAddresses(values: readonly string[]): readonly string[] {
  return values
    .join(" ")
    .split(/[\s,]+/)
    .flatMap((word) => parseIpAddress(word)?.canonical ?? []);
}
