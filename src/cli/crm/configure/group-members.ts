/** `crm configure modgroup`: adds, removes and reorders the members of a group. */

import { allResources, type Configuration, type Group, type Primitive } from "../../../core/cib/configuration.js";
import { mapResources } from "../../../core/cib/editing/map-resources.js";
import { at } from "../../../core/model/collections.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { requireResource } from "../../operations/object-names.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";

/** Changes the members of a group: `ID add RSC [after|before RSC]` or `ID remove RSC`. */
export async function modifyGroup(call: Invocation): Promise<number> {
  const state = await call.session.pendingChanges.state();
  return validateAndStage(call, state, modifiedGroup(state, call.args));
}

function modifiedGroup(state: ClusterState, args: readonly string[]): Configuration {
  const [id = "", action = "", word = "", position, neighbour, ...extraArgs] = args;
  const { configuration } = state.revision;
  const resources = allResources(configuration);
  const group = resources.find((each) => each.id === requireResource(state, id));
  if (group?.kind !== "group") throw usageError(`${id} is a ${group?.kind}, not a group`);
  const member = requireResource(state, word);
  const resource = resources.find((each) => each.id === member);
  if (action === "remove" && position === undefined) return withoutMember(configuration, group, member);
  const hasValidPosition =
    position === undefined || ((position === "after" || position === "before") && neighbour !== undefined);
  if (action !== "add" || !hasValidPosition || extraArgs.length > 0)
    throw usageError("expected: modgroup ID add RSC [after|before RSC], or modgroup ID remove RSC");
  if (resource?.kind !== "primitive")
    throw usageError(`${member} is a ${resource?.kind}; a group can contain only primitives`);
  if (!configuration.resources.includes(resource) && !group.members.includes(resource))
    throw usageError(`${member} belongs to another group or clone; remove it from there first`);
  if (neighbour === member)
    throw usageError(`cannot place ${member} ${position} itself; name another member of ${group.id}`);
  const members = group.members.filter((each) => each !== resource);
  const memberPosition =
    neighbour === undefined ? members.length : memberIndex(group, members, neighbour) + (position === "after" ? 1 : 0);
  const withoutResource = { ...configuration, resources: configuration.resources.filter((each) => each !== resource) };
  return withMembers(withoutResource, id, members.toSpliced(memberPosition, 0, resource));
}

function memberIndex(group: Group, members: readonly Primitive[], neighbour: string): number {
  const ids = members.map(({ id }) => id);
  if (ids.includes(neighbour)) return ids.indexOf(neighbour);
  throw noSuchObject(`${neighbour} is not in ${group.id}${suggestName(neighbour, ids)}`);
}

/** Returns the configuration with a member of the group turned into a top-level resource. */
function withoutMember(configuration: Configuration, group: Group, id: string): Configuration {
  const memberPosition = memberIndex(group, group.members, id);
  if (group.members.length === 1)
    throw usageError(
      `${id} is the only member of ${group.id}; run \`crm configure delete ${shellQuote(group.id)}\` instead`,
    );
  const remaining = withMembers(configuration, group.id, group.members.toSpliced(memberPosition, 1));
  return { ...remaining, resources: [...remaining.resources, at(group.members, memberPosition)] };
}

function withMembers(configuration: Configuration, id: string, members: readonly Primitive[]): Configuration {
  return mapResources(configuration, (each) => (each.id === id && each.kind === "group" ? { ...each, members } : each));
}
