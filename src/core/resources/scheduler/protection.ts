/**
 * The model of protection: if a node is lost, what proves that a resource has stopped there?
 * docs/internals/safety.md has the rules and the assumptions behind each answer.
 *
 * Never: a mechanism counts while one of its preconditions is unverified.
 */
import { defaultRequires } from "../../cib/agent-defaults.js";
import { isAnnouncedAddress } from "../../cib/agent-traits.js";
import type { Name, NodeName, ResourceId } from "../../model/names.js";
import { joinPublic, type PublicText, publicText } from "../../model/public-text.js";
import { getOwn, memoize } from "../../model/records.js";
import { fenceDevices } from "../fencing/device.js";
import { DEVICE_PROBLEMS, type DeviceProblem, deviceProblems, fencingPlan } from "../fencing/plan.js";
import { isSbdDevice } from "../fencing/sbd.js";
import { WATCHDOG } from "../fencing/watchdog.js";
import { hasWatchdog, type ScheduleInput } from "./input.js";
import type { PrimitiveSettings, Settings } from "./resolve/settings.js";

export type Protection =
  | NodeFencing
  | { readonly kind: "lease" }
  /** Several instances do no harm. */
  | { readonly kind: "not-needed" }
  /** The address is taken over when it no longer answers, so both nodes may hold it during a network split. */
  | { readonly kind: "availability-mode" };

/** The protection of the resources that need fencing on one node. */
export type NodeFencing =
  | { readonly kind: "fence-device"; readonly devices: readonly ResourceId[] }
  | { readonly kind: "watchdog" }
  | { readonly kind: "nothing"; readonly cause: Gap };

/**
 * The reasons why nothing proves a stop. `blocked`: the resource is not recovered until an administrator confirms that
 * the node is off. `unproven`: it is recovered anyway, and may then run twice.
 */
const GAPS = {
  "fencing-disabled": { recovery: "unproven", text: "stonith-enabled is false" },
  "startup-fencing-disabled": {
    recovery: "unproven",
    text: "startup-fencing is false, and the node has not been seen",
  },
  "no-device": { recovery: "blocked", text: "there is no fence device" },
  "watchdog-not-armed": { recovery: "blocked", text: "there is no fence device, and the watchdog is not armed" },
  "watchdog-with-two-node": {
    recovery: "blocked",
    text: "there is no fence device, and two_node rules out a watchdog",
  },
  "device-disabled": { recovery: "blocked", text: "the fence device is disabled" },
} as const;

/** Every problem of a device blocks recovery. */
export type Gap = keyof typeof GAPS | DeviceProblem;

function gapOf(cause: Gap): { readonly recovery: "blocked" | "unproven"; readonly text: Name } {
  return isDeviceProblem(cause) ? { recovery: "blocked", text: DEVICE_PROBLEMS[cause] } : GAPS[cause];
}

function isDeviceProblem(cause: Gap): cause is DeviceProblem {
  return Object.hasOwn(DEVICE_PROBLEMS, cause);
}

/** A `ClusterView` and the scheduler's `Model` both have these fields. */
export interface ProtectionScope {
  readonly input: ScheduleInput;
  readonly settings: Settings;
}

/**
 * Returns what keeps the resource from running twice if the node is lost. The resource need not be active on the node.
 * Maintenance changes no answer: it only suspends recovery.
 */
export function protectionOf(scope: ProtectionScope, resource: PrimitiveSettings, node: NodeName): Protection {
  if (resource.availability === "address") return { kind: "availability-mode" };
  if (resource.requires === "lease") return { kind: "lease" };
  return resource.isExclusive ? nodeFencing(scope, node) : { kind: "not-needed" };
}

/** Returns whether the cluster never activates the resource elsewhere while it may be active on the node. */
export function excludesSecondInstance(protection: Protection): boolean {
  if (protection.kind === "nothing") return gapOf(protection.cause).recovery === "blocked";
  return protection.kind !== "not-needed" && protection.kind !== "availability-mode";
}

/** Returns whether the resource can be recovered from the lost node without an administrator, given quorum. */
export function allowsFailover(protection: Protection): boolean {
  return protection.kind !== "nothing" || gapOf(protection.cause).recovery === "unproven";
}

/**
 * Returns the remedies for a resource that waits for a fence device only because two nodes have no majority. Undefined
 * for any other resource.
 */
export function pairRemedies({ input }: ProtectionScope, { agent, meta }: PrimitiveSettings): PublicText | undefined {
  const requires = meta.requires?.toLowerCase() ?? defaultRequires(agent);
  if (!input.twoNode || !["lease", "quorum", "nothing"].includes(requires ?? "")) return undefined;
  const witness = publicText`add a witness: crm cluster init qdevice --qnetd-hostname HOST`;
  if (isAnnouncedAddress(agent)) return witness;
  return publicText`accept that both nodes may serve during a network split (availability mode): crm configure property two-node-mode=auto; or ${witness}`;
}

const fencingByNode = memoize((_input: ScheduleInput) => new Map<NodeName, NodeFencing>());

export function nodeFencing(scope: ProtectionScope, node: NodeName): NodeFencing {
  const known = fencingByNode(scope.input);
  const fencing = known.get(node) ?? findNodeFencing(scope, node);
  known.set(node, fencing);
  return fencing;
}

function findNodeFencing({ input, settings: { options } }: ProtectionScope, node: NodeName): NodeFencing {
  if (!options["stonith-enabled"]) return { kind: "nothing", cause: "fencing-disabled" };
  const status = getOwn(input.status.nodes, node);
  if (!options["startup-fencing"] && (status?.state ?? "unseen") === "unseen")
    return { kind: "nothing", cause: "startup-fencing-disabled" };
  const { devices, problem } = usableDevices(input, node);
  if (devices.length > 0) return { kind: "fence-device", devices };
  const watchdog = watchdogFencing(input, node);
  return watchdog.kind === "nothing" && problem ? { kind: "nothing", cause: problem } : watchdog;
}

/**
 * Returns the levels and devices that can fence the node. A level counts only if all of its devices do.
 * `problem` is the first reason why one does not.
 */
export function usableDevices({ configuration, status }: ScheduleInput, node: NodeName) {
  const { levels, dynamic, disabled } = fencingPlan(configuration, node, status);
  // A CIB file does not say where sbd runs.
  const problems = status.imported ? new Map<ResourceId, DeviceProblem>() : deviceProblems(configuration, status, node);
  const all = [...levels, ...dynamic.map((id) => [id])];
  const usable = all.filter((level) => !level.some((id) => problems.get(id)));
  return {
    levels: usable,
    devices: [...new Set(usable.flat())].filter((id) => id !== WATCHDOG),
    problem:
      all.flat().flatMap((id) => problems.get(id) ?? [])[0] ??
      (disabled.length > 0 ? ("device-disabled" as const) : undefined),
  };
}

/** Returns the protection that the node's watchdog gives when no device fences it. */
export function watchdogFencing(input: ScheduleInput, node: NodeName): NodeFencing {
  if (!hasWatchdog(input)) return { kind: "nothing", cause: "no-device" };
  if (input.twoNode) return { kind: "nothing", cause: "watchdog-with-two-node" };
  // A CIB file does not say whose watchdog is armed.
  const isArmed = input.status.imported !== undefined || Boolean(getOwn(input.status.nodes, node)?.watchdogMs);
  return isArmed ? { kind: "watchdog" } : { kind: "nothing", cause: "watchdog-not-armed" };
}

export function describeGap(cause: Gap): PublicText {
  return publicText`${gapOf(cause).text}`;
}

/**
 * Returns whether the node is a virtual machine that only a watchdog or SBD fences. Both act from inside the machine,
 * so they cannot stop one that is paused: when it resumes, its resources run beside their successors until it is reset.
 */
export function survivesFencingIfPaused(scope: ProtectionScope, node: NodeName): boolean {
  if (!getOwn(scope.input.status.nodes, node)?.conditions?.machine?.virtual) return false;
  const fencing = nodeFencing(scope, node);
  if (fencing.kind !== "fence-device") return fencing.kind === "watchdog";
  return fenceDevices(scope.input.configuration).every(
    (each) => isSbdDevice(each) || !fencing.devices.includes(each.id),
  );
}

/** Completes "Protection: ...", with the reason. */
export function describeProtection(protection: Protection): PublicText {
  switch (protection.kind) {
    case "fence-device":
      return publicText`fence device ${joinPublic(protection.devices, ", ")}`;
    case "watchdog":
      return publicText`watchdog`;
    case "lease":
      return publicText`lease`;
    case "not-needed":
      return publicText`not needed (may run on several nodes)`;
    case "availability-mode":
      return publicText`availability mode (both nodes may hold the address during a network split)`;
    case "nothing": {
      const consequence = allowsFailover(protection)
        ? "may run twice if a node is lost"
        : "not recovered from a lost node";
      return publicText`nothing (${describeGap(protection.cause)}: ${consequence})`;
    }
  }
}
