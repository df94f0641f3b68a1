/** Looks up a resource in this node's revisions. Rules are not evaluated. */

import { type Configuration, type Primitive, primitivesOf, type Values } from "../../cib/configuration.js";
import { definedNames, primitiveValues } from "../../cib/options/attribute-sets.js";
import { OPERATION_ATTRIBUTES } from "../../cib/options/operation-attributes.js";
import type { Revision } from "../../cib/revisions/revision.js";
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import { computeDigest } from "../../resources/scheduler/resolve/digest.js";
import type { NodeState } from "./state.js";

/** A transition is aborted by the next change, so its operations stem from one of the last revisions. */
const RECENT_REVISIONS = 3;

const primitivesById = memoize(
  (configuration: Configuration) =>
    new Map(configuration.resources.flatMap(primitivesOf).map((primitive) => [primitive.id, primitive])),
);

export function findPrimitive(revision: Revision, resource: ResourceId): Primitive | undefined {
  return primitivesById(revision.configuration).get(primitiveId(resource));
}

/** Returns the parameters of a resource with their secrets, or undefined if the revision lacks the resource. */
export function parametersIn(revision: Revision, resource: ResourceId): Values | undefined {
  const configuration = withSecretValues(revision);
  const primitive = primitivesById(configuration).get(primitiveId(resource));
  return primitive && primitiveValues(primitive, configuration).params;
}

/** Returns the parameters, with their secrets, of an operation that has just been dispatched with this digest. */
export function findParameters({ revisions }: NodeState, resource: ResourceId, digest: string): Values | undefined {
  for (const revision of revisions.slice(-RECENT_REVISIONS).reverse()) {
    const params = parametersIn(revision, resource);
    if (params && computeDigest(params) === digest) return params;
  }
  return undefined;
}

/** Returns the names of the parameters that are set for single operations, such as `OCF_CHECK_LEVEL`. */
export function operationParameterNames(revision: Revision, resource: ResourceId): readonly string[] {
  const primitive = findPrimitive(revision, resource);
  const template = revision.configuration.templates?.find(({ id }) => id === primitive?.template);
  return [...(primitive?.operations ?? []), ...(template?.operations ?? [])].flatMap(({ options, paramSets }) => [
    ...Object.keys(options).filter((name) => !OPERATION_ATTRIBUTES.has(name)),
    ...definedNames(paramSets),
  ]);
}
