/** Runs the reconciler of each address that a provider moves (addresses/providers/reconciler.ts), and makes its calls. */

import { withEarlyTest, withRequestedTest } from "../../addresses/providers/access.js";
import { restrictedAddresses, withPermissionToTake } from "../../addresses/providers/assignments.js";
import type { DriverOperation, DriverResult } from "../../addresses/providers/driver.js";
import { isArriving, mustYield } from "../../addresses/providers/phases.js";
import { wantsProbe } from "../../addresses/providers/probe-evidence.js";
import {
  beginCall,
  endCall,
  initialReconciler,
  nextCall,
  observe,
  reconcilerDeadline,
  withNewDriver,
} from "../../addresses/providers/reconciler.js";
import { reportOf } from "../../addresses/providers/report.js";
import type { Reconciler } from "../../addresses/providers/state.js";
import { isFailing, type ProviderReport } from "../../cib/health/provider-reports.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn, withEntry, withoutKey } from "../../model/records.js";
import { newestRevision } from "../context/queries.js";
import { findFailingPeers, gatherFacts, isHolderOverdue } from "./facts.js";
import { recordOwner, recordServers } from "./records.js";
import type { NodeState, ProviderAddress, ProviderTarget, StepContext } from "./state.js";
import { findTargets } from "./targets.js";
import { setProvidersState } from "./writer.js";

export function updateProviders(context: StepContext): void {
  updateTargets(context);
  for (const address of Object.values(context.state.providers.addresses)) advance(context, address);
}

function updateTargets(context: StepContext): void {
  const revision = newestRevision(context.state);
  const { providers } = context.state;
  if (providers.revision === revision) return;
  const targets = findTargets(context);
  const addresses = targets.map((target) => [
    target.resource,
    carryOver(getOwn(providers.addresses, target.resource), target, context.now.mono),
  ]);
  const deleted = Object.keys(providers.reports).filter((id) => !targets.some(({ resource }) => resource === id));
  const reports = deleted.reduce(withoutKey, providers.reports);
  setProvidersState(context, { revision, addresses: Object.fromEntries(addresses), reports });
}

function carryOver(known: ProviderAddress | undefined, target: ProviderTarget, now: number): ProviderAddress {
  if (!known)
    return {
      target,
      reconciler: initialReconciler(now),
      failingPeers: [],
      hasOverduePeer: false,
      mustYield: false,
      wantsProbe: true,
      due: now,
    };
  const isSameDriver = deepEqual(known.target.driver, target.driver);
  return { ...known, target, reconciler: isSameDriver ? known.reconciler : withNewDriver(known.reconciler, now) };
}

/** Takes in the present facts, starts a call if one is due, and stores the outcome. */
function advance(context: StepContext, address: ProviderAddress): void {
  const { target } = address;
  const { resource } = target;
  const facts = gatherFacts(context, target);
  const failingPeers = findFailingPeers(context, resource);
  const hasOverduePeer = isHolderOverdue(context, resource);
  const isNews = !deepEqual(failingPeers, address.failingPeers) || (hasOverduePeer && !address.hasOverduePeer);
  let reconciler = observe(isNews ? withEarlyTest(address.reconciler, facts.now) : address.reconciler, facts);
  const { sighting, tenure } = reconciler;
  // At first, a standby knows none of the other nodes' ids.
  const isTelling = tenure !== undefined || sighting?.owner.kind !== "unidentified";
  if (sighting && isTelling && sighting.sequence > (facts.sighting?.sequence ?? 0))
    recordOwner(context, target, sighting.owner);
  let { running } = address;
  const call = nextCall(reconciler, facts);
  if (call && call.at <= facts.now) {
    reconciler = beginCall(reconciler, call.operation, facts.now);
    running = startCall(context, target, call.operation, reconciler);
  }
  const next = {
    target,
    reconciler,
    running,
    failingPeers,
    hasOverduePeer,
    mustYield: mustYield(reconciler, facts),
    wantsProbe: wantsProbe(reconciler, facts),
    due: reconcilerDeadline(reconciler, facts),
  };
  if (!deepEqual(next, address)) store(context, next);
  publish(context, resource, reportOf(reconciler, facts));
  recordServers(context, target, facts.servers);
}

function startCall(
  context: StepContext,
  { resource, driver }: ProviderTarget,
  operation: DriverOperation,
  reconciler: Reconciler,
) {
  const correlationId = context.allocateCorrelationId();
  const isRepeat = operation === "ready" && reconciler.access.server !== undefined;
  const addresses = (operation === "assign" && restrictedAddresses(reconciler)) || driver.addresses;
  if (operation === "assign")
    context.trace("info", "provider.assign", { resource }, `${resource}: asking the provider to deliver it here`);
  context.emit({
    kind: "run-driver",
    correlationId,
    call: { ...driver, addresses, resource, operation, ...(isRepeat && { isRepeat }) },
  });
  return { correlationId, driver };
}

export function handleDriverResult(context: StepContext, correlationId: number, result: DriverResult): void {
  const addresses = Object.values(context.state.providers.addresses);
  const address = addresses.find(({ running }) => running?.correlationId === correlationId);
  if (!address) return;
  const { target, reconciler, running } = address;
  const { resource } = target;
  if (reconciler.call === "assign" && "reason" in result) {
    const text = `${resource}: the provider has not accepted the call: ${result.reason}`;
    context.trace("warn", "provider.assign-failed", { resource, result: result.kind }, text);
  }
  const current = deepEqual(running?.driver, target.driver) ? result : undefined;
  const ended = endCall(reconciler, current, gatherFacts(context, target));
  store(context, { ...address, running: undefined, reconciler: ended });
}

/** Tests the access to the provider now, because an administrator is about to rely on it. */
export function retestAccess(context: StepContext): void {
  for (const address of Object.values(context.state.providers.addresses))
    change(context, address, (reconciler) => withRequestedTest(reconciler, context.now.mono));
}

/** Returns whether a test that `retestAccess` has asked for is still to finish. */
export function isTestingAccess({ providers }: NodeState): boolean {
  return Object.values(providers.addresses).some(
    ({ reconciler }) => reconciler.access.requestedAt !== undefined && reconciler.call !== undefined,
  );
}

/** Returns whether this node is the target of a planned move whose source still serves the clients. */
export function isAwaitingSwitch({ providers }: NodeState): boolean {
  return Object.values(providers.addresses).some(({ reconciler }) => isArriving(reconciler));
}

/** Lets this node take the address from a server outside the cluster. Returns false if it does not have the address. */
export function permitTaking(context: StepContext, resource: ResourceId): boolean {
  const address = getOwn(context.state.providers.addresses, resource);
  if (!address?.reconciler.tenure) return false;
  change(context, address, (reconciler) => withPermissionToTake(reconciler, context.now.mono));
  return true;
}

function change(context: StepContext, address: ProviderAddress, update: (before: Reconciler) => Reconciler): void {
  store(context, { ...address, reconciler: update(address.reconciler) });
}

function store(context: StepContext, address: ProviderAddress): void {
  const addresses = withEntry(context.state.providers.addresses, address.target.resource, address);
  setProvidersState(context, { addresses });
}

function publish(context: StepContext, resource: ResourceId, report: ProviderReport | undefined): void {
  const { reports } = context.state.providers;
  const before = getOwn(reports, resource);
  if (!report || deepEqual(before, report)) return;
  setProvidersState(context, { reports: withEntry(reports, resource, report) });
  const { access, lostTurn } = report;
  if (lostTurn !== undefined && lostTurn !== before?.lostTurn) {
    const text = `${resource}: the provider has not switched to this node in time, so another node may try`;
    context.trace("warn", "provider.turn-lost", { resource, turn: lostTurn }, text);
  }
  if (isFailing(access) === isFailing(before?.access) || !access) return;
  const [level, text] = isFailing(access)
    ? (["warn", `the calls of the provider fail: ${access.reason}`] as const)
    : (["info", "the calls of the provider no longer fail"] as const);
  context.trace(level, "provider.access", { resource, access: access.kind }, `${resource}: ${text}`);
}
