/**
 * One step of a node while it is being worked out: the state so far, and the effects in their order.
 *
 * The state that was is copied once and never touched; the copy is changed in place until the step is over, since most steps
 * are heartbeats, which change little but several times.
 * What a node sends to itself (a DC is a member of its own view) does not leave the step: it waits in `inbox`.
 */

import type { MembershipConfig, MembershipNode } from "../../cib/membership-config.js";
import type { Revision } from "../../cib/revision.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { JournalEntry } from "../../journal/entry.js";
import { actingView, heartbeatOf } from "../../membership/membership.js";
import type { Member } from "../../membership/view.js";
import { invariant } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import type { Now } from "../../model/step.js";
import { type TraceFields, type TraceLevel, type TraceName } from "../../model/trace.js";
import { sameViewId, type ViewId } from "../../model/view-id.js";
import type { Response } from "../../protocol/client-api.js";
import type { DiskRecord, NodeEffect } from "../../protocol/host-io.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import { countHeartbeat } from "../peers/links.js";
import { worstStall } from "../peers/pause-detection.js";
import { machineWord } from "../peers/peer-info.js";
import { watchWord } from "../quorum/membership-lease.js";
import { type DcState, type Draft, draftOfDc, draftOfNode, type NodeState, type WritePurpose } from "./state.js";

export class StepContext {
  readonly effects: NodeEffect[] = [];
  readonly inbox: PeerMessage[] = [];
  /** Daemons that are known to have ended: membership need not wait for their silence. */
  readonly evictions: Member[] = [];
  /** Epochs that membership asked for and the disk covers. */
  readonly covered: number[] = [];
  /** Of the journal, written in this step by the DC and not sent yet. */
  readonly entries: JournalEntry[] = [];
  readonly state: Draft<NodeState>;
  /** Something was changed or asked for since this was last set to false; when peers were heard does not count. */
  hasChanged = false;
  /** How many actions of the transition this step has started. */
  dispatched = 0;
  /** The DC's part of the state, once this step has changed it. */
  #dc: Draft<DcState> | undefined;

  constructor(
    before: NodeState,
    readonly now: Now,
  ) {
    this.state = draftOfNode(before);
  }

  get self(): NodeName {
    return this.state.settings.self;
  }

  /** The DC's part of the state; only the DC's own code may ask for it. */
  get dc(): DcState {
    invariant(this.state.dc, "a DC's duty is done by a DC", { node: this.self });
    return this.state.dc;
  }

  update(changes: Partial<NodeState>): void {
    this.hasChanged = true;
    Object.assign(this.state, changes);
  }

  updateDc(changes: Partial<DcState>): void {
    if (this.#dc === undefined || this.#dc !== this.dc) {
      this.#dc = draftOfDc(this.dc);
      this.state.dc = this.#dc;
    }
    this.hasChanged = true;
    Object.assign(this.#dc, changes);
  }

  /** Returns a function that undoes all state changes and effects since this call. */
  savepoint(): () => void {
    const state = draftOfNode(this.state);
    // The next `updateDc` must copy the DC's state instead of changing the saved one.
    this.#dc = undefined;
    const lists = [this.effects, this.inbox, this.evictions, this.covered, this.entries];
    const saved = lists.map((list: unknown[]) => ({ list, items: [...list] }));
    return () => {
      Object.assign(this.state, state);
      for (const { list, items } of saved) list.splice(0, list.length, ...items);
    };
  }

  emit(effect: NodeEffect): void {
    this.hasChanged = true;
    this.effects.push(effect);
  }

  send(to: readonly NodeName[], message: PeerMessage): void {
    const others = to.filter((node) => node !== this.self);
    if (others.length > 0) this.emit({ kind: "send", to: others, message });
    if (others.length < to.length) {
      this.hasChanged = true;
      this.inbox.push(message);
    }
  }

  beat(to: readonly NodeName[]): void {
    if (to.length === 0) return;
    const { number, deafOn } = countHeartbeat(this);
    const revision = newestRevision(this.state).version;
    const stall = worstStall(this.state, this.now.mono);
    const watch = watchWord(this, number);
    const faults = this.state.progress.faults[this.self];
    const heartbeat = heartbeatOf(this.state.membership, {
      number,
      deafOn,
      revision,
      stall,
      watch,
      faults: faults?.length ? faults : undefined,
      machine: machineWord(this),
    });
    this.emit({ kind: "heartbeat", to, heartbeat });
  }

  persist(record: DiskRecord, purpose: WritePurpose): void {
    const ticket = this.takeTicket();
    this.update({ writes: { ...this.state.writes, [ticket]: purpose } });
    this.emit({ kind: "persist", ticket, record });
  }

  takeTicket(): number {
    const ticket = this.state.nextTicket;
    this.update({ nextTicket: ticket + 1 });
    return ticket;
  }

  reply(id: number, response: Response): void {
    this.emit({ kind: "reply", id, response });
  }

  trace(level: TraceLevel, name: TraceName, fields: TraceFields, text: string): void {
    this.emit({ kind: "trace", event: { name, level, fields, text } });
  }

  /** Whether this node acts in that view: whatever belongs to another one is dropped. */
  actsIn(view: ViewId): boolean {
    return sameViewId(actingView(this.state.membership)?.id, view);
  }
}

/** Of the newest revision; that of quorate.yaml while none has one. */
export function layoutInForce(state: Pick<NodeState, "revisions" | "settings">): MembershipConfig {
  return newestRevision(state).layout ?? state.settings.layout;
}

/**
 * By this one a node hears and is heard. Who is being removed is in it, without a vote, until that cannot be taken back any more: it may have come
 * back meanwhile, out of sight of whoever removes it.
 */
export function layoutToFollow(state: Pick<NodeState, "revisions" | "settings">): MembershipConfig {
  const layout = layoutInForce(state);
  const leaving = nodesToRemove(newestRevision(state)).map(([node, facts]) => [node, { ...facts, votes: 0 }] as const);
  return leaving.length === 0 ? layout : { ...layout, nodes: { ...layout.nodes, ...Object.fromEntries(leaving) } };
}

/** By a change of the nodes that is half done. */
export function nodesToRemove({ layout, layoutBefore }: Revision): readonly (readonly [NodeName, MembershipNode])[] {
  return Object.entries(layoutBefore?.nodes ?? {}).filter(([node]) => !layout?.nodes[node]);
}

export function newestRevision(state: Pick<NodeState, "revisions">): Revision {
  const newest = state.revisions.at(-1);
  invariant(newest, "there is always a revision in force");
  return newest;
}

export const EMPTY_STATUS: ClusterStatus = { nodes: {}, fencing: [], wishes: [] };
