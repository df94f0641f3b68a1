/** The DC's entry point to the scheduler. Input and result are plain data, so both can cross a thread boundary. */

import type { AddressHolder } from "../../cib/addresses/address-holders.js";
import { at } from "../../model/collections.js";
import { errorSummary } from "../../model/invariant.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { addressHolders } from "./address-holders.js";
import type { ChangedProxy } from "./compile/changed-proxies.js";
import { instanceLabel } from "./diff/lookup.js";
import { type Drain, failedDrains } from "./diff/service-faults.js";
import { summarize } from "./explain/summary.js";
import type { ExplainedLine, TransitionGraph } from "./graph.js";
import type { ScheduleInput } from "./input.js";
import { runScheduler, type SchedulerRun } from "./pipeline.js";
import { type RepairableFailure, repairableFailures } from "./suspended-failures.js";

export interface Schedule {
  readonly graph: TransitionGraph;
  readonly summary: readonly ExplainedLine[];
  readonly warnings: readonly string[];
  /** Describes a bug in the scheduler that this run has contained. The graph is still safe to execute. */
  readonly error: string | undefined;
  /** The retries that are not due yet. */
  readonly retries: readonly ScheduledRetry[];
  readonly failedDrains: readonly Drain[];
  readonly repairableFailures: readonly RepairableFailure[];
  readonly addressHolders: readonly AddressHolder[];
  readonly changedProxies: readonly ChangedProxy[];
  /** Where each instance should run, by instance label. */
  readonly placements: Readonly<Record<string, Placement>>;
  /**
   * The wall-clock time (ms) at which the result can change without an event, as when a failure or a timed constraint
   * expires.
   */
  readonly recheckAt: number | undefined;
}

interface ScheduledRetry {
  /** The id in the node's operation history. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly attempt: number;
  /** Wall-clock time in ms. */
  readonly dueAt: number;
}

export interface Placement {
  /** Absent if the instance should be stopped. */
  readonly node?: NodeName;
}

export function schedule(snapshot: ScheduleInput): Schedule {
  return toSchedule(runScheduler(snapshot));
}

export function toSchedule(run: SchedulerRun): Schedule {
  const { graph, warnings, settings, observation } = run;
  const retries = futureRetries(run);
  const times = [
    settings.nextRuleChange,
    observation.recheckAt,
    run.model.recheckAt,
    ...retries.map(({ dueAt }) => dueAt),
  ].filter((time) => time !== undefined);
  const recheckAt = times.length > 0 ? Math.min(...times) : undefined;
  const result = {
    graph,
    warnings,
    retries,
    failedDrains: failedDrains(run.model, run.plan),
    repairableFailures: repairableFailures(run),
    addressHolders: addressHolders(run),
    changedProxies: run.model.changedProxies,
    placements: collectPlacements(run),
    recheckAt,
  };
  const error = verificationError(run);
  try {
    return { ...result, summary: executedSummary(run), error };
  } catch (cause) {
    // A bug in an explanation must not prevent a failover.
    return { ...result, summary: [], error: error ?? `cannot explain the transition: ${errorSummary(cause)}` };
  }
}

function futureRetries({ plan, settings, observation }: SchedulerRun): ScheduledRetry[] {
  return plan.retries
    .filter(({ dueAt }) => dueAt > settings.now)
    .map(({ instance, node, attempt, dueAt }) => {
      return {
        resource: at(observation.instances, instance).historyId,
        node: at(settings.nodes, node).name,
        attempt,
        dueAt,
      };
    });
}

/** Returns one line about the violations of a run, or undefined if it has none. */
export function verificationError({ violations: [first, ...others] }: SchedulerRun): string | undefined {
  return first && `the verifier found that ${first.message}${others.length > 0 ? `, and ${others.length} more` : ""}`;
}

/** Leaves out the changes that were withheld because verification failed. */
function executedSummary(run: SchedulerRun): readonly ExplainedLine[] {
  if (run.violations.length === 0) return summarize(run);
  const subjects = new Set<string>();
  for (const action of run.graph.actions) {
    if (action.kind === "fence") subjects.add(action.node);
    if (action.kind === "resource" && action.operation !== "monitor") subjects.add(action.instance);
  }
  return summarize(run).filter(({ subject }) => subjects.has(subject));
}

function collectPlacements({ model, plan, solution }: SchedulerRun): Schedule["placements"] {
  const { nodes, instances } = model.observation;
  const placements = new Map<string, Placement>();
  for (const { index, kind } of instances) {
    const node = nodes[solution.placement[index]?.node ?? -1]?.name;
    if (node !== undefined) placements.set(instanceLabel(model, plan, index), { node });
    else if (kind !== "anonymous") placements.set(instanceLabel(model, plan, index), {});
  }
  return Object.fromEntries(placements);
}
