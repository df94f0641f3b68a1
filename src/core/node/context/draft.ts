/**
 * The mutable copy of the state that one step works on. Subsystems reach it only through writer.ts.
 *
 * The previous state is never modified. It is copied once and the copy is changed in place, because most steps are
 * heartbeats, which make several small changes.
 */

import { invariant } from "../../model/invariant.js";
import type { DcState, NodeState } from "./state.js";

/** The key under which a StepContext holds its draft. The import rules keep it inside context/. */
export const DRAFT = Symbol("draft");

export type Mutable<State> = { -readonly [Field in keyof State]: State[Field] };

export class StateDraft {
  readonly state: Mutable<NodeState>;
  /** The copy of the DC's state, made at the first write. */
  #dc: Mutable<DcState> | undefined;

  constructor(before: NodeState) {
    this.state = draftOfNode(before);
  }

  get dc(): Mutable<DcState> {
    const { dc } = this.state;
    invariant(dc, "only the DC writes DC state", { node: this.state.settings.self });
    if (this.#dc !== dc) {
      this.#dc = draftOfDc(dc);
      this.state.dc = this.#dc;
    }
    return this.#dc;
  }

  /** Returns a function that undoes all changes since this call. */
  savepoint(): () => void {
    const saved = draftOfNode(this.state);
    // The next write must copy the DC's state instead of changing the saved one.
    this.#dc = undefined;
    return () => Object.assign(this.state, saved);
  }
}

/** Lists the fields because V8 copies a literal several times faster than a spread, and each heartbeat makes a copy. */
function draftOfNode(state: NodeState): Mutable<NodeState> {
  return {
    settings: state.settings,
    membership: state.membership,
    layout: state.layout,
    layoutOf: state.layoutOf,
    layoutSince: state.layoutSince,
    nodeIds: state.nodeIds,
    links: state.links,
    noCarrier: state.noCarrier,
    table: state.table,
    tableView: state.tableView,
    tableNumber: state.tableNumber,
    overtaken: state.overtaken,
    revisions: state.revisions,
    unwritten: state.unwritten,
    memory: state.memory,
    damage: state.damage,
    reserved: state.reserved,
    reserveAfter: state.reserveAfter,
    writes: state.writes,
    witness: state.witness,
    journal: state.journal,
    stalls: state.stalls,
    progress: state.progress,
    machines: state.machines,
    watchdog: state.watchdog,
    vouching: state.vouching,
    leases: state.leases,
    bequests: state.bequests,
    endings: state.endings,
    outsidersTold: state.outsidersTold,
    aliveAfterShot: state.aliveAfterShot,
    execution: state.execution,
    fenceRuns: state.fenceRuns,
    deviceQuestions: state.deviceQuestions,
    runsByHand: state.runsByHand,
    fencer: state.fencer,
    dc: state.dc,
    clients: state.clients,
    alertsTold: state.alertsTold,
    keys: state.keys,
    stopping: state.stopping,
    outdated: state.outdated,
    fenced: state.fenced,
    nextTicket: state.nextTicket,
    settled: state.settled,
    wakeAt: state.wakeAt,
    steppedAt: state.steppedAt,
    startedAt: state.startedAt,
  };
}

function draftOfDc(state: DcState): Mutable<DcState> {
  return {
    view: state.view,
    phase: state.phase,
    reports: state.reports,
    tables: state.tables,
    asked: state.asked,
    revision: state.revision,
    nextNumber: state.nextNumber,
    memberStores: state.memberStores,
    waiting: state.waiting,
    journal: state.journal,
    walk: state.walk,
    nextWalk: state.nextWalk,
    backoff: state.backoff,
    schedulerFailures: state.schedulerFailures,
    warnings: state.warnings,
    wanted: state.wanted,
    thinking: state.thinking,
    basis: state.basis,
    passedOver: state.passedOver,
    secondThought: state.secondThought,
    moves: state.moves,
    calls: state.calls,
    leftBehind: state.leftBehind,
    patienceEnds: state.patienceEnds,
    endedMeanwhile: state.endedMeanwhile,
    nextCallId: state.nextCallId,
    recheckAt: state.recheckAt,
    clockOffset: state.clockOffset,
    heardAt: state.heardAt,
    graceEnds: state.graceEnds,
    lastProposed: state.lastProposed,
    judged: state.judged,
    quorateSince: state.quorateSince,
    installedAt: state.installedAt,
    layoutRests: state.layoutRests,
    halfDone: state.halfDone,
    writing: state.writing,
    writesInDoubt: state.writesInDoubt,
    unremembered: state.unremembered,
    fetching: state.fetching,
    resting: state.resting,
    early: state.early,
    dampened: state.dampened,
    queue: state.queue,
    leaving: state.leaving,
  };
}
