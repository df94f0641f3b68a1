/** Chooses the account for alert agents and notify commands on this node. */
import { readFileSync } from "node:fs";
import { ALERT_USER } from "../core/cib/alert-users.js";
import { unlessCode } from "../linux/errors.js";
import type { User } from "./as-user.js";

/**
 * Returns the default account: `quorate-alert`, or else `nobody`. Returns undefined where no other user is possible,
 * because this process is not root or is the only user of its namespace. Rejects if neither account exists.
 */
export async function findDefaultAlertUser(
  lookUp: (name: string) => Promise<User | undefined>,
): Promise<User | undefined> {
  if (process.getuid?.() !== 0 || isOnlyMappedUser()) return undefined;
  const user = (await lookUp(ALERT_USER)) ?? (await lookUp("nobody"));
  if (!user) throw new Error(`user ${ALERT_USER} does not exist`);
  return user;
}

/** See user_namespaces(7). A kernel without them has no map. */
function isOnlyMappedUser(): boolean {
  const map = unlessCode(["ENOENT"], () => readFileSync("/proc/self/uid_map", "utf8"));
  return /^0 +\d+ +1$/.test(map?.trim() ?? "");
}
