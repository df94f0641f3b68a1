/** Assigns every test file to exactly one suite. Paths are those of the sources, relative to the repository root. */
import { readdirSync, readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { FAST, LABS_WITHOUT_CLUSTER, NIGHTLY, SLOW } from "./file-lists.js";

/** These start first, so that a run does not end with one long file and an idle core. */
const LONGEST =
  /\/((long-)?scenarios|mutants|setup|transcripts|tutorials|ansible[a-z-]*|containers|others|life-cycles|handover-failures|systemd-maintenance|sbd|two-sites[a-z-]*)\.test\.ts$/;

/** These only compute. They wait for no process, socket or timer, so a slow run cannot make them fail. */
const COMPUTATIONS = [
  "test/unit/agents/builtin/servers/",
  "test/unit/agents/builtin/vip/",
  "test/unit/cli/crm/",
  "test/unit/cli/crm-mon/",
  "test/unit/cli/stonith-admin/",
  "test/unit/cli/transcripts/",
  "test/unit/core/",
  "test/unit/daemon/config/local-node.test.ts",
  "test/unit/daemon/etcd/failures.test.ts",
  "test/unit/daemon/gate/address-lifetimes.test.ts",
  "test/unit/daemon/gate/rules.test.ts",
  "test/unit/daemon/links/outgoing-stream.test.ts",
  "test/unit/formats/",
  "test/unit/sim/",
  "test/unit/status/",
  "test/unit/tui/",
  "test/unit/wire/",
  "test/integration/core/",
  "test/integration/sim/",
];

/** A hook outside a `describe`, or a change to the environment, would affect the other files of a process. */
const GLOBAL_EFFECT = /^(before|after)(Each)?\(|delete process\.env|process\.env\.\w+ = /m;

/** The environment variable with the directory of the queue of shared-process.ts, and the list of files in it. */
export const QUEUE = "QUORATE_TEST_QUEUE";
export const QUEUE_LIST = "files.json";

export const SUITES = ["fast", "full", "nightly", "vm", "release"] as const;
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
  if (isListed(NIGHTLY, file)) return "nightly";
  return isListed(FAST, file) && !isListed(SLOW, file) ? "fast" : "full";
}

function isListed(list: readonly string[], file: string): boolean {
  return list.some((entry) => file.startsWith(entry));
}

/** One of `count` parts of a run. `index` starts at 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Deals the files out in turn. Neighbours have similar costs, so the shards take similar times. */
export function filesOfShard(files: readonly string[], { index, count }: Shard): string[] {
  return files.filter((_, position) => position % count === index - 1);
}

export function isLabTest(file: string): boolean {
  return file.startsWith("test/lab/");
}

/** Whether the file runs daemons with real token timeouts. */
export function isClusterLab(file: string): boolean {
  return isLabTest(file) && !isListed(LABS_WITHOUT_CLUSTER, file);
}

export function isComputation(file: string): boolean {
  return isListed(COMPUTATIONS, file);
}

/** Most unit tests take less time than loading the modules that they test. */
export function canShareProcess(file: string): boolean {
  return file.startsWith("test/unit/") && isComputation(file) && !GLOBAL_EFFECT.test(readFileSync(file, "utf8"));
}

/** The absolute path of a source's compiled file. */
export function compiledPath(source: string): string {
  return resolve("dist", source.replace(/\.ts$/, ".js"));
}

export function sourcePath(compiled: string): string {
  return relative(".", compiled).replace(/^dist\/(.*)\.js$/, "$1.ts");
}
