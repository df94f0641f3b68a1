/** Reports the files through which another user could become root. A change is refused for them, but nothing is stopped. */
import { lstat, readlink } from "node:fs/promises";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { ALERT_USER } from "../core/cib/alert-users.js";
import { CHECK_USER } from "../core/cib/health/check-users.js";
import type { PrivilegedPath } from "../core/cib/privileged-paths.js";
import type { Millis } from "../core/model/duration.js";
import { PACKAGE_ROOT, SEARCH_PATH } from "./agent-files.js";
import {
  describeUntrusted,
  type Exemption,
  examinePath,
  hasTrustedOwner,
  type KnownDirectories,
  MAX_LINKS,
} from "./trusted-path.js";

/** The default accounts, each with the gain for a user who can act as it. */
const SHARED_ACCOUNTS = new Map([
  [ALERT_USER, "the secrets of other alerts"],
  [CHECK_USER, "control over other checks"],
]);

const WAIT_MS: Millis = 2000;
const WRITABLE_BY_ALL = 0o002;
/** These names stand for the writer's own descriptors, so they would lead the audit to those of this process. */
const OWN_DESCRIPTOR = /^\/(dev\/std(out|err)|(dev|proc\/self)\/fd\/\d+)$/;

/** Ubuntu lets the syslog daemon's group write to /var/log. Root opens files below it at every rotation anyway. */
const isSystemLogDirectory: Exemption = ({ path, stats }) =>
  path === "/var/log" && hasTrustedOwner(stats) && (stats.mode & WRITABLE_BY_ALL) === 0;

/**
 * Returns the first entry on the path that another user can change, if any. Quorate's own files and its Node.js are
 * exempt, because a user who can change them is root already.
 */
export async function findExposure(path: string, isExempt?: Exemption, known?: KnownDirectories) {
  if (resolve(path).startsWith(join(PACKAGE_ROOT, "/")) || path === process.execPath) return undefined;
  return (await examinePath(path, isExempt, known).catch(() => undefined))?.untrusted;
}

/**
 * Returns the directory or link through which another user can redirect a path that root writes, if any. The last entry
 * may belong to anyone, as logs and temporary directories do, because its owner cannot replace it with a link. But if it
 * already is a link, its owner has chosen the target, perhaps before the directory was repaired.
 */
export async function findRedirection(path: string, linksLeft = MAX_LINKS): Promise<string | undefined> {
  if (OWN_DESCRIPTOR.test(path)) return undefined;
  const exposure = await findExposure(dirname(path), isSystemLogDirectory);
  if (exposure) return exposure.path;
  const entry = path.replace(/\/+$/, "");
  const stats = await lstat(entry).catch(() => undefined);
  if (!stats?.isSymbolicLink()) return undefined;
  if (!hasTrustedOwner(stats)) return entry;
  const target = await readlink(entry).catch(() => undefined);
  if (target === undefined || linksLeft === 0) return undefined;
  return findRedirection(isAbsolute(target) ? target : `${dirname(path)}/${target}`, linksLeft - 1);
}

/** Returns one message for each entry that needs a repair. */
export async function describeExposures(paths: readonly PrivilegedPath[]): Promise<string[]> {
  const messages = new Map<string, string>();
  const sharedAccountMessages = new Map<string, string>();
  const isPrivileged = new Map<string, boolean>();
  for (const { owner, path, userOption, user } of paths) {
    const entry = await findExposure(path);
    if (!entry || messages.has(entry.path)) continue;
    const gain = SHARED_ACCOUNTS.get(user ?? "");
    if (gain) {
      const risk = `${owner} gives ${gain} to whoever can change ${path}`;
      sharedAccountMessages.set(
        entry.path,
        `${risk} (set \`${userOption}\` to run it as its owner); ${describeUntrusted(entry)}`,
      );
      continue;
    }
    if (user !== undefined) {
      if (!isPrivileged.has(user)) isPrivileged.set(user, await mayBePrivileged(user));
      if (!isPrivileged.get(user)) continue;
    }
    const choice =
      user === undefined ? "if it does not need root" : "to an account that is not in the group root or haclient";
    const alternative = userOption ? ` (set \`${userOption}\` ${choice})` : "";
    messages.set(
      entry.path,
      `${owner} gives root access to whoever can change ${path}${alternative}; ${describeUntrusted(entry)}`,
    );
  }
  // Where both apply to an entry, root access is the one to report.
  return [...new Map([...sharedAccountMessages, ...messages]).values()];
}

/**
 * Returns whether the account can act as root or open the socket that changes the cluster, and true if the lookup does not
 * finish. Returns false for a missing account, as which nothing runs.
 */
async function mayBePrivileged(user: string): Promise<boolean> {
  const environment = { PATH: SEARCH_PATH, LC_ALL: "C" };
  const { runAgent } = await import("./agent-process.js");
  const result = await runAgent({ path: "id", args: ["--", user], environment, input: "", timeoutMs: WAIT_MS / 2 });
  if (result.kind !== "exited") return true;
  // POSIX specifies the output: uid=103(hacluster) gid=106(haclient) groups=106(haclient)
  return /^uid=0\b|\((root|hacluster|haclient)\)/.test(result.stdout);
}

/** A file system that does not answer occupies only one thread, and the previous result stands meanwhile. */
export class PathAudit {
  private running: Promise<void> | undefined;
  private messages: readonly string[] = [];

  async run(paths: readonly PrivilegedPath[]): Promise<readonly string[]> {
    this.running ??= describeExposures(paths).then((messages) => {
      this.messages = messages;
      this.running = undefined;
    });
    await Promise.race([this.running, new Promise((done) => setTimeout(done, WAIT_MS).unref())]);
    return this.messages;
  }
}
