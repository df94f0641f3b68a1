/** `crm configure modgroup`: adds, removes and reorders the members of a group. */
import { allResources, type Configuration, type Group, type Primitive } from "../../../core/cib/configuration.js";
import { mapResources } from "../../../core/cib/editing/map-resources.js";
import { nearestName } from "../../../core/model/nearest-name.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { requireResource } from "../../operations/object-names.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";

/** `ID add RSC [after|before RSC]`, `ID remove RSC` */
export async function modifyGroup(call: Invocation): Promise<number> {
  const state = await call.session.pendingChanges.state();
  return validateAndStage(call, state, modifiedGroup(state, call.args));
}

function modifiedGroup(state: ClusterState, args: readonly string[]): Configuration {
  const [id = "", action = "", member = "", where, neighbour, ...surplus] = args;
  const { configuration } = state.revision;
  const all = allResources(configuration);
  const group = all.find((each) => each.id === requireResource(state, id));
  if (group?.kind !== "group") throw usageError(`${id} is a ${group?.kind}, not a group`);
  const resource = all.find((each) => each.id === requireResource(state, member));
  if (action === "remove" && where === undefined) return withoutMember(configuration, group, member);
  const hasValidPosition =
    where === undefined || ((where === "after" || where === "before") && neighbour !== undefined);
  if (action !== "add" || !hasValidPosition || surplus.length > 0)
    throw usageError("expected: modgroup ID add RSC [after|before RSC], or modgroup ID remove RSC");
  if (resource?.kind !== "primitive")
    throw usageError(`${member} is a ${resource?.kind}; a group can contain only primitives`);
  if (!configuration.resources.includes(resource) && !group.members.includes(resource))
    throw usageError(`${member} belongs to another group or clone; remove it from there first`);
  const members = group.members.filter((each) => each !== resource);
  const at =
    neighbour === undefined ? members.length : memberIndex(group, members, neighbour) + (where === "after" ? 1 : 0);
  const rest = { ...configuration, resources: configuration.resources.filter((each) => each !== resource) };
  return withMembers(rest, id, [...members.slice(0, at), resource, ...members.slice(at)]);
}

function memberIndex(group: Group, members: readonly Primitive[], neighbour: string): number {
  const at = members.findIndex(({ id }) => id === neighbour);
  if (at >= 0) return at;
  const nearest = nearestName(
    neighbour,
    members.map(({ id }) => id),
  );
  throw noSuchObject(
    `${neighbour} is not in ${group.id}${nearest === undefined ? "" : ` (did you mean "${nearest}"?)`}`,
  );
}

/** The removed member becomes a top-level resource. */
function withoutMember(configuration: Configuration, group: Group, id: string): Configuration {
  const at = memberIndex(group, group.members, id);
  if (group.members.length === 1)
    throw usageError(`${id} is the only member of ${group.id}; run \`crm configure delete ${group.id}\` instead`);
  const remaining = withMembers(
    configuration,
    group.id,
    group.members.filter((_, index) => index !== at),
  );
  return { ...remaining, resources: [...remaining.resources, ...group.members.slice(at, at + 1)] };
}

function withMembers(configuration: Configuration, id: string, members: readonly Primitive[]): Configuration {
  return mapResources(configuration, (each) => (each.id === id && each.kind === "group" ? { ...each, members } : each));
}
