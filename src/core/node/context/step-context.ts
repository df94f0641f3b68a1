/**
 * The context of one step: a read-only view of the current state, and the effects emitted so far, in order.
 *
 * Messages that a node sends to itself (the DC is a member of its own view) are queued in `inbox` and handled within
 * the same step.
 */

import type { MembershipConfig } from "../../cib/membership/membership-config.js";
import { actingView } from "../../cluster/membership/membership.js";
import type { MembershipInput } from "../../cluster/membership/state.js";
import type { Member } from "../../cluster/membership/view.js";
import type { JournalEntry } from "../../journal/entry.js";
import { invariant } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import type { Cause, TraceFields, TraceLevel, TraceName } from "../../model/trace.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import type { Response } from "../../protocol/client-api.js";
import type { DiskRecord, NodeEffect } from "../../protocol/host-io.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import type { Action } from "../../resources/scheduler/graph.js";
import { DRAFT, StateDraft } from "./draft.js";
import type { SharedState, WritePurpose } from "./state.js";

/** Functions that a subsystem needs but cannot import, because they come later in the order. node.ts supplies them. */
export interface Upcalls {
  abortTransition(context: Context, cause: Cause): void;
  completeAction(context: Context, id: number, succeeded: boolean): void;
  runningActions(context: Context): readonly Action[];
  driveMembership(context: Context, input: MembershipInput): void;
  leaveView(context: Context): void;
  reportConditions(context: Context): void;
  resumeAfterWrite(context: Context): void;
}

/** `State` is the part of the state that may be read. Each subsystem's state.ts names its own as `StepContext`. */
export class Context<State extends SharedState = SharedState> {
  readonly effects: NodeEffect[] = [];
  readonly inbox: PeerMessage[] = [];
  /** Peers whose daemons are known to have exited. Membership evicts them without waiting for the token timeout. */
  readonly evictions: Member[] = [];
  /** Epochs that membership asked to persist and that are already reserved on disk. */
  readonly persistedEpochs: number[] = [];
  /** Journal entries that the DC has created in this step and not yet stored or sent. */
  readonly entries: JournalEntry[] = [];
  /** Reflects every write of this step at once. */
  readonly state: State;
  readonly [DRAFT]: StateDraft;
  /** Set by every effect and state change, except for heartbeat bookkeeping. `reconcile` resets it on each pass. */
  hasChanged = false;
  /** The number of transition actions started in this step. */
  dispatched = 0;

  constructor(
    before: State,
    readonly now: Now,
    private readonly upcalls: Upcalls,
  ) {
    this[DRAFT] = new StateDraft(before);
    this.state = this[DRAFT].state as State;
  }

  get self(): NodeName {
    return this.state.settings.self;
  }

  /** Returns the DC's state. Throws if this node is not the DC. */
  get dc(): NonNullable<State["dc"]> {
    invariant(this.state.dc, "only the DC may read DC state", { node: this.self });
    return this.state.dc;
  }

  /** Aborts the transition in progress, if any, and requests a scheduler run. DC only. */
  abortTransition(cause: Cause): void {
    this.upcalls.abortTransition(this, cause);
  }

  /** Records the outcome of an action of the transition in progress. DC only. */
  completeAction(id: number, succeeded: boolean): void {
    this.upcalls.completeAction(this, id, succeeded);
  }

  /** Returns the running actions of the transition in progress, if any. DC only. */
  runningActions(): readonly Action[] {
    return this.upcalls.runningActions(this);
  }

  /** Steps the membership state machine. The view may begin or end during the call. */
  driveMembership(input: MembershipInput): void {
    this.upcalls.driveMembership(this, input);
  }

  /** Ends the active view for all subsystems. */
  leaveView(): void {
    this.upcalls.leaveView(this);
  }

  /** Sends this node's conditions to the DC now, ahead of the messages that follow in this step. */
  reportConditions(): void {
    this.upcalls.reportConditions(this);
  }

  /** Starts the work that was waiting for a revision write. DC only. */
  resumeAfterWrite(): void {
    this.upcalls.resumeAfterWrite(this);
  }

  /** Returns a function that undoes all state changes and effects since this call. */
  savepoint(): () => void {
    const restoreState = this[DRAFT].savepoint();
    const lists = [this.effects, this.inbox, this.evictions, this.persistedEpochs, this.entries];
    const saved = lists.map((list: unknown[]) => ({ list, items: [...list] }));
    return () => {
      restoreState();
      for (const { list, items } of saved) list.splice(0, list.length, ...items);
    };
  }

  emit(effect: NodeEffect): void {
    this.hasChanged = true;
    this.effects.push(effect);
  }

  /** Emits an effect without setting `hasChanged`. Use it for effects that recur at rest, such as heartbeats. */
  emitUntracked(effect: NodeEffect): void {
    this.effects.push(effect);
  }

  /** Drops a message of a view in which this node may no longer act, such as the result of a slow task. */
  send(to: readonly NodeName[], message: PeerMessage): void {
    const view = "view" in message && message.kind !== "refuse" ? message.view : undefined;
    const { promised, acting, view: last } = this.state.membership;
    if (view && (view.epoch < promised || (!acting && sameViewId(view, last?.id)))) return;
    const others = to.filter((node) => node !== this.self);
    if (others.length > 0) this.emit({ kind: "send", to: others, message });
    if (others.length < to.length) {
      this.hasChanged = true;
      this.inbox.push(message);
    }
  }

  /** Returns the last message of this step if it went to this node too, and has not been handled here yet. */
  lastUnhandledMessage(): PeerMessage | undefined {
    const own = this.inbox.at(-1);
    return this.effects.findLast((effect) => effect.kind === "send")?.message === own ? own : undefined;
  }

  /** Replaces the message that `lastUnhandledMessage` has returned, for all its recipients. */
  replaceLastMessage(message: PeerMessage): void {
    const index = this.effects.findLastIndex(({ kind }) => kind === "send");
    const effect = this.effects[index];
    invariant(effect?.kind === "send" && effect.message === this.inbox.at(-1), "the message must be unhandled");
    this.effects[index] = { ...effect, message };
    this.inbox[this.inbox.length - 1] = message;
  }

  persist(record: DiskRecord, purpose: WritePurpose): void {
    const correlationId = this.allocateCorrelationId();
    this.setWritePurpose(correlationId, purpose);
    this.emit({ kind: "persist", correlationId, record });
  }

  /** Sets or replaces the purpose of a disk write in flight. */
  setWritePurpose(correlationId: number, purpose: WritePurpose): void {
    this.hasChanged = true;
    this[DRAFT].state.writes = { ...this.state.writes, [correlationId]: purpose };
  }

  /** Removes a completed disk write and returns its purpose, or undefined if the write is unknown. */
  finishWrite(correlationId: number): WritePurpose | undefined {
    const { [correlationId]: purpose, ...writes } = this.state.writes;
    if (!purpose) return undefined;
    this.hasChanged = true;
    this[DRAFT].state.writes = writes;
    return purpose;
  }

  setToken(tokenMs: number): void {
    this.hasChanged = true;
    this[DRAFT].state.settings = { ...this.state.settings, tokenMs };
  }

  /** Replaces the membership configuration that applies until the first revision. */
  setInitialMembership(membership: MembershipConfig): void {
    this.hasChanged = true;
    this[DRAFT].state.settings = { ...this.state.settings, membership };
  }

  allocateCorrelationId(): number {
    this.hasChanged = true;
    return this[DRAFT].state.nextCorrelationId++;
  }

  reply(id: number, response: Response): void {
    this.emit({ kind: "reply", id, response });
  }

  trace(level: TraceLevel, name: TraceName, fields: TraceFields, text: string): void {
    this.emit({ kind: "trace", event: { name, level, fields, text } });
  }

  /** Returns whether `view` is this node's active view. Messages of any other view are dropped. */
  isActiveView(view: ViewId): boolean {
    return sameViewId(actingView(this.state.membership)?.id, view);
  }
}
