/**
 * The scheduler's view of what runs where, for callers outside the scheduler thread, which have no timeout.
 *
 * A state directory may hold a configuration that was accepted before the limits existed. It is never expanded.
 */

import type { Configuration } from "../../cib/configuration.js";
import { limitIssues } from "../../cib/validation/limits.js";
import { unlessThrown } from "../../model/invariant.js";
import { memoize, memoizeRecent } from "../../model/records.js";
import { type ClusterView, currentView } from "./current.js";
import type { ScheduleInput } from "./input.js";
import { resolve } from "./resolve/resolve.js";

/** Counts for one node, so that adding a node cannot make an accepted configuration unusable. Nodes are not expanded. */
const findIssues = memoize(
  memoizeRecent(
    ({ nodes: _nodes, ...expanded }: Configuration) => Object.values(expanded),
    (configuration) => limitIssues({ ...configuration, nodes: {} }, 1),
  ),
);

/** Throws a RangeError if the configuration exceeds a size limit. */
export function assertWithinLimits({ configuration }: ScheduleInput): void {
  const [issue] = findIssues(configuration);
  if (issue) throw new RangeError(issue.message);
}

/**
 * Returns the scheduler's view of the current state. Throws if the configuration exceeds a limit or the scheduler
 * fails.
 */
export function checkedView(snapshot: ScheduleInput): ClusterView {
  assertWithinLimits(snapshot);
  return currentView(snapshot);
}

/**
 * Returns the result of `checkedView`, or undefined if that throws. The DC's scheduler run hits the same error and
 * reports it.
 */
export function tryView(snapshot: ScheduleInput): ClusterView | undefined {
  return unlessThrown(() => checkedView(snapshot));
}

/** Returns the settings of `tryView`, without the cost of reading the status. */
export function trySettings(input: ScheduleInput): ClusterView["settings"] | undefined {
  return unlessThrown(() => {
    assertWithinLimits(input);
    return resolve(input);
  });
}

/** Returns the resources that availability mode lets both nodes run. */
export function sharedResources(input: ScheduleInput) {
  return trySettings(input)?.primitives.filter((each) => each.availability) ?? [];
}
