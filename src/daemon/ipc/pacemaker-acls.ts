/**
 * Finds out whether a Pacemaker on this machine uses ACLs. Its limited users must be in the group haclient, which would
 * otherwise give them full access to Quorate. The saved CIB tells even while Pacemaker is stopped.
 */
import { constants } from "node:fs";
import { open, stat } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { parseBoolean } from "../../core/model/boolean.js";

export const PACEMAKER_CIB = "/var/lib/pacemaker/cib/cib.xml";
/** The cluster options are at the start of a CIB. */
const MAX_BYTES = 1024 * 1024;
/** A daemon that may not read the file is not root, and so has nothing to give away. */
const ABSENT = ["ENOENT", "ENOTDIR", "EACCES"];

export class PacemakerAcls {
  private last: { readonly stamp: string; readonly areEnabled: boolean } | undefined;
  private pending: Promise<boolean> | undefined;

  constructor(private readonly path = PACEMAKER_CIB) {}

  /**
   * Returns whether Pacemaker's ACLs are enabled. Never rejects: in doubt, they are enabled. Any user can cause a call,
   * so only one read runs at a time.
   */
  areEnabled(): Promise<boolean> {
    this.pending ??= this.read()
      .catch(({ code = "" }: NodeJS.ErrnoException) => !ABSENT.includes(code))
      .finally(() => {
        this.pending = undefined;
      });
    return this.pending;
  }

  private async read(): Promise<boolean> {
    const stats = await stat(this.path);
    if (!stats.isFile()) return true;
    const stamp = `${stats.ino} ${stats.size} ${stats.ctimeMs}`;
    if (this.last?.stamp !== stamp) {
      const file = await open(this.path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
      this.last = { stamp, areEnabled: mayEnableAcls(await text(file.createReadStream({ end: MAX_BYTES }))) };
    }
    return this.last.areEnabled;
  }
}

/**
 * Scans the tags as Pacemaker prints them, because a parse would hold up the main process. A setting in any set counts,
 * whatever its rule. Users can store comments, which could imitate the end of the options.
 */
function mayEnableAcls(cib: string): boolean {
  const tags = cib.replace(/<!--.*?(-->|$)/gs, "").split("<");
  const hasAllOptions = tags.some((tag) => tag.startsWith("/crm_config>") || tag.startsWith("crm_config/>"));
  const settings = tags.filter((tag) => tag.includes(' name="enable-acl"'));
  return !hasAllOptions || settings.some((tag) => parseBoolean(/ value="(\w*)"/.exec(tag)?.[1] ?? "") !== false);
}
