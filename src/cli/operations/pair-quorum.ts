/** Keeps a cluster able to fail over when it shrinks to two voters. */
import type { Configuration } from "../../core/cib/configuration.js";
import { nodeIdsByName } from "../../core/cib/membership/membership-config.js";
import { describeUnprotectedPair } from "../../core/cib/validation/fencing.js";
import { inputWithoutSecrets } from "../../core/client/scheduler-input.js";
import { quorumForSize } from "../../core/cluster/joining/admission.js";
import { applyMembershipEdits, type MembershipEdit } from "../../core/cluster/quorum/membership-edits.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { tryView } from "../../core/resources/scheduler/checked-view.js";
import { pairRemedies, protectionOf } from "../../core/resources/scheduler/protection.js";
import { needsFencing } from "../../core/resources/scheduler/resolve/settings.js";

export interface Shrinking {
  /** The given edits, followed by one that turns on `two_node` if the cluster needs it. */
  readonly edits: readonly MembershipEdit[];
  /** For the user, once the change has been made. */
  readonly note?: string;
}

/**
 * Returns the edits, with the quorum options of a pair added if two nodes remain. `two_node` is left off while a node
 * is absent, or if a resource would have no protection under it.
 */
export function withPairQuorum(state: ClusterState, edits: readonly MembershipEdit[]): Shrinking {
  const edited = applyMembershipEdits(state.membership, edits);
  const set = edited.kind === "edited" && quorumForSize(edited.config, state.revision.configuration);
  if (!set) return { edits };
  const nodes = Object.keys(edited.config.nodes);
  const statuses = Object.entries(state.status.nodes).filter(([node]) => nodes.includes(node));
  const { leases: _, ...input } = inputWithoutSecrets(state, Date.now());
  const status = { ...input.status, nodes: Object.fromEntries(statuses) };
  const view = tryView({ ...input, status, nodeIds: nodeIdsByName(edited.config), twoNode: true });
  const isProtected = view?.settings.primitives.every((resource) =>
    nodes.every((node) => protectionOf(view, resource, node).kind !== "nothing"),
  );
  if (isProtected && statuses.every(([, node]) => node.state === "member"))
    return {
      edits: [...edits, { kind: "quorum", set, remove: [] }],
      note: "enabled two_node: either node has quorum alone",
    };
  const precondition = isProtected ? "" : "add fence devices (or set two-node-mode=auto for leased addresses), and ";
  return {
    edits,
    note: `two nodes remain; to let one continue without the other, ${precondition}run: crm cluster quorum set two_node=true`,
  };
}

/** Tells a pair which of its addresses cannot start or fail over, and how to change that. Undefined if there are none. */
export function pairWarning(state: ClusterState, configuration: Configuration): string | undefined {
  if (!state.membership.quorum.twoNode) return undefined;
  const view = tryView({ ...inputWithoutSecrets(state, Date.now()), configuration });
  if (!view || view.settings.hasFenceDevice) return undefined;
  const waiting = view.settings.primitives.filter((each) => needsFencing(each) && pairRemedies(view, each));
  const [first] = waiting;
  return first && describeUnprotectedPair(waiting, `${pairRemedies(view, first)}`);
}
