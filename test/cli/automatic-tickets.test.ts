// Tags: full
/** `crm site ticket add|remove` and `crm site switchover` at one site, against the simulated etcd. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { openFixture } from "./support/cluster-fixture.js";

const CONFIGURATION = `primitive power stonith:fence_sim
primitive db ocf:test:Dummy
rsc_ticket db-at-site web: db
property stonith-timeout=5s no-quorum-policy=freeze
op_defaults timeout=2s`;

const { cluster, runner } = await openFixture(CONFIGURATION);

async function succeeds(line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await runner.run("crm", line.split(" "));
  assert.equal(exitCode, 0, `${line}: ${stderr}`);
  return stdout + stderr;
}

async function fails(line: string, expected: RegExp): Promise<void> {
  const { exitCode, stderr } = await runner.run("crm", line.split(" "));
  assert.notEqual(exitCode, 0, line);
  assert.match(stderr, expected);
}

const ticket = () => cluster.state.status.tickets?.web;

test("a ticket becomes automatic only with etcd, valid options and a site that would stop", async () => {
  await fails("site ticket add web", /needs etcd/);
  await succeeds("cluster etcd set --endpoints https://etcd1:2379");
  await fails("site ticket add web --lease soon", /invalid lease 'soon'/);
  await fails("site ticket add web --lease 1s", /must be from 3s/);
  await fails("site ticket add a/b", /not a valid ticket name/);
  await fails("site ticket show web --lease 5s", /only to `crm site ticket add`/);
  await fails("site ticket add web", /might not stop.*no-quorum-policy is freeze/);
  await succeeds("configure property no-quorum-policy=stop");
  await succeeds("--yes site ticket grant web");
  await fails("site ticket add web", /granted by hand/);
  await succeeds("--yes site ticket revoke web");
  await fails("site switchover web sim", /not an automatic ticket/);
  assert.match(await succeeds("site ticket add web --preferred sim"), /without watchdog fencing/);
  assert.deepEqual(cluster.state.membership.tickets, { web: { leaseMs: 10_000, preferredSite: "sim" } });
});

test("a switchover waits for the grant, and needs a site that is online", async () => {
  assert.match(await succeeds("site switchover web sim"), /ticket web is granted to sim/);
  assert.match(await succeeds("status"), /automatic: holding; holder: sim/);
  assert.match(await succeeds("site ticket show web"), /Waiting time: 33s; another site takes over within 50s/);
  await fails("site switchover web west", /site west is offline.*online sites: sim/);
});

test("the status warns of a missing second site, and of resources that the ticket does not protect", async () => {
  assert.match(await succeeds("site ticket show web"), /Online sites: sim\n.*no other site is online/s);
  assert.doesNotMatch(await succeeds("status"), /only colocated|no resource depends/);
  await succeeds("configure primitive app ocf:quorate:Dummy");
  await succeeds("configure colocation app-with-db inf: app db");
  assert.match(await succeeds("status"), /app is only colocated with a dependent/);
  await succeeds("configure delete app-with-db");
  assert.match(await succeeds("site ticket add wbe"), /no resource depends on the ticket/);
  assert.match((await runner.run("crm_mon", ["-s"])).stdout, /ticket wbe: no resource depends on the ticket/);
  await succeeds("--yes site ticket remove wbe");
});

test("maintenance suspends automatic takeover until it ends", async () => {
  await succeeds("configure property maintenance-mode=true");
  assert.match(await succeeds("status"), /automatic takeover is suspended.*maintenance-mode is on/);
  await succeeds("configure property maintenance-mode=false");
  cluster.runFor(30_000);
  assert.equal(ticket()?.arbitration?.problem, undefined);
  assert.equal(ticket()?.granted, true);
});

test("the status warns until a watchdog would reset a hung node", async () => {
  assert.match(await succeeds("status"), /without watchdog fencing, nothing stops/);
  await succeeds("configure property stonith-watchdog-timeout=30s");
  cluster.runFor(5000);
  assert.doesNotMatch(await succeeds("status"), /nothing stops/);
});

test("etcd stays until the ticket is removed, which revokes it", async () => {
  await fails("--yes cluster etcd remove", /needs etcd/);
  await succeeds("--yes site ticket remove web");
  assert.deepEqual([ticket()?.granted, ticket()?.arbitration], [false, undefined]);
  await fails("--yes site ticket remove web", /not an automatic ticket/);
  await succeeds("--yes cluster etcd remove");
});
