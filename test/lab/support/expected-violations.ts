import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VIOLATION_LOG } from "../../../lab/common/safety.js";

/**
 * Returns a function that reads the violations of safety from now on. The runner no longer sees those of this process,
 * so call it only in the last tests of a file, before causing one on purpose.
 */
export function expectViolations(): () => string {
  const directory = mkdtempSync(join(tmpdir(), "quorate-violations-"));
  process.once("exit", () => rmSync(directory, { recursive: true }));
  const log = join(directory, "log");
  process.env[VIOLATION_LOG] = log;
  return () => readFileSync(log, { encoding: "utf8", flag: "a+" });
}
