/** Predicts which services a rollout or a reload touches. The scheduler sees neither. */
import { planCanary } from "../canary/plan.js";
import { findReloadTarget } from "../cib/files/file-changes.js";
import { findFile } from "../cib/files/managed-files.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { memberNames } from "../membership/view.js";
import type { ResourceId } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import { currentView } from "../scheduler/current.js";
import { standbysFirst } from "../scheduler/reload-order.js";
import { assessServices } from "../services/assessment.js";
import type { Change } from "./change.js";
import type { Impact } from "./consequence.js";

/** Returns one consequence for each service that has a running server to reload. `now` is in milliseconds since 1970. */
export function predictReloads(state: ClusterState, change: Change, now: number): Impact {
  const resources = reloadedResources(state, change);
  if (resources.length === 0) return [];
  const input = inputWithSecrets(state, now);
  const members = change.kind === "reload" && change.node ? [change.node] : memberNames(state.view);
  const nodes = standbysFirst(input, resources, members).flatMap(({ node, isActive }) => (isActive ? node : []));
  const [first] = nodes;
  if (!first) return [];
  const hasCanary = change.kind === "roll-out-files" && !change.skipsCanary;
  const services = assessServices(state, currentView(input), { maxSize: 0 }).filter(({ parts }) =>
    parts.some(({ id }) => resources.includes(id)),
  );
  // A node that holds any of the services is no standby.
  const place = services.some((service) => service.nodes.includes(first)) ? "holder" : "standby";
  return services.map((service) => {
    const isTested = hasCanary && planCanary({ ...input, services: [service] }, first, resources);
    return {
      kind: "load-files",
      resource: service.id,
      nodes,
      canary: isTested ? place : "none",
      severity: "harmless",
    };
  });
}

/** Returns the primitives that the change reloads. */
export function reloadedResources({ revision: { configuration, files } }: ClusterState, change: Change): ResourceId[] {
  const updates = change.kind === "roll-out-files" ? change.files : [];
  const registered = updates.flatMap(
    ({ path, settings }) => (settings ?? findFile(files?.current ?? [], path))?.resources ?? [],
  );
  return (change.kind === "reload" ? [change.resource] : registered)
    .map((id) => findReloadTarget(configuration, id))
    .filter((target) => typeof target === "string");
}
