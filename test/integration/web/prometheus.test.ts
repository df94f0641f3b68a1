/** Checks the metrics and the shipped alert rules with promtool. The rules are tested on real output of the exporter. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { PUBLIC_PROJECTION, projectState } from "../../../src/core/access/projection.js";
import type { NodeConditions } from "../../../src/core/cib/conditions.js";
import { NO_CONDITIONS } from "../../../src/core/cib/conditions.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import { NO_FILES } from "../../../src/core/cib/managed-files.js";
import { publicText } from "../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { buildStatusModel } from "../../../src/status/model.js";
import { renderMetrics } from "../../../src/web/metrics.js";
import { clusterState, FAILING_CLUSTER, NOW } from "../../unit/status/cluster-states.js";

const RULES = resolve("deploy/prometheus/quorate-alerts.yml");
const PATH = "/etc/haproxy/site.pem";
const DAY_MS = 86_400_000;
const skip = spawnSync("promtool", ["--version"]).error !== undefined && "not installed: promtool";
const rules: { alert: string; expr: string }[] = parse(readFileSync(RULES, "utf8")).groups[0].rules;

function promtool(args: readonly string[], input = ""): void {
  const { status, stdout, stderr } = spawnSync("promtool", args, { input, encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
}

/** The exporter has no privileges, so the rules must work on the public view. */
function scrape(state: ClusterState | undefined): Promise<string> {
  return renderMetrics(state && buildStatusModel(projectState(state, PUBLIC_PROJECTION), NOW));
}

/** A healthy cluster with a managed certificate, and extra attributes and conditions on lb2. */
function site(
  { attributes = {}, ...conditions }: Partial<NodeConditions> & { attributes?: Values } = {},
  validMs = 90 * DAY_MS,
  overrides: Partial<ClusterState> = {},
): ClusterState {
  const { revision, status, ...state } = clusterState({ state: overrides });
  const settings = { owner: "root", group: "root", mode: 0o600, secret: true, resources: ["haproxy"] };
  const file = {
    ...settings,
    path: PATH,
    content: "",
    hash: "",
    size: 1,
    version: 1,
    rollout: "r",
    author: "",
    time: 0,
  };
  const healthy = { ...NO_CONDITIONS, files: { installed: { [PATH]: "r" }, drift: {} } };
  const nodes = Object.entries(status.nodes).map(([name, node]) => [
    name,
    name === "lb2"
      ? { ...node, attributes, conditions: { ...healthy, ...conditions } }
      : { ...node, attributes: {}, conditions: healthy },
  ]);
  return {
    ...state,
    revision: { ...revision, files: { ...NO_FILES, current: [{ ...file, expires: NOW + validMs }] } },
    status: { ...status, nodes: Object.fromEntries(nodes) },
  };
}

const LINK = { peer: "lb2", link: 1, address: "198.18.1.2", up: false, since: NOW };
const DRIFT = { installed: { [PATH]: "r" }, drift: { [PATH]: "modified" } };

/** Each state, with the alerts that must fire. No other may, except the summary of warnings. */
const CASES: readonly (readonly [ClusterState | undefined, string])[] = [
  [site(), ""],
  [undefined, "DaemonDown"],
  [site({}, undefined, { quorate: false }), "NoQuorum Critical"],
  [FAILING_CLUSTER, "Critical NodeOffline NodeUnclean ResourceFailed"],
  [site({ readiness: { vip: { state: "unready", since: 1, reason: "no carrier" } } }), "StandbyNotReady Warning"],
  [site({}, undefined, { links: [{ ...LINK, link: 0, up: true }, LINK] }), "LinkDown Warning"],
  [
    site({}, undefined, { mismatches: [{ node: "lb2", setting: "key", message: publicText`x` }] }),
    "NodeMismatch Warning",
  ],
  [site({ attributes: { "servers.haproxy.app": "app a,ready,up,1 b,ready,down,1" } }), "BackendServerDown"],
  [site({ files: DRIFT }), "FileDiffers"],
  [site({}, 10 * DAY_MS), "CertificateExpiring"],
  [site({}, DAY_MS), "CertificateExpiring CertificateExpiryImminent"],
];

/** Two nodes report the same metrics for `minutes`. The alerts are evaluated after 40. */
function ruleTest(metrics: string, alerts: string, minutes = 45) {
  const samples = [...metrics.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)];
  const expected = alerts.split(" ").filter(Boolean);
  const ignored = expected.length > 0 && !expected.includes("Warning") ? "QuorateWarning" : "";
  return {
    interval: "1m",
    input_series: ["lb1", "lb2"].flatMap((instance) =>
      samples.map(([, name, labels = "", value]) => ({
        series: `${name}{job="web",instance="${instance}",${labels}}`,
        // promtool's clock starts at 0.
        values: `${Number(value) - (name?.endsWith("_expiry_seconds") ? NOW / 1000 : 0)}+0x${minutes}`,
      })),
    ),
    promql_expr_test: [
      {
        expr: `group by (alertname) (ALERTS{alertstate="firing",alertname!="${ignored}"})`,
        eval_time: "40m",
        exp_samples: expected.map((name) => ({ labels: `{alertname="Quorate${name}"}`, value: 1 })),
      },
    ],
  };
}

test("promtool accepts the metrics, and every metric in a rule exists", { skip }, async () => {
  const outputs = await Promise.all(CASES.map(([state]) => scrape(state)));
  for (const output of outputs) promtool(["check", "metrics"], output);
  for (const name of rules.flatMap(({ expr }) => expr.match(/quorate_\w+/g) ?? []))
    assert.ok(outputs.join("").includes(`# TYPE ${name} `), `${name} is not exported`);
});

test("each alert fires in its situation, and none in a healthy cluster", { skip }, async (context) => {
  promtool(["check", "rules", RULES]);
  const tests = await Promise.all(CASES.map(async ([state, alerts]) => ruleTest(await scrape(state), alerts)));
  tests.push(ruleTest(await scrape(site()), "ExporterMissing", 10));
  for (const { alert } of rules) assert.ok(JSON.stringify(tests).includes(`=\\"${alert}\\"`), `${alert} is not tested`);
  const directory = mkdtempSync(join(tmpdir(), "quorate-rules-"));
  context.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "test.yml"), stringify({ rule_files: [RULES], tests }));
  promtool(["test", "rules", join(directory, "test.yml")]);
});
