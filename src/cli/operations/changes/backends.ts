/** Finds the backends of HAProxy whose last usable server a change takes out of service. */
import { haproxyResources, serverStatesOf } from "../../../core/cib/server-states.js";
import type { Impact } from "../../../core/impact/consequence.js";
import { groupBy } from "../../../core/model/collections.js";
import { type NodeName, sortedNames } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { type BackendServer, backendServers } from "../../../status/backends.js";
import { buildStatusModel } from "../../../status/model.js";

export function emptiedBackends(before: ClusterState, after: ClusterState): Impact {
  if (overridesText(before) === overridesText(after)) return [];
  const remaining = serversByBackend(after);
  return [...serversByBackend(before)].flatMap(([key, servers]) => {
    const [{ resource, backend }] = servers as [BackendServer];
    const served = remaining.get(key)?.flatMap(usableOn);
    const nodes = sortedNames(new Set(servers.flatMap(usableOn))).filter((node) => served && !served.includes(node));
    return nodes.length > 0
      ? ({ kind: "empty-backend", resource, backend, nodes, severity: "dangerous" } as const)
      : [];
  });
}

function overridesText({ revision: { configuration } }: ClusterState): string {
  return haproxyResources(configuration)
    .map((resource) => serverStatesOf(resource, configuration) ?? "")
    .join("\n");
}

function serversByBackend(state: ClusterState): Map<string, BackendServer[]> {
  return groupBy(
    backendServers(buildStatusModel(state, Date.now())),
    ({ resource, backend }) => `${resource} ${backend}`,
  );
}

/** A server counts only once the node has enabled it, and no longer once its drain is configured. */
function usableOn({ override, reports }: BackendServer): NodeName[] {
  if (override.state !== undefined) return [];
  return reports.flatMap(({ node, state, health, weight }) =>
    state === "ready" && health !== "down" && (override.weight ?? weight) > 0 ? node : [],
  );
}
