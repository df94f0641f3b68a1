/**
 * The user that runs the command of a health check.
 *
 * Never: a command runs as root because no user is named.
 */

import { shellQuote } from "../../model/shell.js";
import type { Configuration, Values } from "../configuration.js";
import { type CheckOwner, checkMetaName } from "./check-settings.js";
import { type ConfiguredCheck, findCheck, listChecks } from "./checks.js";

/** The account for commands that name no user. The packages create it, without rights in the cluster. */
export const CHECK_USER = "quorate-check";

/** Returns the shell command in the parameters of a check, or undefined for another kind of check. */
export function commandOf({ command, target = "" }: Values): string | undefined {
  return command || /^command:(.*)/s.exec(target)?.[1];
}

/** Returns whether root is among `users`, which are alternatives of the form USER[:GROUP], separated by spaces. */
export function namesRoot(users = ""): boolean {
  return users.split(/\s+/).some((user) => /^(root|0)(:|$)/.test(user));
}

/** Returns the name of the parameter or meta-attribute that sets the user. */
export function userOptionOf(owner: CheckOwner): string {
  return owner === "resource" ? checkMetaName("user") : "user";
}

/** Returns the advice for a failed command that names no user, or undefined for any other check. */
export function userAdvice({ owner, params }: Pick<ConfiguredCheck, "owner" | "params">): string | undefined {
  if (commandOf(params) === undefined || params.user) return undefined;
  const metaName = owner === "resource" ? ` (the meta-attribute ${userOptionOf(owner)})` : "";
  return `the command runs without privileges: if it needs them, add user=NAME or user=root${metaName}`;
}

/** `misplaced`: the user would apply to something that it was not named for. `removed`: the default applies again. */
export interface UserChange {
  readonly kind: "misplaced" | "removed";
  readonly message: string;
}

/**
 * Returns the changes of user in the checks for which the file `declared` names none. `after` is the result of loading it.
 * A merge keeps parameters by resource id, so a user stays behind when the checks of a set-up change their order.
 */
export function findUserChanges(before: Configuration, after: Configuration, declared: Configuration): UserChange[] {
  const replaced = listChecks(before).filter(
    ({ id, params }) => commandOf(params) !== commandOf(findCheck(after, id)?.params ?? {}),
  );
  return listChecks(declared).flatMap(({ id, params }) => {
    const old = findCheck(before, id);
    const check = findCheck(after, id);
    return check && !params.user ? (findUserChange(old, check, replaced) ?? []) : [];
  });
}

/**
 * Returns how a check would lose its user or get the wrong one, or undefined if it would not. `old` is the earlier
 * check with the same id. `replaced` are the earlier checks whose id no longer has their command.
 */
function findUserChange(
  old: ConfiguredCheck | undefined,
  { id, owner, params }: ConfiguredCheck,
  replaced: readonly ConfiguredCheck[],
): UserChange | undefined {
  const option = userOptionOf(owner);
  const command = commandOf(params);
  const oldCommand = old && commandOf(old.params);
  const isChanged = command !== oldCommand;

  const origin = command && isChanged ? replaced.find((each) => commandOf(each.params) === command) : undefined;
  if (origin) {
    const user = origin.params.user || CHECK_USER;
    if (user === (params.user || CHECK_USER)) return undefined;
    const message = `the command of ${origin.id} moves to ${id} without its user: write ${option}=${user} in the file`;
    return { kind: "misplaced", message };
  }
  const user = old?.params.user;
  if (!user) return undefined;
  const areCommands = command !== undefined && oldCommand !== undefined;
  if (areCommands && !params.user && user !== CHECK_USER) {
    const message = `the command of ${id} will run as ${CHECK_USER}, not as ${user}: to keep that user, write ${option}=${user}`;
    return { kind: "removed", message };
  }
  if (!isChanged || !params.user || (areCommands && !namesRoot(user))) return undefined;
  const removal = `crm resource ${shellQuote(owner === "resource" ? "meta" : "param")} ${shellQuote(id)} delete ${shellQuote(option)}`;
  const cure = `name the user in the file, or run \`${removal}\``;
  return { kind: "misplaced", message: `${id} would keep ${option}=${user} from the check that it replaces: ${cure}` };
}
