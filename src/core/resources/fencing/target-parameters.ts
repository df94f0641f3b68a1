/**
 * The parameters that tell a fence agent which machine to switch. docs/reference/fence-agents.md has the rules.
 *
 * In: a device, its agent's profile, and the node. Out: the machine that stands for the node, if that is certain.
 * Never: a machine that the device's own parameters select is switched in the name of more than one node. The agent
 * would report success, and a node that still runs would count as fenced.
 */
import type { Values } from "../../cib/configuration.js";
import { parseHostMap, parseHosts } from "../../cib/options/host-map.js";
import { parseFenceSwitch } from "../../model/boolean.js";
import type { NodeName } from "../../model/names.js";
import type { FenceDevice } from "./device.js";
import { aliasesOf } from "./profile.js";

export type TargetSelection =
  /** The cluster passes the node's entry in the host map, or its name. */
  | { readonly kind: "passed"; readonly value: string }
  /** A parameter of the device selects the machine. */
  | { readonly kind: "fixed"; readonly name: string; readonly value: string }
  /** A parameter of the device selects a machine, which may be that of another node. */
  | { readonly kind: "ambiguous"; readonly name: string };

/** Parameters that win over `plug` in these agents. Their metadata does not show that. */
const OVERRIDING_PARAMETERS: ReadonlyMap<string, readonly string[]> = new Map([
  ["fence_mpath", ["key"]],
  ["fence_openstack", ["uuid"]],
  ["fence_scsi", ["key", "nodename"]],
]);

/** These declare `port_as_ip` like the agent of a BMC, but switch the machine that `plug` names. */
const PLUG_READERS: readonly string[] = ["fence_powerman", "fence_vmware"];

/** Returns whether the agent switches the machine at its `ip`, as with a BMC. It reads `plug` only with `port_as_ip`. */
export function controlsOneMachine({ agent, profile }: Pick<FenceDevice, "agent" | "profile">): boolean {
  return profile?.parameters.includes("port_as_ip") === true && !PLUG_READERS.includes(agent);
}

export function selectTarget(device: FenceDevice, node: NodeName): TargetSelection {
  const mapped = parseHostMap(device.params.pcmk_host_map ?? "").get(node);
  const passed = { kind: "passed", value: mapped ?? node } as const;
  const owners = ownerNames(device);
  const address = boundAddress(device);
  if (address !== undefined) return owners.includes(node) ? passed : { kind: "ambiguous", name: address };
  const fixed = decidingNames(device);
  const [name] = fixed;
  if (name === undefined) return passed;
  const yields = fixed.every((each) => yieldsToHostMap(device, each));
  if (owners.includes(node))
    return yields && mapped !== undefined ? passed : { kind: "fixed", name, value: device.params[name] ?? "" };
  return mapped !== undefined || yields ? passed : { kind: "ambiguous", name };
}

/** Returns the device's parameters for a call about `node`. The selection must not be ambiguous. */
export function withTarget(device: FenceDevice, node: NodeName): Values {
  const { params, profile } = device;
  const selection = selectTarget(device, node);
  const winner = selection.kind === "fixed" ? selection.name : undefined;
  const overruled = fixedNames(device).filter((name) => name !== winner);
  // The agents' library replaces ip with the plug whenever port_as_ip is present, even if it is false.
  if (boundAddress(device) === "ip" && !isPlugAddress(device)) overruled.push("port_as_ip");
  const kept = Object.fromEntries(Object.entries(params).filter(([name]) => !overruled.includes(name)));
  const value = parseHostMap(params.pcmk_host_map ?? "").get(node) ?? node;
  const supplied = [...argumentNames(device).map((name) => [name, value] as const), ["nodename", node] as const];
  const isSet = (name: string) => aliasesOf(profile, name).some((alias) => Object.hasOwn(kept, alias));
  return { ...Object.fromEntries(supplied.filter(([name]) => !isSet(name))), ...kept };
}

/** Returns whether the agent has a parameter for the machine's name, so that one device can serve several nodes. */
export function takesTarget(device: FenceDevice): boolean {
  return boundAddress(device) === undefined && selectorNames(device).length > 0;
}

/** Returns why the device could switch one machine in the name of several nodes, with the remedy. */
export function describeTargetConflict(device: FenceDevice): string | undefined {
  const { id, params } = device;
  const address = boundAddress(device);
  const name = address ?? decidingNames(device)[0];
  const isStatic = (params.pcmk_host_check ?? "static-list") === "static-list";
  if (name === undefined || (isStatic && ownerNames(device).length > 0)) return undefined;
  const nodes = isStatic && listedNodes(params).length > 0 ? listedNodes(params).join(", ") : "any node";
  const alternative = address !== undefined ? "" : `, or remove ${name} and give each node its own in pcmk_host_map`;
  return (
    `${id} always switches the one machine that ${name} selects, but would confirm the fencing of ${nodes}; ` +
    `use one device for each node, with pcmk_host_list=NODE${isStatic ? "" : " and no pcmk_host_check"}${alternative}`
  );
}

/** Returns the nodes of `pcmk_host_list` and `pcmk_host_map`. */
export function listedNodes({ pcmk_host_list: list = "", pcmk_host_map: map = "" }: Values): readonly NodeName[] {
  return [...new Set([...parseHosts(list), ...parseHostMap(map).keys()])];
}

/**
 * Returns the names of the device's only node, or none if it may have several. A host list can have both the short and
 * the full name of a node.
 */
function ownerNames({ params, topologyNode }: FenceDevice): readonly NodeName[] {
  const listed = listedNodes(params);
  if (listed.length === 0) return topologyNode === undefined ? [] : [topologyNode];
  const isOneNode = listed.some((short) => listed.every((name) => name === short || name.startsWith(`${short}.`)));
  return isOneNode ? listed : [];
}

/** Returns the parameter with the address of the only machine that the device can switch, whatever the plug is. */
function boundAddress(device: FenceDevice): string | undefined {
  const argument = device.params.pcmk_host_argument ?? "plug";
  // This agent requires a plug, and ignores it.
  if (device.agent === "fence_crosslink") return argument === "crosscableip" ? undefined : "crosscableip";
  if (!controlsOneMachine(device) || aliasesOf(device.profile, "ip").includes(argument)) return undefined;
  return argument === "none" || !isPlugAddress(device) ? "ip" : undefined;
}

function isPlugAddress({ params }: FenceDevice): boolean {
  return parseFenceSwitch(params.port_as_ip ?? "") === true;
}

/** Returns the parameters in which the cluster passes the target: both names, unless the metadata shows which one counts. */
function argumentNames(device: FenceDevice): readonly string[] {
  const { params, profile } = device;
  const argument = params.pcmk_host_argument;
  if (argument !== undefined) return argument === "none" ? [] : [argument];
  if (!profile || selectorNames(device).length === 0) return ["port", "plug"];
  return aliasesOf(profile, "plug").includes("port") ? ["plug"] : plugNames(device).toReversed();
}

/** Without metadata, `port` could also be a TCP port. */
function plugNames({ profile }: FenceDevice): readonly string[] {
  return profile ? ["plug", "port"].filter((name) => profile.parameters.includes(name)) : ["plug"];
}

/** Returns the parameters that can select the machine, in order of precedence. */
function selectorNames(device: FenceDevice): readonly string[] {
  const { agent, params, profile } = device;
  const argument = params.pcmk_host_argument ?? "none";
  const plugs = argument === "none" ? plugNames(device) : aliasesOf(profile, argument);
  // Beside a plug, nodename is something else, such as a host of the hypervisor.
  const names = plugs.length === 0 && profile?.parameters.includes("nodename") ? ["nodename"] : plugs;
  return [...(OVERRIDING_PARAMETERS.get(agent) ?? []), ...names];
}

function fixedNames(device: FenceDevice): readonly string[] {
  return selectorNames(device).filter((name) => Object.hasOwn(device.params, name));
}

/** Returns the fixed parameters that count. Where `nodename` wins, the plug never does, because every call has a `nodename`. */
function decidingNames(device: FenceDevice): readonly string[] {
  const overriding = OVERRIDING_PARAMETERS.get(device.agent) ?? [];
  return fixedNames(device).filter((name) => !overriding.includes("nodename") || overriding.includes(name));
}

/** Returns whether a stored value may be stale, because versions before 0.3.0 replaced it with the node's own. */
export function yieldsToHostMap(device: FenceDevice, name: string): boolean {
  const hasPlug = device.params.pcmk_host_argument === undefined && plugNames(device).includes("plug");
  return name === "nodename" || (name === "port" && hasPlug);
}
