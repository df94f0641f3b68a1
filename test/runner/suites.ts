/** Assigns every test file to exactly one suite. Paths are those of the sources, relative to the repository root. */
import { readdirSync } from "node:fs";

const FAST = ["test/unit/", "test/cli/", "test/lab/cluster.test.ts", "test/lab/two-node.test.ts"];

/** These start first, so that a run does not end with one long file and an idle core. */
const LONGEST =
  /\/(scenarios|ansible|examples|life-cycles|handover-failures|systemd-maintenance|sbd|two-sites[a-z-]*)\.test\.ts$/;

/** These only compute. They wait for no process, socket or timer, so a slow run cannot make them fail. */
const COMPUTATIONS = [
  "test/unit/core/",
  "test/unit/formats/",
  "test/unit/status/",
  "test/integration/core/",
  "test/integration/sim/",
];

export const SUITES = ["fast", "full", "vm", "release"] as const;
export type Suite = (typeof SUITES)[number];

export function suiteFiles(suite: Suite): string[] {
  return readdirSync("test", { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".test.ts"))
    .map((file) => `test/${file}`)
    .filter((file) => suiteOf(file) === suite)
    .sort((a, b) => Number(LONGEST.test(b)) - Number(LONGEST.test(a)) || a.localeCompare(b));
}

export function suiteOf(file: string): Suite {
  if (file.startsWith("test/vm/")) return "vm";
  if (file.startsWith("test/release/")) return "release";
  return FAST.some((prefix) => file.startsWith(prefix)) ? "fast" : "full";
}

export function isLabTest(file: string): boolean {
  return file.startsWith("test/lab/");
}

export function isComputation(file: string): boolean {
  return COMPUTATIONS.some((prefix) => file.startsWith(prefix));
}
