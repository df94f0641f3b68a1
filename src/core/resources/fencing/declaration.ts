/**
 * Turns the arguments of `crm fence add`, or an entry of `fence` in quorate.yaml, into fence devices.
 *
 * In: an agent with its profile, parameters, and nodes with their plugs. Out: one device for each node if the agent
 * controls one machine, and otherwise one device for all nodes.
 * Never: two nodes get the same machine, or a device that serves other nodes is pointed at another address.
 */
import {
  allResources,
  type Configuration,
  type Constraint,
  type OperationConfig,
  type Primitive,
  type Values,
} from "../../cib/configuration.js";
import type { FenceAgentProfile } from "../../cib/health/fence-agents.js";
import { effectiveValues, optionsOf } from "../../cib/options/attribute-sets.js";
import { changeOptions } from "../../cib/options/changes.js";
import { formatHostEntry, parseHostMap } from "../../cib/options/host-map.js";
import { SECRET_PLACEHOLDER } from "../../cib/secrets/secret-values.js";
import { canonicalAddress } from "../../model/ip-address.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { suggestName } from "../../model/nearest-name.js";
import { shellQuote } from "../../model/shell.js";
import { type FenceDevice, fenceDevices, reportsPower, withProfile } from "./device.js";
import { aliasesOf } from "./profile.js";
import { controlsOneMachine, listedNodes, takesTarget } from "./target-parameters.js";

export interface FenceTarget {
  readonly node: NodeName;
  /** The device's name for the machine, or the address of its BMC. */
  readonly plug?: string | undefined;
  /** The declaration does not name the node, so the plug is that of the stored device. */
  readonly isKept?: boolean;
}

export interface FenceDeclaration {
  readonly agent: string;
  readonly profile: FenceAgentProfile;
  readonly name?: string | undefined;
  readonly params: Values;
  /** Empty for all nodes of the cluster. */
  readonly targets: readonly FenceTarget[];
}

/** A device whose `params` do not name its nodes yet. */
export interface DeclaredDevice extends FenceDevice {
  readonly targets: readonly FenceTarget[];
}

/** The message ends with the cure. `field` is the key of quorate.yaml that is at fault. */
export class DeclarationError extends Error {
  constructor(
    readonly field: "name" | "params" | "nodes" | "password-file",
    message: string,
  ) {
    super(message);
  }
}

/** The parameters that a password file can supply, in order of preference. */
const PASSWORD_PARAMETERS: readonly string[] = ["password", "passwd", "secret_key", "apikey", "token"];
const HOST_PARAMETERS: readonly string[] = ["pcmk_host_list", "pcmk_host_map", "pcmk_host_check"];
/** The default timeout of an operation is too short for a slow login followed by a long list of machines. */
const OPERATIONS: readonly OperationConfig[] = [
  { name: "start", interval: 0, options: { timeout: "60s" } },
  { name: "monitor", interval: 60_000, options: { timeout: "60s" } },
];
const PREFERENCE = 100;

/** Returns the parameter that takes the agent's password. Throws DeclarationError if there is none. */
export function requirePasswordParameter({ agent, profile }: Pick<FenceDeclaration, "agent" | "profile">): string {
  const name = passwordParameter(profile);
  if (name === undefined) throw new DeclarationError("password-file", `${agent} takes no password: omit the file`);
  return name;
}

export function passwordParameter({ parameters }: FenceAgentProfile): string | undefined {
  return PASSWORD_PARAMETERS.find((name) => parameters.includes(name));
}

/** Returns the devices, with what they keep of their namesakes in `current`. Throws DeclarationError. */
export function declareDevices(
  declaration: FenceDeclaration,
  nodes: readonly NodeName[],
  current: Configuration,
): readonly DeclaredDevice[] {
  const { agent, profile, name } = declaration;
  checkNodes(declaration.targets, nodes);
  const id = name ?? agent.replaceAll("_", "-");
  const device = withProfile({ id, agent, params: currentParams(declaration), unfences: false }, profile);
  if (controlsOneMachine(device)) return declareControllers(declaration, device, current);
  return [declareSharedDevice(declaration, device, nodes, current)];
}

function checkNodes(targets: readonly FenceTarget[], nodes: readonly NodeName[]): void {
  for (const [index, { node, plug }] of targets.entries()) {
    if (!nodes.includes(node)) {
      const hint = suggestName(node, nodes, `: the nodes are ${nodes.join(", ")}`);
      throw new DeclarationError("nodes", `${node} is not a node of this cluster${hint}`);
    }
    if (targets.findIndex((each) => each.node === node) < index)
      throw new DeclarationError("nodes", `${node} is named twice: separate several plugs of one node with commas`);
    if (plug?.trim() === "") throw new DeclarationError("nodes", `the plug of ${node} is empty`);
  }
}

/** Returns the parameters under their current names. */
function currentParams({ profile, params }: FenceDeclaration): Values {
  const spellings = new Map<string, string>();
  for (const written of Object.keys(params)) {
    const [name = written] = aliasesOf(profile, written);
    const refuse = (problem: string) => new DeclarationError("params", `${written} ${problem}`);
    if (spellings.has(name)) throw refuse(`is another name for ${spellings.get(name)}: set only one of them`);
    if (name === passwordParameter(profile))
      throw refuse("must not be a parameter, because other users could read it: use a password file or the prompt");
    if (name === "action") throw refuse("is chosen by the cluster: remove it, or set pcmk_reboot_action");
    if (["plug", "port", "port_as_ip", ...HOST_PARAMETERS].includes(name))
      throw refuse("follows from the nodes: remove it, and give each node its plug");
    spellings.set(name, written);
  }
  return Object.fromEntries([...spellings].map(([name, written]) => [name, params[written] ?? ""]));
}

function declareControllers(
  { agent, name, targets }: FenceDeclaration,
  device: FenceDevice,
  current: Configuration,
): DeclaredDevice[] {
  const [addressName = "ip"] = ["ip", "ipaddr"].filter((each) => device.profile?.parameters.includes(each));
  const common = device.params[addressName];
  const lacksAddress = targets.some(({ plug }) => (plug ?? common) === undefined);
  if (targets.length === 0 || lacksAddress || (common !== undefined && targets.length > 1))
    throw new DeclarationError(
      "nodes",
      `${agent} controls one machine: give each node the address of its BMC as its plug, and omit ${addressName}`,
    );
  const devices = targets.map(({ node, plug }): DeclaredDevice => {
    if (plug !== undefined && common !== undefined)
      throw new DeclarationError("params", `${node} has its BMC's address as its plug: remove ${addressName}`);
    const id = name !== undefined && targets.length === 1 ? name : `${name ?? "fence"}-${node}`;
    const stored = findNamesake(current, id, agent);
    const other = stored && listedNodes(stored).find((each) => each !== node);
    if (other) throw new DeclarationError("name", `${id} already fences ${other}: choose another name`);
    const params = { ...keptParams(stored), [addressName]: plug ?? common ?? "", ...device.params };
    return { ...device, id, params, targets: [{ node }] };
  });
  const others = fenceDevices(current).filter(({ id }) => !devices.some((each) => each.id === id));
  refuseSharedAddress(devices.map(withHosts), others);
  return devices;
}

function refuseSharedAddress(devices: readonly FenceDevice[], others: readonly FenceDevice[]): void {
  for (const { agent, params } of devices) {
    const [node] = listedNodes(params);
    // Blades can share an address, and differ in one of these.
    const machineOf = (values: Values) =>
      JSON.stringify([addressOf(values), values.ipport, values.target, values.systems_uri]);
    const rival = [...devices, ...others]
      .filter((each) => each.agent === agent && machineOf(each.params) === machineOf(params))
      .map((each) => listedNodes(each.params))
      .find((listed) => listed.length > 0 && !listed.includes(node ?? ""));
    if (rival)
      throw new DeclarationError(
        "nodes",
        `${node} and ${rival[0]} would have the same BMC, ${addressOf(params)}: give each node the address of its own`,
      );
  }
}

function addressOf({ ip, ipaddr }: Values): string {
  return canonicalAddress(ip ?? ipaddr ?? "");
}

function declareSharedDevice(
  { agent, targets: named }: FenceDeclaration,
  device: FenceDevice,
  nodes: readonly NodeName[],
  current: Configuration,
): DeclaredDevice {
  const stored = findNamesake(current, device.id, agent);
  const storedPlugs = parseHostMap(stored?.pcmk_host_map ?? "");
  const kept = listedNodes(stored ?? {}).filter((node) => !named.some((each) => each.node === node));
  if (stored && addressOf(stored) !== addressOf(device.params) && kept.some((node) => storedPlugs.has(node)))
    throw new DeclarationError(
      "name",
      `${device.id} has the plugs of ${kept.join(", ")} at ${addressOf(stored)}: give a second device a name of its own, ` +
        "or name all nodes to move this one",
    );
  const implied = named.length > 0 ? kept : nodes;
  const keptTarget = (node: NodeName): FenceTarget =>
    storedPlugs.has(node) ? { node, plug: storedPlugs.get(node), isKept: true } : { node };
  const targets = nodes.flatMap(
    (node): FenceTarget | [] =>
      named.find((each) => each.node === node) ?? (implied.includes(node) ? keptTarget(node) : []),
  );
  const declared = { ...device, params: { ...keptParams(stored), ...device.params }, targets };
  if (!takesTarget(declared) && targets.some(({ plug }) => plug !== undefined))
    throw new DeclarationError("nodes", `${agent} has no plugs: name only the node`);
  if (!takesTarget(declared) && reportsPower(declared) && targets.length > 1)
    throw new DeclarationError(
      "nodes",
      `${agent} cannot tell machines apart: give each node a device with its own name`,
    );
  refuseSharedPlug(declared);
  return declared;
}

/** Throws DeclarationError if the device would switch one machine for two nodes. */
export function refuseSharedPlug({ params, targets }: DeclaredDevice): void {
  const owners = new Map<string, NodeName>();
  for (const { node, plug = node } of targets)
    for (const each of plug.split(plugSeparator(params))) {
      const owner = owners.get(each) ?? node;
      if (owner !== node)
        throw new DeclarationError("nodes", `${owner} and ${node} have the same plug, ${plug}: give each its own`);
      owners.set(each, node);
    }
}

/** Returns the text at which the agent splits a node's plugs. */
export function plugSeparator(params: Values): string {
  return params.plug_separator || ",";
}

/** Returns the parameters of the device that a declaration would replace. Throws if the id means something else. */
function findNamesake(current: Configuration, id: ResourceId, agent: string): Values | undefined {
  const resource = allResources(current).find((each) => each.id === id);
  if (!resource) return undefined;
  if (resource.kind !== "primitive" || resource.agent.class !== "stonith")
    throw new DeclarationError("name", `${id} is not a fence device: choose another name`);
  if (resource.agent.type !== agent)
    throw new DeclarationError(
      "name",
      `${id} uses ${resource.agent.type}: choose another name, or first run \`crm fence remove ${shellQuote(id)}\``,
    );
  if (!current.resources.includes(resource) || resource.template || resource.params.some(({ rule }) => rule))
    throw new DeclarationError(
      "name",
      `${id} has a parent, a template or rules: change it with \`crm configure edit ${shellQuote(id)}\``,
    );
  return effectiveValues(resource.params);
}

/** Other commands set the delays, timeouts and secrets, and a change of the password must not undo that. */
function keptParams(stored: Values = {}): Values {
  const isKept = ([name, value]: [string, string]) =>
    value === SECRET_PLACEHOLDER ||
    name === "plug_separator" ||
    (name.startsWith("pcmk_") && !HOST_PARAMETERS.includes(name));
  return Object.fromEntries(Object.entries(stored).filter(isKept));
}

/** Returns the device with its nodes among its parameters. */
export function withHosts({ targets, ...device }: DeclaredDevice): FenceDevice {
  const hosts: Values = targets.some(({ plug }) => plug !== undefined)
    ? { pcmk_host_map: targets.map(({ node, plug = node }) => formatHostEntry(node, plug)).join(";") }
    : { pcmk_host_list: targets.map(({ node }) => node).join(" ") };
  return { ...device, params: { ...device.params, ...hosts } };
}

/** Returns the configuration with the devices. One that exists keeps its meta-attributes, operations and constraints. */
export function withDevices(current: Configuration, devices: readonly DeclaredDevice[]): Configuration {
  return devices.reduce(withDevice, current);
}

function withDevice(current: Configuration, device: DeclaredDevice): Configuration {
  const { id, agent, unfences, targets } = device;
  const stored = current.resources.find((each): each is Primitive => each.id === id && each.kind === "primitive");
  const operations = stored?.operations ?? [];
  const isMonitored = operations.some(({ name }) => name === "monitor");
  const added = OPERATIONS.filter(({ name }) => !isMonitored && !operations.some((each) => each.name === name));
  // With `provides`, a prediction knows of the restarts before any node has read the agent's metadata.
  const provides: Values = unfences ? { provides: "unfencing" } : {};
  const primitive: Primitive = {
    ...stored,
    kind: "primitive",
    id,
    agent: { class: "stonith", type: agent },
    params: changeOptions(stored?.params ?? optionsOf({}), replacement(stored, withHosts(device).params)),
    meta: changeOptions(stored?.meta ?? [], { set: provides, remove: [] }),
    operations: [...operations, ...added],
  };
  if (stored) return { ...current, resources: current.resources.map((each) => (each === stored ? primitive : each)) };
  const preferences = controlsOneMachine(device) ? targets.map(({ node }) => preferOtherNodes(id, node)) : [];
  return {
    ...current,
    resources: [...current.resources, primitive],
    constraints: [...current.constraints, ...preferences],
  };
}

function replacement(stored: Primitive | undefined, set: Values): { set: Values; remove: string[] } {
  return {
    set,
    remove: Object.keys(effectiveValues(stored?.params ?? [])).filter((name) => !Object.hasOwn(set, name)),
  };
}

/**
 * A server often cannot reach its own BMC, and never uses it, so another node should run the monitor. A ban would show
 * the device as stopped whenever its node is alone.
 */
function preferOtherNodes(device: ResourceId, node: NodeName): Constraint {
  const condition = { kind: "attribute", id: "", attribute: "#uname", operation: "ne", value: node } as const;
  return {
    kind: "location-rule",
    id: `${device}-elsewhere`,
    of: { kind: "resource", id: device },
    rules: [{ kind: "rule", id: "", boolean: "and", score: PREFERENCE, conditions: [condition] }],
  };
}
