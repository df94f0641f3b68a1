// Tags: full
/** A change has the same outcome whichever command makes it. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { withCheckResults } from "../../src/core/change/check-results.js";
import { listChecks } from "../../src/core/cib/health/checks.js";
import { formatVersion } from "../../src/core/cib/revisions/revision.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import { member } from "../unit/status/cluster-states.js";
import { IdealCluster } from "./support/ideal-cluster.js";

/** The kind of the set-up `shop`, and its options. */
type Entry = { readonly kind: string } & Readonly<Record<string, string | readonly string[]>>;

interface Row {
  /** The set-up that runs before the change. */
  readonly before?: Entry;
  readonly after: Entry;
  /** The same change as `RESOURCE PARAMETER VALUE`, if one parameter expresses it. */
  readonly parameter?: string;
  readonly prepare?: (cluster: IdealCluster) => void;
  /** These select trials by `RESOURCE@NODE`. The attempt of a health check fails with `degraded`. */
  readonly error?: RegExp;
  readonly degraded?: RegExp;
  readonly timedOut?: RegExp;
  readonly exitCode: number;
  /** The one deliberate difference: only a file may declare an address before its service is installed. */
  readonly exitCodeOfSetup?: number;
  readonly output: RegExp;
  /** The mistake shows only after the commit, so no preview finds it. */
  readonly needsCommit?: boolean;
}

const VIP = "198.18.0.80";
const OTHER_CHECK = "tcp://127.0.0.1:81";
const ADDRESS = { kind: "address", vip: VIP, check: "tcp://127.0.0.1:80" };
const PROXY = { kind: "load-balancer", vip: VIP, proxy: "haproxy" };
const SERVICE = { kind: "service", vip: VIP, unit: "shop", "may-run-twice": "true" };
const CHANGE_OF_CHECK = {
  before: ADDRESS,
  after: { ...ADDRESS, check: OTHER_CHECK },
  parameter: `shop-check target ${OTHER_CHECK}`,
};
const CHANGE_OF_NIC = { before: ADDRESS, after: { ...ADDRESS, nic: "eth1" }, parameter: "shop-vip nic eth1" };

function loseNode(cluster: IdealCluster): void {
  const { status } = cluster.state;
  cluster.state = {
    ...cluster.state,
    status: { ...status, nodes: { ...status.nodes, lb3: member([], { state: "lost" }) } },
  };
}

/** The checks fail until the command first waits for the cluster. */
function takeServiceDown(cluster: IdealCluster): void {
  const failures = ["lb1", "lb2", "lb3"].map((node) => ({ resource: "shop-check", node }));
  cluster.state = withCheckResults(cluster.state, listChecks(cluster.state.revision.configuration), failures);
}

function failChecks(cluster: IdealCluster): void {
  cluster.checksFail = true;
}

const { ok, undone, unsafe } = ExitCode;

const ROWS: Readonly<Record<string, Row>> = {
  "a new address that is in use": {
    after: ADDRESS,
    error: /vip/,
    exitCode: unsafe,
    output: /failed on lb1, lb2, lb3/,
  },
  "a new address with a warning": {
    after: ADDRESS,
    degraded: /vip@lb2/,
    exitCode: ok,
    output: /lb2: warning: simulated/,
  },
  "a new address whose check fails everywhere": {
    after: ADDRESS,
    degraded: /check/,
    exitCode: ok,
    exitCodeOfSetup: unsafe,
    output: /^(WARNING|ERROR).*shop-check will fail on lb1, lb2, lb3/m,
  },
  "a new address whose check passes on one node": {
    after: ADDRESS,
    degraded: /check@lb[23]/,
    exitCode: ok,
    output: /WARNING: .* passes only on lb1. Did you mean --primary-check/,
  },
  "a new proxy that one node lacks": {
    after: PROXY,
    error: /proxy@lb3/,
    exitCode: unsafe,
    output: /lb2: ok\n {2}lb3: FAILED: simulated/,
  },
  "a new proxy whose trial times out": {
    after: PROXY,
    timedOut: /proxy@lb3/,
    exitCode: ok,
    output: /lb3: warning: the trial of shop-proxy timed out/,
  },
  "a new proxy with a check": {
    after: { ...PROXY, check: OTHER_CHECK },
    exitCode: ok,
    output: /cannot be tried before the change is made:\n {2}shop-check/,
  },
  "a new proxy whose backends nothing watches": {
    after: { ...PROXY, proxy: "nginx" },
    exitCode: ok,
    output: /WARNING: Quorate cannot see the backends of nginx/,
  },
  "a new unit that is missing": {
    after: SERVICE,
    error: /unit/,
    exitCode: unsafe,
    output: /shop-unit cannot start on lb1/,
  },
  "a new unit without fencing": {
    after: { kind: "service", vip: VIP, unit: "shop" },
    exitCode: unsafe,
    output: /shop needs fencing/,
  },
  "a new set-up while a node is lost": {
    after: ADDRESS,
    prepare: loseNode,
    exitCode: ok,
    output: /lb3: warning: the node is offline/,
  },
  "a mistyped check": {
    ...CHANGE_OF_CHECK,
    degraded: /check/,
    exitCode: unsafe,
    output: /fails on every node/,
  },
  "a mistyped check while a node is lost": {
    ...CHANGE_OF_CHECK,
    prepare: loseNode,
    degraded: /check/,
    exitCode: unsafe,
    output: /fails on every node/,
  },
  "checks that pass only on different nodes": {
    before: ADDRESS,
    after: { ...ADDRESS, check: [OTHER_CHECK, "tcp://127.0.0.1:82"] },
    degraded: /check@lb[12]|check.+@lb3/,
    exitCode: unsafe,
    output: /fails on every node/,
  },
  "an interface that a standby lacks": {
    ...CHANGE_OF_NIC,
    error: /vip@lb3/,
    exitCode: unsafe,
    output: /failed on lb3/,
  },
  "an address at which the proxy cannot listen": {
    before: PROXY,
    after: { ...PROXY, vip: "198.18.0.81" },
    parameter: "shop-vip ip 198.18.0.81",
    error: /proxy/,
    exitCode: unsafe,
    output: /shop-proxy cannot start/,
  },
  "a correction of the check while the service is down": {
    ...CHANGE_OF_CHECK,
    prepare: takeServiceDown,
    degraded: /check/,
    exitCode: ok,
    output: /WARNING: the check shop-check will fail/,
  },
  "a correction that works on some nodes while the service is down": {
    ...CHANGE_OF_NIC,
    prepare: takeServiceDown,
    error: /vip@lb3/,
    exitCode: ok,
    output: /WARNING: shop-vip cannot start on lb3/,
  },
  "a new proxy whose check fails once it runs": {
    after: { ...PROXY, check: OTHER_CHECK },
    prepare: failChecks,
    needsCommit: true,
    exitCode: undone,
    output: /is down: check shop-check fails.*the change was undone/,
  },
  "a new unit that does not start": {
    after: SERVICE,
    prepare: (cluster) => cluster.brokenAgents.add("shop"),
    needsCommit: true,
    exitCode: undone,
    output: /shop-unit has failed.*the change was undone/,
  },
  "a new address whose check fails once it runs": {
    after: ADDRESS,
    prepare: failChecks,
    needsCommit: true,
    exitCode: ok,
    output: /WARNING: shop-vip is down: check shop-check fails/,
  },
  "a check that passes only its trial": {
    ...CHANGE_OF_CHECK,
    prepare: failChecks,
    needsCommit: true,
    exitCode: undone,
    output: /the change was undone.*--no-undo/s,
  },
};

function setupLine({ kind, ...options }: Entry): string {
  const words = Object.entries(options).flatMap(([name, values]) =>
    [values].flat().map((value) => (value === "true" ? `--${name}` : `--${name} ${value}`)),
  );
  return `setup ${kind} --name shop ${words.join(" ")}`;
}

function fileText({ kind, ...options }: Entry, cluster: string): string {
  return `cluster: ${cluster}\nsetup:\n  - ${kind}: ${JSON.stringify({ name: "shop", ...options })}\n`;
}

/** Returns the command lines that make or preview the change. `FILE` stands for a file that declares it. */
function waysIn({ after, parameter }: Row): string[] {
  const [resource, name, value] = parameter?.split(" ") ?? [];
  return [
    setupLine(after),
    `${setupLine(after)} --dry-run`,
    "configure apply FILE",
    "configure apply FILE --dry-run",
    "configure plan FILE",
    "configure load update FILE",
    "configure; load update FILE; commit",
    "configure edit",
    "configure rollback VERSION",
    ...(parameter
      ? [`resource param ${resource} set ${name} ${value}`, `configure set ${resource}.${name} ${value}`]
      : []),
  ];
}

/** Makes the change and takes it back. Returns the version that had it, and sets an editor that makes it again. */
async function rehearse(cluster: IdealCluster, { after }: Row): Promise<string> {
  const { revision, status } = cluster.state;
  await cluster.crm(`${setupLine(after)} --force`);
  process.env.VISUAL = `cp ${cluster.writeFile(await cluster.crm("configure show"))}`;
  const { version } = cluster.state.revision;
  cluster.commit({ configuration: revision.configuration });
  cluster.state = { ...cluster.state, status };
  return formatVersion(version);
}

for (const [title, row] of Object.entries(ROWS)) {
  for (const line of waysIn(row)) {
    if (row.needsCommit && /--dry-run|configure plan/.test(line)) continue;
    test(`${title}: crm ${line}`, async (context) => {
      const cluster = new IdealCluster(context);
      if (row.before) await cluster.crm(setupLine(row.before));
      const version = /configure (edit|rollback)/.test(line) ? await rehearse(cluster, row) : "";
      row.prepare?.(cluster);
      cluster.requests.length = 0;
      cluster.answerTrial = ({ node, operation }) => {
        const place = `${operation.resource}@${node}`;
        if (row.error?.test(place)) return { rc: OcfRc.error, reason: "simulated" };
        if (row.degraded?.test(place)) return { rc: OcfRc.degraded, reason: "simulated" };
        return { timedOut: row.timedOut?.test(place) === true };
      };
      const original = cluster.state.revision.configuration;
      const file = cluster.writeFile(fileText(row.after, cluster.state.cluster));
      const exitCode = line.startsWith("setup") ? (row.exitCodeOfSetup ?? row.exitCode) : row.exitCode;

      const output = await cluster.crm(line.replace("FILE", file).replace("VERSION", version), exitCode);
      assert.match(output, row.output);
      // A rollback lists every object that it restores.
      if (!line.includes("rollback")) assert.doesNotMatch(output, /\+ (clone|constraint|primitive)/);
      assert.deepEqual(cluster.trials, [...new Set(cluster.trials)], "each trial runs once");
      if (exitCode !== ok) assert.deepEqual(cluster.state.revision.configuration, original);
    });
  }
}

test("an address that is written as a primitive is tried too", async (context) => {
  const cluster = new IdealCluster(context);
  cluster.answerTrial = () => ({ rc: OcfRc.error, reason: "no interface eth9" });
  const output = await cluster.crm(`configure primitive extra ocf:quorate:vip params ip=${VIP} nic=eth9`);
  assert.match(output, /WARNING: extra cannot start on lb1: no interface eth9/);
});
