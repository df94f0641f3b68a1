/** The warning of `crm cluster stop`. */
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { instanceViews } from "../../../core/scheduler/current.js";
import { buildStatusModel } from "../../../status/model.js";

/** Names the resources that would keep running on this node without the cluster's knowledge. Undefined if none would. */
export function describeUnmanagedResources(state: ClusterState): string | undefined {
  const ids = buildStatusModel(state, Date.now())
    .view.resources.flatMap(instanceViews)
    .filter(({ agent, managed, blocked }) => agent.class !== "stonith" && !managed && !blocked)
    .filter(({ on }) => on.some(({ node }) => node === state.self))
    .map(({ id }) => id);
  if (ids.length === 0) return undefined;
  return (
    `unmanaged resources keep running on ${state.self}: ${ids.join(", ")}. Start this node again, or stop them by hand, ` +
    "before they are managed again; otherwise another node starts them too"
  );
}
