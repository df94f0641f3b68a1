/** Runs test files one after another in this process, so that the modules are loaded and optimized only once. */
import assert from "node:assert/strict";
import childProcess from "node:child_process";
import fs, { mkdirSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { describe, test } from "node:test";
import timers from "node:timers/promises";
import { prepareTestFile, resetEnvironment } from "./environment.js";
import { refuseEarlyExit, requireExit } from "./exit-deadline.js";
import { END_OF_FILE } from "./outcome.js";
import { compiledPath } from "./suites.js";
import { recordUsage } from "./usage.js";

/** Runs those of the files, all of one kind, that no other process has claimed by an entry in the directory `queue`. */
export async function runQueue(queue: string, files: readonly string[]): Promise<void> {
  refuseEarlyExit();
  await prepareTestFile(files[0] ?? "");
  const environment = { ...process.env };
  for (const [index, file] of files.entries()) {
    if (!claim(join(queue, String(index)))) continue;
    resetEnvironment(environment, file);
    const before = globalState();
    // The suite confines the hooks at the top level of the file.
    describe(file, () => import(compiledPath(file)));
    // Tests run in order, so this one waits for those of the file.
    await test(END_OF_FILE, () => {
      recordUsage(file);
      // Named imports keep a mock even after it has been restored.
      syncBuiltinESMExports();
      const changed = Object.entries(globalState()).flatMap(([name, value]) => (value === before[name] ? [] : name));
      assert.deepEqual(
        changed,
        [],
        `${file} has changed ${changed.join(", ")}: restore that, or add the tag "isolated"`,
      );
    });
  }
  requireExit();
}

/** Returns what tests commonly replace. A leak would otherwise fail whichever file happens to follow. */
function globalState(): Record<string, unknown> {
  const clocks = { setTimeout, setInterval, setImmediate, wall: Date.now, monotonic: performance.now };
  const own = { kill: process.kill, directory: process.cwd(), user: process.geteuid?.() };
  const groups = Object.entries({ fs, promises: fs.promises, childProcess, timers, clocks, process: own });
  return Object.fromEntries(
    groups.flatMap(([group, values]) => Object.entries(values).map(([name, value]) => [`${group}.${name}`, value])),
  );
}

function claim(entry: string): boolean {
  try {
    mkdirSync(entry);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}
