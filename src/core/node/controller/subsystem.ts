/** Runs the scheduler and executes transitions, on the DC. */

import type { Subsystem } from "../context/subsystem.js";
import { releaseCommittedMembers } from "../quorum/uncommitted-members.js";
import { handleOperationResult } from "./action-results.js";
import { handleProbeRequest } from "./address-holders.js";
import { applyDampenedChanges, dampeningDeadline } from "./attribute-dampening.js";
import { sendOperations } from "./dispatch.js";
import { needsOnlyQuorum, proceedWithoutLaggingMember } from "./lagging-member.js";
import { initialControllerDcState, type NodeState } from "./state.js";
import { advanceTransition, controllerDeadline, handleControllerTimers } from "./transition.js";

export const CONTROLLER = {
  name: "controller",

  initialDcState: (_, now) => initialControllerDcState(now),
  inputs: {
    time(context) {
      if (context.state.dc?.phase !== "ready") return;
      applyDampenedChanges(context);
      handleControllerTimers(context);
    },
  },
  messagesToDc: {
    executed: (context, { record }, from) => handleOperationResult(context, from.node, record),
    "request-probe": (context, { resource, isTakenDown, wantsStart = false }, { node }) =>
      handleProbeRequest(context, { resource, node, isTakenDown }, wantsStart),
  },
  continuations: { execute: (context, { calls }) => sendOperations(context, calls) },
  act(context) {
    if (context.state.dc?.phase === "ready") releaseCommittedMembers(context);
    if (context.state.dc) advanceTransition(context);
    if (context.state.dc) proceedWithoutLaggingMember(context);
  },
  polls: ({ dc }) =>
    !!dc && (!!dc.controller.transition || Object.values(dc.replication.pendingBroadcasts).some(needsOnlyQuorum)),
  deadline: ({ dc, fencer }, now) =>
    dc ? Math.min(controllerDeadline(dc, fencer.coordinator, now), dampeningDeadline(dc)) : Infinity,
  hasVisibleChange: ({ dc: a }, { dc: b }) =>
    a?.controller.transition !== b?.controller.transition ||
    a?.controller.rescheduleReason !== b?.controller.rescheduleReason ||
    a?.controller.schedulerRun !== b?.controller.schedulerRun,
} as const satisfies Subsystem<NodeState>;
