/**
 * Quorate rule: an address that is lost while it is unmanaged or in maintenance keeps its place, and is started there
 * again. That start waits for probes, quorum, leases and fencing like any other. See docs/internals/maintenance.md.
 */
import type { AddressHolder } from "../../../cib/addresses/address-holders.js";
import { implementsLease } from "../../../cib/agent-traits.js";
import { OcfRc } from "../../../model/ocf.js";
import { INFINITY } from "../../../model/score.js";
import type { Activity, ObservedInstance, ObservedNode } from "../observe/observation.js";
import { classifyResult } from "../observe/results.js";
import type { PrimitiveSettings, Settings } from "../resolve/settings.js";
import type { CompileContext } from "./context.js";
import { recordsOn } from "./history.js";
import type { CompiledInstance } from "./instances.js";
import { waitsForFenceDevice } from "./policy.js";
import { termsOn } from "./preference.js";
import type { Source } from "./source.js";

const UNMANAGED: Source = { kind: "unmanaged" };

/** The bans that forbid the address to run at all. Others would move it, which waits for the end of the maintenance. */
const STOPPING_BANS: readonly Source["kind"][] = ["target-role", "stop-all-resources", "ticket"];

/** Returns whether the resource is an address for which a failed start or probe would have no further consequences. */
export function isRestorable({ options }: Settings, resource: PrimitiveSettings): boolean {
  if (!implementsLease(resource.agent) || resource.orphan || !options["enable-startup-probes"]) return false;
  return ["start", "monitor"].every((name) => resource.operation(name, 0).onFail === "restart");
}

/** Returns the recorded holder of the instance and its node, or undefined unless there is exactly one. */
export function findHolder(
  { input, observation }: CompileContext,
  instance: ObservedInstance,
): { readonly holder: AddressHolder; readonly node: ObservedNode } | undefined {
  const found = (input.status.addressHolders ?? [])
    .filter(({ resource }) => resource === instance.historyId)
    .flatMap((holder) => {
      const node = observation.nodes.find(({ name }) => name === holder.node);
      return node && (instance.node ?? node.index) === node.index ? { holder, node } : [];
    });
  return found.length === 1 ? found[0] : undefined;
}

/** Returns the instance with the policy of a lost address, or unchanged if it is none. */
export function withRestoration(context: CompileContext, instance: CompiledInstance): CompiledInstance {
  const { observed, fixed = UNMANAGED } = instance;
  const found = isRestorable(context.settings, observed.resource) && findHolder(context, observed);
  if (!found || fixed.kind !== "unmanaged") return instance;
  const { holder, node } = found;
  if (node.presence !== "online" || (observed.resource.managed && !node.maintenance)) return instance;
  if (!observed.active.every((activity) => activity.node === node.index && mayBeMissing(activity))) return instance;
  if (holder.isTakenDown) return { ...instance, fixed };
  if (!mayRunOn(instance, node) || waitsForFenceDevice(context, observed)) return instance;
  const startBlocked = instance.startBlocked ?? (awaitsProbe(context, observed, node.index) ? UNMANAGED : undefined);
  return { ...instance, fixed, startBlocked, restoreOn: node.index };
}

/**
 * Returns whether the failure of a monitor or probe may just mean that an address is missing. A probe fails if only
 * some of the addresses are left. A start would not cure the other failures of a monitor.
 */
function mayBeMissing({ failure, pending, drift }: Activity): boolean {
  // A start with changed parameters would lose track of the addresses that are left.
  if (pending || drift || failure?.record.operation !== "monitor") return false;
  return failure.record.interval === 0 || failure.record.rc === OcfRc.notRunning;
}

/**
 * Returns whether a lost address may be restored on the node. Every ban counts for a clone, because an instance that
 * cannot serve would draw clients away from the others.
 */
function mayRunOn({ observed, preferences, undiscovered }: CompiledInstance, node: ObservedNode): boolean {
  if (node.unclean || node.standby || node.shutdown || undiscovered.has(node.index)) return false;
  return !termsOn(preferences, node.index, false).some(
    ({ score, source }) => score <= -INFINITY && (observed.kind === "anonymous" || STOPPING_BANS.includes(source.kind)),
  );
}

/**
 * Returns whether the instance must be probed on the node before it is restored. After a failed start, the node decides
 * when to try again, by asking for a probe (node/executor/lost-addresses.ts).
 */
function awaitsProbe(context: CompileContext, instance: ObservedInstance, node: number): boolean {
  if (instance.unprobed.includes(node) || instance.probing.includes(node)) return true;
  const latest = recordsOn(context, instance, node)
    .toSorted((a, b) => a.callId - b.callId)
    .at(-1);
  return latest?.operation === "start" && classifyResult(latest) !== "success";
}
