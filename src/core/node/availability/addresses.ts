/**
 * Watches the network of each leased address in `two-node-mode=availability`, and records the findings
 * (cib/health/two-node.ts). The gateway is pinged at all times, and the address is probed while the peer is absent.
 */

import { isProviderAddress } from "../../cib/agent-traits.js";
import { namesNode } from "../../cib/health/provider-reports.js";
import type { AddressFindings } from "../../cib/health/two-node.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { actingView } from "../../cluster/membership/membership.js";
import { hasLossyPeer } from "../../cluster/membership/path-quality.js";
import { silenceMs } from "../../cluster/membership/state.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { NetworkProbe, NodeInput, OperationResult } from "../../protocol/host-io.js";
import { isAvailabilityMode } from "../../resources/fencing/availability-mode.js";
import { currentQuorum, isInMaintenance, isInStandby, newestRevision } from "../context/queries.js";
import { computePlan } from "../context/readiness-plan.js";
import type { Call } from "../executor/state.js";
import { absentPeer, isDaemonDead } from "../fencer/absent-peer.js";
import { failsClientsOf } from "../fitness/services.js";
import { clientPorts } from "../providers/records.js";
import { probeWaitMs, trackUse } from "./address-use.js";
import { awaitsOffer, judgeCarrierLoss, predictedFailures, restoreWithdrawn, trackCarrier } from "./carrier-loss.js";
import { holding, peerStatus } from "./duplicate-addresses.js";
import { answersReliably, GATEWAY_TIMEOUT_MS, isSteady, trackGateway } from "./gateway.js";
import { addressLifetimeMs, renewLifetimes } from "./lifetimes.js";
import { initialOffer, leavesAddressToPeer, stepOffer } from "./offer.js";
import { DELIVERY_WAIT_MS, trackDelivery, withProviderNews } from "./provider-use.js";
import type { AddressWatch, NodeState, Offer, StepContext, TwoNodeState } from "./state.js";
import { setAvailabilityState } from "./writer.js";

export function updateTwoNode(context: StepContext): void {
  updateAddresses(context);
  restoreWithdrawn(context);
  const { twoNode } = context.state.availability;
  const { membership } = context.state;
  if (!twoNode) return;
  const view = actingView(membership);
  const isRoundDue = Object.values(twoNode.addresses).some(
    ({ gateway }) => isSteady(gateway) && gateway.due <= context.now.mono,
  );
  for (const [resource, watch] of Object.entries(twoNode.addresses)) {
    if (view && (view.members.length === 1) !== (watch.usage !== undefined)) {
      const usage = watch.usage ? undefined : ({ use: "probing", streak: 0, due: context.now.mono } as const);
      const offer = usage && watch.wasWithdrawn ? ({ kind: "releasing" } as const) : undefined;
      const forgotten = { isPeerPresent: undefined, peerDeadSince: undefined, wasWithdrawn: undefined };
      updateWatch(context, resource, { usage, offer, ...forgotten });
    } else if (watch.wasWithdrawn && !awaitsOffer(context, watch))
      updateWatch(context, resource, { wasWithdrawn: undefined });
    const carrierLoss = trackCarrier(context, watch);
    if (carrierLoss !== watch.carrierLoss) updateWatch(context, resource, { carrierLoss });
    trackPeerLifetime(context, watch);
    // An offer would make the nodes take a provider's address from each other in turn.
    if (watch.target.isRouted) followProvider(context, resource);
    else updateOffer(context, resource);
    startDueProbes(context, resource, isRoundDue);
    announceIfSoleHolder(context, resource);
  }
  announceAfterHeal(context);
  renewLifetimes(context);
}

/** Returns the monotonic time at which the next probe is due, or Infinity. */
export function twoNodeDeadline({ availability: { twoNode } }: NodeState): number {
  if (!twoNode) return Infinity;
  const dueTimes = Object.values(twoNode.addresses).flatMap(({ gateway, usage }) => [gateway.due, usage?.due]);
  return Math.min(...dueTimes.map((due) => due ?? Infinity));
}

function updateAddresses(context: StepContext): void {
  const { state, now, self } = context;
  const revision = newestRevision(state);
  const previous = state.availability.twoNode;
  if (!isAvailabilityMode(revision.configuration, state.membershipConfig)) {
    if (previous) setTwoNode(context, undefined);
    return;
  }
  const nodeAttributes = state.status.nodes[self]?.attributes;
  if (previous?.revision === revision && previous.nodeAttributes === nodeAttributes && now.wall < previous.expiresAt)
    return;
  const { targets, expiresAt } = computePlan(context);
  const gateways = splitAddresses(clusterProperty(revision.configuration, "two-node-gateway"));
  const addresses = Object.entries(targets).flatMap(([resource, { spec, availability }]) => {
    if (availability !== "address") return [];
    const target = {
      resource,
      addresses: splitAddresses(spec.params.ip),
      nic: spec.params.nic ?? "",
      gateways,
      ...(isProviderAddress(spec.agent) && { isRouted: true }),
    };
    const known = getOwn(previous?.addresses ?? {}, resource);
    const fresh: AddressWatch = { target, gateway: { streak: 0, due: now.mono }, hadGateway: false };
    return [[resource, known && deepEqual(known.target, target) ? known : fresh] as const];
  });
  const phase = previous?.phase ?? "single";
  setTwoNode(context, { revision, nodeAttributes, expiresAt, phase, addresses: Object.fromEntries(addresses) });
}

function splitAddresses(text = ""): string[] {
  return text.split(/[\s,]+/).filter((word) => word !== "");
}

/** Applies what the provider says to the use of its address. */
function followProvider(context: StepContext, resource: ResourceId): void {
  const { state, self, now } = context;
  const watch = state.availability.twoNode?.addresses[resource];
  const address = getOwn(state.providers.addresses, resource);
  if (!watch?.usage || !address) return;
  const { sighting } = address.reconciler;
  const isPeerDown = absentPeer(context) === undefined;
  const news = {
    isHeld: state.executor.execution.active[resource] !== undefined,
    mustYield: address.mustYield,
    isUndisputed: address.reconciler.tenure?.surroundings.isUndisputed === true,
    isPeerOut: isPeerDown || namesNode(sighting, self) || sighting?.owner.kind === "nobody",
  };
  const usage = withProviderNews(watch.usage, news, now.mono);
  const isPeerPresent = isPeerDown ? false : undefined;
  if (usage === watch.usage && isPeerPresent === watch.isPeerPresent) return;
  updateWatch(context, resource, { usage, isPeerPresent });
  if (usage.use === "yielding" && watch.usage.use !== "yielding")
    context.trace("warn", "operation.address-use", { resource, use: usage.use }, `${resource}: ${USE_TEXTS.yielding}`);
}

function updateOffer(context: StepContext, resource: ResourceId): void {
  const { state, now } = context;
  const watch = state.availability.twoNode?.addresses[resource];
  if (!watch?.usage) return;
  const predicted = predictedFailures(watch, now.mono);
  const input = {
    isHeld: state.executor.execution.active[resource] !== undefined,
    use: watch.usage.use,
    isFailing: failsClientsOf(state, resource, { predicted }) && mayPeerServe(context),
    isPeerPresent: watch.isPeerPresent === true,
    isLossy: mayLosePackets(state, watch),
    expectsOffer: predicted.length > 0,
  };
  const offer = stepOffer(watch.offer ?? initialOffer(input.isHeld, state.settings.tokenMs, now.mono), input, now.mono);
  if (offer === watch.offer) return;
  updateWatch(context, resource, { offer });
  const text = OFFER_TEXTS[offer.kind];
  if (text && offer.kind !== watch.offer?.kind)
    context.trace("warn", "operation.address-offer", { resource, state: offer.kind }, `${resource}: ${text}`);
}

const OFFER_TEXTS: Readonly<Partial<Record<Offer["kind"], string>>> = {
  releasing: "this node cannot serve, so it offers the address to its absent peer",
  standing: "the peer has not taken the address, so this node takes it despite its own failure",
  conceding: "the peer has taken the address that this node had offered",
  declining: "this node cannot serve, so it lets the peer take the address first",
  accepting: "this node has recovered, and takes the address that the peer had offered",
};

function mayPeerServe(context: StepContext): boolean {
  const { state, self } = context;
  const isAvailable = (node: NodeName) => node !== self && !isInStandby(state, node) && !isInMaintenance(state, node);
  return absentPeer(context) !== undefined && Object.keys(state.nodeIds).some(isAvailable);
}

/**
 * Starts the gateway ping and the probe of the address, if they are due. With `isRoundDue`, a steady gateway is pinged
 * early, so that all addresses share their pings from then on.
 */
function startDueProbes(context: StepContext, resource: ResourceId, isRoundDue: boolean): void {
  const watch = context.state.availability.twoNode?.addresses[resource];
  if (!watch) return;
  const { target, gateway, usage } = watch;
  const start = (probe: NetworkProbe) => {
    const correlationId = context.allocateCorrelationId();
    context.emit({ kind: "probe-network", correlationId, probe });
    return { due: Infinity, running: { correlationId, since: context.now.mono } };
  };
  if (gateway.due <= context.now.mono || (isRoundDue && isSteady(gateway))) {
    const started = start({ kind: "gateway", ...target, waitMs: GATEWAY_TIMEOUT_MS });
    updateWatch(context, resource, { gateway: { ...gateway, ...started } });
  }
  if (usage && usage.due <= context.now.mono) {
    const peer = context.state.executor.execution.active[resource] ? (absentPeer(context)?.addresses ?? []) : [];
    const provided = getOwn(context.state.providers.addresses, resource)?.target;
    const started = start(
      provided
        ? { kind: "delivery", ...target, ports: clientPorts(context, provided), waitMs: DELIVERY_WAIT_MS }
        : { kind: "address", ...target, peer, waitMs: probeWaitMs(usage) },
    );
    updateWatch(context, resource, { usage: { ...usage, ...started } });
  }
}

/**
 * Records since when the peer has been out of maintenance, and so gives the address a lifetime. Only a member learns
 * that maintenance has begun or ended. An unmanaged address has no watch.
 */
function trackPeerLifetime(context: StepContext, { target, peerLifetimeSince }: AddressWatch): void {
  const { state, now, self } = context;
  const view = actingView(state.membership);
  const peer = view && memberNames(view).find((node) => node !== self);
  if (peer === undefined) return;
  const since = isInMaintenance(state, peer) ? undefined : (peerLifetimeSince ?? now.mono);
  if (since !== peerLifetimeSince) updateWatch(context, target.resource, { peerLifetimeSince: since });
}

/**
 * Returns whether the node's daemon lived to give the address a lifetime. One that died in maintenance has left it
 * permanent.
 */
function hasSetLifetime({ peerLifetimeSince }: AddressWatch, state: NodeState, node: NodeName, now: number): boolean {
  return peerLifetimeSince !== undefined && silenceMs(state.membership, node, now) < now - peerLifetimeSince;
}

/**
 * Returns whether the peer's address is on offer or expiring, so that this node may take it while it still answers. If
 * it answers for longer than a lifetime, it belongs to another host, or the peer's daemon has restarted out of reach.
 */
function isAbandoned({ peerDeadSince, offer }: AddressWatch, state: NodeState, now: number): boolean {
  if (offer?.kind === "accepting") return true;
  return peerDeadSince !== undefined && now < peerDeadSince + addressLifetimeMs(state);
}

/** Lets the agent start an abandoned address although the peer still answers for it. */
export function withoutConflictCheck({ state, now }: StepContext, spec: OperationSpec): OperationSpec {
  const watch = getOwn(state.availability.twoNode?.addresses, spec.resource);
  if (spec.operation !== "start" || !watch || !isAbandoned(watch, state, now.mono)) return spec;
  return { ...spec, params: { ...spec.params, CRM_meta_abandoned: "true" } };
}

export function handleProbeResult(context: StepContext, input: Extract<NodeInput, { kind: "network-probed" }>): void {
  const { correlationId, result } = input;
  for (const [resource, watch] of Object.entries(context.state.availability.twoNode?.addresses ?? {})) {
    if (watch.gateway.running?.correlationId === correlationId) {
      recordGateway(context, watch, result.responded, watch.gateway.running.since);
      recordLink(context, watch, result.carrierChanges);
      if (result.isLinkDown !== watch.isLinkDown) updateWatch(context, resource, { isLinkDown: result.isLinkDown });
    }
    if (watch.usage?.running?.correlationId === correlationId)
      recordUse(context, resource, result.responded ?? false, result.peerResponded ?? false);
    if (watch.carrierLoss?.correlationId === correlationId)
      updateWatch(context, resource, judgeCarrierLoss(context, watch, watch.carrierLoss, result));
  }
}

function recordGateway(context: StepContext, watch: AddressWatch, responded: boolean | undefined, since: number): void {
  const { resource } = watch.target;
  const gateway = trackGateway(watch.gateway, responded, since);
  const isHeld = context.state.executor.execution.active[resource] !== undefined;
  const hadGateway = gateway.state === "reachable" || (watch.hadGateway && isHeld);
  updateWatch(context, resource, { gateway, hadGateway });
  if (gateway.state === "unreachable" && watch.gateway.state !== "unreachable")
    context.trace("warn", "operation.gateway-lost", { resource }, `${resource}: the gateway does not answer pings`);
}

/**
 * Records a change of the link's carrier, and forgets it once the link works. A link works once the peer has been
 * heard, or the gateway answers and no other holder does.
 */
function recordLink(context: StepContext, watch: AddressWatch, carrierChanges: number | undefined): void {
  const { state, now, self } = context;
  const { target, gateway, usage, reconnectedAt } = watch;
  if (carrierChanges !== watch.carrierChanges)
    updateWatch(context, target.resource, { carrierChanges, reconnectedAt: now.mono });
  else if (reconnectedAt !== undefined) {
    const isHeard = (node: NodeName) =>
      node !== self && silenceMs(state.membership, node, now.mono) < now.mono - reconnectedAt;
    const isProven = usage
      ? usage.use === "free" && answersReliably(gateway)
      : !mayHoldDuplicate(state) && Object.keys(state.nodeIds).some(isHeard);
    if (isProven) updateWatch(context, target.resource, { reconnectedAt: undefined });
  }
}

function recordUse(context: StepContext, resource: ResourceId, isAnswered: boolean, isPeerPresent: boolean): void {
  const { state, now, self } = context;
  const watch = state.availability.twoNode?.addresses[resource];
  if (!watch?.usage) return;
  const isHeld = state.executor.execution.active[resource] !== undefined;
  const hasLowerId = state.nodeIds[self] === Math.min(...Object.values(state.nodeIds));
  const { hadGateway, gateway } = watch;
  const isLossy = mayLosePackets(state, watch);
  const isPeerDead = Object.keys(state.nodeIds).some(
    (node) => isDaemonDead(state, node, now.mono) && hasSetLifetime(watch, state, node, now.mono),
  );
  const peerDeadSince = isPeerDead && !isLossy ? (watch.peerDeadSince ?? now.mono) : undefined;
  const input = { isHeld, isAnswered, isPeerPresent, isLossy, gateway: gateway.state, hadGateway, hasLowerId };
  const usage = (watch.target.isRouted ? trackDelivery : trackUse)(
    watch.usage,
    {
      ...input,
      isReconnected: watch.reconnectedAt !== undefined,
      isAbandoned: isAbandoned({ ...watch, peerDeadSince }, state, now.mono),
    },
    now.mono,
  );
  updateWatch(context, resource, {
    usage,
    peerDeadSince,
    isPeerPresent: isHeld ? isPeerPresent : undefined,
    hadGateway: hadGateway && usage.use !== "yielding",
  });
  // The other holder has gone, and the neighbours may still use its MAC address.
  if (isHeld && !isAnswered && !isLossy && watch.usage.streak > 0) announceAddresses(context);
  if (usage.use === watch.usage.use || watch.offer?.kind === "accepting") return;
  const isTakenEarly = usage.use === "free" && isAnswered;
  const text = `${resource}: ${isTakenEarly ? "the peer's daemon is dead, so its address is expiring" : USE_TEXTS[usage.use]}`;
  context.trace(usage.use === "free" ? "info" : "warn", "operation.address-use", { resource, use: usage.use }, text);
}

function mayLosePackets({ membership }: NodeState, { gateway }: AddressWatch): boolean {
  return !answersReliably(gateway) && hasLossyPeer(membership);
}

const USE_TEXTS = {
  probing: "probing the address",
  free: "no other host answers for the address",
  "in-use": "the peer is absent, but another host answers for the address",
  yielding: "yielding the address to the peer",
} as const;

/**
 * Returns true, and records the address as in use, if a start has only lost the race for it to the absent peer. That is
 * not a failure of this node.
 */
export function recordLostRace(context: StepContext, { spec }: Call, result: OperationResult): boolean {
  const watch = getOwn(context.state.availability.twoNode?.addresses ?? {}, spec.resource);
  if (!watch?.usage || spec.operation !== "start" || !result.isAddressConflict) return false;
  updateWatch(context, spec.resource, { usage: { use: "in-use", streak: 0, due: context.now.mono } });
  return true;
}

/**
 * Announces the address once this node turns out to be its only holder. While this node was cut off or its daemon was
 * down, the peer may have announced the address and then failed.
 */
function announceIfSoleHolder(context: StepContext, resource: ResourceId): void {
  const { twoNode } = context.state.availability;
  const watch = twoNode?.addresses[resource];
  if (!twoNode || !watch) return;
  const isUncontested = watch.usage ? watch.usage.use === "free" : twoNode.phase === "single";
  const isSoleHolder = isUncontested && context.state.executor.execution.active[resource] !== undefined;
  const announced = isSoleHolder ? (watch.gateway.state ?? "unknown") : undefined;
  if (announced === watch.announced) return;
  updateWatch(context, resource, { announced });
  // With the peer in the view, the start or the heal has just announced the address.
  const mustAnnounce = watch.announced ? announced === "reachable" : watch.usage !== undefined;
  if (mustAnnounce) announceAddresses(context);
}

/** Replaces the announcement of peers/reconnect.ts, which would also come from the node that is about to stop. */
function announceAfterHeal(context: StepContext): void {
  const { twoNode } = context.state.availability;
  if (!twoNode || !currentQuorum(context.state)) return;
  const phase = healPhase(context, Object.keys(twoNode.addresses));
  if (phase === twoNode.phase) return;
  setTwoNode(context, { ...twoNode, phase });
  if (phase === "peer-stopping" || phase === "single") announceAddresses(context);
}

/** Announces all addresses of the node, at most once in a step. */
function announceAddresses(context: StepContext): void {
  if (!context.effects.some(({ kind }) => kind === "network-healed")) context.emit({ kind: "network-healed" });
}

function healPhase({ state, self }: StepContext, resources: readonly ResourceId[]): TwoNodeState["phase"] {
  const peer = peerStatus(state);
  if (!peer) return "alone";
  const own = resources.filter((resource) => holding(state.status.nodes[self], resource) !== "no");
  if (own.some((resource) => holding(peer, resource) === "stopping")) return "peer-stopping";
  return own.some((resource) => holding(peer, resource) === "holds") ? "duplicate" : "single";
}

function updateWatch(context: StepContext, resource: ResourceId, changes: Partial<AddressWatch>): void {
  const { twoNode } = context.state.availability;
  const watch = twoNode?.addresses[resource];
  if (!twoNode || !watch) return;
  const changed = { ...watch, ...changes };
  const next = { ...twoNode, addresses: { ...twoNode.addresses, [resource]: changed } };
  if (deepEqual(findingsOf(changed, next), findingsOf(watch, next))) setAvailabilityState(context, { twoNode: next });
  else setTwoNode(context, next);
}

function setTwoNode(context: StepContext, twoNode: TwoNodeState | undefined): void {
  const entries = Object.entries(twoNode?.addresses ?? {}).flatMap(([resource, watch]) => {
    const found = findingsOf(watch, twoNode);
    return Object.keys(found).length > 0 ? [[resource, found] as const] : [];
  });
  const findings = Object.fromEntries(entries);
  const isSame = deepEqual(findings, context.state.availability.findings);
  setAvailabilityState(context, isSame ? { twoNode } : { twoNode, findings });
}

function findingsOf(watch: AddressWatch, twoNode: TwoNodeState | undefined): AddressFindings {
  const { gateway, usage, offer, reconnectedAt, isLinkDown } = watch;
  const use = leavesAddressToPeer(offer) ? "yielding" : usage?.use;
  return {
    ...(gateway.state && { gateway: gateway.state }),
    ...(use && use !== "probing" && { use }),
    ...(reconnectedAt !== undefined && (usage || twoNode?.phase !== "single") && { isReconnected: true }),
    ...(usage && isLinkDown && { isLinkDown }),
  };
}

/**
 * Returns whether both nodes may hold an address. It is then announced only once it is known which of them keeps it.
 */
export function mayHoldDuplicate({ availability: { twoNode } }: NodeState): boolean {
  return twoNode !== undefined && twoNode.phase !== "single";
}
