/** Predicts which services a rollout or a reload touches. The scheduler sees neither. */

import { DRAIN_DEADLINE_ATTRIBUTE, HELD_CONNECTIONS_ATTRIBUTE } from "../addresses/handover/settings.js";
import { stopLimitOf } from "../addresses/handover/stop-limit.js";
import { traitsOf } from "../cib/agent-traits.js";
import { findReloadTarget } from "../cib/files/file-changes.js";
import { fileState } from "../cib/files/file-status.js";
import { findFile, listPaths, NO_FILES } from "../cib/files/managed-files.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { memberNames } from "../cluster/membership/view.js";
import { planCanary } from "../health/canary/plan.js";
import { assessServices } from "../health/forecast/assessment.js";
import { at } from "../model/collections.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { shellLine } from "../model/shell.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type ClusterView, currentView } from "../resources/scheduler/current.js";
import { standbysFirst } from "../resources/scheduler/reload-order.js";
import type { Service } from "../resources/scheduler/services.js";
import type { Change } from "./change.js";
import type { Impact } from "./consequence.js";
import { canWait, describeBrokenStandbys, describeMissingStandbys } from "./missing-standbys.js";

/**
 * Returns one consequence for each service that has a running server to reload, one for each whose new files no standby
 * can test, and one for each drain that the reload shortens. `now` is in milliseconds since 1970.
 */
export function predictReloads(state: ClusterState, change: Change, now: number): Impact {
  const resources = reloadedResources(state, change);
  if (resources.length === 0) return [];
  const input = inputWithSecrets(state, now);
  const members = change.kind === "reload" && change.node ? [change.node] : memberNames(state.view);
  const nodesRunning = (ids: readonly ResourceId[]) =>
    standbysFirst(input, ids, members).flatMap(({ node, isActive }) => (isActive ? node : []));
  const nodes = nodesRunning(resources);
  if (nodes.length === 0) return [];
  const hasCanary = change.kind === "roll-out-files" && !change.skipsCanary;
  const view = currentView(input);
  const services = assessServices(state, view, { maxSize: 0 }).filter(({ parts }) =>
    parts.some(({ id }) => resources.includes(id)),
  );
  const runningOn = new Map(resources.map((id) => [id, nodesRunning([id])]));
  // A node that holds any of the services is no standby.
  const isHolder = (node: NodeName) => services.some((each) => each.nodes.includes(node));
  const loads = services.flatMap((service): Impact => {
    const servers = [...runningOn].filter(([id]) => service.parts.some((part) => part.id === id));
    const firstNodes = servers.flatMap(([, running]) => nodes.find((node) => running.includes(node)) ?? []);
    const holder = firstNodes.find(isHolder);
    const first = holder ?? firstNodes[0] ?? at(nodes, 0);
    const isTested = hasCanary && planCanary({ ...input, services: [service] }, first, resources);
    const standbys = servers.flatMap(([, running]) => running.filter((node) => !isHolder(node)));
    const lacks = isTested ? describeBrokenStandbys(view, service, standbys) : [];
    const exposed = holder ?? (lacks.length > 0 ? service.nodes[0] : undefined);
    const canary = isTested ? (exposed ? "holder" : "standby") : "none";
    const load = { kind: "load-files", resource: service.id, nodes, canary, severity: "harmless" } as const;
    // A service that is down has no clients to lose, and the files may be its repair.
    if (change.kind !== "roll-out-files" || !exposed || service.state === "down") return [load];
    const absences = servers.flatMap(([id, running]) => describeMissingStandbys(view, id, running));
    const causes = [...new Set([...lacks, ...absences])];
    const severity = causes.length > 0 && hasCanary && canWait(state, change) ? "harmful" : "expected";
    return [load, { kind: "no-standby", resource: service.id, node: exposed, causes, severity }];
  });
  const drains = services.flatMap((service) =>
    nodes.flatMap((node) => shortenedDrains(view, service, resources, node)),
  );
  return [...loads, ...drains];
}

/** Returns the node's drains of this service that would last longer than the old workers of a `reloaded` proxy. */
function shortenedDrains(
  { input, settings }: ClusterView,
  { parts }: Service,
  reloaded: readonly ResourceId[],
  node: NodeName,
): Impact {
  const attributes = input.status.nodes[node]?.attributes ?? {};
  const ids = parts.map(({ id }) => id);
  const proxies = settings.primitives.filter(({ id }) => reloaded.includes(id) && ids.includes(id));
  return proxies.flatMap(({ id: proxy, agent }) => {
    const { stopLimitDirective: directive, limitsOldWorkers } = traitsOf(agent);
    const limitMs = stopLimitOf(attributes, proxy);
    if (!directive || !limitsOldWorkers || limitMs === undefined) return [];
    const stopLimit = { owner: proxy, directive, limitMs };
    return ids
      .filter((id) => Number(attributes[HELD_CONNECTIONS_ATTRIBUTE + id]) > 0)
      .filter((id) => 1000 * Number(attributes[DRAIN_DEADLINE_ATTRIBUTE + id]) > input.now + limitMs)
      .map((resource) => ({ kind: "shorten-drain", resource, node, stopLimit, severity: "harmful" }) as const);
  });
}

/** Returns the primitives that the change reloads, each once. */
export function reloadedResources({ revision: { configuration, files } }: ClusterState, change: Change): ResourceId[] {
  const updates = change.kind === "roll-out-files" ? change.files : [];
  const registered = updates.flatMap(
    ({ path, settings }) => (settings ?? findFile(files?.current ?? [], path))?.resources ?? [],
  );
  const named = new Set(change.kind === "reload" ? [change.resource] : registered);
  const targets = [...named].map((id) => findReloadTarget(configuration, id));
  return [...new Set(targets.filter((target) => typeof target === "string"))];
}

/** Returns a warning for each node on which the change starts a resource whose managed files have been edited there. */
export function describeEditsAtStart(
  { revision: { files = NO_FILES }, status }: ClusterState,
  impact: Impact,
): string[] {
  return impact.flatMap((start) => {
    if (start.kind !== "start" && start.kind !== "restart") return [];
    const own = files.current.filter(({ resources }) => resources.includes(start.resource));
    return start.nodes.flatMap((node) => {
      const paths = own.flatMap((file) => (fileState(files, file, status, node).state === "drifted" ? file.path : []));
      if (paths.length === 0) return [];
      const remedy = `to discard it, run: crm file restore ${shellLine(paths)}`;
      return `${start.resource} will start on ${node} with an edit of ${listPaths(paths)} that no rollout has tested; ${remedy}`;
    });
  });
}
