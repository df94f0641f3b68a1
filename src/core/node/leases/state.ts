/** State of the address leases and the membership lease. */

import type { LateVoters, Slowness } from "../../cib/health/conditions.js";
import type { Revision } from "../../cib/revisions/revision.js";
import { type AckState, NO_ACKS } from "../../cluster/lease/acks.js";
import { type LapseState, NO_LAPSES } from "../../cluster/lease/lapses.js";
import type { Wait } from "../../cluster/lease/late-voters.js";
import { type HolderState, INITIAL_HOLDER } from "../../cluster/lease/state.js";
import type { ClaimEnds } from "../../cluster/lease/takeover.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import type { DiskState } from "../../protocol/host-io.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { Call, NodeState as Executor } from "../executor/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Executor & Slice<"leases", LeasesSlice> & DcSlice<"leases", LeasesDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];

export interface LeasesSlice {
  readonly holder: HolderState;
  /** The revision from which `holder` has its leased resources. */
  readonly revision: Revision | undefined;
  readonly acks: AckState;
  /** The host's last report of late renewals: since when the gate of each address has been closed. Monotonic. */
  readonly closedSince: Readonly<Record<ResourceId, Millis>>;
  /** The leased addresses that clients can reach (lapses.ts). */
  readonly answering: readonly ResourceId[];
  /** The addresses that have stopped answering without an operation, with the monotonic time. */
  readonly silentSince: Readonly<Record<ResourceId, Millis>>;
  readonly wait: Wait | undefined;
  /** The lapses that count against this node, and what it reports about them. */
  readonly lapses: LapseState;
  readonly slowness: Slowness | undefined;
  /** The same for the lapses that other voters have caused. */
  readonly votersLapses: LapseState;
  readonly lateVoters: LateVoters | undefined;
  /** By correlation ID, until the host has finished them (hung-executor.ts). */
  readonly overtaken: Readonly<Record<number, OvertakenCall>>;
  /** The record on disk that lets this node acknowledge extended claims (extension.ts). */
  readonly extensionRecord: "absent" | "writing" | "stored" | "failed";
  /** This daemon shuts down for a restart, and leaves an address to the next one. */
  readonly extendsDuringShutdown: boolean;
}

/** An operation that the node answers at the monotonic time `answerAt`, because its executor hangs. */
export interface OvertakenCall {
  readonly call: Call;
  readonly answerAt: Millis;
}

export interface LeasesDcSlice {
  readonly claimEndsAt: ClaimEnds;
}

export function initialLeasesState({
  isLeaseExtensionPossible = false,
  storageHealth = "intact",
}: DiskState): LeasesSlice {
  return {
    holder: INITIAL_HOLDER,
    revision: undefined,
    closedSince: {},
    answering: [],
    silentSince: {},
    wait: undefined,
    lapses: NO_LAPSES,
    slowness: undefined,
    votersLapses: NO_LAPSES,
    lateVoters: undefined,
    overtaken: {},
    acks: { ...NO_ACKS, mayHaveForgottenExtension: isLeaseExtensionPossible || storageHealth !== "intact" },
    extensionRecord: isLeaseExtensionPossible ? "stored" : "absent",
    extendsDuringShutdown: false,
  };
}

export const INITIAL_LEASES_DC_STATE: LeasesDcSlice = { claimEndsAt: {} };
