/**
 * A runtime drop-in that overrides `Restart=` (systemd.service(5)) while the cluster manages a service, so that only
 * the cluster recovers it. Start adds the drop-in and stop removes it. Other unit types are never restarted and need
 * none.
 */
import { mkdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { runtimeUnitDirectory } from "../../agents/systemd/unit-name.js";

const CONTENT = `# While this file is here the cluster starts, stops and recovers this unit (quorated).
[Service]
Restart=no
`;

/** Throws file system errors. */
export function addDropIn(unit: string): void {
  if (!unit.endsWith(".service")) return;
  const file = dropInPath(unit);
  if (readIfExists(file) === CONTENT) return;
  mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
  writeFileSync(file, CONTENT, { mode: 0o644 });
}

/** Returns whether the drop-in existed. Throws file system errors. */
export function removeDropIn(unit: string): boolean {
  const file = dropInPath(unit);
  if (readIfExists(file) === undefined) return false;
  rmSync(file, { force: true });
  try {
    rmdirSync(dirname(file));
  } catch {
    // The directory contains other drop-ins.
  }
  return true;
}

function dropInPath(unit: string): string {
  return join(runtimeUnitDirectory(), `${unit}.d`, "50-quorate.conf");
}

function readIfExists(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return undefined;
  }
}
