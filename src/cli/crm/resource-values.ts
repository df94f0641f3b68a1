/**
 * Parameters, meta-attributes and capacities of a resource, one at a time: `crm resource param|meta|utilization`, and `crm_resource -g`,
 * `-p` and `-d`.
 *
 * What is shown is what holds now: with what comes from templates, groups and defaults, and with rules evaluated. A meta-attribute of what is
 * cloned is set on the clone, as the field's tools do.
 */

import { usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import { changeValue, type ValueKind, valueAnswer } from "../operations/resource-values.js";
import type { Call } from "./command.js";

/** `RSC show|delete NAME` and `RSC set NAME VALUE`. */
export async function valueCommand({ words, session, line }: Call, kind: ValueKind): Promise<number> {
  const [id = "", action = "", name = "", value] = words;
  if (action === "set") {
    if (value === undefined) throw usageError(`the value of ${name} is missing: set ${name} VALUE`);
    session.print(await changeValue(session, { kind, id, name, value }, line));
    return ExitCode.ok;
  }
  if (action !== "show" && action !== "delete") throw usageError(`unknown action '${action}': use set, delete or show`);
  if (value !== undefined) throw usageError(`too much: '${value}' behind ${action} ${name}`);
  if (action === "delete") session.print(await changeValue(session, { kind, id, name }, line));
  else session.print(valueAnswer(await session.state(), kind, id, name).lines);
  return ExitCode.ok;
}
