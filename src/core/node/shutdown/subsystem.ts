/** Stops or restarts this node's daemon in an orderly way. The DC decides when a node may go. */

import type { Subsystem } from "../context/subsystem.js";
import { exitIfStopped, isNewFenceNotification } from "../fencer/fence-reaction.js";
import { sendJournal } from "../journal/replication.js";
import { rejectRevision } from "../peers/compatibility.js";
import {
  advanceRestart,
  beginRestart,
  grantNextRestart,
  handleRestartGranted,
  handleRestartRequest,
} from "./restart.js";
import {
  beginShutdown,
  completeShutdown,
  exitIfOutdated,
  observeOwnDeparture,
  prepareShutdown,
  shutDownAfterFencing,
} from "./shutdown.js";
import { INITIAL_SHUTDOWN_DC_STATE, INITIAL_SHUTDOWN_STATE, type NodeState } from "./state.js";

export const SHUTDOWN = {
  name: "shutdown",

  initialState: () => INITIAL_SHUTDOWN_STATE,
  initialDcState: () => INITIAL_SHUTDOWN_DC_STATE,
  inputs: {
    shutdown: beginShutdown,
    restart: beginRestart,
    // A node that was fenced exits after its last stop, whose result readiness/ may have held back.
    "operation-finished": exitIfStopped,
    "readiness-checked": exitIfStopped,
  },
  messages: {
    "unreadable-revision": (context, message) => exitIfOutdated(context, rejectRevision(context, message)),
    "notify-fenced"(context, { incarnation }, from) {
      if (isNewFenceNotification(context, incarnation)) shutDownAfterFencing(context, from.node);
    },
  },
  messagesFromDc: {
    "change-status": (context, { changes }) => observeOwnDeparture(context, changes),
    "grant-shutdown"(context) {
      if (context.state.stopping) completeShutdown(context);
    },
    "grant-restart": handleRestartGranted,
  },
  messagesToDc: {
    "request-shutdown": (context, _, from) => prepareShutdown(context, from.node),
    "request-restart": (context, { timeoutMs }, from) => handleRestartRequest(context, from.node, timeoutMs),
  },
  continuations: {
    "grant-shutdown"(context, { kind, node }) {
      // Nobody can fetch the batched entries from a DC that has left.
      if (node === context.self) sendJournal(context);
      context.send([node], { kind, view: context.dc.view.id });
    },
    "grant-restart": (context, { kind, node }) => context.send([node], { kind, view: context.dc.view.id }),
  },
  act(context) {
    if (context.state.dc?.phase === "ready") grantNextRestart(context);
    advanceRestart(context);
  },
  polls: ({ shutdown, dc }) => shutdown.restart !== undefined || (dc?.shutdown.restartRequests.length ?? 0) > 0,
} as const satisfies Subsystem<NodeState>;
