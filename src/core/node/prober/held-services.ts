/** Begins and ends the probing of each service. One that this node knows to be down has a better explanation already. */

import { type ProbePlan, planAddressProbes } from "../../health/probe/plan.js";
import { resultOf, startTracker } from "../../health/probe/tracker.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { newestRevision } from "../context/queries.js";
import { recordEnd, recordedFailures, recordedPorts } from "./records.js";
import type { HeldService, StepContext } from "./state.js";
import { setProberState } from "./writer.js";

/** Keeps the first round out of a failover. */
const FIRST_ROUND_MS: Millis = 500;

export function updateHeldServices(context: StepContext): void {
  const { state } = context;
  const { services, running } = state.serving;
  const before = state.prober;
  const { configuration, files } = newestRevision(state);
  const portChanges = files?.portChanges;
  const hasSamePlans = services === before.services && portChanges === before.portChanges;
  if (hasSamePlans && running === before.running) return;
  const plans = hasSamePlans ? before.plans : planAddressProbes(configuration, services, portChanges);
  setProberState(context, { plans, services, running, portChanges });
  const held = plans
    .filter(({ service }) => running.includes(service))
    .map((plan) => {
      const old = before.held.find(({ tracker }) => tracker.plan.service === plan.service);
      return old?.tracker.plan.digest === plan.digest
        ? { ...old, tracker: { ...old.tracker, plan } }
        : begin(context, plan);
    });
  setHeld(context, held);
  for (const [service, { failures }] of Object.entries(before.results))
    if (failures.length > 0 && !held.some(({ tracker }) => tracker.plan.service === service))
      recordEnd(context, service);
}

/**
 * Returns the initial state for probing a service that this node holds. A failure on record lasts until a round
 * disproves it, so that a restart of the daemon does not hide an outage.
 */
function begin(context: StepContext, plan: ProbePlan): HeldService {
  const tracker = startTracker(plan, recordedPorts(context, plan), recordedFailures(context, plan.service));
  return { tracker, phase: { kind: "waiting" }, due: alignedAfter(context, FIRST_ROUND_MS) };
}

/** Returns the multiple of `stepMs` that is nearest to one step from now, so that all services share their rounds. */
export function alignedAfter({ now }: StepContext, stepMs: Millis): number {
  return Math.round(now.mono / stepMs + 1) * stepMs;
}

/** Replaces the held services, and updates their results. */
export function setHeld(context: StepContext, held: readonly HeldService[]): void {
  const entries = held.map(({ tracker }) => [tracker.plan.service, resultOf(tracker)] as const);
  const results = Object.fromEntries(entries.filter(([, { ports, failures }]) => ports.length + failures.length > 0));
  setProberState(context, deepEqual(results, context.state.prober.results) ? { held } : { held, results });
}
