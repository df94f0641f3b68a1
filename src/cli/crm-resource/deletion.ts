/** `crm_resource --delete`. The resource's type must be given too, as a guard against a mistyped ID. */

import type { Resource } from "../../core/cib/configuration.js";
import { getOwn } from "../../core/model/records.js";
import { usageError } from "../common/command-error.js";
import { runCrmCommand } from "../crm/main.js";
import { definitionOf, requireResource } from "../operations/object-names.js";
import type { ResourceInvocation } from "./invocation.js";

/** The CIB element names. `master` is the older name of a promotable clone. */
const KIND_BY_ELEMENT_NAME: Readonly<Record<string, Resource["kind"]>> = {
  primitive: "primitive",
  group: "group",
  clone: "clone",
  master: "clone",
};

export async function deleteResource({ session, options, resource, line }: ResourceInvocation): Promise<number> {
  const type = options.get("resource-type");
  if (type === undefined) throw usageError("--delete requires --resource-type primitive, group or clone");
  const kind = getOwn(KIND_BY_ELEMENT_NAME, type);
  if (kind === undefined)
    throw usageError(`unknown resource type '${type}': use one of ${Object.keys(KIND_BY_ELEMENT_NAME).join(", ")}`);
  const state = await session.state();
  const id = requireResource(state, resource);
  const configured = definitionOf(state, id);
  if (configured && configured.kind !== kind) throw usageError(`${id} is a ${configured.kind}, not a ${kind}`);
  return runCrmCommand("configure", "delete", { args: [resource], options: {}, line, session });
}
