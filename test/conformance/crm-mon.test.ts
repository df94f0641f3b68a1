/**
 * Compares our `crm_mon -1` with Pacemaker's, for the same clusters and with each option.
 *
 * Pacemaker's crm_mon reads the cluster from a file (CIB_file). The tests are skipped if it is not installed.
 * `KNOWN_DIFFERENCES` lists the deliberate differences, which are removed from both outputs.
 */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { formatOutput } from "../../src/cli/common/output.js";
import { readMonOptions } from "../../src/cli/crm-mon/options.js";
import { renderStatus } from "../../src/cli/operations/render-status.js";
import { nodeIdsByName } from "../../src/core/cib/membership/membership-config.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import { publicText } from "../../src/core/model/public-text.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { printSchedulerInput } from "../../src/formats/cib-xml/print-status.js";
import {
  API,
  CONFIGURATION,
  clusterState,
  FAILED_AT,
  FENCE,
  HAPROXY,
  member,
  NOW,
  primitive,
  record,
  running,
  stopped,
  VIP,
} from "../unit/status/cluster-states.js";

const DB = primitive("db-p", "ocf:pacemaker:Stateful");

const CLUSTERS: Readonly<Record<string, ClusterState>> = {
  "that is healthy": clusterState(),
  "with a failure": clusterState({
    nodes: {
      lb1: member(
        [
          ...running(FENCE, VIP, API),
          record(HAPROXY, "start"),
          record(HAPROXY, "monitor", { interval: 10_000, rc: 7, exitReason: "gone", lastRcChange: FAILED_AT }),
        ],
        {
          attributes: {
            "fail-count-haproxy#monitor_10000": "1",
            "last-failure-haproxy#monitor_10000": String(FAILED_AT / 1000),
            pingd: "1000",
          },
        },
      ),
    },
  }),
  "with stopped resources, a node in standby and a node in maintenance": clusterState({
    nodes: {
      lb1: member([...running(FENCE, VIP, API), record(HAPROXY, "stop")]),
      lb2: member([...stopped(FENCE, VIP, HAPROXY), ...running(API)], { attributes: { standby: "on" } }),
    },
    configuration: {
      ...CONFIGURATION,
      nodes: { lb3: { attributes: optionsOf({ maintenance: "true", rack: "r1" }) } },
      tags: [{ id: "web", members: ["vip", "api"] }],
      constraints: [{ kind: "location", id: "l-ban", resource: "cl-api", node: "lb3", score: -1_000_000 }],
    },
  }),
  "with a promoted instance, a pending start and a multiply active resource": clusterState({
    nodes: {
      lb1: member([
        ...running(FENCE, VIP),
        record(DB, "promote"),
        record(DB, "monitor", { interval: 10_000, rc: 8, expectedRc: 8 }),
      ]),
      lb2: member([...running(DB), record(VIP, "start")]),
      lb3: member([record(DB, "start", { outcome: "pending", rc: -1 })]),
    },
    configuration: {
      ...CONFIGURATION,
      resources: [
        FENCE,
        { kind: "clone", id: "db", child: DB, meta: optionsOf({ promotable: "true" }) },
        { ...VIP, meta: optionsOf({ "is-managed": "false" }) },
        primitive("off", "ocf:heartbeat:Dummy", { meta: optionsOf({ "target-role": "Stopped" }) }),
      ],
    },
  }),
  "without quorum": clusterState({
    nodes: {
      lb2: { ...member([]), state: "lost" },
      lb3: { ...member(running(API)), state: "lost" },
    },
    state: { quorate: false, quorumNote: publicText`1 of 3 votes` },
  }),
};

const OPTIONS = [
  "",
  "-r",
  "-n",
  "-nr",
  "-f",
  "-o",
  "-t",
  "-A",
  "-L",
  "-D",
  "-R",
  "-rb",
  "--node=lb2",
  "-r --resource=vip",
  "--output-as=xml",
];

const KNOWN_DIFFERENCES: readonly (readonly [reason: string, pattern: RegExp])[] = [
  ["timestamps and program names in the XML", /^(<\?xml| {4}<(stack|current_dc|last_update|last_change) ).*\n/gm],
  ["timestamps and program names", /^ {2}\* (Stack|Current DC|Last updated|Last change):.*\n/gm],
  ["Quorate adds the state of fencing and quorum", /^ {2}\* (Fencing|Quorum):.*\n/gm],
  ["Quorate says why a node is not recovered", /^ {4}\* (waiting for fencing:|fencing requires quorum).*\n/gm],
  ["Quorate also marks resources as UNCLEAN when they are grouped by node", /(?<=^ {6}\* .*) \(UNCLEAN\)$/gm],
  ["Quorate's nodes have no feature set", /, feature set \S+$| feature_set="[^"]*"/gm],
  ["a CIB file has no fencing history", /^ {2}<fence_history(.*\n)+? {2}<\/fence_history>\n/gm],
  [
    "Pacemaker lists a failure twice if it has two records",
    /^( {6}\* \(\d+\) monitor: .*\n| {8}<operation_history .*\n)(?=\1)/gm,
  ],
  [
    "Pacemaker lists a pending operation as complete",
    /^ {2}\* Node: lb3:\n {4}\* db-p: .*\n {6}\* \(\d+\) start.*\n/gm,
  ],
  [
    "Pacemaker lists a pending operation as complete in the XML",
    /^ {4}<node name="lb3">\n {6}<resource_history id="db-p"(.*\n)+? {4}<\/node>\n/gm,
  ],
];

const directory = mkdtempSync(join(tmpdir(), "quorate-crm-mon-"));
after(() => rmSync(directory, { recursive: true }));

const skip =
  spawnSync("crm_mon", ["--version"]).status === 0 ? false : "optional: needs Pacemaker (scripts/setup.sh --peer)";

for (const [name, state] of Object.entries(CLUSTERS)) {
  test(`a cluster ${name}`, { skip }, () => {
    const cib = join(directory, "cib.xml");
    writeFileSync(cib, printStateAsCib(state));
    for (const option of OPTIONS) {
      const argv = ["-1", ...option.split(" ").filter(Boolean)];
      assert.equal(
        withoutKnownDifferences(quorateOutput(state, argv)),
        withoutKnownDifferences(pacemakerOutput(cib, argv)),
        `crm_mon ${argv.join(" ")}`,
      );
    }
  });
}

function printStateAsCib(state: ClusterState): string {
  const { revision, status, membership, quorate, dc } = state;
  const snapshot = {
    configuration: revision.configuration,
    status,
    nodeIds: nodeIdsByName(membership),
    quorate,
    now: NOW,
  };
  const input = { ...snapshot, ...(dc === undefined ? {} : { dc }) };
  // Use the schema and feature set of Debian's Pacemaker.
  const version = { epoch: "4", num_updates: "0", admin_epoch: "0" };
  return printSchedulerInput(input, { "validate-with": "pacemaker-3.9", crm_feature_set: "3.16.2", ...version });
}

function pacemakerOutput(cib: string, argv: readonly string[]): string {
  const env = { ...process.env, CIB_file: cib, TZ: "UTC" };
  return spawnSync("crm_mon", argv, { env, encoding: "utf8" }).stdout;
}

function quorateOutput(state: ClusterState, argv: readonly string[]): string {
  const { display, form } = readMonOptions(argv, false);
  return renderStatus(state, NOW, { display, form, colour: false })
    .lines.map((line) => formatOutput(line))
    .join("");
}

function withoutKnownDifferences(text: string): string {
  return KNOWN_DIFFERENCES.reduce((rest, [, pattern]) => rest.replace(pattern, ""), text);
}
