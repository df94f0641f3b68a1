/** Assigns every test file to exactly one suite. Paths are those of the sources, relative to the repository root. */
import { readdirSync, readFileSync } from "node:fs";
import { relative, resolve } from "node:path";

const FAST = ["test/unit/", "test/cli/", "test/lab/cluster.test.ts", "test/lab/two-node.test.ts"];

/** Files in those folders that are too slow for `npm test`: most commands on a simulated cluster, and long searches. */
const SLOW = [
  "test/cli/agent-tools.test.ts",
  "test/cli/automatic-tickets.test.ts",
  "test/cli/backend.test.ts",
  "test/cli/changes.test.ts",
  "test/cli/cib-file.test.ts",
  "test/cli/cibadmin.test.ts",
  "test/cli/confirmations.test.ts",
  "test/cli/crm-mon-background.test.ts",
  "test/cli/crm-resource.test.ts",
  "test/cli/etcd.test.ts",
  "test/cli/file.test.ts",
  "test/cli/ha-cluster-role.test.ts",
  "test/cli/history.test.ts",
  "test/cli/hostile-text.test.ts",
  "test/cli/import-placement.test.ts",
  "test/cli/legacy-options.test.ts",
  "test/cli/levels.test.ts",
  "test/cli/pcs-tools.test.ts",
  "test/cli/protection.test.ts",
  "test/cli/public-view.test.ts",
  "test/cli/readiness.test.ts",
  "test/cli/repeated-options.test.ts",
  "test/cli/secret.test.ts",
  "test/cli/setup.test.ts",
  "test/cli/shell.test.ts",
  "test/cli/small-tools.test.ts",
  "test/cli/third-party-calls.test.ts",
  "test/cli/tickets.test.ts",
  "test/cli/tool-server.test.ts",
  "test/cli/web.test.ts",
  "test/cli/write-results.test.ts",
  "test/unit/core/cib/options/quorum-options.test.ts",
  "test/unit/core/impact/predict.test.ts",
  "test/unit/core/membership/bad-node.test.ts",
  "test/unit/core/node/config/credentials.test.ts",
  "test/unit/core/node/peers/compatibility.test.ts",
  "test/unit/core/node/requests/containment.test.ts",
  "test/unit/core/quorum/disjoint.test.ts",
  "test/unit/core/scheduler/any-cib.test.ts",
  "test/unit/core/scheduler/properties.test.ts",
  "test/unit/core/scheduler/solve/solve.test.ts",
  "test/unit/core/scheduler/verify/mutants.test.ts",
  "test/unit/daemon/ipc/delegation.test.ts",
  "test/unit/formats/cluster-yaml/parser.test.ts",
  "test/unit/formats/crm/parser.test.ts",
  "test/unit/formats/keepalived/failback.test.ts",
  "test/unit/formats/keepalived/translation.test.ts",
  "test/unit/formats/node-config/quorate-yaml.test.ts",
  "test/unit/formats/round-trip.test.ts",
  "test/unit/project/compatibility.test.ts",
  "test/unit/project/runner.test.ts",
  "test/unit/resource-agents/meta-data.test.ts",
  "test/unit/sim/fuzz/shrink.test.ts",
  "test/unit/status/incidents.test.ts",
  "test/unit/status/outages.test.ts",
  "test/unit/wire/message-codecs.test.ts",
];

/** These start first, so that a run does not end with one long file and an idle core. */
const LONGEST =
  /\/(scenarios|ansible|examples|life-cycles|handover-failures|systemd-maintenance|sbd|two-sites[a-z-]*)\.test\.ts$/;

/** These only compute. They wait for no process, socket or timer, so a slow run cannot make them fail. */
const COMPUTATIONS = [
  "test/unit/cli/crm/",
  "test/unit/cli/crm-mon/",
  "test/unit/cli/stonith-admin/",
  "test/unit/core/",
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
  return FAST.some((prefix) => file.startsWith(prefix)) && !SLOW.includes(file) ? "fast" : "full";
}

export function isLabTest(file: string): boolean {
  return file.startsWith("test/lab/");
}

export function isComputation(file: string): boolean {
  return COMPUTATIONS.some((prefix) => file.startsWith(prefix));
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
