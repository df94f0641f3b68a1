/** Drives the membership state machine, and notifies the subsystems when a view begins or ends. */

import type { MembershipEffect, MembershipInput } from "../membership/state.js";
import type { View } from "../membership/view.js";
import { assertNever } from "../model/invariant.js";
import type { StepContext } from "./context/step-context.js";
import { republishHandoverData } from "./executor/handover-data.js";
import { retireFencer } from "./fencer/dispatch.js";
import { clearPeerExits, recordAnnouncedExits } from "./fencer/restart-grace.js";
import { sendHeartbeat } from "./heartbeat.js";
import { becomeDc, resignAsDc } from "./join/dc.js";
import { reportToDc } from "./join/member.js";
import { closeJournal } from "./journal/dc-events.js";
import { openJournal } from "./journal/replication.js";
import { ensureEpochReserved } from "./peers/epoch-reservation.js";
import { applyMembershipInput } from "./peers/membership.js";
import { checkProgress } from "./peers/progress.js";
import { addInFlightRevisions } from "./replication/revision-store.js";
import { failForwardedRequests } from "./requests/forwarding.js";

export function driveMembership(context: StepContext, input: MembershipInput): void {
  for (const effect of applyMembershipInput(context, input)) applyMembershipEffect(context, effect);
}

export function updateExclusions(context: StepContext): void {
  const exclusions = checkProgress(context);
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
  else retireFencer(context);
  reportToDc(context, view);
  openJournal(context, view);
  republishHandoverData(context);
  if (context.state.stopping) context.send([view.id.node], { kind: "request-shutdown", view: view.id });
}

/** Ends the active view. Requests that were forwarded to its DC fail, since no reply will come. */
export function leaveView(context: StepContext): void {
  closeJournal(context);
  resignAsDc(context);
  failForwardedRequests(context);
}
