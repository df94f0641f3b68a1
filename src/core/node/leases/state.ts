/** State of the address leases and the membership lease. */

import type { Revision } from "../../cib/revisions/revision.js";
import { type AckState, NO_ACKS } from "../../lease/acks.js";
import { type HolderState, INITIAL_HOLDER } from "../../lease/state.js";
import type { ClaimEnds } from "../../lease/takeover.js";
import type { DiskState } from "../../protocol/host-io.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Executor } from "../executor/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Executor & Slice<"leases", LeasesSlice> & DcSlice<"leases", LeasesDcSlice>;
export type StepContext = Context<NodeState>;
export type DcState = StepContext["dc"];

export interface LeasesSlice {
  readonly holder: HolderState;
  /** The revision from which `holder` has its leased resources. */
  readonly revision: Revision | undefined;
  readonly acks: AckState;
  /** The record on disk that lets this node acknowledge extended claims (extension.ts). */
  readonly extensionRecord: "absent" | "writing" | "stored" | "failed";
  /** This daemon shuts down for a restart, and leaves an address to the next one. */
  readonly extendsDuringShutdown: boolean;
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
    acks: { ...NO_ACKS, mayHaveForgottenExtension: isLeaseExtensionPossible || storageHealth !== "intact" },
    extensionRecord: isLeaseExtensionPossible ? "stored" : "absent",
    extendsDuringShutdown: false,
  };
}

export const INITIAL_LEASES_DC_STATE: LeasesDcSlice = { claimEndsAt: {} };
