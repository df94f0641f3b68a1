/** Finds the resources that are stopped only because this site lacks a ticket. At a passive site that is no fault. */

import { extractSchedulerInput } from "../core/client/scheduler-input.js";
import type { ResourceId } from "../core/model/names.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { type ScheduleInput, withStatus } from "../core/scheduler/input.js";
import { runScheduler } from "../core/scheduler/pipeline.js";
import type { StatusModel } from "./model.js";
import { missingTickets } from "./tickets.js";

/** Primitives that would be started, or promoted, if the site had all its tickets. */
export interface PassiveResources {
  readonly stopped: ReadonlySet<ResourceId>;
  readonly unpromoted: ReadonlySet<ResourceId>;
}

const NONE: PassiveResources = { stopped: new Set(), unpromoted: new Set() };
const cache = new WeakMap<ClusterState, PassiveResources>();

/**
 * Compares two scheduler runs, which covers indirect dependents, and leaves out a resource that could not start anyway.
 * A cluster that lacks no ticket costs nothing.
 */
export function passiveResources(model: StatusModel): PassiveResources {
  const passive = cache.get(model.state) ?? comparePlacements(model);
  cache.set(model.state, passive);
  return passive;
}

function comparePlacements({ state, view, now }: StatusModel): PassiveResources {
  const missing = missingTickets(state);
  if (missing.length === 0 || view.resources.length === 0) return NONE;
  try {
    const input = extractSchedulerInput(state, now);
    const granted = missing.map(({ name }) => [name, { granted: true, standby: false, attributes: {} }]);
    const actual = placedResources(input);
    const wanted = placedResources(
      withStatus(input, { tickets: { ...input.status.tickets, ...Object.fromEntries(granted) } }),
    );
    return {
      stopped: new Set([...wanted.started].filter((id) => !actual.started.has(id))),
      unpromoted: new Set([...wanted.promoted].filter((id) => !actual.promoted.has(id))),
    };
  } catch {
    // The DC's scheduler run fails too, and the status reports that.
    return NONE;
  }
}

function placedResources(input: ScheduleInput) {
  const { observation, solution } = runScheduler(input);
  const placed = observation.instances.filter(({ index }) => observation.nodes[solution.placement[index]?.node ?? -1]);
  const promoted = placed.filter(({ index }) => solution.placement[index]?.promoted);
  const ids = (instances: typeof placed) => new Set(instances.map(({ resource }) => resource.id));
  return { started: ids(placed), promoted: ids(promoted) };
}
