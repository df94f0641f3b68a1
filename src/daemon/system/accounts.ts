/**
 * Users and groups, resolved through NSS with getent(1), so that accounts from LDAP, SSSD or systemd work like local
 * ones. Lookups are asynchronous and cached, because a directory server can be slow.
 */
import { execFile } from "node:child_process";
import type { User } from "../../agents/as-user.js";
import type { Millis } from "../../core/model/duration.js";
import { shellQuote } from "../../core/model/shell.js";

/** The account for work that needs no root. The package creates it. */
export const CLUSTER_USER = "hacluster";

const TIMEOUT_MS: Millis = 2000;
const CACHE_MS: Millis = 60_000;
/** The exit code of getent for a key that does not exist. */
const NOT_FOUND = 2;

/** Returns the gid, or undefined if there is no such group. Rejects if the lookup fails. */
export async function groupId(name: string): Promise<number | undefined> {
  const entry = await lookUp("group", name);
  return entry && Number(entry[2]);
}

export interface UserIds {
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
}

/** Returns the uid, gid and home directory, or undefined if there is no such user. Rejects if the lookup fails. */
export async function userIds(name: string): Promise<UserIds | undefined> {
  const entry = await lookUp("passwd", name);
  return entry && { uid: Number(entry[2]), gid: Number(entry[3]), home: entry[5] ?? "/" };
}

/** Returns the account as `asUser` needs it, or undefined if there is no such user. Rejects if the lookup fails. */
export async function lookUpUser(name: string): Promise<User | undefined> {
  const account = await userIds(name);
  return account && { name, uid: account.uid, group: String(account.gid), home: account.home };
}

/** Returns the name for a uid, or undefined if there is no such user or the lookup fails. */
export async function userName(uid: number): Promise<string | undefined> {
  const entry = await lookUp("passwd", String(uid)).catch(() => undefined);
  return entry?.[0];
}

/** Returns the name for a gid, or undefined if there is no such group or the lookup fails. */
export async function groupName(gid: number): Promise<string | undefined> {
  const entry = await lookUp("group", String(gid)).catch(() => undefined);
  return entry?.[0];
}

type Entry = readonly string[] | undefined;

const cache = new Map<string, Promise<Entry>>();

function lookUp(database: "passwd" | "group", key: string): Promise<Entry> {
  const id = `${database} ${key}`;
  const cached = cache.get(id);
  if (cached) return cached;
  const entry = getent(database, key);
  cache.set(id, entry);
  const evict = () => cache.delete(id);
  entry.then(() => setTimeout(evict, CACHE_MS).unref(), evict);
  return entry;
}

function getent(database: string, key: string): Promise<Entry> {
  return new Promise((resolve, reject) => {
    execFile("getent", [database, key], { timeout: TIMEOUT_MS, killSignal: "SIGKILL" }, (error, stdout) => {
      if (!error) resolve(stdout.trimEnd().split(":"));
      else if (error.code === NOT_FOUND) resolve(undefined);
      else
        reject(
          new Error(
            `\`getent ${shellQuote(database)} ${shellQuote(key)}\` failed (${error.code ?? "timeout"}): check /etc/nsswitch.conf`,
          ),
        );
    });
  });
}
