/**
 * Has the host read the metadata of the configured fence agents. machine-facts.ts takes the results to the DC.
 *
 * The scheduler waits briefly for the metadata of a new agent, because it can make unfencing a condition of every start.
 * Never: a failover waits for an agent that was configured more than a moment ago.
 */

import { type Configuration, primitivesOf } from "../../cib/configuration.js";
import type { FenceAgentReport } from "../../cib/health/fence-agents.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { sortedNames } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import { hasProfile } from "../../resources/fencing/profile.js";
import { newestRevision } from "../context/queries.js";
import { observeMachineFacts } from "./machine-facts.js";
import type { NodeState, StepContext } from "./state.js";
import { setFencerState } from "./writer.js";

const MAX_WAIT_MS: Millis = 5000;

const agentsOf = memoize((configuration: Configuration): readonly string[] => {
  const agents = configuration.resources.flatMap(primitivesOf).map(({ agent }) => agent);
  return sortedNames(new Set(agents.flatMap((agent) => (agent.class === "stonith" ? agent.type : [])))).filter(
    hasProfile,
  );
});

export function watchFenceAgents(context: StepContext): void {
  const { state, now } = context;
  const agents = agentsOf((state.dc?.replication.revision ?? newestRevision(state)).configuration);
  const before = state.fencer.agents;
  if (deepEqual(agents, before.watched)) return;
  const isAnyNew = agents.some((agent) => !before.watched.includes(agent));
  const awaitedUntil = isAnyNew ? now.mono + MAX_WAIT_MS : before.awaitedUntil;
  setFencerState(context, { agents: { watched: agents, awaitedUntil } });
  context.emit({ kind: "watch-fence-agents", agents });
}

/** `agents` is the list to which the host responds. The configuration may have changed since. */
export function observeFenceAgents(
  context: StepContext,
  agents: readonly string[],
  reports: readonly FenceAgentReport[],
): void {
  const { agents: watch, machine } = context.state.fencer;
  if (!deepEqual(agents, watch.watched)) return;
  setFencerState(context, { agents: { ...watch, awaitedUntil: Number.NEGATIVE_INFINITY } });
  const { fenceAgents: before = [], ...facts } = machine.facts;
  if (deepEqual(before, reports)) return;
  for (const { agent, problem } of reports) {
    if (problem === undefined || before.some((each) => each.agent === agent && each.problem === problem)) continue;
    const text = `cannot read the metadata of ${agent}: ${problem}; calls to it use the default names and actions`;
    context.trace("warn", "fencing.no-metadata", { agent }, text);
  }
  observeMachineFacts(context, { ...facts, ...(reports.length > 0 && { fenceAgents: reports }) });
}

/** Returns the monotonic time until which the scheduler waits for metadata, or Infinity if it does not wait. */
export function metadataDeadline({ fencer }: NodeState, now: number): number {
  return fencer.agents.awaitedUntil > now ? fencer.agents.awaitedUntil : Number.POSITIVE_INFINITY;
}
