/**
 * Plans and judges the questions that a device must answer before it is stored.
 *
 * Never: a trial switches a machine. The node that runs it refuses every action but these three.
 * Never: a name is guessed. A plug is listed by the device, or is the exact name of exactly one listed machine.
 */
import type { Configuration } from "../../cib/configuration.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { FenceAgentSpec } from "./agent-call.js";
import { buildAgentSpec } from "./agent-spec.js";
import { DeclarationError, type DeclaredDevice, plugSeparator, refuseSharedPlug, withHosts } from "./declaration.js";
import { hasAction, reportsPower } from "./device.js";
import { hasProfile } from "./profile.js";
import { controlsOneMachine, selectTarget, takesTarget } from "./target-parameters.js";

const TRIAL_ACTIONS = ["list", "status", "monitor"] as const;
export type TrialAction = (typeof TRIAL_ACTIONS)[number];

/** A client waits a minute for an answer. */
const MAX_TRIAL_MS: Millis = 30_000;
/** Replaces the comma between a plug and its name in a list, because a name can contain commas. */
const LIST_SEPARATOR = "<|>";
const PLUG_SEPARATORS: readonly string[] = [",", "|", "^", "~"];
const MAX_SHOWN_MACHINES = 30;

export interface ListedMachine {
  readonly plug: string;
  /** Empty if the plug is the only name. */
  readonly name: string;
}

export function isTrialCall({ agent, action, timeoutMs }: FenceAgentSpec): boolean {
  return hasProfile(agent) && TRIAL_ACTIONS.some((each) => each === action) && timeoutMs <= MAX_TRIAL_MS;
}

/** Returns the call that the cluster itself would make, with a shorter timeout. Only `status` takes a node. */
export function buildTrialCall(
  device: DeclaredDevice,
  action: TrialAction,
  configuration: Configuration,
  node?: NodeName,
): FenceAgentSpec {
  const spec = buildAgentSpec(withHosts(device), action, configuration, node);
  if (!TRIAL_ACTIONS.some((each) => each === spec.action))
    throw new DeclarationError("params", `pcmk_${action}_action could switch a machine during the checks: remove it`);
  const hasSeparator = action === "list" && device.profile?.parameters.includes("separator");
  const params = hasSeparator ? { ...spec.params, separator: LIST_SEPARATOR } : spec.params;
  return { ...spec, params, timeoutMs: Math.min(spec.timeoutMs, MAX_TRIAL_MS) };
}

/**
 * Returns the online node that asks about `target`: the next one, so that each node's agent and network are tried. A
 * node that is alone asks itself, as does one that must register with its storage.
 */
export function chooseAsker(device: DeclaredDevice, target: NodeName, online: readonly NodeName[]): NodeName {
  const index = online.indexOf(target);
  return device.unfences && index >= 0 ? target : (online[(index + 1) % online.length] ?? target);
}

/** Returns whether the plugs must be looked up in the device's list. */
export function listsMachines(device: DeclaredDevice): boolean {
  const isPassed = ({ node }: { node: NodeName }) => selectTarget(withHosts(device), node).kind === "passed";
  const hasPlugs = !controlsOneMachine(device) && takesTarget(device) && device.targets.every(isPassed);
  return hasPlugs && reportsPower(device) && hasAction(device, "list");
}

/** Parses the output of `list`. An agent that ignores `separator` prints `PLUG,NAME`. Other lines are remarks. */
export function parseMachines(output: string): readonly ListedMachine[] {
  const separator = output.includes(LIST_SEPARATOR) ? LIST_SEPARATOR : ",";
  return output.split("\n").flatMap((line) => {
    const [plug = "", name = ""] = line.split(separator).map((word) => word.trim());
    const isRemark = separator === LIST_SEPARATOR ? !line.includes(separator) : /^(NOTICE:|N\/A$)/.test(plug);
    return plug === "" || isRemark ? [] : { plug, name: name === plug ? "" : name };
  });
}

/** Returns the device with a listed plug for each node. Throws DeclarationError. */
export function resolvePlugs(device: DeclaredDevice, machines: readonly ListedMachine[]): DeclaredDevice {
  const written = plugSeparator(device.params);
  const found = device.targets.map(({ node, plug = node }) => {
    const isOneMachine = machines.some((each) => each.plug === plug || each.name === plug);
    return (isOneMachine ? [plug] : plug.split(written)).map((word) => findPlug(word, node, machines));
  });
  const separator = chooseSeparator(device, found.flat());
  const targets = device.targets.map(({ node }, index) => {
    const plug = found[index]?.join(separator);
    return plug === node ? { node } : { node, plug };
  });
  const params = separator === written ? device.params : { ...device.params, plug_separator: separator };
  const resolved = { ...device, params, targets };
  refuseSharedPlug(resolved);
  return resolved;
}

/**
 * Returns the signs that a node has the machine of another: that machine has another node's name, or another machine has
 * this node's name. A stored plug can be stale, as after a restore, so there it throws DeclarationError instead.
 */
export function findMixUps(
  { targets }: DeclaredDevice,
  machines: readonly ListedMachine[],
  nodes: readonly NodeName[],
): string[] {
  return targets.flatMap(({ node, plug = node, isKept }) => {
    const nameOf = (machine: ListedMachine) => machine.name || machine.plug;
    const own = machines.find((each) => each.plug === plug || each.name === plug);
    if (!own || nameOf(own) === node) return [];
    const namesake = machines.find((each) => nameOf(each) === node);
    if (!namesake && !nodes.includes(nameOf(own))) return [];
    const rival = namesake ? `, although plug ${namesake.plug} is named ${node}` : "";
    const problem = `${node} gets the machine that is named ${nameOf(own)}${rival}`;
    if (isKept) throw new DeclarationError("nodes", `with its stored plug, ${problem}`);
    return `${problem}; fencing ${node} will switch off ${nameOf(own)}`;
  });
}

function findPlug(word: string, node: NodeName, machines: readonly ListedMachine[]): string {
  if (machines.some(({ plug }) => plug === word)) return word;
  const named = machines.filter(({ name }) => name === word);
  const [first, second] = named;
  if (first && !second) return first.plug;
  if (second) {
    const plugs = named.map(({ plug }) => plug).join(", ");
    throw new DeclarationError(
      "nodes",
      `several machines are named ${word} (${plugs}): give ${node} one of these plugs`,
    );
  }
  // A similar name is not suggested, because that is usually the machine of another node.
  const problem = `the device lists no machine "${word}": give ${node} one of these plugs`;
  throw new DeclarationError("nodes", [problem, ...formatMachines(machines)].join("\n"));
}

/** The agent would take the parts of a name such as `db, old` for two machines, and switch both. */
function chooseSeparator({ agent, params, profile }: DeclaredDevice, plugs: readonly string[]): string {
  const alternatives = profile?.parameters.includes("plug_separator") ? PLUG_SEPARATORS : [];
  const separator = [plugSeparator(params), ...alternatives].find((each) => !plugs.some((plug) => plug.includes(each)));
  if (separator !== undefined) return separator;
  const plug = plugs.find((each) => each.includes(plugSeparator(params)));
  throw new DeclarationError("nodes", `${agent} would take "${plug}" for several machines: rename that machine`);
}

/** Returns one indented line for each machine. */
export function formatMachines(machines: readonly ListedMachine[]): string[] {
  const shown = machines.slice(0, MAX_SHOWN_MACHINES).map(({ plug, name }) => `  ${plug}${name && ` (${name})`}`);
  return machines.length > shown.length ? [...shown, `  and ${machines.length - shown.length} more`] : shown;
}
