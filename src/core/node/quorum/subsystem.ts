/** Talks to the witness. The DC computes quorum. */

import { isQuorate } from "../context/queries.js";
import type { Subsystem } from "../context/subsystem.js";
import { hasDamagedStore, restoreVotes } from "../replication/state-recovery.js";
import { updateQuorum } from "./quorum-status.js";
import { INITIAL_QUORUM_DC_STATE, INITIAL_QUORUM_STATE, type NodeState } from "./state.js";
import {
  driveWitnessClient,
  handleEtcdDeviceResult,
  handleWitnessOutcome,
  sameWitnessStatus,
  usesWitness,
  witnessDeadline,
} from "./witness-client.js";

export const QUORUM = {
  name: "quorum",

  initialState: () => INITIAL_QUORUM_STATE,
  initialDcState: () => INITIAL_QUORUM_DC_STATE,
  inputs: {
    "witness-query-finished": (context, { number, outcome }) => handleWitnessOutcome(context, number, outcome),
    "etcd-finished": (context, { correlationId, result }) => handleEtcdDeviceResult(context, correlationId, result),
  },
  reconcile(context) {
    driveWitnessClient(context);
    if (context.state.dc?.phase !== "ready") return;
    updateQuorum(context);
    if (isQuorate(context.state)) restoreVotes(context);
  },
  polls: (state) => usesWitness(state) || hasDamagedStore(state),
  deadline: witnessDeadline,
  hasVisibleChange: (a, b) => !sameWitnessStatus(a, b),
} as const satisfies Subsystem<NodeState>;
