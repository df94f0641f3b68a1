/** The state and the inputs of the arbitration of one ticket at one site (arbitration.ts). All times are monotonic. */
import type { TicketOptions } from "../../cib/membership/membership-config.js";
import type { EtcdFailure, EtcdRequest } from "../../cluster/etcd/messages.js";
import type { Millis } from "../../model/duration.js";
import type { Guarantee, HolderRecord, Switchover, TicketRecords } from "./records.js";

export interface Arbitration {
  /** This site's tenure of the ticket. Once dropped, a tenure is never resumed. */
  readonly tenure: Tenure | undefined;
  /** The result of the last transaction, and when that was sent. */
  readonly records: (TicketRecords & { readonly sentAt: number }) | undefined;
  /** The longest waiting time of any site. It does not fall when records are deleted or rolled back. */
  readonly longestWaitMs: Millis;
  /** The record of a holder that cannot stop, which was deleted or rolled back and has yet to be written again. */
  readonly erasedHolder: HolderRecord | undefined;
  /** The last tenure seen before its release. The release could be replayed, so it is trusted only until `until`. */
  readonly lastSeenHeld: { readonly nonce: string; readonly until: number } | undefined;
  /** The etcd lease of this site's key. */
  readonly liveness: { readonly id: string; readonly keepaliveAt: number } | undefined;
  /** etcd has dropped this site's lease, and perhaps the holder's too. Until then, the holder does not count as lost. */
  readonly deferUntil: number;
  /** The request in flight. */
  readonly pending: { readonly purpose: Purpose; readonly sentAt: number } | undefined;
  readonly nextPollAt: number;
  /** Why the last request failed; undefined if it succeeded. */
  readonly failure: EtcdFailure | undefined;
  /** The guarantee that a change needs which is about to be committed. */
  readonly reserved: (Guarantee & { readonly until: number }) | undefined;
  /** The switchover that an administrator has requested at this site. */
  readonly requested: (Switchover & { readonly until: number }) | undefined;
  /** Until this time, the site may take the ticket from an absent holder that gave no guarantee. */
  readonly forcedUntil: number;
}

export type Purpose = "read" | "write-holder" | "write-site" | "lease-grant" | "lease-keepalive";

export type TenurePhase =
  /** The record was sent, and may or may not be in etcd. */
  | { readonly kind: "acquiring"; readonly delayMs: Millis }
  /** The previous holder may be active until `waitUntil`. */
  | { readonly kind: "waiting"; readonly waitUntil: number }
  | { readonly kind: "holding" }
  /** The resources are stopping for a switchover. If `revoked`, they had stopped, and a release may have been sent. */
  | { readonly kind: "releasing"; readonly to: string; readonly revoked?: boolean }
  /** The resources have stopped, and the members are being told that the ticket is revoked. */
  | { readonly kind: "stopped"; readonly to: string };

export interface Tenure {
  readonly nonce: string;
  readonly phase: TenurePhase;
  /** The end of the lease. */
  readonly until: number;
  /** A write that has not been answered, or one of an earlier DC, could still change the record. */
  readonly unsettled: boolean;
  /** Since when the record has promised more than `needed`. */
  readonly excess?: { readonly since: number; readonly needed: Guarantee } | undefined;
}

/** The site, as the arbitration sees it in one step. */
export interface Site {
  readonly name: string;
  readonly clusterId: string;
  readonly ticket: string;
  readonly options: TicketOptions;
  /** Differs from every nonce that any site has used before. */
  readonly freshNonce: string;
  /** An administrator has put the ticket in standby here. */
  readonly standby: boolean;
  /** No node awaits fencing, and none outside the view can know of a lease that is still running. */
  readonly mayRelease: boolean;
  /** Every member has acknowledged the current state of the ticket. */
  readonly isReplicated: boolean;
  readonly dependents: Dependents;
}

/** The resources that depend on the ticket. */
export interface Dependents {
  readonly guarantee: Guarantee;
  /** Why the site could not start them. */
  readonly obstacle?: string | undefined;
  /** `unknown`: none is known to be active, but a node has yet to be probed or fenced. */
  readonly activity: "active" | "unknown" | "stopped";
}

export interface ArbitrationStep {
  readonly state: Arbitration;
  /** Must be answered with exactly one call of `handleResult`, unless `suspend` is called first. */
  readonly request?: EtcdRequest;
}

export const INITIAL_ARBITRATION: Arbitration = {
  tenure: undefined,
  records: undefined,
  longestWaitMs: 0,
  erasedHolder: undefined,
  lastSeenHeld: undefined,
  liveness: undefined,
  deferUntil: Number.NEGATIVE_INFINITY,
  pending: undefined,
  nextPollAt: Number.NEGATIVE_INFINITY,
  failure: undefined,
  reserved: undefined,
  requested: undefined,
  forcedUntil: Number.NEGATIVE_INFINITY,
};
