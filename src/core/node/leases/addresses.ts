/**
 * Runs the state machine of this node's leased addresses (cluster/lease/holder.ts), and carries out its effects.
 *
 * Never: an expired address is reported to a new DC as running.
 */

import { addsAddress } from "../../cib/addresses/address-operations.js";
import { implementsLease, isRoutedAddress } from "../../cib/agent-traits.js";
import { primitivesOf } from "../../cib/configuration.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { isEmptyVersion } from "../../cib/revisions/history.js";
import { isSameVersion, type Revision } from "../../cib/revisions/revision.js";
import type { NodeStatus } from "../../cib/status.js";
import { assumeFirstLeases } from "../../cluster/lease/acks.js";
import { type HolderEffect, type HolderInput, stepHolder } from "../../cluster/lease/holder.js";
import {
  addressState,
  expiredAddresses,
  gateProblem,
  type HolderState,
  heldLeases,
  type LeaseEffect,
  onlyRenewed,
} from "../../cluster/lease/state.js";
import { EXTENDED_LEASE_MS, leaseMs } from "../../cluster/lease/timing.js";
import type { FaultReport } from "../../cluster/membership/faults.js";
import { memberNames } from "../../cluster/membership/view.js";
import { assertNever } from "../../model/invariant.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import { cause, storedText, traceCause } from "../../model/trace.js";
import { trySettings } from "../../resources/scheduler/checked-view.js";
import type { PrimitiveSettings } from "../../resources/scheduler/resolve/settings.js";
import { isInMaintenance, newestRevision } from "../context/queries.js";
import { repairAddress } from "../executor/address-repair.js";
import { forgetResources } from "../executor/operations.js";
import { recordLocalEvent } from "../journal/replication.js";
import { holderEnvironment } from "./environment.js";
import { trackLapses } from "./lapses.js";
import type { NodeState, StepContext } from "./state.js";
import { setLeasesState, setLeasesStateUntracked } from "./writer.js";

/** The text travels in every heartbeat. */
const MAX_PROBLEM_LENGTH = 200;

export function usesLeases({ leases }: Pick<NodeState, "leases">): boolean {
  return leases.holder.leased.length > 0;
}

/** Renews, releases or restores each leased address. Called after every step. */
export function updateLeases(context: StepContext): void {
  refreshLeasedResources(context);
  driveHolder(context, { kind: "tick" });
}

/** Puts a leased address behind the gate before the DC's operation adds it. The dispatch begins the lease. */
export function prepareActivation(context: StepContext, spec: OperationSpec): void {
  refreshLeasedResources(context);
  if (addsAddress(spec)) driveHolder(context, { kind: "adding", resource: spec.resource });
}

export function handleGateReport(context: StepContext, problem: string | undefined): void {
  driveHolder(context, { kind: "gate", problem: problem?.slice(0, MAX_PROBLEM_LENGTH) });
}

/** Handles the removal of an address from its interface. `description` names the address and the interface. */
export function handleAddressLost(context: StepContext, resource: ResourceId, description: string): void {
  if (holderEnvironment(context).isOvertaken(resource)) return;
  trackLapses(context);
  driveHolder(context, { kind: "address-removed", resource });
  if (addressState(context.state.leases.holder, resource)?.kind === "expired") return;
  const fields = { resource, cause: storedText(description) };
  context.trace("warn", "operation.address-lost", fields, `${resource}: ${description}`);
  repairAddress(context, resource, description);
}

/** Removes the records of expired addresses from a join report, so that the new DC probes them. */
export function dropExpiredAddresses(
  context: StepContext,
  operations: NodeStatus["operations"],
): NodeStatus["operations"] {
  const expired = expiredAddresses(context.state.leases.holder);
  if (expired.length === 0) return operations;
  driveHolder(context, { kind: "joining" });
  forgetResources(context, expired);
  return Object.fromEntries(Object.entries(operations).filter(([, { resource }]) => !expired.includes(resource)));
}

/** Returns the leased addresses that this node holds without an extension. */
export function unextendedAddresses({ state, now }: StepContext): readonly ResourceId[] {
  // The votes of a witness alone can carry a lease for a few tokens.
  const normalEnd = now.mono + Math.max(leaseMs(state.timing.maxMs), EXTENDED_LEASE_MS / 2);
  return heldLeases(state.leases.holder).flatMap(([resource, { endsAt }]) => (endsAt > normalEnd ? [] : resource));
}

/** Returns whether this node holds a leased address that a shutdown would neither move nor stop. */
export function holdsUnmanagedAddress({ state, self, now }: StepContext): boolean {
  const held = heldLeases(state.leases.holder).map(([resource]) => resource);
  if (held.length === 0) return false;
  if (isInMaintenance(state, self)) return true;
  const { status, nodeIds } = state;
  const { configuration } = newestRevision(state);
  const settings = trySettings({ configuration, status, nodeIds, quorate: true, leases: "none", now: now.wall });
  return settings?.primitives.some(({ id, managed }) => !managed && held.includes(id)) ?? false;
}

/** Returns the members whose gate does not work, for the status. */
export function gateFaultReports({ settings, membership, leases, peers }: NodeState): readonly FaultReport[] {
  return memberNames(membership.view).flatMap((node) => {
    const problem = node === settings.self ? gateProblem(leases.holder) : peers.peerInfo[node]?.gateProblem;
    return problem ? { node, ...describeGateProblem(node, problem) } : [];
  });
}

function refreshLeasedResources(context: StepContext): void {
  const revision = newestRevision(context.state);
  const { revision: previous, holder, acks } = context.state.leases;
  if (previous === revision) return;
  const resources = findLeasedResources(context, revision);
  // A running agent would give the address a short lifetime after its lease has ended.
  const { isBeingAdded, isOvertaken } = holderEnvironment(context);
  const ending = holder.leased.filter(
    (each) => resources && !resources.leased.includes(each) && (isBeingAdded(each) || isOvertaken(each)),
  );
  if (ending.length === 0) setLeasesState(context, { revision });
  if (!resources) return;
  const hasNewLease = resources.leased.some((each) => !holder.leased.includes(each));
  if (previous && mayHaveCompletedChange(previous, revision, hasNewLease))
    setLeasesState(context, { acks: assumeFirstLeases(acks, context.state.timing, context.now.mono) });
  driveHolder(context, { kind: "configured", ...resources, leased: [...resources.leased, ...ending] });
}

/**
 * Returns whether the new revision may have completed a change of protection. A node that has skipped revisions cannot
 * tell whether a lease is that of a new resource.
 */
function mayHaveCompletedChange(previous: Revision, { parent }: Revision, hasNewLease: boolean): boolean {
  if (previous.pending) return true;
  return hasNewLease && !isEmptyVersion(previous.version) && !(parent && isSameVersion(parent, previous.version));
}

/**
 * Asks the scheduler, because `requires` can be inherited. Undefined if the scheduler fails. During a change that takes
 * two revisions, an address is leased if either side of the change leases it.
 */
function findLeasedResources(
  { state: { status, nodeIds, membershipConfig }, now }: StepContext,
  { configuration: current, pending, previousMembership = membershipConfig }: Revision,
): Pick<HolderState, "leased" | "shared" | "beginning"> | undefined {
  if (membershipConfig.quorum.twoNode && previousMembership.quorum.twoNode)
    return { leased: [], shared: [], beginning: [] };
  const byId = new Map<ResourceId, PrimitiveSettings>();
  const beginning = new Set<ResourceId>();
  for (const configuration of pending ? [pending.configuration, current] : [current]) {
    if (!configuration.resources.flatMap(primitivesOf).some(({ agent }) => implementsLease(agent))) continue;
    const settings = trySettings({ configuration, status, nodeIds, quorate: true, leases: "none", now: now.wall });
    if (!settings) return undefined;
    for (const each of settings.primitives) {
      if (each.requires === "lease") byId.set(each.id, each);
      else if (byId.has(each.id)) beginning.add(each.id);
    }
  }
  const leased = [...byId.values()];
  const shared = leased.filter(({ agent, clone }) => clone !== undefined && isRoutedAddress(agent));
  return { leased: leased.map(({ id }) => id), shared: shared.map(({ id }) => id), beginning: [...beginning] };
}

function driveHolder(context: StepContext, input: HolderInput): void {
  const before = context.state.leases.holder;
  const { state: holder, effects } = stepHolder(before, input, holderEnvironment(context));
  if (input.kind === "tick" && onlyRenewed(before, holder, context.now.mono) && effects.every(isLeaseEffect)) {
    if (holder !== before) setLeasesStateUntracked(context, { holder });
    for (const effect of effects) context.emitUntracked(effect);
    return;
  }
  if (holder !== before) setLeasesState(context, { holder });
  for (const effect of effects) carryOut(context, effect);
}

function isLeaseEffect(effect: HolderEffect): effect is LeaseEffect {
  return effect.kind === "lease";
}

function carryOut(context: StepContext, effect: HolderEffect): void {
  switch (effect.kind) {
    case "lease":
    case "use-lease-gate":
      context.emit(effect);
      return;
    case "restore":
      repairAddress(context, effect.resource, traceCause(context, cause("lease-expired", [], "address lease expired")));
      return;
    case "expired": {
      const { resource } = effect;
      const text = `${resource}: lease expired, address released: this node could not confirm that it is in a quorate partition`;
      context.trace("warn", "operation.lease-expired", { resource }, text);
      return;
    }
    case "abandoned": {
      const { resource } = effect;
      const why = context.state.executor.shortage ? "cannot run its agent" : "is too slow to hand its connections over";
      const text = `${resource}: address released at once, because this node ${why}`;
      context.trace("warn", "operation.lease-abandoned", { resource }, text);
      return;
    }
    case "resumed": {
      const { resource } = effect;
      const ms = Math.round(effect.silentMs);
      const text = `${resource}: did not answer for ${ms} ms because its lease was renewed late; check latency and the token timeout`;
      context.trace("warn", "operation.lease-lapsed", { resource, ms }, text);
      return;
    }
    case "gate-failed": {
      const { self } = context;
      const description = describeGateProblem(self, effect.problem);
      const message = traceCause(context, cause("lease-gate", [self], description.message));
      context.trace("warn", "operation.lease-gate-failed", { error: effect.problem }, message);
      if (!effect.isRepeat) recordLocalEvent(context, { kind: "fault", peer: self, ...description });
      return;
    }
    case "gate-restored":
      context.trace("info", "operation.lease-gate-restored", {}, "the lease gate works again");
      return;
    default:
      assertNever(effect);
  }
}

function describeGateProblem(node: NodeName, problem: string): Omit<FaultReport, "node"> {
  const publicMessage = publicText`the lease gate on ${node} does not work, so its addresses fail over at least a second later`;
  return { message: `${publicMessage}: ${problem}`, publicMessage };
}
