import assert from "node:assert/strict";
import { test } from "node:test";
import { checkHealth, type LocalHealth } from "../../../../../src/cli/crm/cluster/health.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { INFINITY } from "../../../../../src/core/model/score.js";
import type { ClusterState } from "../../../../../src/core/protocol/client-api.js";
import { parseQuorateYaml } from "../../../../../src/formats/node-config/quorate-yaml.js";
import { buildStatusModel } from "../../../../../src/status/model.js";
import { checkHealth as monitor } from "../../../../../src/status/problems/summary.js";
import { CONFIGURATION, clusterState } from "../../../status/cluster-states.js";

const HEALTHY: LocalHealth = { config: undefined, keyProblem: "", freeBytes: 1e9, clockSynchronized: true };

function problems(change: Partial<ClusterState>, local: Partial<LocalHealth> = {}): readonly string[] {
  const findings = checkHealth({ ...clusterState(), ...change }, { ...HEALTHY, ...local });
  return findings.flatMap(({ subject, problems: all, notes = [] }) =>
    [...all, ...notes].map((problem) => `${subject}: ${problem}`),
  );
}

test("a healthy cluster passes, and untested fencing is reported", () => {
  assert.deepEqual(problems({}), []);
  const status = { ...clusterState().status, fencing: [] };
  assert.deepEqual(problems({ status }), ["fencing: never tested on lb1 lb2 lb3 (run: crm fence test lb2)"]);
});

test("clock, version, link, key and disk problems are reported with remedies", () => {
  const machines = [
    { node: "lb2", version: "0.2.0", clockAheadMs: 0 },
    { node: "lb3", version: "0.1.0", clockAheadMs: -90_000 },
  ];
  const links = [{ peer: "lb2", link: 1, address: "198.18.1.2", up: false, since: 0 }];
  const found = problems({ peers: machines, links }, { keyProblem: "open", freeBytes: 5e6, clockSynchronized: false });
  for (const expected of [
    "links: link 1 to lb2 (198.18.1.2) is down; check the cable, switch and firewall",
    "clocks: the clock of lb3 is 90 s behind lb1; run a time service such as chrony on both",
    "clocks: the clock of lb1 is not synchronized; install chrony",
    "versions: lb2 runs 0.2.0 but lb1 runs 0.1.0; upgrade the nodes one at a time",
    "key: open",
  ]) {
    assert.ok(found.includes(expected), found.join("\n"));
  }
  assert.ok(found.some((line) => line.startsWith("disk: only 5 MB free")));
});

test("it fails exactly when crm_mon -s does", () => {
  const maintenance = { ...CONFIGURATION, properties: optionsOf({ "maintenance-mode": "true" }) };
  const ban = {
    kind: "location",
    id: "cli-ban-g-web-on-lb3",
    resource: "g-web",
    node: "lb3",
    score: -INFINITY,
  } as const;
  for (const [state, fails] of [
    [clusterState({ state: { peers: [{ node: "lb2", version: "0.2.0", clockAheadMs: 0 }] } }), false],
    [clusterState({ configuration: maintenance }), true],
    [clusterState({ configuration: { ...CONFIGURATION, constraints: [ban] } }), true],
    [clusterState({ status: { schedulerError: "broken" } }), true],
  ] as const) {
    const checks = checkHealth(state, { ...HEALTHY, clockSynchronized: false });
    assert.equal(
      checks.some((check) => check.problems.length > 0),
      fails,
    );
    assert.equal(monitor(buildStatusModel(state, Date.now())).exitCode > 0, fails);
  }
});

test("a node's problem with etcd is reported", () => {
  assert.deepEqual(problems({ etcd: { checked: true, problems: [] } }), []);
  const etcd = { checked: true, problems: [{ node: "lb2", message: "authentication failed" }] };
  assert.deepEqual(problems({ etcd }), ["etcd: etcd on lb2: authentication failed"]);
});

test("a bundled Node.js must be of the supported line, and before its end of life", () => {
  const check = (version: string, endOfLife: string) =>
    checkHealth(clusterState(), { ...HEALTHY, runtime: { version, supported: { major: 24, endOfLife } } })
      .find(({ subject }) => subject === "runtime")
      ?.notes?.join();
  assert.equal(check("24.16.0", "9999-12-31"), "");
  assert.match(check("20.20.2", "9999-12-31") ?? "", /development build with the unsupported Node\.js 20\.20\.2/);
  assert.match(check("24.16.0", "2001-04-30") ?? "", /no security updates since 2001-04-30/);
  assert.ok(!checkHealth(clusterState(), HEALTHY).some(({ subject }) => subject === "runtime"), "a checkout has none");
});

test("an exposed key is a problem even before the daemon has noticed it", () => {
  const parsed = parseQuorateYaml("cluster: web\nnodes: [{ name: lb1, id: 1, address: 198.18.0.1 }]", "quorate.yaml");
  assert.ok(parsed.kind === "ok");
  const checks = checkHealth(clusterState(), { ...HEALTHY, config: parsed.config, keyProblem: "open" });
  assert.deepEqual(
    checks.flatMap((check) => check.problems),
    ["open"],
  );
});
