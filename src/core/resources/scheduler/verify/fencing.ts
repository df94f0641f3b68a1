/**
 * Checks that only unclean nodes are fenced, and that starts and promotions wait for what their resource `requires`
 * (Pacemaker Explained, "Resource Meta-Attributes").
 */
import { isDown } from "../../../cib/status.js";
import type { ObservedNode } from "../observe/observation.js";
import { needsFencing } from "../resolve/settings.js";
import {
  activations,
  isPresumedStopped,
  type Replay,
  type RoleChange,
  type Timeline,
  unsafeAction,
  type Violation,
} from "./replay.js";

export function* checkFencing(replay: Replay): Iterable<Violation> {
  const { nodes } = replay.model.observation;
  for (const { index, unclean } of nodes) {
    const action = replay.fencing[index];
    if (action && !unclean) yield unsafeAction(action, "targets a node that is not unclean");
  }
  const lost = nodes.filter(({ unclean, presence }) => presence === "awaited" || (unclean && presence === "offline"));
  for (const timeline of replay.changing) {
    for (const change of activations(timeline)) {
      const problem = unmetRequirement(replay, timeline, change, lost);
      if (problem) yield unsafeAction(change.action, problem);
    }
  }
}

/**
 * Returns the offline nodes that are not known to be down. It reads the input, because such a node need not be unclean.
 */
function possibleLeaseHolders({ input, observation }: Replay["model"]): ObservedNode[] {
  return observation.nodes.filter((node) => node.presence === "offline" && !isDown(input.status.nodes[node.name]));
}

function unmetRequirement(
  { model, precedence, fencing, unfencing }: Replay,
  { instance }: Timeline,
  { action, node, effect }: RoleChange,
  lost: readonly ObservedNode[],
): string | undefined {
  const { input, settings, observation } = model;
  const { requires } = instance.resource;
  const needsUnfencing = effect === "start" && requires === "unfencing" && observation.nodes[node]?.unfence;
  if (needsUnfencing && !precedence.precedes(unfencing[node], action)) return "does not wait for unfencing";
  if (needsFencing(instance.resource) && !settings.hasFenceDevice) return "needs a fence device";
  if (requires === "nothing" || instance.resource.isFenceDevice) return undefined;
  // This partition may restart or move what it already runs, unless that may have migrated away.
  const owned = (observation.instancesOf.get(instance.resource.id) ?? [])
    .flatMap(({ active }) => active)
    .filter((activity) => observation.nodes[activity.node]?.presence === "online");
  if (owned.some(({ failure }) => failure?.record.operation !== "migrate_to")) return undefined;
  if (owned.length === 0 && !input.quorate && settings.options["no-quorum-policy"] !== "ignore") return "needs quorum";
  if (instance.kind === "anonymous" && effect === "start") return undefined;
  const mayRunThere = ({ index }: ObservedNode) =>
    !model.instances[instance.index]?.undiscovered.has(index) && !precedence.precedes(fencing[index], action);
  const holder = requires === "lease" && input.leases === "running" && possibleLeaseHolders(model).find(mayRunThere);
  if (holder) return `can run before the lease of ${holder.name} has expired`;
  const unfenced = lost.find((other) => !isPresumedStopped(model, instance, other) && mayRunThere(other));
  return unfenced && `can run before ${unfenced.name} is fenced`;
}
