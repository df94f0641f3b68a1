/** Judges a rollout whose first reload is on a node that has clients. */

import { findFile, NO_FILES } from "../cib/files/managed-files.js";
import { withoutOperatingState } from "../cib/operating-state.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ClusterState, RequestOf } from "../protocol/client-api.js";
import { compile } from "../scheduler/compile/compile.js";
import { type ClusterView, currentView } from "../scheduler/current.js";
import type { ObservedNode } from "../scheduler/observe/observation.js";
import { allowedByNode } from "../standbys/plan.js";

/**
 * Returns a clause for each node that would run a cloned server, but for a passing state such as standby mode, an outage
 * or a ban by `crm resource ban`. `running` are the nodes that run the server.
 */
export function describeMissingStandbys(view: ClusterView, server: ResourceId, running: readonly NodeName[]): string[] {
  const { input, settings, observation } = currentView({
    ...view.input,
    configuration: withoutOperatingState(view.input.configuration),
  });
  const primitive = settings.resourcesById.get(server);
  if (primitive?.kind !== "primitive" || running.length >= (primitive.clone?.cloneMax ?? 1)) return [];
  return [...allowedByNode(compile(input, settings, observation))]
    .filter(([node, allowed]) => allowed.has(primitive) && !running.includes(node))
    .flatMap(([name]) => view.observation.nodes.filter((node) => node.name === name))
    .map((node) => describeAbsence(node, server));
}

function describeAbsence({ name, presence, standby }: ObservedNode, server: ResourceId): string {
  if (presence !== "online") return `${name} is offline`;
  return standby ? `${name} is in standby` : `${server} does not run on ${name}`;
}

/**
 * Returns whether the rollout can wait for a standby. A rollback or a restore is a repair, and a renewal has a deadline.
 * A renewal consists of certificates and their keys, which are secret files.
 */
export function canWait({ revision }: ClusterState, { files }: RequestOf<"roll-out-files">): boolean {
  const edits = files.filter(({ data }) => data !== undefined);
  const others = edits.filter(({ data }) => data?.expires === undefined);
  if (others.length === edits.length) return edits.length > 0;
  return others.some(
    ({ path, settings }) => !(settings ?? findFile((revision.files ?? NO_FILES).current, path))?.secret,
  );
}
