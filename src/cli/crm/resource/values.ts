/** `crm resource param`, `meta` and `utilization`: show, set or delete one value of a resource. */

import { usageError } from "../../common/command-error.js";
import { changeValue, queryValue, type ValueKind } from "../../operations/resource-values.js";
import type { Invocation } from "../command.js";

/** Shows or changes a value of a resource: `RSC show|delete NAME` or `RSC set NAME VALUE`. */
export async function valueCommand({ args, session, line }: Invocation, kind: ValueKind): Promise<void> {
  const [id = "", action = "", name = "", value] = args;
  if (action === "set") {
    if (value === undefined) throw usageError(`the value of ${name} is missing: set ${name} VALUE`);
    session.print(await changeValue(session, { kind, id, name, value }, line));
    return;
  }
  if (action !== "show" && action !== "delete") throw usageError(`unknown action '${action}': use set, delete or show`);
  if (value !== undefined) throw usageError(`unexpected argument '${value}' after ${action} ${name}`);
  if (action === "delete") session.print(await changeValue(session, { kind, id, name }, line));
  else session.print(queryValue(await session.state(), kind, id, name).lines);
}
