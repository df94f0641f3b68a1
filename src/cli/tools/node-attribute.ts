/** Reads and changes node attributes: transient (lifetime `reboot`) or permanent (`forever`). */

import { getOwn } from "../../core/model/records.js";
import type { ClusterState, Request } from "../../core/protocol/client-api.js";
import { usageError } from "../common/command-error.js";
import { currentValues } from "../operations/current-values.js";
import { requireNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";

export type Lifetime = "reboot" | "forever";

export function readLifetime(text: string): Lifetime {
  if (text === "reboot" || text === "forever") return text;
  throw usageError(`invalid lifetime '${text}': use reboot or forever`);
}

/** Returns undefined if the attribute is not set. Throws CommandError if the node is unknown. */
export function readAttribute(state: ClusterState, node: string, name: string, lifetime: Lifetime): string | undefined {
  const { revision, status } = state;
  requireNode(state, node);
  if (lifetime === "reboot") return getOwn(status.nodes[node]?.attributes, name);
  return getOwn(currentValues(revision.configuration.nodes[node]?.attributes), name);
}

/** Sets a node attribute, or deletes it if `value` is undefined. */
export async function changeAttribute(
  session: Session,
  node: string,
  name: string,
  lifetime: Lifetime,
  value: string | undefined,
): Promise<void> {
  const change = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
  const request: Request =
    lifetime === "reboot"
      ? { kind: "set-status-attributes", node, ...change }
      : { kind: "edit", edit: { kind: "node-attribute", node, ...change }, comment: `attribute ${name} of ${node}` };
  await session.request(request);
}
