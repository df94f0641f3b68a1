/** Numeric kernel settings, named by their path below /proc/sys. */

import { readFileSync, writeFileSync } from "node:fs";
import { unlessCode } from "./errors.js";

/** Undefined if this kernel or interface does not have the setting. */
export function readSetting(name: string): number | undefined {
  return unlessCode(["ENOENT"], () => Number(readFileSync(`/proc/sys/${name}`, "latin1")));
}

/** Returns false if the setting has another value and cannot be changed, as in some containers. */
export function ensureSetting(name: string, value: number): boolean {
  try {
    if (readSetting(name) !== value) writeFileSync(`/proc/sys/${name}`, String(value));
    return true;
  } catch {
    return false;
  }
}
