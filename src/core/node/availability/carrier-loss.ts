/**
 * Predicts whether the loss of this node's last carrier makes it fail its clients, and offers the address before the peer
 * first probes it. See "A lost carrier" in docs/internals/two-node-availability.md.
 *
 * Never: a prediction changes the result of a check or the state of a backend; a carrier that returns before the nodes
 * have split moves an address.
 */

import { requiredBackends } from "../../cib/health/backend-states.js";
import { failsOnRefusal } from "../../cib/health/check-results.js";
import { isHaproxy } from "../../cib/health/server-states.js";
import { actingView } from "../../cluster/membership/membership.js";
import { silenceMs } from "../../cluster/membership/state.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, primitiveId, type ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { CarrierFindings, NetworkProbeResult } from "../../protocol/host-io.js";
import { isInMaintenance, isInStandby, newestRevision } from "../context/queries.js";
import { restoreAddress, withdrawAddress } from "../executor/address-repair.js";
import { failsClientsOf, servicesOf } from "../fitness/services.js";
import { hasNoCarrier } from "../peers/links.js";
import type { AddressWatch, CarrierLoss, NodeState, StepContext } from "./state.js";

/**
 * The share of the token timeout for which the carrier must stay lost. The peer's last heartbeat from this node may be a
 * fifth of the timeout old, so the peer can probe the address after four fifths.
 */
const TOLERATED_SHARE = 0.7;
/** A server that normally needs more than this share of the probe's time may merely be slow. */
const USUAL_SHARE = 0.25;
/** The checks and the proxy have their own results by then. */
const PREDICTION_MS: Millis = 30_000;

/** Starts a probe if the last carrier has just been lost. Returns undefined while a cluster link has a carrier. */
export function trackCarrier(context: StepContext, { target, carrierLoss }: AddressWatch): CarrierLoss | undefined {
  const { state, now } = context;
  if (!hasNoCarrier(state) || target.isRouted) return undefined;
  if (carrierLoss) return carrierLoss;
  const services = servicesOf(state, target.resource);
  const checks = services
    .flatMap(({ failOpenChecks }) => failOpenChecks)
    .filter(({ settings }) => settings && failsOnRefusal(settings))
    .map(({ id }) => id);
  const proxies = Object.values(state.executor.execution.active)
    .filter(isHaproxy)
    .map(({ resource, agent }) => ({ resource: primitiveId(resource), agent }))
    .filter(({ resource }) => services.some(({ clonedParts }) => clonedParts.includes(resource)));
  const waitMs = Math.round(TOLERATED_SHARE * state.settings.tokenMs);
  const loss = { since: now.mono, waitMs, stranded: [] };
  if (checks.length === 0 && proxies.length === 0) return loss;
  const correlationId = context.allocateCorrelationId();
  context.emit({
    kind: "probe-network",
    correlationId,
    probe: { kind: "carrier", ...target, checks, proxies, waitMs },
  });
  return { ...loss, correlationId };
}

/** Returns the checks and proxies that are expected to fail because of the lost carrier. */
export function predictedFailures({ carrierLoss }: AddressWatch, now: number): readonly ResourceId[] {
  return carrierLoss && now < carrierLoss.since + PREDICTION_MS ? carrierLoss.stranded : [];
}

/** Returns the changes to the watch that follow from its probe. Withdraws the address if the peer should take it. */
export function judgeCarrierLoss(
  context: StepContext,
  { target: { resource } }: AddressWatch,
  { since, waitMs }: CarrierLoss,
  { findings, responded }: NetworkProbeResult,
): Partial<AddressWatch> {
  const { state } = context;
  const stranded = findings ? [...strandedChecks(findings, waitMs), ...strandedProxies(state, findings)] : [];
  const carrierLoss = { since, waitMs, stranded };
  const isOffered =
    stranded.length > 0 &&
    // While another host answers, this node could not take the address back.
    responded === false &&
    failsClientsOf(state, resource, { predicted: stranded }) &&
    mayOfferEarly(context, resource);
  // The peer leaves this node's view within a token timeout of the loss, or not at all.
  if (!isOffered || !withdrawAddress(context, resource, since + state.settings.tokenMs)) return { carrierLoss };
  const text = `${resource}: this node cannot reach its servers without a carrier, so it offers the address to its peer`;
  context.trace("warn", "operation.address-offer", { resource, state: "withdrawn" }, text);
  return { carrierLoss, wasWithdrawn: true };
}

function strandedChecks({ checks }: CarrierFindings, waitMs: Millis): ResourceId[] {
  return checks
    .filter(({ hasPassed, needsLostLink, usualMs }) => !hasPassed && needsLostLink && usualMs <= USUAL_SHARE * waitMs)
    .map(({ resource }) => resource);
}

/** Returns the proxies in which every backend that serves clients is stranded. */
function strandedProxies(state: NodeState, { backends }: CarrierFindings): ResourceId[] {
  const attributes = state.status.nodes[state.settings.self]?.attributes ?? {};
  const serving = requiredBackends(newestRevision(state).configuration, attributes).filter(
    ({ up, isUnused }) => up > 0 && !isUnused,
  );
  const stranded = new Set(backends);
  return [...Map.groupBy(serving, ({ resource }) => resource)].flatMap(([proxy, own]) =>
    own.every(({ id }) => stranded.has(id)) ? proxy : [],
  );
}

function mayOfferEarly(context: StepContext, address: ResourceId): boolean {
  const { state } = context;
  const peer = memberPeer(context);
  if (peer === undefined || isInStandby(state, peer) || isInMaintenance(state, peer)) return false;
  // A failing peer would take the address for that of a dead holder, instead of declining it.
  if (failsClientsOf(state, address, { node: peer })) return false;
  // Anything else must stop before the address does, which only the scheduler can arrange.
  return servicesOf(state, address).every(({ parts, addresses, clonedParts }) =>
    parts.every((id) => addresses.includes(id) || clonedParts.includes(id)),
  );
}

/** Adds the withdrawn addresses again if the carrier has returned in time to keep the peer in the view. */
export function restoreWithdrawn(context: StepContext): void {
  const { state, now } = context;
  for (const [resource, restoreAfter] of Object.entries(state.executor.withdrawnAddresses)) {
    const peer = memberPeer(context);
    if (peer !== undefined && silenceMs(state.membership, peer, now.mono) <= now.mono - restoreAfter)
      restoreAddress(context, resource, "the address was withdrawn while the cluster link had no carrier");
  }
}

/** Returns whether the address has been withdrawn, and neither the peer's return nor an offer has followed yet. */
export function awaitsOffer(context: StepContext, { target, wasWithdrawn }: AddressWatch): boolean {
  const isWithdrawn = getOwn(context.state.executor.withdrawnAddresses, target.resource) !== undefined;
  return wasWithdrawn === true && (isWithdrawn || memberPeer(context) === undefined);
}

function memberPeer({ state, self }: StepContext): NodeName | undefined {
  return memberNames(actingView(state.membership)).find((node) => node !== self);
}
