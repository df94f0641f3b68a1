/**
 * The constraints that DRBD's handler `crm-fence-peer.sh` adds when a primary loses its peer. Such a ban keeps a node with
 * old data from being promoted, and only DRBD knows when it may end.
 */
import type { ResourceId } from "../../model/names.js";
import { allResources, type Configuration, type Constraint, type LocationRuleConstraint } from "../configuration.js";

type DrbdBan = LocationRuleConstraint & { readonly of: { readonly kind: "resource"; readonly id: ResourceId } };

export function isDrbdBan(constraint: Constraint | undefined): constraint is DrbdBan {
  const isByHandler = constraint?.kind === "location-rule" && constraint.id.startsWith("drbd-fence-by-handler-");
  return isByHandler && constraint.of.kind === "resource";
}

/** Returns an earlier configuration with the bans of the current one. Its own may now favour the node with old data. */
export function withCurrentDrbdBans(earlier: Configuration, current: Configuration): Configuration {
  const resources = allResources(earlier).map(({ id }) => id);
  const bans = current.constraints.filter(isDrbdBan).filter(({ of }) => resources.includes(of.id));
  return { ...earlier, constraints: [...earlier.constraints.filter((each) => !isDrbdBan(each)), ...bans] };
}
