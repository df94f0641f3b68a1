/** `crm resource param`, `meta` and `utilization`: show, set or delete one value of a resource. */

import { definedNames } from "../../../core/cib/options/attribute-sets.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { usageError } from "../../common/command-error.js";
import { definitionOf } from "../../operations/object-names.js";
import { changeValue, queryValue, type ValueKind } from "../../operations/resource-values.js";
import type { Invocation } from "../command.js";
import { hasParameter, requireSinglePart } from "./single-part.js";

/** Shows or changes a value of a resource: `RSC show|delete NAME` or `RSC set NAME VALUE`. */
export async function valueCommand({ args, session, line }: Invocation, kind: ValueKind): Promise<void> {
  const [, action = "", name = "", value] = args;
  if (!["set", "show", "delete"].includes(action))
    throw usageError(`unknown action '${action}': use set, delete or show`);
  if (action === "set" && value === undefined) throw usageError(`the value of ${name} is missing: set ${name} VALUE`);
  if (action !== "set" && value !== undefined)
    throw usageError(`unexpected argument '${value}' after ${action} ${name}`);
  const id = findOwner(await session.state(), kind, args);
  if (action === "show") session.print(queryValue(await session.state(), kind, id, name).lines);
  else session.print(await changeValue(session, { kind, id, name, value }, line));
}

/** Returns the resource that has the value. A group passes its meta-attributes on to its members, so it can have them. */
function findOwner(state: ClusterState, kind: ValueKind, [word = "", ...others]: readonly string[]): string {
  const [action, name = ""] = others;
  if (kind === "meta" && definitionOf(state, word)) return word;
  return requireSinglePart(
    state,
    word,
    (id) => ["resource", kind, id, ...others],
    (part) =>
      kind === "param" ? hasParameter(part, name) : action !== "set" && definedNames(part[kind]).includes(name),
  );
}
