/**
 * Computes the delays before a fence action: priority-fencing-delay from the scheduler, and the automatic delay that
 * picks a winner when two nodes can fence each other.
 */

import type { Configuration } from "../../cib/configuration.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { FencingRecord } from "../../cib/status.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { deviceDelay } from "../../resources/fencing/delay.js";
import { fenceDevices, stonithTimeout } from "../../resources/fencing/device.js";
import { type FencingDelay, type RaceNode, raceDelay } from "../../resources/fencing/race.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { instanceViews } from "../../resources/scheduler/current.js";
import { nodePriority } from "../../resources/scheduler/diff/fencing.js";
import type { FenceAction } from "../../resources/scheduler/graph.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import type { ClusterView } from "../../resources/scheduler/view.js";
import { hasNoCarrier } from "../peers/links.js";
import type { StepContext } from "./state.js";

/** How many of the latest fencing actions are used to estimate the duration of the next. */
const DURATION_SAMPLES = 10;
/** Long enough for a majority to exclude a node with a partial failure, and to fence it. */
const MINORITY_DELAY_TOKENS = 10;
const MIN_MINORITY_DELAY_MS: Millis = 10_000;

export function fenceDelays(
  context: StepContext,
  { node: target, action, delayMs = 0 }: FenceAction,
  schedulerInput: ScheduleInput,
): readonly FencingDelay[] {
  const priorityDelays =
    delayMs > 0 ? [{ ms: delayMs, code: "priority-fencing-delay", reason: "priority-fencing-delay" }] : [];
  if (action === "on") return priorityDelays;
  if (canFenceEachOther(context, target)) return [...priorityDelays, ...raceDelays(context, target, schedulerInput)];
  if (schedulerInput.quorate || memberNames(context.dc.view).includes(target)) return priorityDelays;
  // With no-quorum-policy=ignore, a minority must not win the race against a majority.
  const ms = Math.max(MIN_MINORITY_DELAY_MS, MINORITY_DELAY_TOKENS * context.state.timing.maxMs);
  return [...priorityDelays, { ms, code: "no-quorum", reason: "a partition with quorum has precedence" }];
}

/** Returns true if the target is the other partition of a two-node cluster in which both partitions may fence. */
function canFenceEachOther(context: StepContext, target: NodeName): boolean {
  const { membershipConfig } = context.state;
  if (Object.keys(membershipConfig.nodes).length !== 2 || memberNames(context.dc.view).includes(target)) return false;
  const noQuorumPolicy = clusterProperty(context.dc.replication.revision.configuration, "no-quorum-policy");
  return membershipConfig.quorum.twoNode || noQuorumPolicy === "ignore";
}

function raceDelays(context: StepContext, target: NodeName, schedulerInput: ScheduleInput): readonly FencingDelay[] {
  const { configuration } = context.dc.replication.revision;
  const view = tryView(schedulerInput);
  return raceDelay({
    self: buildRaceNode(context, view, context.self),
    other: buildRaceNode(context, view, target),
    noCarrier: hasNoCarrier(context.state),
    delayConfigured: hasConfiguredDelays(configuration, [context.self, target]),
    tokenMs: context.state.settings.tokenMs,
    lastFencingMs: longestRecentFencingMs(context.state.status.fencing),
    timeoutMs: stonithTimeout(configuration),
  });
}

/**
 * Returns the longest duration among the latest fencing actions. Both nodes compute the same value, because they share
 * the history from before the split.
 */
function longestRecentFencingMs(history: readonly FencingRecord[]): Millis | undefined {
  const durationsMs = history.flatMap(({ tookMs }) => tookMs ?? []).slice(-DURATION_SAMPLES);
  return durationsMs.length === 0 ? undefined : Math.max(...durationsMs);
}

function buildRaceNode(context: StepContext, view: ClusterView | undefined, node: NodeName): RaceNode {
  const running = (view?.resources ?? [])
    .flatMap(instanceViews)
    .filter((instance) => instance.agent.class !== "stonith");
  return {
    id: context.state.nodeIds[node] ?? 0,
    priority: view ? nodePriority(view.observation, view.settings.nodesByName.get(node)?.index ?? -1) : 0,
    running: running.filter(({ on }) => on.some((active) => active.node === node)).length,
  };
}

/**
 * Returns whether the administrator has configured a fencing delay. A delay of 0 is the default and decides no race, so
 * it must not turn off the automatic delay.
 */
function hasConfiguredDelays(configuration: Configuration, nodes: readonly NodeName[]): boolean {
  return (
    clusterProperty(configuration, "priority-fencing-delay") > 0 ||
    fenceDevices(configuration).some(({ params }) => nodes.some((node) => deviceDelay(params, node, 0.5) > 0))
  );
}
