/** Finds the account that runs the command of a check on this node. */
import { CHECK_USER } from "../../../core/cib/health/check-users.js";
import type { User } from "../../as-user.js";
import { defaultUserNames } from "../../default-user.js";

/** `own` is the user of this process. */
type CommandUser =
  | { readonly kind: "own" }
  | { readonly kind: "other"; readonly user: User }
  | { readonly kind: "missing"; readonly name: string };

/** Returns a function that finds the first of the `configured` users that exists, or else the default account. */
export function commandUserLookup(
  configured: string | undefined,
  lookUp: (names: string) => () => Promise<readonly User[]>,
): () => Promise<CommandUser> {
  // A set-up returns to the default by naming it.
  const isDefault = configured === undefined || configured === CHECK_USER;
  const names = isDefault ? defaultUserNames(CHECK_USER).join(" ") : configured;
  if (names === "root" || names === "") return async () => ({ kind: "own" });
  const users = lookUp(names);
  return async () => {
    const user = (await users()).find(({ uid }) => !isDefault || uid !== 0);
    return user ? { kind: "other", user } : { kind: "missing", name: configured ?? CHECK_USER };
  };
}
