/** State of the event journal and of alerts. */

import type { AlertHealth } from "../../alerts/failures.js";
import { extendVerdictLog, type RefusedMessages, type VerdictLog } from "../../alerts/verdict-log.js";
import { steadyTime } from "../../journal/entry.js";
import { INITIAL_WRITER, type JournalState, type JournalWriter, newJournal } from "../../journal/state.js";
import type { Now } from "../../model/step.js";
import type { DiskState } from "../../protocol/host-io.js";
import type { DcSlice, SharedState, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = SharedState & Slice<"journal", JournalSlice> & DcSlice<"journal", JournalDcSlice>;
export type StepContext = Context<NodeState>;

export interface JournalSlice extends JournalState {
  /** The cluster's steady clock minus the monotonic one (clock.ts). */
  readonly clockBase: number;
  /** The number of alert agent runs that this node has started. */
  readonly alertSequence: number;
  readonly alertHealth: AlertHealth;
  readonly verdictLog: VerdictLog;
  /** By `Receipt.recipient`. An entry lasts while the recipient lacks a message. */
  readonly deliveries: Readonly<Record<string, Delivery>>;
}

/** This node's attempts to bring one recipient its messages about the verdict. */
export interface Delivery {
  readonly kind: "running" | "waiting";
  /** The monotonic time of the next attempt. For a running one, that is when it counts as lost. */
  readonly dueAt: number;
  /** The number of attempts that have failed in a row. */
  readonly failures: number;
  /** The `entryKey` of the recipient's newest message. */
  readonly newest: string;
  readonly refused: RefusedMessages;
}

export type JournalDcSlice = JournalWriter;

export function initialJournalState(disk: DiskState, now: Now): JournalSlice {
  const last = disk.journal?.at(-1);
  const steadyNow = last ? Math.max(steadyTime(last), now.wall - (last.clockShiftMs ?? 0)) : now.wall;
  return {
    ...newJournal(disk.journal ?? []),
    clockBase: steadyNow - now.mono,
    alertSequence: 0,
    alertHealth: {},
    verdictLog: extendVerdictLog([], disk.journal ?? []),
    deliveries: {},
  };
}

export const INITIAL_JOURNAL_DC_STATE: JournalDcSlice = INITIAL_WRITER;
