/**
 * Runs test files one after another in this process, so that the modules are loaded and optimized only once.
 *
 * The runner starts one such process for each core. They all read the same queue: a directory with the list of files,
 * in which a process claims a file by creating an entry for it.
 */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { prepareTestFile } from "./environment.js";
import { refuseEarlyExit, requireExit } from "./exit-deadline.js";
import { END_OF_FILE } from "./outcome.js";
import { QUEUE_LIST, queuePath, RUN_DIRECTORY } from "./run-directory.js";
import { compiledPath } from "./suites.js";
import { recordUsage } from "./usage.js";

const queue = queuePath(process.env[RUN_DIRECTORY] ?? "");
const files: string[] = JSON.parse(readFileSync(join(queue, QUEUE_LIST), "utf8"));

function claim(index: number): boolean {
  try {
    mkdirSync(join(queue, String(index)));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

refuseEarlyExit();
// The files are all of one kind.
await prepareTestFile(files[0] ?? "");
for (const [index, file] of files.entries()) {
  if (!claim(index)) continue;
  await import(compiledPath(file)).catch((error) => test(`${file} loads`, () => Promise.reject(error)));
  // Tests run in order, so this one waits for those of the file.
  await test(END_OF_FILE, () => recordUsage(file));
}
requireExit();
