/** The interface between the step loop and a subsystem. subsystems.ts lists the subsystems. */

import type { Revision } from "../../cib/revisions/revision.js";
import type { Member } from "../../cluster/membership/view.js";
import type { Now } from "../../model/step.js";
import type { DiskState, NodeInput, NodeSettings } from "../../protocol/host-io.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { Continuation } from "./continuation.js";
import type { SharedState, WritePurpose } from "./state.js";
import type { Context } from "./step-context.js";

/** `State` is the state that the subsystem may read. Each hook is called for all subsystems, in their order. */
export interface Subsystem<State extends SharedState> extends Handlers<State> {
  /** The key of the subsystem's slices in the node's state and in the DC's state. */
  readonly name: string;
  readonly initialState?: (settings: NodeSettings, disk: DiskState, now: Now) => object;
  /**
   * Returns the subsystem's part of a new DC state. Called for each view of which this node becomes the DC. `revision`
   * is the newest one that it has.
   */
  readonly initialDcState?: (revision: Revision, now: Now) => object;

  // An input is followed by reconciliation passes, until the node has no more messages for itself (reconcile.ts).
  /** First in a pass: puts into effect what other subsystems rely on. */
  readonly prepare?: (context: Context<State>) => void;
  /** Reacts to the current state. Must change nothing if there is nothing to do. */
  readonly reconcile?: (context: Context<State>) => void;
  /** Last in a pass: starts work that depends on all reactions, such as a scheduler run. */
  readonly act?: (context: Context<State>) => void;
  /** After the last pass: brings the machine in line with the resulting state. Sending to self starts another pass. */
  readonly finish?: (context: Context<State>) => void;

  /**
   * Returns whether the hooks above need to run with every heartbeat that the node sends: they look at a time that
   * `deadline` does not announce, or at what heartbeats record. Otherwise they run only after a change or at a deadline
   * (rest.ts).
   */
  readonly polls?: (state: State) => boolean;
  /**
   * Returns the monotonic time at which the subsystem needs a `time` input, or Infinity. `now` is the time of this
   * step.
   */
  readonly deadline?: (state: State, now: number) => number;
  /** Returns whether the subsystem's part of what clients see (snapshot.ts) may differ. Compares references. */
  readonly hasVisibleChange?: (before: State, after: State) => boolean;
}

/** Handlers by `kind`. Several subsystems may handle one kind, so each ignores correlation IDs that are not its own. */
export interface Handlers<State extends SharedState> {
  readonly inputs?: ByKind<State, NodeInput, []>;
  /** Messages from any permitted sender (peers/senders.ts). */
  readonly messages?: ByKind<State, PeerMessage, [from: Member]>;
  /** Messages that are dropped unless the DC of the active view has sent them. */
  readonly messagesFromDc?: ByKind<State, PeerMessage, [from: Member]>;
  /** Messages that are dropped unless this node is the DC. */
  readonly messagesToDc?: ByKind<State, PeerMessage, [from: Member]>;
  /** Completed disk writes, with the error of a failed one. */
  readonly writes?: ByKind<State, WritePurpose, [error: string | undefined, isInDoubt: boolean]>;
  /** Broadcasts that all recipients have acknowledged, with the first error or "". DC only. */
  readonly continuations?: ByKind<State, Continuation, [error: string]>;
}

type ByKind<State extends SharedState, Event extends { readonly kind: string }, Details extends unknown[]> = {
  readonly [Kind in Event["kind"]]?: (
    context: Context<State>,
    event: Event & { readonly kind: Kind },
    ...details: Details
  ) => void;
};
