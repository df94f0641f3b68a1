/**
 * Detects TCP connections that make no progress although the peer's heartbeats arrive.
 *
 * Bytes count rather than messages, so a large transfer is progress. The peer of a broken connection stays excluded,
 * across its restarts, until data arrives again.
 *
 * A recovery needs its DC, and cannot wait for the whole timeout. If one of its messages is stuck, and the DC is known
 * to be the impaired end, the connection counts as broken sooner. Any other member is not waited for, and therefore
 * needs no early exclusion (controller/lagging-member.ts).
 */

import { isPeerFault } from "../../cluster/membership/faults.js";
import type { Heartbeat } from "../../cluster/membership/heartbeat.js";
import { impairedPathsTo } from "../../cluster/membership/path-quality.js";
import { NEVER, overdueAfterMs, silenceMs } from "../../cluster/membership/state.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { ConnectionSample } from "../../protocol/host-io.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import { isMutual } from "./fault-reports.js";
import type { Connection, NodeState, StepContext } from "./state.js";
import { updateProgress } from "./writer.js";

/**
 * Minimum for all timeouts, in token timeouts: the host replaces a silent connection within four, and the new
 * connection gets a fifth.
 */
const MIN_TIMEOUT_TOKENS = 5;
/** TCP retransmissions are no faster with a short token. */
const CONNECTION_TIMEOUT_MS: Millis = 2000;
/** Connections that break together time out up to a keepalive interval and two heartbeats apart. In token timeouts. */
const TIMEOUT_SPREAD_TOKENS = 1.4;
/** How much longer a connection may be idle while nothing shows which of its ends is at fault. In token timeouts. */
const EVIDENCE_TOKENS = 2;
/** A keepalive is due every token. One that is this much later was probably retransmitted. */
const LAG_TOKENS = 0.1;
const MIN_LAG_MS: Millis = 45;
/** The status reports a message that takes this long. */
const DELAYED_MS: Millis = 1000;
/** In token timeouts of at least `DELAYED_MS`. Allows for three retransmissions, and for a view change within 3 s. */
const STUCK_TOKENS = 1.6;

/**
 * Takes over a connection fault that only the peer had detected, since the peer loses it on restart. Otherwise the peer
 * would be admitted and fenced again.
 */
export function inheritConnectionFault(context: StepContext, peer: NodeName): void {
  if (isMutual(context.state, context.self, { kind: "connection", subject: peer }))
    updateConnection(context, peer, { broken: true });
}

/** Returns true if membership must learn of the result at once. */
export function sampleConnection(
  context: StepContext,
  from: NodeName,
  heartbeat: Heartbeat,
  sample: ConnectionSample,
): boolean {
  const { state, now } = context;
  const { connections } = state.peers.progress;
  const { incarnation } = heartbeat;
  const { receivedBytes, undelivered, diagnosis } = sample;
  const previous = connections[from];
  const last = previous?.incarnation === incarnation ? previous : undefined;
  const hasNewData = receivedBytes > 0 && receivedBytes !== last?.receivedBytes;
  const elapsedMs = Math.min(silenceMs(state.membership, from, now.mono), overdueAfterMs(state.membership));
  const isTimed = last !== undefined && receivesHeartbeatsOf(context.self, heartbeat);
  const idleMs = isTimed && !hasNewData ? last.idleMs + elapsedMs : 0;
  const stuckMs =
    isTimed && undelivered !== undefined && undelivered === last.undelivered ? last.stuckMs + elapsedMs : 0;
  const awaitedAt = last?.awaitedAt ?? NEVER;
  const limitMs = STUCK_TOKENS * Math.max(DELAYED_MS, state.settings.tokenMs);
  const isAwaited = now.mono - stuckMs < awaitedAt + limitMs;
  const broken = previous?.broken
    ? !hasNewData || stuckMs >= limitMs
    : hasTimedOut(context, from, idleMs) || (stuckMs >= limitMs && isAwaited && isDcImpaired(state, from));
  const connection = { incarnation, receivedBytes, undelivered, diagnosis, idleMs, stuckMs, awaitedAt, broken };
  updateProgress(context, { connections: { ...connections, [from]: connection } });
  return broken !== (previous?.broken ?? false) || (receivedBytes === 0) !== (previous?.receivedBytes === 0);
}

/** Notes the connections on which this step has sent a message of a recovery. */
export function trackAwaitedMessages(context: StepContext): void {
  for (const effect of context.effects) {
    if (effect.kind !== "send") continue;
    for (const peer of effect.to)
      if (isNeededByRecovery(effect.message, peer)) updateConnection(context, peer, { awaitedAt: context.now.mono });
  }
}

/**
 * Returns whether a recovery depends on the message: a result, a health check, or an operation that changes a resource.
 */
function isNeededByRecovery(message: PeerMessage, to: NodeName): boolean {
  if (message.kind === "change-status")
    return message.changes.some(
      (each) => each.kind === "operation" && each.node === to && each.record.outcome === "pending",
    );
  if (message.kind === "execute") return message.operation.operation !== "monitor";
  if (message.kind === "executed")
    return message.record.operation !== "monitor" || message.record.rc !== message.record.expectedRc;
  return message.kind === "conditions";
}

function updateConnection(context: StepContext, peer: NodeName, changes: Partial<Connection>): void {
  const { connections } = context.state.peers.progress;
  const previous = connections[peer];
  if (previous) updateProgress(context, { connections: { ...connections, [peer]: { ...previous, ...changes } } });
}

/**
 * Returns whether the DC is outside the sound majority. Nothing tells the two ends of a pair apart, so an impaired path
 * suffices there, provided that one node can continue alone.
 */
function isDcImpaired(
  { membership, membershipConfig: { quorum }, settings: { self } }: NodeState,
  peer: NodeName,
): boolean {
  const { view, sound, roster } = membership;
  if (!view) return false;
  if (roster.nodes.length > 2) return sound.length > 0 && !sound.includes(view.id.node);
  const isImpaired = [self, peer].some((node) => impairedPathsTo(membership, node).length > 0);
  return isImpaired && (quorum.twoNode || quorum.witness !== undefined);
}

/**
 * Returns whether the peer receives this node's heartbeats. If not, the whole path is down and TCP is not the cause.
 */
export function receivesHeartbeatsOf(
  self: NodeName,
  { reachable, faults = [] }: Pick<Heartbeat, "reachable" | "faults">,
): boolean {
  return (
    reachable.some(({ node }) => node === self) || faults.some((each) => isPeerFault(each) && each.subject === self)
  );
}

/**
 * Returns whether the connection to the peer has made no progress for too long. The timeout is shorter just after
 * another connection has timed out, so that membership sees the whole fault at once. It is longer while no other path
 * is impaired, since only such a path can show which end is at fault.
 */
function hasTimedOut({ state, now, self }: StepContext, peer: NodeName, idleMs: Millis): boolean {
  const { membership, settings } = state;
  const overdueTokens = (idleMs - baseConnectionTimeout(state)) / settings.tokenMs;
  if (now.mono - state.peers.progress.alertedAt < settings.tokenMs) return overdueTokens >= -TIMEOUT_SPREAD_TOKENS;
  if (overdueTokens < 0 || overdueTokens >= EVIDENCE_TOKENS) return overdueTokens >= 0;
  const isThird = (node: NodeName) => node !== self && node !== peer;
  const nodes = [self, ...membership.reachable.map(({ node }) => node)];
  return (
    !nodes.some(isThird) ||
    nodes.some((to) => impairedPathsTo(membership, to).some(({ node }) => isThird(to) || isThird(node)))
  );
}

/**
 * Returns how long a connection may normally make no progress. Each additional link adds one token timeout, to allow
 * for link failover.
 */
export function baseConnectionTimeout(state: NodeState): Millis {
  return scaledTimeout(CONNECTION_TIMEOUT_MS, state) + (state.peers.links.count - 1) * state.settings.tokenMs;
}

export function scaledTimeout(floorMs: Millis, { settings }: NodeState): Millis {
  return Math.max(floorMs, MIN_TIMEOUT_TOKENS * settings.tokenMs);
}

/** Returns the reachable peers that have yet to confirm a delayed message. */
export function delayedPeers({ membership, peers }: NodeState): readonly NodeName[] {
  return membership.reachable.flatMap(({ node }) =>
    (peers.progress.connections[node]?.stuckMs ?? 0) >= DELAYED_MS ? node : [],
  );
}

export function hasMissedKeepalive({ timing }: NodeState, connection: Connection | undefined): boolean {
  return (
    connection !== undefined && connection.idleMs >= timing.maxMs + Math.max(MIN_LAG_MS, LAG_TOKENS * timing.maxMs)
  );
}
