/** Finds the account that runs the command of a check on this node. */
import { CHECK_USER } from "../../../core/cib/check-users.js";
import type { User } from "../../as-user.js";
import { readIfPresent } from "../agent.js";

/** A checkout has no account of its own. */
const DEFAULT_USERS = `${CHECK_USER} nobody`;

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
  if (configured === "root" || (isDefault && isUnprivileged())) return async () => ({ kind: "own" });
  const users = lookUp(isDefault ? DEFAULT_USERS : configured);
  return async () => {
    const user = (await users()).find(({ uid }) => !isDefault || uid !== 0);
    return user ? { kind: "other", user } : { kind: "missing", name: configured ?? CHECK_USER };
  };
}

/** An ordinary user cannot become another, even as the root of a namespace that maps only that user (user_namespaces(7)). */
function isUnprivileged(): boolean {
  return process.getuid?.() !== 0 || /^\s*0\s+[1-9]\d*\s+1\s*$/.test(readIfPresent("/proc/self/uid_map"));
}
