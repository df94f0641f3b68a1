/**
 * How the layout changes when a machine with a valid join token asks to become a node. A node that is already in the
 * layout with the same addresses needs no change. The same name with other addresses is refused.
 */

import type { Values } from "../cib/configuration.js";
import type { MembershipConfig } from "../cib/membership-config.js";
import type { NodeName } from "../model/names.js";
import type { RefusalCode } from "../model/refusal.js";
import type { MembershipEdit } from "../quorum/membership-edits.js";

export interface Guest {
  readonly node: NodeName;
  /** One a link. */
  readonly addresses: readonly string[];
}

export type Admission =
  | { readonly kind: "known" }
  | { readonly kind: "new"; readonly edits: readonly MembershipEdit[] }
  | { readonly kind: "refused"; readonly code: RefusalCode; readonly message: string };

export function admit(layout: MembershipConfig, { node, addresses }: Guest): Admission {
  const known = Object.hasOwn(layout.nodes, node) ? layout.nodes[node] : undefined;
  if (!known) return { kind: "new", edits: [...endOfTwo(layout), { kind: "add-node", node, addresses }] };
  if (known.addresses.join() === addresses.join()) return { kind: "known" };
  const message = `${node} is a node of this cluster already, at ${known.addresses.join(", ")}: give this machine another host name, or take that node out with: crm cluster remove ${node}`;
  return { kind: "refused", code: "already-so", message };
}

/** With two_node goes what came with it: three nodes need not wait for all of them after a power cut. */
function endOfTwo({ quorum }: MembershipConfig): readonly MembershipEdit[] {
  return quorum.twoNode ? [{ kind: "quorum", set: { two_node: "false", wait_for_all: "false" }, remove: [] }] : [];
}

/**
 * What the quorum of a cluster that has just grown lacks. Asked when the new node has joined, and not before: a first node that
 * waits for a second one that never came would not start alone again.
 */
export function quorumForSize({ nodes, quorum }: MembershipConfig): Values | undefined {
  const two = Object.keys(nodes).length === 2;
  return two && !quorum.twoNode && !quorum.witness && !quorum.autoTieBreaker ? { two_node: "true" } : undefined;
}
