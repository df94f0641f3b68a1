/** The subsystems of a node, and the state that they compose. */

import type { Revision } from "../cib/revisions/revision.js";
import type { View } from "../cluster/membership/view.js";
import type { Now } from "../model/step.js";
import type { DiskState, NodeSettings } from "../protocol/host-io.js";
import { AVAILABILITY } from "./availability/subsystem.js";
import { CONDITIONS } from "./conditions/subsystem.js";
import { CONFIG } from "./config/subsystem.js";
import { initialSharedState, type SharedDcState, type SharedState } from "./context/state.js";
import type { Context } from "./context/step-context.js";
import type { Subsystem } from "./context/subsystem.js";
import { CONTROLLER } from "./controller/subsystem.js";
import { ETCD } from "./etcd/subsystem.js";
import { EXECUTOR } from "./executor/subsystem.js";
import { FENCER } from "./fencer/subsystem.js";
import { FILES } from "./files/subsystem.js";
import { FITNESS } from "./fitness/subsystem.js";
import { JOIN } from "./join/subsystem.js";
import { JOURNAL } from "./journal/subsystem.js";
import { LEASES } from "./leases/subsystem.js";
import { PEERS } from "./peers/subsystem.js";
import { PROBER } from "./prober/subsystem.js";
import { PROVIDERS } from "./providers/subsystem.js";
import { QUORUM } from "./quorum/subsystem.js";
import { READINESS } from "./readiness/subsystem.js";
import { REPLICATION } from "./replication/subsystem.js";
import { REQUESTS } from "./requests/subsystem.js";
import { RESTARTS } from "./restarts/subsystem.js";
import { SERVING } from "./serving/subsystem.js";
import { SHUTDOWN } from "./shutdown/subsystem.js";
import { STANDBYS } from "./standbys/subsystem.js";
import { TICKETS } from "./tickets/subsystem.js";

/**
 * A subsystem may import and read only those before it, and hooks and handlers run in this order.
 * scripts/import-rules.cjs reads this list.
 */
const SUBSYSTEMS = [
  JOURNAL,
  PEERS,
  REPLICATION,
  ETCD,
  FITNESS,
  QUORUM,
  EXECUTOR,
  LEASES,
  FENCER,
  CONTROLLER,
  TICKETS,
  PROVIDERS,
  AVAILABILITY,
  READINESS,
  CONFIG,
  FILES,
  STANDBYS,
  RESTARTS,
  JOIN,
  REQUESTS,
  SHUTDOWN,
  SERVING,
  PROBER,
  CONDITIONS,
] as const;

export type Listed = (typeof SUBSYSTEMS)[number];

/** The slices that the hook `Initial` creates, by the name of their subsystem. */
type Slices<Initial extends "initialState" | "initialDcState"> = {
  readonly [Each in Listed as Initial extends keyof Each ? Each["name"] : never]: Each extends Record<
    Initial,
    (...args: never[]) => infer Slice
  >
    ? Slice
    : never;
};

type DcState = SharedDcState & Slices<"initialDcState">;
/** The state of a node between two inputs. */
export type NodeState = SharedState & Slices<"initialState"> & { readonly dc: DcState | undefined };
export type StepContext = Context<NodeState>;

/** This does not compile if a subsystem reads a slice that none creates. */
export const subsystems: readonly Subsystem<NodeState>[] = SUBSYSTEMS;

/** Returns the implementations of a hook, in order. `bit` stands for the subsystem in `Rest.skipped`. */
export function hooks<Hook extends keyof Subsystem<NodeState>>(
  hook: Hook,
): readonly { readonly bit: number; readonly run: NonNullable<Subsystem<NodeState>[Hook]> }[] {
  return subsystems.flatMap(({ [hook]: run }, index) => (run ? [{ bit: 1 << index, run }] : []));
}

export function initialNodeState(settings: NodeSettings, disk: DiskState, now: Now): NodeState {
  const slices = subsystems.flatMap(({ name, initialState }) =>
    initialState ? [[name, initialState(settings, disk, now)]] : [],
  );
  return { ...initialSharedState(settings, disk, now), ...Object.fromEntries(slices) };
}

export function initialDcState(view: View, revision: Revision, now: Now): DcState {
  const slices = subsystems.flatMap(({ name, initialDcState }) =>
    initialDcState ? [[name, initialDcState(revision, now)]] : [],
  );
  return { view, phase: "gathering", installedAt: now.mono, reports: {}, ...Object.fromEntries(slices) };
}
