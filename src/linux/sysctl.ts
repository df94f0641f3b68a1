/** Numeric kernel settings, named by their path below /proc/sys. */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { unlessCode } from "./errors.js";

/** Has a line `NAME OLD NEW` for each change since the boot. Removing the package undoes them (deploy/debian/postrm). */
const CHANGES_FILE = "/run/quorate/sysctl-changes";

/** Returns the number in /proc/sys/NAME, or undefined if this kernel or interface does not have the setting. */
export function readSetting(name: string): number | undefined {
  return unlessCode(["ENOENT"], () => Number(readFileSync(`/proc/sys/${name}`, "latin1")));
}

/** Returns false if the setting has another value and cannot be changed, as in some containers. */
export function ensureSetting(name: string, value: number): boolean {
  try {
    const previous = readSetting(name);
    if (previous === value) return true;
    writeFileSync(`/proc/sys/${name}`, String(value));
    // A node with another run directory, or a full one, does without the record.
    unlessCode(["ENOENT", "ENOSPC", "EACCES"], () =>
      appendFileSync(CHANGES_FILE, `${name} ${previous} ${value}\n`, { mode: 0o600 }),
    );
    return true;
  } catch {
    return false;
  }
}
