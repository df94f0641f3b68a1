/**
 * Runtime drop-ins for the units that the cluster manages (systemd.unit(5)). Stopping a unit removes them.
 *
 * systemd applies the drop-ins of all directories in the order of their names, and the last value wins. So the name of a
 * file that must win begins with `~`, which sorts after all letters and digits.
 */
import { mkdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Millis } from "../../core/model/duration.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { runtimeUnitDirectory } from "./unit-name.js";

export interface DropIn {
  readonly name: string;
  readonly content: string;
  /** The name in version 0.9.0. A unit that runs through an upgrade still has that file. */
  readonly formerName?: string;
}

export const RESOURCES_TARGET = "quorate-resources.target";

/** Only the cluster recovers a failed service. Other unit types are never restarted. */
export const NO_RESTART: DropIn = {
  name: "~quorate-restart.conf",
  formerName: "50-quorate.conf",
  content: `# While this file is here the cluster starts, stops and recovers this unit (quorated).
[Service]
Restart=no
RestartForceExitStatus=
`,
};

/** See systemd/quorate-resources.target. */
export const SHUTDOWN_ORDER: DropIn = {
  name: "50-quorate-shutdown.conf",
  content: `# At shutdown, leave this unit running until the cluster stops it (quorated).
[Unit]
Before=${RESOURCES_TARGET}
`,
};

/** Returns the drop-in that gives a server this long to finish the connections of a drain. */
export function drainTimeout(timeoutMs: Millis): DropIn {
  return {
    name: "~quorate-drain.conf",
    formerName: "zz-quorate-drain.conf",
    content: `# The server is finishing the connections of an address that has moved away (quorated).
[Service]
TimeoutStopSec=${Math.ceil(timeoutMs / 1000)}
`,
  };
}

export function hasDropIn(unit: string, dropIn: DropIn): boolean {
  return readIfExists(dropInPath(unit, dropIn.name)) === dropIn.content;
}

/** Returns whether it was missing. Throws file system errors. */
export function addDropIn(unit: string, dropIn: DropIn): boolean {
  if (hasDropIn(unit, dropIn)) return false;
  const file = dropInPath(unit, dropIn.name);
  mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
  writeFileSync(file, dropIn.content, { mode: 0o644 });
  if (dropIn.formerName) rmSync(dropInPath(unit, dropIn.formerName), { force: true });
  return true;
}

/** Returns whether there were any. Throws file system errors. */
export function removeDropIns(unit: string): boolean {
  const files = [NO_RESTART, SHUTDOWN_ORDER, drainTimeout(0)]
    .flatMap(({ name, formerName }) => (formerName ? [name, formerName] : name))
    .map((name) => dropInPath(unit, name));
  if (files.every((file) => readIfExists(file) === undefined)) return false;
  for (const file of files) rmSync(file, { force: true });
  // The directory may contain other drop-ins.
  unlessThrown(() => rmdirSync(dropInDirectory(unit)));
  return true;
}

function dropInDirectory(unit: string): string {
  return join(runtimeUnitDirectory(), `${unit}.d`);
}

function dropInPath(unit: string, name: string): string {
  return join(dropInDirectory(unit), name);
}

function readIfExists(file: string): string | undefined {
  return unlessThrown(() => readFileSync(file, "utf8"));
}
