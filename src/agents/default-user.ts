/** Chooses the account for the checks, alerts and notify commands that name no user. */
import { readFileSync } from "node:fs";
import { unlessCode } from "../linux/errors.js";
import type { User } from "./as-user.js";

/**
 * Returns the accounts to try, in order. A checkout lacks the package's `account`. The list is empty if this process has no
 * privileges to drop.
 */
export function defaultUserNames(account: string): string[] {
  return isUnprivileged() ? [] : [account, "nobody"];
}

/** Returns the first of `defaultUserNames` that exists, or undefined for an empty list. Rejects if none exists. */
export async function findDefaultUser(
  account: string,
  lookUp: (name: string) => Promise<User | undefined>,
): Promise<User | undefined> {
  const names = defaultUserNames(account);
  for (const name of names) {
    const user = await lookUp(name);
    if (user && user.uid !== 0) return user;
  }
  if (names.length > 0) throw new Error(`user ${account} does not exist`);
  return undefined;
}

/**
 * Returns whether this process lacks the privilege to change its user. An ordinary user cannot become another, even as
 * the root of a namespace that maps only that user (user_namespaces(7)).
 */
function isUnprivileged(): boolean {
  const map = unlessCode(["ENOENT"], () => readFileSync("/proc/self/uid_map", "utf8"));
  return process.getuid?.() !== 0 || /^\s*0\s+[1-9]\d*\s+1\s*$/.test(map ?? "");
}
