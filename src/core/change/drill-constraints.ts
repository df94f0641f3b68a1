/**
 * The temporary constraints with which a drill places services. See docs/internals/changes.md.
 *
 * Never: one of them lacks an expiry time, or replaces a constraint of the administrator.
 */

import type { Configuration, LocationConstraint } from "../cib/configuration.js";
import {
  drillConstraint,
  isDrillConstraint,
  listDrillConstraints,
  wayBack,
} from "../cib/constraints/drill-constraints.js";
import { type Forecast, forecast } from "../health/forecast/forecast.js";
import { locateService } from "../health/forecast/service-location.js";
import type { Millis } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { INFINITY } from "../model/score.js";
import type { ClusterState } from "../protocol/client-api.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { holdersOf } from "../resources/scheduler/move-request.js";
import type { Service } from "../resources/scheduler/services.js";
import { withConfiguration } from "./change.js";

/** For how long the constraints outlast a command that is killed. A running drill renews them. */
export const DRILL_LIFETIME_MS: Millis = 60_000;
/** A service needs one ban to leave a node on which it is pinned, and another to leave one to which it sticks. */
const MAX_BANS = 2;

/** The node on which each service is wanted. */
export type Placement = ReadonlyMap<Service, NodeName>;

export interface Steering {
  readonly constraints: readonly LocationConstraint[];
  /** The cluster once it has settled with these constraints. */
  readonly future: Forecast;
}

/** Returns the configuration with `constraints` in place of those of any drill. `now` is in milliseconds since 1970. */
export function withDrillConstraints(
  configuration: Configuration,
  constraints: readonly LocationConstraint[],
  now: number,
): Configuration {
  const until = new Date(now + DRILL_LIFETIME_MS).toISOString().replace(/\.\d+Z$/, "Z");
  const others = configuration.constraints.filter((each) => !isDrillConstraint(each));
  return { ...configuration, constraints: [...others, ...constraints.map((each) => ({ ...each, until }))] };
}

/** Returns the node that provides the service, or undefined if none does. */
export function holderOf(service: Service, view: ClusterView): NodeName | undefined {
  return locateService(service, view).nodes[0];
}

/**
 * Returns the constraints that come closest to the placement. A pin lets the service fail over as usual, so a ban is
 * added only where the pin ties with an infinite preference or stickiness.
 */
export function steer(state: ClusterState, view: ClusterView, placement: Placement, now: number): Steering {
  const simulate = (list: readonly LocationConstraint[]): Steering => {
    const constraints = [...new Map(list.map((each) => [each.id, each])).values()];
    const configuration = withDrillConstraints(state.revision.configuration, constraints, now);
    return { constraints, future: forecast(withConfiguration(state, configuration), [], now) };
  };
  const strays = ({ future }: Steering) =>
    [...placement.keys()].filter((service) => holderOf(service, future.view) !== placement.get(service));
  const pins = [...placement].flatMap(([service, node]) => constrain(view, service, node, INFINITY));
  let bans: { readonly service: Service; readonly node: NodeName }[] = [];
  const withBans = () =>
    simulate([...pins, ...bans.flatMap(({ service, node }) => constrain(view, service, node, -INFINITY))]);

  let steering = withBans();
  for (let count = 0; count < MAX_BANS && strays(steering).length > 0; count++) {
    for (const service of strays(steering)) {
      const node = holderOf(service, steering.future.view);
      if (node) bans.push({ service, node });
    }
    steering = withBans();
  }
  const hopeless = strays(steering);
  bans = bans.filter(({ service }) => !hopeless.includes(service));
  return hopeless.length > 0 ? withBans() : steering;
}

/**
 * Returns a way back for each resource that the step from `present` to `future` moves. `initial` is the cluster before
 * the drill. Resources that only follow a service get one too, or their stickiness would hold it on the standby.
 */
export function planWaysBack(initial: ClusterView, present: ClusterView, future: ClusterView): LocationConstraint[] {
  return future.settings.resources.flatMap(({ id }) => {
    const [home, ...others] = holdersOf(initial, id);
    const moves = holdersOf(present, id).join() !== holdersOf(future, id).join();
    return moves && home !== undefined && others.length === 0 ? wayBack(id, home) : [];
  });
}

/** Returns the cluster as it would settle if the drill's constraints expired now. Throws if the scheduler does. */
export function afterAbandonedDrill(state: ClusterState, now: number): ClusterView {
  const { revision } = state;
  const own = listDrillConstraints(revision.configuration.constraints);
  const configuration = withDrillConstraints(revision.configuration, own, now - DRILL_LIFETIME_MS - 1000);
  return forecast({ ...state, revision: { ...revision, configuration } }, [], now).view;
}

/** Returns the top-level resources that a drill constrains to place the service. */
export function placedResources(view: ClusterView, service: Service): ResourceId[] {
  return constrain(view, service, "", INFINITY).map(({ resource }) => resource);
}

/** Returns a constraint for each top-level resource of the service that runs, or is promoted, on only one node. */
function constrain({ settings }: ClusterView, { parts }: Service, node: NodeName, score: number): LocationConstraint[] {
  return parts.flatMap(({ id, mustBePromoted }) => {
    const part = settings.resourcesById.get(id);
    if (part?.kind !== "primitive" || (part.clone && !mustBePromoted && part.clone.cloneMax > 1)) return [];
    const top: ResourceId = (part.clone ?? part.group ?? part).id;
    return drillConstraint(top, node, score, undefined, mustBePromoted ? "Promoted" : undefined);
  });
}
