/** Drives the membership state machine, and notifies the subsystems when a view begins or ends. */

import { includesVersion } from "../cib/revisions/revision.js";
import { peersWithLateAcks } from "../cluster/lease/acks.js";
import { expiredAddresses } from "../cluster/lease/state.js";
import type { MembershipEffect, MembershipInput } from "../cluster/membership/state.js";
import { memberNames, type View } from "../cluster/membership/view.js";
import { assertNever } from "../model/invariant.js";
import { newestRevision } from "./context/queries.js";
import { handleEarlyResults } from "./controller/action-results.js";
import { republishHandoverData } from "./executor/handover-data.js";
import { driveFencer, retireFencer } from "./fencer/dispatch.js";
import { clearPeerExits, recordAnnouncedExits } from "./fencer/restart-grace.js";
import { needsHeartbeatAcks, sendHeartbeat } from "./heartbeat.js";
import { reportToDc } from "./join/member.js";
import { closeJournal } from "./journal/dc-events.js";
import { fetchJournal, openJournal } from "./journal/replication.js";
import { ensureEpochReserved } from "./peers/epoch-reservation.js";
import { applyMembershipInput } from "./peers/membership.js";
import { checkProgress } from "./peers/progress.js";
import { isRemoved } from "./peers/removal.js";
import { countsOnWitness } from "./quorum/witness-client.js";
import { addInFlightRevisions } from "./replication/revision-store.js";
import { handleQueuedRequests } from "./requests/dispatch.js";
import { failForwardedRequests } from "./requests/forwarding.js";
import { prepareShutdown } from "./shutdown/shutdown.js";
import { initialDcState, type StepContext } from "./subsystems.js";
import { isEvacuating } from "./tickets/leases.js";
import { setSharedState } from "./writer.js";

export function driveMembership(context: StepContext, input: MembershipInput): void {
  for (const effect of applyMembershipInput(context, input)) applyMembershipEffect(context, effect);
}

export function updateExclusions(context: StepContext): void {
  const { state, now } = context;
  const exclusions = checkProgress(context, {
    expiredLeases: expiredAddresses(state.leases.holder),
    isUnwritten: includesVersion(state.replication.refusedVersions, newestRevision(state).version),
    isUrgent: isEvacuating(state, now.mono),
    // The records of acknowledgements are not updated once nothing depends on them.
    lateAcks: needsHeartbeatAcks(state) ? peersWithLateAcks(state.leases.acks, state.membership, now.mono) : [],
    countsOnWitness: countsOnWitness(state),
    broadcasts: state.dc?.replication.pendingBroadcasts ?? {},
  });
  if (exclusions) driveMembership(context, { kind: "exclusions", exclusions });
}

function applyMembershipEffect(context: StepContext, effect: MembershipEffect): void {
  switch (effect.kind) {
    case "send-heartbeat":
      sendHeartbeat(context, effect.to);
      return;
    case "send":
      context.send(effect.to, effect.message);
      return;
    case "persist-epoch":
      ensureEpochReserved(context, effect.epoch);
      return;
    case "persist-incarnation":
      context.persist({ kind: "incarnation", incarnation: effect.incarnation }, { kind: "incarnation" });
      return;
    case "restart":
      context.emit({ kind: "exit", code: "new-incarnation", reason: effect.reason });
      return;
    case "installed":
      enterView(context, effect.view);
      return;
    case "stopped-acting":
      leaveView(context);
      return;
    case "trace":
      context.emit(effect);
      return;
    default:
      assertNever(effect);
  }
}

function enterView(context: StepContext, view: View): void {
  addInFlightRevisions(context);
  clearPeerExits(context, view);
  recordAnnouncedExits(context, view);
  if (view.id.node === context.self) becomeDc(context, view);
  if (view.id.node !== context.self || isRemoved(context.state)) retireFencer(context);
  reportToDc(context, view);
  openJournal(context, view);
  republishHandoverData(context);
  if (context.state.stopping) context.send([view.id.node], { kind: "request-shutdown", view: view.id });
}

function becomeDc(context: StepContext, view: View): void {
  setSharedState(context, { dc: initialDcState(view, newestRevision(context.state), context.now) });
  context.trace(
    "info",
    "dc.elected",
    { members: memberNames(view) },
    `elected DC; members: ${memberNames(view).join(" ")}`,
  );
}

/** Resumes the work that was waiting for the join, once the members have acknowledged its last broadcast. DC only. */
export function resumeAfterJoin(context: StepContext): void {
  driveFencer(context, { kind: "changed" });
  handleEarlyResults(context);
  for (const node of context.dc.shutdown.earlyShutdownRequests) prepareShutdown(context, node);
  handleQueuedRequests(context);
  fetchJournal(context);
}

/** Ends the active view. Requests that were forwarded to its DC fail, since no reply will come. */
export function leaveView(context: StepContext): void {
  closeJournal(context, context.state.dc?.controller.transition);
  setSharedState(context, { dc: undefined });
  failForwardedRequests(context);
}
