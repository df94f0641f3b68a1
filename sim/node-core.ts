/**
 * The interface of the core that a world runs: the production core in scenarios and fuzzing, a mutant, or a stub in
 * tests of the simulator.
 */
import type { JournalEntry } from "../src/core/journal/entry.js";
import type { Millis } from "../src/core/model/duration.js";
import type { Now, Step } from "../src/core/model/step.js";
import { clusterState, createNode, type NodeState, nextDeadline, stepNode } from "../src/core/node/node.js";
import type { ClusterState } from "../src/core/protocol/client-api.js";
import type { DiskState, NodeEffect, NodeInput, NodeSettings } from "../src/core/protocol/host-io.js";

export interface NodeCore<State> {
  create(settings: NodeSettings, disk: DiskState, now: Now): Step<State, NodeEffect>;
  step(state: State, input: NodeInput, now: Now): Step<State, NodeEffect>;
  nextDeadline(state: State): number;
  /** If set, a daemon collects inputs for this long and handles them in batches (core/node/batches.ts). */
  readonly batchMs?: Millis;
  /** The token in force, if the core can change the one that it started with. */
  tokenMs?(state: State): Millis;
  /** Returns the state with the replicated status, which the scheduler uses. */
  clusterState(state: State): ClusterState;
  /** The state as reported to clients, if it differs. */
  report?(state: State): ClusterState;
  journal(state: State): readonly JournalEntry[];
  /** Returns the messages about the verdict, and their receipts. */
  verdictLog?(state: State): readonly JournalEntry[];
}

export const productionCore: NodeCore<NodeState> = {
  create: createNode,
  step: stepNode,
  nextDeadline,
  tokenMs: ({ timing }) => timing.tokenMs,
  clusterState: (state) => ({ ...clusterState(state), status: state.status }),
  report: clusterState,
  journal: ({ journal }) => journal.entries,
  verdictLog: ({ journal }) => journal.verdictLog,
};
