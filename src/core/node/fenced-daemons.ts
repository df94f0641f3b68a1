/** Handles the heartbeats that show that a daemon has survived its fencing. See fencer/fence-reaction.ts. */

import type { Heartbeat } from "../membership/heartbeat.js";
import type { NodeName } from "../model/names.js";
import {
  isFromFencedDaemon,
  isNewFenceNotification,
  markSelfFenced,
  namesAsFenced,
  observeBoot,
  observeFencedDaemon,
  resetIfWatchdogArmed,
} from "./fencer/fence-reaction.js";
import { sendHeartbeat } from "./heartbeat.js";
import { isPermittedSender } from "./peers/senders.js";
import { shutDownAfterFencing } from "./shutdown/shutdown.js";
import type { StepContext } from "./subsystems.js";

/** Returns true if the sender or this node was fenced. The heartbeat must then have no other effect. */
export function handleFencingEvidence(context: StepContext, from: NodeName, heartbeat: Heartbeat): boolean {
  if (isFromFencedDaemon(context.state, from, heartbeat)) {
    observeFencedDaemon(context, from, heartbeat);
    return true;
  }
  observeBoot(context, from, heartbeat);
  if (!reportsOwnFencing(context, from, heartbeat)) return false;
  markSelfFenced(context);
  // This last heartbeat lets the others journal that the node has survived.
  sendHeartbeat(context, context.state.membership.roster.others);
  resetIfWatchdogArmed(context);
  shutDownAfterFencing(context, from);
  return true;
}

function reportsOwnFencing(context: StepContext, from: NodeName, heartbeat: Heartbeat): boolean {
  const { state, self } = context;
  const { incarnation } = state.settings;
  // A daemon that has never had a view was not fenced. It has reused an incarnation after the loss of its disk.
  if (!namesAsFenced(heartbeat, self, incarnation) || !state.membership.view) return false;
  const sender = { node: from, incarnation: heartbeat.incarnation };
  const notification = { kind: "notify-fenced", incarnation } as const;
  return isNewFenceNotification(context, incarnation) && isPermittedSender(state, sender, notification);
}
