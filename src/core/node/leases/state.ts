/** State of the address leases and the membership lease. */

import type { Revision } from "../../cib/revision.js";
import { type AckState, NO_ACKS } from "../../lease/acks.js";
import { type HolderState, INITIAL_HOLDER } from "../../lease/state.js";
import type { ClaimEnds } from "../../lease/takeover.js";

export interface LeasesSlice {
  readonly holder: HolderState;
  /** The revision from which `holder` has its leased resources. */
  readonly revision: Revision | undefined;
  readonly acks: AckState;
}

export interface LeasesDcSlice {
  readonly claimEndsAt: ClaimEnds;
}

export const INITIAL_LEASES_STATE: LeasesSlice = { holder: INITIAL_HOLDER, revision: undefined, acks: NO_ACKS };

export const INITIAL_LEASES_DC_STATE: LeasesDcSlice = { claimEndsAt: {} };
