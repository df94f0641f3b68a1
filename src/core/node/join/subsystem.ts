/** Brings the members of a new view to the same revision and status. */

import type { Subsystem } from "../context/subsystem.js";
import { advanceJoin, handleFetchedRevision, handleJoinReport, handleStatusReplica } from "./dc.js";
import { finishMerge } from "./merge.js";
import { newNodeWaitDeadline } from "./new-node-wait.js";
import { INITIAL_JOIN_DC_STATE, type NodeState } from "./state.js";

export const JOIN = {
  name: "join",

  initialDcState: () => INITIAL_JOIN_DC_STATE,
  inputs: { "scheduler-finished": (context, { correlationId, result }) => finishMerge(context, correlationId, result) },
  messagesToDc: {
    report: (context, { report }, from) => handleJoinReport(context, from.node, report),
    revision: (context, { revision }) => handleFetchedRevision(context, revision),
    status: (context, { status }, from) => handleStatusReplica(context, from.node, status),
  },
  reconcile(context) {
    if (context.state.dc?.phase === "gathering") advanceJoin(context);
  },
  polls: ({ dc }) => dc?.phase === "gathering",
  deadline: (state, now) => (state.dc ? newNodeWaitDeadline(state, state.dc, now) : Infinity),
  hasVisibleChange: (a, b) => a.dc?.phase !== b.dc?.phase,
} as const satisfies Subsystem<NodeState>;
