/** Drives the membership state machine, and notifies the subsystems when a view begins or ends. */

import type { MembershipEffect, MembershipInput } from "../membership/state.js";
import type { View } from "../membership/view.js";
import { assertNever } from "../model/invariant.js";
import type { StepContext } from "./context/step-context.js";
import { leaveAnew } from "./executor/handover-data.js";
import { retireFencer } from "./fencer/dispatch.js";
import { forgetEndings } from "./fencer/restart-grace.js";
import { sendHeartbeat } from "./heartbeat.js";
import { becomeDc, resignAsDc } from "./join/dc.js";
import { reportToDc } from "./join/member.js";
import { closeJournal } from "./journal/dc-events.js";
import { openJournal } from "./journal/replication.js";
import { coverEpoch } from "./peers/epoch-reservation.js";
import { applyMembershipInput } from "./peers/membership.js";
import { checkProgress } from "./peers/progress.js";
import { knowUnwritten } from "./replication/revision-store.js";
import { failForwardedRequests } from "./requests/forwarding.js";

export function membership(turn: StepContext, input: MembershipInput): void {
  for (const effect of applyMembershipInput(turn, input)) carryOut(turn, effect);
}

export function updateExclusions(turn: StepContext): void {
  const exclusions = checkProgress(turn);
  if (exclusions) membership(turn, { kind: "exclusions", exclusions });
}

function carryOut(turn: StepContext, effect: MembershipEffect): void {
  switch (effect.kind) {
    case "beat":
      sendHeartbeat(turn, effect.to);
      return;
    case "send":
      turn.send(effect.to, effect.message);
      return;
    case "persist-epoch":
      coverEpoch(turn, effect.epoch);
      return;
    case "persist-incarnation":
      turn.persist({ kind: "incarnation", incarnation: effect.incarnation }, { kind: "incarnation" });
      return;
    case "start-anew":
      turn.emit({ kind: "exit", code: "new-incarnation", why: effect.why });
      return;
    case "installed":
      enterView(turn, effect.view);
      return;
    case "stopped-acting":
      leaveView(turn);
      return;
    case "trace":
      turn.emit(effect);
      return;
    default:
      assertNever(effect);
  }
}

function enterView(turn: StepContext, view: View): void {
  knowUnwritten(turn);
  forgetEndings(turn, view);
  if (view.id.node === turn.self) becomeDc(turn, view);
  else retireFencer(turn);
  reportToDc(turn, view);
  openJournal(turn, view);
  leaveAnew(turn);
  if (turn.state.stopping) turn.send([view.id.node], { kind: "request-shutdown", view: view.id });
}

/** Whoever waits for an answer of that view's DC will not get it. */
export function leaveView(turn: StepContext): void {
  closeJournal(turn);
  resignAsDc(turn);
  failForwardedRequests(turn);
}
