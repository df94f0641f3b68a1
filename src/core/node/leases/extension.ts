/**
 * Records on disk that this node may acknowledge an extended claim (docs/internals/restarts.md). A daemon that starts
 * without this record need not assume one, so a cold start does not wait 25 s for a missing node.
 *
 * Never: a claim is extended with the acknowledgement of a peer that has not stored the record.
 */
import { peerClaimEnd } from "../../cluster/lease/acks.js";
import { heldLeases } from "../../cluster/lease/state.js";
import { leaseExpiredAt } from "../../cluster/lease/timing.js";
import type { NodeState, StepContext } from "./state.js";
import { setLeasesState } from "./writer.js";

/** Writes the record when a restart is announced, and clears it once all extended claims have ended. */
export function updateExtensionRecord(context: StepContext): void {
  const { state } = context;
  const { extensionRecord, holder } = state.leases;
  if (extensionRecord === "absent") {
    if (holder.leased.length === 0 || !isRestartAnnounced(state)) return;
    setLeasesState(context, { extensionRecord: "writing" });
    context.persist({ kind: "lease-extension", isPossible: true }, { kind: "lease-extension" });
  } else if (extensionRecord !== "writing" && !isRestartAnnounced(state) && !hasLongClaims(context)) {
    // If this write fails, the next daemon only waits longer than necessary.
    setLeasesState(context, { extensionRecord: "absent" });
    context.persist({ kind: "lease-extension", isPossible: false }, { kind: "lease-extension-cleared" });
  }
}

export function handleExtensionRecorded(context: StepContext, error: string | undefined): void {
  setLeasesState(context, { extensionRecord: error === undefined ? "stored" : "failed" });
}

/**
 * Keeps the claim extended while this node shuts down. A shutdown otherwise ends the extension, so that it does not
 * delay the takeover of other addresses.
 */
export function extendDuringShutdown(context: StepContext): void {
  setLeasesState(context, { extendsDuringShutdown: true });
}

/**
 * Returns whether this node asks for an extended claim. It waits for all members, so that any quorum of them can renew
 * it.
 */
export function mayExtendClaim(state: NodeState): boolean {
  const { status, settings, leases } = state;
  const isWanted = state.stopping
    ? leases.extendsDuringShutdown && heldLeases(leases.holder).length > 0
    : isRestartAnnounced(state);
  if (!isWanted) return false;
  return Object.entries(status.nodes).every(
    ([node, { state }]) => state !== "member" || node === settings.self || leases.acks.peers[node]?.allowsExtension,
  );
}

function isRestartAnnounced({ status }: NodeState): boolean {
  return Object.values(status.nodes).some((node) => node.state === "member" && node.restartTimeoutMs !== undefined);
}

function hasLongClaims({ state, now }: StepContext): boolean {
  const ordinaryEnd = leaseExpiredAt(now.mono, state.timing.maxMs);
  return state.membership.roster.others.some((node) => peerClaimEnd(state.leases.acks, node, state) > ordinaryEnd);
}
