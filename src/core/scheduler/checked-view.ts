/**
 * The scheduler's view of what runs where, for callers outside the scheduler thread, which have no timeout.
 *
 * A state directory may hold a configuration that was accepted before the limits existed. It is never expanded.
 */

import type { Configuration } from "../cib/configuration.js";
import { limitIssues } from "../cib/validation/limits.js";
import { unlessThrown } from "../model/invariant.js";
import { type ClusterView, currentView } from "./current.js";
import type { ScheduleInput } from "./input.js";

const withinLimits = new WeakSet<Configuration>();

/** Throws a RangeError if the configuration exceeds a size limit. */
export function assertWithinLimits({ configuration }: ScheduleInput): void {
  if (withinLimits.has(configuration)) return;
  // Counted for one node, so that adding a node cannot make an accepted configuration unusable.
  const [issue] = limitIssues(configuration, 1);
  if (issue) throw new RangeError(issue.message);
  withinLimits.add(configuration);
}

/** Throws if the configuration exceeds a limit or the scheduler fails. */
export function checkedView(snapshot: ScheduleInput): ClusterView {
  assertWithinLimits(snapshot);
  return currentView(snapshot);
}

/** Like `checkedView`, but returns undefined on error. The DC's scheduler run hits the same error and reports it. */
export function tryView(snapshot: ScheduleInput): ClusterView | undefined {
  return unlessThrown(() => checkedView(snapshot));
}

/** The resources that availability mode lets both nodes run. */
export function sharedResources(input: ScheduleInput) {
  return tryView(input)?.settings.primitives.filter((each) => each.availability) ?? [];
}
