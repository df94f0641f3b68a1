/** The keys `etcd` and `tickets` of quorate.yaml. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../../../src/cli/common/exit-codes.js";
import { describeFileDrift } from "../../../../src/core/cluster/joining/file-drift.js";
import { applyMembershipEdits } from "../../../../src/core/cluster/quorum/membership-edits.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parseFileConfiguration } from "../../../../src/formats/node-config/file-configuration.js";
import { IdealCluster } from "../../../cli/support/ideal-cluster.js";

const ETCD = "etcd: { endpoints: [https://etcd1:2379/], cacert: /etc/ca.crt }\n";
const FILE = `setup: []\n${ETCD}tickets: { shop: { lease: 5s, preferred: east }, mail: }\n`;

/** Carries out the membership changes that the cluster has received, and returns their edits without the random id. */
function takeEdits(cluster: IdealCluster): unknown {
  const edits = cluster.requests.splice(0).flatMap((each) => (each.kind === "change-membership" ? each.edits : []));
  const result = applyMembershipEdits(cluster.state.membership, edits);
  assert.ok(result.kind === "edited");
  cluster.state = { ...cluster.state, membership: result.config };
  return JSON.parse(JSON.stringify(edits, (key, value) => (key === "clusterId" ? undefined : value)));
}

test("apply makes the same change as the commands, once, and the status asks for it until then", async (context) => {
  const cluster = new IdealCluster(context);
  const initial = cluster.state;
  await cluster.crm("cluster etcd set --endpoints https://etcd1:2379/ --cacert /etc/ca.crt");
  await cluster.crm("site ticket add shop --lease 5s --preferred east");
  await cluster.crm("site ticket add mail");
  const expected = takeEdits(cluster);
  cluster.state = initial;

  const parsed = parseFileConfiguration(FILE, "q.yaml", { nodeIds: {} });
  assert.ok(parsed.kind === "ok");
  const drift = () => {
    const { membership, revision } = cluster.state;
    const file = { path: "q.yaml", cluster: "web", membership, content: parsed.declared, modifiedAt: 0 };
    return describeFileDrift(file, { name: "web", membership, revisions: [revision] });
  };
  assert.match(drift() ?? "", /in etcd or tickets.*crm configure apply/);
  const path = cluster.writeFile(FILE);
  assert.match(await cluster.crm(`configure plan ${path}`), /Grant the ticket shop automatically, with a lease of 5s/);
  await cluster.crm(`configure apply ${path} --detailed-exit-code`, ExitCode.changed);
  assert.deepEqual(takeEdits(cluster), expected);
  assert.equal(drift(), undefined);
  await cluster.crm(`configure apply ${path} --detailed-exit-code`);
  assert.deepEqual(takeEdits(cluster), []);

  const moved = cluster.writeFile(FILE.replace("cacert:", "prefix: /other/, cacert:"));
  assert.match(await cluster.crm(`configure apply ${moved}`, ExitCode.invalidConfiguration), /under the prefix/);
});

test("mistakes are reported at their line", () => {
  for (const [text, problem] of [
    ["tickets: { shop: }", /^q.yaml:2:.*shop needs the key "etcd"/],
    ["etcd: { endpoints: etcd1 }", /^q.yaml:2:.*"etcd1" is not an etcd endpoint/],
    ["etcd: { user: quorate }", /^q.yaml:2:.*endpoints/],
    [`${ETCD}tickets: { shop: { lease: 1s } }`, /^q.yaml:3:.*lease/],
  ] as const) {
    const result = parseFileConfiguration(`setup: []\n${text}`, "q.yaml", { nodeIds: {} });
    assert.match(result.kind === "problems" ? result.problems.map(formatProblem).join() : "", problem);
  }
});
