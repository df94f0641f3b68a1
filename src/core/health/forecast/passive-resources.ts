/** Finds the resources that are stopped only because this site lacks a ticket. At a passive site that is no fault. */

import { findTicket } from "../../cib/tickets.js";
import { inputWithoutSecrets } from "../../client/scheduler-input.js";
import type { ResourceId } from "../../model/names.js";
import type { ClusterState } from "../../protocol/client-api.js";
import { assertWithinLimits } from "../../resources/scheduler/checked-view.js";
import { type ScheduleInput, withStatus } from "../../resources/scheduler/input.js";
import { runScheduler } from "../../resources/scheduler/pipeline.js";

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
export function passiveResources(state: ClusterState, now: number): PassiveResources {
  return cache.getOrInsertComputed(state, () => comparePlacements(state, now));
}

/** Returns the tickets that are revoked or in standby although a constraint names them. */
export function missingTicketNames({ revision, status }: ClusterState): string[] {
  const named = revision.configuration.constraints.flatMap((each) => (each.kind === "ticket" ? each.ticket : []));
  return named.filter((name) => {
    const ticket = findTicket(status.tickets, name);
    return !ticket?.granted || ticket.standby;
  });
}

function comparePlacements(state: ClusterState, now: number): PassiveResources {
  const missing = missingTicketNames(state);
  if (missing.length === 0) return NONE;
  try {
    const input = inputWithoutSecrets(state, now);
    assertWithinLimits(input);
    const granted = missing.map((name) => [name, { granted: true, standby: false, attributes: {} }]);
    const actual = placedResources(input);
    const wanted = placedResources(
      withStatus(input, { tickets: { ...input.status.tickets, ...Object.fromEntries(granted) } }),
    );
    return {
      stopped: wanted.started.difference(actual.started),
      unpromoted: wanted.promoted.difference(actual.promoted),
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
