/** Reads from a forecast which services start, stop, restart or move. */

import { DEFAULT_DRAIN_TIMEOUT_MS } from "../addresses/handover/settings.js";
import { stopLimitOf } from "../addresses/handover/stop-limit.js";
import { isAddressAgent, isHelperAgent, isRoutedAddress, traitsOf, waitsForDrain } from "../cib/agent-traits.js";
import { standbyDrainMs } from "../cib/standby.js";
import { type Forecast, type Location, locations, NOWHERE } from "../health/forecast/forecast.js";
import { at } from "../model/collections.js";
import { parseDuration } from "../model/duration.js";
import { type NodeName, primitiveId, type ResourceId, sortedNames } from "../model/names.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import { summarize } from "../resources/scheduler/explain/summary.js";
import type { ResourceAction } from "../resources/scheduler/graph.js";
import { protectionOf } from "../resources/scheduler/protection.js";
import { directDependencies } from "../resources/scheduler/readiness-plan.js";
import { isHelper } from "../resources/scheduler/services.js";
import type { Consequence, ServiceChange, SessionOutcome } from "./consequence.js";

const LEASE_ENDS =
  "a leased address ends with its daemon, even if it is not managed; move it first, or use `crm cluster restart`";

/** Returns the fate of each primitive, from `current` to the end of the forecast. */
export function serviceChanges(current: ClusterView, future: Forecast): Consequence[] {
  const before = locations(current);
  const after = locations(future.view);
  const operations = Map.groupBy(
    future.actions.filter((action) => action.kind === "resource"),
    ({ resource }) => primitiveId(resource),
  );
  const fenced = future.actions.flatMap((action) =>
    action.kind === "fence" && action.action !== "on" ? action.node : [],
  );
  return [
    ...[...new Set(fenced)].map((node) => ({ kind: "fence", node }) as const),
    ...[...new Set([...before.keys(), ...after.keys()])].flatMap((id) => {
      const from = before.get(id) ?? NOWHERE;
      const own = operations.get(id) ?? [];
      const abandoned = from.active.filter(
        (node) => future.state.status.nodes[node]?.state === "left" && !nodesOf(own, "stop").includes(node),
      );
      const settings = current.settings.resourcesById.get(id);
      // A deleted check needs no successor. If a service depends on it, that service has a consequence of its own.
      if (settings?.kind === "primitive" && isHelper(settings) && !future.view.settings.resourcesById.has(id))
        return [];
      const isLeased = (node: NodeName) =>
        settings?.kind === "primitive" && protectionOf(current, settings, node).kind === "lease";
      if (abandoned.length > 0 && !abandoned.some(isLeased))
        return abandoned.map((node) => ({ kind: "abandon", resource: id, node }) as const);
      const changes = primitiveChanges(id, from, after.get(id) ?? NOWHERE, own, () =>
        predictSessions(id, from.serving, operations, future),
      );
      return changes.flatMap((each): Consequence | Consequence[] => {
        // The new parameters may also let a proxy start on further nodes.
        const spreads = each.kind === "move" && each.from.every((node) => each.to.includes(node));
        if (spreads && each.from.length > 1 && restartsInTurn(id, future))
          return [
            { kind: "restart", resource: id, nodes: each.from, isRolling: true },
            { kind: "start", resource: id, nodes: each.to.filter((node) => !each.from.includes(node)) },
          ];
        if (each.kind === "restart" && each.nodes.length > 1 && restartsInTurn(id, future))
          return { ...each, isRolling: true };
        return each.kind === "stop" && abandoned.length > 0 ? { ...each, reason: LEASE_ENDS, endsLease: true } : each;
      });
    }),
  ];
}

/** Returns whether the primitive is a cloned proxy, and no transition stops more than one of its instances. */
function restartsInTurn(id: ResourceId, { runs }: Forecast): boolean {
  const stops = runs.map(({ graph }) =>
    graph.actions
      .filter((each) => each.kind === "resource")
      .filter((each) => each.operation === "stop" && primitiveId(each.resource) === id),
  );
  return stops.every((each) => each.length <= 1 && each.every(({ agent }) => traitsOf(agent).role === "proxy"));
}

/** Returns the deleted resources that keep running only because of maintenance. */
export function deferredStops({ settings, observation: { instances, nodes } }: ClusterView) {
  return instances.flatMap(({ resource, active }) => {
    if (!resource.orphan || !settings.options["stop-orphan-resources"]) return [];
    const hosts = active.map(({ node }) => at(nodes, node)).filter((node) => resource.maintenance || node.maintenance);
    const names = hosts.map(({ name }) => name);
    if (names.length === 0) return [];
    const deletesService = !isHelper(resource);
    return { kind: "deferred-stop", resource: primitiveId(resource.id), nodes: names, deletesService } as const;
  });
}

/** Returns the primitives that run where the cluster leaves them alone, because of maintenance or `is-managed=false`. */
export function unmanagedPrimitives({ observation: { instances, nodes } }: ClusterView): ResourceId[] {
  return instances
    .filter(({ resource, active }) => active.some(({ node }) => !resource.managed || at(nodes, node).maintenance))
    .map(({ resource }) => primitiveId(resource.id));
}

function nodesOf(operations: readonly ResourceAction[], ...names: readonly string[]): NodeName[] {
  return sortedNames(new Set(operations.flatMap(({ operation, node }) => (names.includes(operation) ? node : []))));
}

function primitiveChanges(
  resource: ResourceId,
  from: Location,
  to: Location,
  operations: readonly ResourceAction[],
  sessions: () => SessionOutcome,
): Consequence[] {
  const on = (kind: ServiceChange, nodes: readonly NodeName[]) => (nodes.length > 0 ? [{ kind, resource, nodes }] : []);
  const without = (nodes: readonly NodeName[], others: readonly NodeName[]) =>
    nodes.filter((node) => !others.includes(node));
  if (to.active.length === 0) return on("stop", from.active);
  const instanceChanges = [
    ...on("start", without(to.active, from.active)),
    ...on("stop-instances", without(from.active, to.active)),
    ...on("reload", nodesOf(operations, "reload", "reload-agent")),
  ];
  if (from.serving.length === 0) return [...instanceChanges, ...on("promote", nodesOf(operations, "promote"))];
  if (to.serving.length === 0) return on("demote", from.serving);
  const undisturbed = without(from.serving, nodesOf(operations, "stop", "demote", "migrate_to"));
  if (undisturbed.some((node) => to.serving.includes(node))) return instanceChanges;
  // An address may leave for the restart of its proxy, and come back.
  if (without(to.serving, from.serving).length === 0)
    return sessions().keepsSessions ? instanceChanges : on("restart", from.serving);
  return [{ kind: "move", resource, from: from.serving, to: to.serving, ...sessions() }];
}

/**
 * Returns what happens to the sessions of a resource that moves. Sessions survive a live migration. For an address, the
 * source must also drain them (docs/internals/handover.md), which a server prevents if it stops there at once. A
 * helper, such as a check, has no sessions.
 */
function predictSessions(
  id: ResourceId,
  sources: readonly NodeName[],
  operations: ReadonlyMap<ResourceId, readonly ResourceAction[]>,
  { runs, failures }: Forecast,
): SessionOutcome {
  const own = operations.get(id) ?? [];
  const migration = own.find(({ operation }) => operation === "migrate_to");
  if (!migration || nodesOf(own, "start").length > 0 || failures.some(({ resource }) => resource === id))
    return { keepsSessions: false };
  if (!isAddressAgent(migration.agent)) return { keepsSessions: true };
  const drainMs = parseDuration(migration.params.drain_timeout ?? "") ?? DEFAULT_DRAIN_TIMEOUT_MS;
  const standbyMs = standbyDrainMs(at(runs, 0).settings.nodesByName.get(migration.node)?.attributes ?? {});
  if (isRoutedAddress(migration.agent) || drainMs === 0 || standbyMs === 0) return { keepsSessions: false };
  const related = [...directDependencies(at(runs, 0).model)].flatMap(([dependent, primaries]) => {
    if (dependent.id === id) return primaries;
    return primaries.includes(id) ? dependent.id : [];
  });
  const stops = related
    .flatMap((other) => operations.get(other) ?? [])
    .filter(({ operation, node }) => operation === "stop" && sources.includes(node));
  if (!stops.every(({ agent }) => isAddressAgent(agent) || isHelperAgent(agent) || waitsForDrain(agent)))
    return { keepsSessions: false };
  const { nodes } = at(runs, 0).input.status;
  const proxyLimits = stops.flatMap(({ resource, agent, node }) => {
    const proxy = primitiveId(resource);
    const directive = traitsOf(agent).stopLimitDirective;
    const limitMs = stopLimitOf(nodes[node]?.attributes ?? {}, proxy);
    return directive && limitMs !== undefined ? { owner: proxy, directive, limitMs } : [];
  });
  const standbyLimit = { owner: migration.node, directive: "--drain", limitMs: standbyMs };
  const stopLimit = proxyLimits.reduce((least, each) => (each.limitMs < least.limitMs ? each : least), standbyLimit);
  return { keepsSessions: true, ...(stopLimit.limitMs < drainMs && { stopLimit }) };
}

/** Adds the scheduler's first reason to each stop and demotion, and marks those of resources that this change deletes. */
export function withReasons(
  consequences: readonly Consequence[],
  current: ClusterView,
  { runs, view, failures }: Forecast,
): Consequence[] {
  const isOutage = ({ kind }: Consequence) => kind === "stop" || kind === "demote";
  const lines = consequences.some(isOutage) ? runs.flatMap(summarize) : [];
  const reasons = new Map(
    lines.map(({ change, subject, because }) => [`${change} ${primitiveId(subject)}`, because[0]]),
  );
  return consequences.map((each) => {
    if (each.kind !== "stop" && each.kind !== "demote") return each;
    const { kind, resource: id } = each;
    if (!view.settings.resourcesById.has(id))
      return {
        ...each,
        reason: each.reason ?? "deleted from the configuration",
        ...(current.settings.resourcesById.has(id) && { deletesService: true }),
        ...(releasesUnit(id, current, view) && { releasesUnit: true }),
      };
    // The scheduler would quote a failed start that is only simulated.
    const failure = failures.find(({ resource }) => resource === id);
    const failed = failure?.kind === "readiness" ? `${failure.node} is not ready` : "its check fails";
    const cause = failure ? failed : reasons.get(`${kind} ${id}`);
    return { ...each, reason: each.reason ?? cause };
  });
}

/** Returns whether a deleted resource leaves an adopted unit running. A new proxy ends that (executor/deleted-proxies.ts). */
function releasesUnit(id: ResourceId, { settings: before }: ClusterView, { settings: after }: ClusterView): boolean {
  const deleted = before.resourcesById.get(id);
  if (deleted?.kind !== "primitive" || !traitsOf(deleted.agent).adoptsUnit) return false;
  const added = [...after.resourcesById.values()].filter((each) => !before.resourcesById.has(each.id));
  return !added.some((each) => each.kind === "primitive" && traitsOf(each.agent).role === "proxy");
}
