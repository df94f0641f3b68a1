// Tags: full
/** `crm cluster etcd` and the registration of the cluster's name, against the simulated etcd. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { buildStatusModel } from "../../src/status/model.js";
import { checkHealth } from "../../src/status/problems/summary.js";
import { openFixture } from "./support/cluster-fixture.js";

const SET = "cluster etcd set --endpoints https://etcd1:2379,https://etcd2:2379/";
const OWNER_KEY = "/quorate/clusters/sim/owner";
/** Longer than the interval at which the nodes read the owner key. */
const CHECK_MS = 12_000;

const { cluster, runner } = await openFixture("property stonith-enabled=false");

async function crm(line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await runner.run("crm", line.split(" "));
  assert.equal(exitCode, 0, `${line}: ${stderr}`);
  cluster.runFor(CHECK_MS);
  return stdout;
}

async function assertRefused(line: string, expected: RegExp): Promise<void> {
  const { etcd } = cluster.state.membership;
  const { exitCode, stdout, stderr } = await runner.run("crm", line.split(" "));
  assert.match(stdout + stderr, expected);
  assert.notEqual(exitCode, 0);
  assert.deepEqual(cluster.state.membership.etcd, etcd);
}

function put(key: string, value: string): void {
  cluster.etcd.store.execute("", { kind: "txn", compare: [], success: [{ kind: "put", key, value }], failure: [] });
}

const owner = () => cluster.etcd.store.range(OWNER_KEY)[0]?.value;

function healthAfterCheck(): string {
  cluster.runFor(CHECK_MS);
  return checkHealth(buildStatusModel(cluster.state, Date.now())).text;
}

test("invalid options are refused", async () => {
  await assertRefused("cluster etcd show", /etcd is not configured/);
  await assertRefused("cluster etcd set", /--endpoints/);
  await assertRefused("cluster etcd remove --user a", /only to set/);
  await assertRefused("cluster etcd set --endpoints etcd1", /"etcd1" is not an etcd endpoint/);
  await assertRefused("cluster etcd set --endpoints http://a:2379 --user a --password-file /p", /not encrypted/);
  await assertRefused(`${SET} --cert /c`, /both --cert and --key/);
  await assertRefused(`${SET} --user a:secret`, /put the password in a file/);
  await assertRefused(`${SET} --prefix /a`, /must end with a slash/);
});

test("the options are committed only if every node can use etcd", async () => {
  cluster.etcd.setCondition("lb3", "authentication");
  await assertRefused(SET, /on lb3: etcd rejected the user/);
  assert.equal(owner(), undefined);
  cluster.etcd.heal();
  await crm(`${SET} --user quorate --password-file /etc/quorate/password`);
  assert.equal(owner(), cluster.state.membership.etcd?.clusterId);
  assert.match(await crm("cluster etcd show"), /https:\/\/etcd2:2379\n.*User: +quorate\n.*State: +connected/s);
});

test("the steady state does not write", () => {
  const { revision } = cluster.etcd.store;
  cluster.runFor(10 * CHECK_MS);
  assert.equal(cluster.etcd.store.revision, revision);
});

test("a change keeps the identity and the other options", async () => {
  const { etcd } = cluster.state.membership;
  await crm("cluster etcd set --cacert /ca.crt");
  assert.deepEqual(cluster.state.membership.etcd, { ...etcd, caFile: "/ca.crt" });
  await crm("cluster etcd set --cacert=");
  assert.deepEqual(cluster.state.membership.etcd, etcd);
  await assertRefused("cluster etcd set --prefix /other/", /first run: crm cluster etcd remove/);
});

test("the problem of another node is shown until it ends", async () => {
  cluster.etcd.setCondition("lb2", "certificate");
  assert.match(healthAfterCheck(), /etcd on lb2: the certificate has expired/);
  assert.match(await crm("status"), /etcd on lb2: the certificate has expired/);
  await assertRefused("cluster etcd show", /State: +problem\netcd on lb2: /);
  cluster.etcd.heal();
  assert.doesNotMatch(healthAfterCheck(), /etcd/);
});

test("a restored snapshot and deleted records are reported, and the name is registered again", () => {
  const { store } = cluster.etcd;
  const snapshot = store.snapshot();
  put("/unrelated", "");
  assert.doesNotMatch(healthAfterCheck(), /etcd/);
  store.restore(snapshot, true);
  assert.match(healthAfterCheck(), /etcd on lb1 lb2 lb3: etcd was restored from an old snapshot/);
  store.restore(snapshot, false);
  assert.match(healthAfterCheck(), /its cluster id has changed/);
  store.deletePrefix(OWNER_KEY);
  assert.match(healthAfterCheck(), /records have disappeared/);
  assert.equal(owner(), cluster.state.membership.etcd?.clusterId);
});

test("removing etcd frees the name", async () => {
  await crm("cluster etcd remove");
  assert.equal(owner(), undefined);
  assert.doesNotMatch(healthAfterCheck(), /etcd/);
});

test("the name of another cluster is taken over only on request, and only once", async () => {
  put(OWNER_KEY, "other");
  await assertRefused(SET, /another cluster has registered the name sim/);
  await crm(`--force ${SET}`);
  assert.match(healthAfterCheck(), /etcd on lb1 lb2 lb3: another cluster has registered the name sim/);
  assert.equal(owner(), "other");

  await crm("--yes cluster etcd take-over");
  assert.equal(owner(), cluster.state.membership.etcd?.clusterId);
  assert.doesNotMatch(healthAfterCheck(), /etcd/);
  await assertRefused("--yes cluster etcd take-over", /no other cluster/);

  put(OWNER_KEY, "other");
  assert.match(healthAfterCheck(), /another cluster/);
  await crm("cluster etcd remove");
  assert.equal(owner(), "other");
});
