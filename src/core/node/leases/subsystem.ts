/** Holds the membership lease and renews address leases. The DC waits for the leases of lost nodes to expire. */

import { holderDeadline } from "../../cluster/lease/holder.js";
import type { Subsystem } from "../context/subsystem.js";
import { handleAddressLost, handleGateReport, updateLeases, usesLeases } from "./addresses.js";
import { handleExtensionRecorded, updateExtensionRecord } from "./extension.js";
import { answerDeadline, answerForHungExecutor, handleLateResult } from "./hung-executor.js";
import { handleLateRenewals, trackLapses } from "./lapses.js";
import { trackAbsences } from "./membership-lease.js";
import { INITIAL_LEASES_DC_STATE, initialLeasesState, type NodeState } from "./state.js";
import { leaseExpiryDeadline, updateLeaseStatus } from "./takeover.js";

export const LEASES = {
  name: "leases",

  initialState: (_, disk) => initialLeasesState(disk),
  initialDcState: () => INITIAL_LEASES_DC_STATE,
  inputs: {
    "operation-finished": (context, { correlationId, result }) => handleLateResult(context, correlationId, result),
    "lease-gate": (context, { problem }) => handleGateReport(context, problem),
    "late-renewals": (context, { closedSince }) => handleLateRenewals(context, closedSince),
    "address-removed": (context, { resource, description }) => handleAddressLost(context, resource, description),
  },
  writes: {
    "lease-extension": (context, _, error) => handleExtensionRecorded(context, error),
    "lease-extension-cleared"() {},
  },
  prepare: trackLapses,
  reconcile(context) {
    updateExtensionRecord(context);
    trackAbsences(context);
    answerForHungExecutor(context);
    if (context.state.dc?.phase === "ready") updateLeaseStatus(context);
  },
  finish: updateLeases,
  polls: (state) => usesLeases(state) || state.leases.extensionRecord !== "absent",
  deadline: (state, now) =>
    Math.min(
      holderDeadline(state.leases.holder, now),
      answerDeadline(state),
      state.dc ? leaseExpiryDeadline(state, state.dc) : Infinity,
    ),
  hasVisibleChange: (a, b) => a.leases.holder.gate !== b.leases.holder.gate,
} as const satisfies Subsystem<NodeState>;
