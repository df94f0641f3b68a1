/** Checks the metrics, the alert rules and the Grafana dashboard with Prometheus, on real output of the exporter. */

import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { parse, stringify } from "yaml";
import { PUBLIC_PROJECTION, projectState } from "../../../src/core/access/projection.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import { NO_FILES } from "../../../src/core/cib/files/managed-files.js";
import { backendAttributes } from "../../../src/core/cib/health/backend-attributes.js";
import type { Comparison } from "../../../src/core/cib/health/comparisons.js";
import { NO_CONDITIONS, type NodeConditions } from "../../../src/core/cib/health/conditions.js";
import { optionsOf } from "../../../src/core/cib/options/attribute-sets.js";
import { publicText } from "../../../src/core/model/public-text.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";
import { buildStatusModel } from "../../../src/status/model.js";
import { renderMetrics } from "../../../src/web/metrics.js";
import {
  CONFIGURATION,
  clusterState,
  FAILING_CLUSTER,
  HAPROXY,
  NOW,
  VIP,
  WEB,
} from "../../unit/status/cluster-states.js";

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
  const checked = { ...WEB, members: [VIP, { ...HAPROXY, meta: optionsOf({ check: "tcp://127.0.0.1:80" }) }] };
  const configuration = {
    ...CONFIGURATION,
    resources: CONFIGURATION.resources.map((each) => (each === WEB ? checked : each)),
  };
  const { revision, status, ...state } = clusterState({ configuration, state: overrides });
  const settings = { owner: "root", group: "root", mode: 0o600, secret: true, resources: ["haproxy"] };
  const file = {
    ...settings,
    path: PATH,
    hash: "",
    size: 1,
    version: 1,
    rollout: "r",
    author: "",
    time: 0,
  };
  const checks = { haproxy: { state: "passing", since: NOW, reason: publicText`connected` } };
  const healthy = { ...NO_CONDITIONS, checks, files: { installed: { [PATH]: "r" }, drift: {} } };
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
const APP = { id: "haproxy.app", up: 1, down: 1, backup: 0, disabled: 0 };
const DRIFT = { installed: { [PATH]: "r" }, drift: { [PATH]: "modified" } };
const COMPARISON: Comparison = {
  holder: "lb1",
  compared: ["firewall"],
  untested: [],
  differences: [
    {
      kind: "firewall",
      resource: "vip",
      subject: { kind: "port", protocol: "tcp", port: 443 },
      reason: publicText`x`,
      since: NOW,
      isConfirmed: true,
    },
  ],
  servesNobody: false,
};

/** Each state, with the alerts that must fire. No other may, except the summary of warnings. */
const CASES: readonly (readonly [ClusterState | undefined, string])[] = [
  [site(), ""],
  [undefined, "DaemonDown"],
  [site({}, undefined, { quorate: false }), "NoQuorum Critical"],
  [FAILING_CLUSTER, "Critical NodeOffline NodeUnclean ResourceFailed"],
  [site({ readiness: { vip: { state: "unready", since: 1, reason: "no carrier" } } }), "StandbyNotReady Warning"],
  [site({ comparisons: { "g-web": COMPARISON } }), "StandbyDiffers Warning"],
  [site({}, undefined, { links: [{ ...LINK, link: 0, up: true }, LINK] }), "LinkDown Warning"],
  [
    site({}, undefined, { mismatches: [{ node: "lb2", setting: "key", message: publicText`x` }] }),
    "NodeMismatch Warning",
  ],
  [site({ attributes: { "servers.haproxy.app": "app a,ready,up,1 b,ready,down,1" } }), "BackendServerDown Warning"],
  [
    site({ checks: { haproxy: { state: "failing", since: NOW, reason: publicText`HTTP status 503` } } }),
    "CheckFailing Warning",
  ],
  [
    site({
      probes: {
        other: {
          ports: [],
          answered: [],
          isProbed: false,
          failures: [{ cause: "limit", resource: "haproxy", reason: publicText`x`, since: NOW }],
        },
      },
    }),
    "AddressProbeFailing",
  ],
  [site({ attributes: backendAttributes({ ...APP, up: 0 }) }), "BackendEmpty Warning"],
  [site({ attributes: backendAttributes({ ...APP, backup: 1 }) }), "BackendOnBackup Warning"],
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

/** Starts a Prometheus that scrapes `metrics` under the job `web`. Resolves to a function that evaluates a query. */
async function startPrometheus(context: TestContext, metrics: string) {
  const exporter = createServer((_, response) => response.end(metrics)).listen(0, "127.0.0.1");
  await once(exporter, "listening");
  const directory = mkdtempSync(join(tmpdir(), "quorate-prometheus-"));
  const targets = [`127.0.0.1:${(exporter.address() as AddressInfo).port}`];
  const job = { job_name: "web", scrape_interval: "200ms", static_configs: [{ targets }] };
  writeFileSync(join(directory, "prometheus.yml"), stringify({ scrape_configs: [job] }));
  const options = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", "--web.listen-address=127.0.0.1:0"];
  const server = spawn("prometheus", options, { cwd: directory });
  const exited = once(server, "exit");
  context.after(async () => {
    server.kill("SIGKILL");
    await exited;
    exporter.close();
    rmSync(directory, { recursive: true });
  });
  let log = "";
  server.stderr.on("data", (chunk) => (log += chunk));
  return async (query: string, time?: number): Promise<readonly number[]> => {
    const parameters = new URLSearchParams({ query, ...(time && { time: String(time) }) });
    for (; ; await delay(100)) {
      assert.equal(server.exitCode, null, log);
      const [, port] = /Listening on.*127\.0\.0\.1:([1-9]\d*)/.exec(log) ?? [];
      if (!port || !log.includes("ready to receive")) continue;
      const response = await fetch(`http://127.0.0.1:${port}/api/v1/query?${parameters}`);
      const { data, error } = (await response.json()) as { data: { result: { value: string[] }[] }; error?: string };
      assert.equal(error, undefined, query);
      return data.result.map(({ value }) => Number(value[1]));
    }
  };
}

test("every query of the Grafana dashboard returns data from a real Prometheus", { skip }, async (context) => {
  const attributes = { "servers-up.haproxy.app": "2", "servers-down.haproxy.app": "1", "fail-count-vip#start_0": "3" };
  const readiness = { vip: { state: "unready", since: 1, reason: "no carrier" } } as const;
  const view = { id: { epoch: 2, node: "lb1", incarnation: 1 }, members: [] };
  const state = site({ attributes, readiness }, DAY_MS, { links: [LINK], view });
  const quorum = { view: view.id, quorate: true, votes: 3, expected: 3, requiredVotes: 2, note: publicText`3 of 3` };
  const query = await startPrometheus(context, await scrape({ ...state, status: { ...state.status, quorum } }));
  // A scrape that times out on a busy machine makes all series stale, so query the time of one that has succeeded.
  let scrapedAt: number | undefined;
  for (; scrapedAt === undefined; await delay(200)) [scrapedAt] = await query("timestamp(quorate_up)");
  const { panels } = JSON.parse(readFileSync(resolve("deploy/grafana/quorate-dashboard.json"), "utf8"));
  const maxima = new Map<string, number>();
  for (const { title, targets } of panels) {
    const values = await query(targets[0].expr.replaceAll("$job", "web"), scrapedAt);
    assert.ok(values.length > 0, `${title} has no data`);
    maxima.set(title, Math.max(...values));
  }
  const expected = {
    Health: 1,
    Quorum: 1,
    "Spare votes": 1,
    "Readiness problems": 1,
    "Servers up": 2,
    "Fail counts": 3,
  };
  for (const [title, value] of Object.entries(expected)) assert.equal(maxima.get(title), value, title);
});
