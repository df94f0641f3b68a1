/** A file in the run directory that only a crashed or killed daemon leaves behind. A failure here only hides a crash. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { unlessThrown } from "../../core/model/invariant.js";
import { readBootId } from "./boot-id.js";

const NAME = "running";

/** The run directory of a container can outlast its boot, so the marker names the boot. */
export function hasPredecessorCrashed(runDirectory: string): boolean {
  return unlessThrown(() => readFileSync(join(runDirectory, NAME), "utf8")) === `${readBootId()}`;
}

export function setRunMarker(runDirectory: string, isRunning: boolean): void {
  const file = join(runDirectory, NAME);
  unlessThrown(() => (isRunning ? writeFileSync(file, `${readBootId()}`) : rmSync(file)));
}
