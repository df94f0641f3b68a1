/** State of the automatic tickets. All times are monotonic. */

import type { Millis } from "../../model/duration.js";
import type { ViewId } from "../../model/view-id.js";
import type { DependentsReport } from "../../resources/tickets/dependents.js";
import type { Arbitration } from "../../resources/tickets/state.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Controller } from "../controller/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Controller & Slice<"tickets", TicketsSlice>;
export type StepContext = Context<NodeState>;

export interface TicketsSlice {
  /** On every node: the latest lease of each ticket that was granted here, from which the next DC continues. */
  readonly leases: Readonly<Record<string, TicketLease>>;
  /** On every node, for each automatic ticket. */
  readonly stopChecks: Readonly<Record<string, StopCheck>>;
  /** When this member next asks the DC for the leases. */
  readonly nextQueryAt: number;
  /** On the DC. Not part of the DC's state, so that a wait continues in the next view if the DC stays the same. */
  readonly arbitrations: Readonly<Record<string, Arbitration>>;
  /** The correlation id of each ticket's request to etcd. */
  readonly requests: Readonly<Record<string, number>>;
  readonly examinations: Readonly<Record<string, Examination>>;
  /** The view for which `arbitrations` were last prepared. */
  readonly view: ViewId | undefined;
}

export interface TicketLease {
  readonly nonce: string;
  readonly until: number;
}

/** The check that this node has stopped the dependents after the lease of a grant has ended (self-reset.ts). */
export interface StopCheck {
  readonly grantId: string | undefined;
  /** When the stop time begins: at the end of the lease, or of a later suspension. */
  readonly since: number;
  /** The longest stop time seen since then. The other sites still wait that long if it shrinks. */
  readonly allowedMs?: Millis;
  /** Another site may have been forced to take the ticket during a suspension. The stop time is then allowed in full. */
  readonly wasSuspended?: boolean;
  /** Infinity once the check is done. */
  readonly dueAt: number;
}

/** A cached report on the dependents of a ticket. `inputs` are compared by identity. */
export interface Examination {
  readonly report: DependentsReport;
  readonly inputs: readonly unknown[];
  readonly until: number;
}

export const INITIAL_TICKETS_STATE: TicketsSlice = {
  leases: {},
  stopChecks: {},
  nextQueryAt: Number.NEGATIVE_INFINITY,
  arbitrations: {},
  requests: {},
  examinations: {},
  view: undefined,
};
