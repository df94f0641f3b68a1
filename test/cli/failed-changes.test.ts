/** What `crm setup` and `crm --wait` do if a change is unsafe, fails, is interrupted, or meets another change. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { readConfiguration } from "../../sim/scenario/configuration-text.js";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { type ManagedFile, NO_FILES } from "../../src/core/cib/files/managed-files.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import { IdealCluster } from "./support/ideal-cluster.js";

const ADDRESS = "setup address --vip 198.18.0.53";
const PROXY = "setup load-balancer --vip 198.18.0.80 --proxy haproxy";
const SERVICE = "setup service --name web --vip 198.18.0.30 --may-run-twice --unit shop";
const BROKEN_SERVICE = SERVICE.replace("shop", "broken");
const CHECK = "--check tcp://127.0.0.1:80";
const FOREIGN_PROPERTIES = optionsOf({ "batch-limit": "7" });

/** Returns a cluster in which the command `earlier` has succeeded. From then on, checks and the unit `broken` fail. */
async function openCluster(context: TestContext, earlier?: string) {
  const cluster = new IdealCluster(context);
  if (earlier) await cluster.crm(earlier);
  cluster.brokenAgents.add("broken");
  cluster.checksFail = true;
  const configuration = () => cluster.state.revision.configuration;
  const commitForeignChange = () =>
    cluster.commit({ configuration: { ...configuration(), properties: FOREIGN_PROPERTIES } });
  return { cluster, configuration, commitForeignChange, original: configuration() };
}

const UNDONE = [
  { title: "a new service whose unit does not start", line: BROKEN_SERVICE },
  { title: "a new service whose check fails", line: `${SERVICE} ${CHECK}` },
  { title: "a new load balancer whose check fails", line: `${PROXY} ${CHECK}` },
  { title: "a new check that takes an address down", earlier: ADDRESS, line: `${ADDRESS} ${CHECK}` },
  { title: "a change to a unit that does not start", earlier: SERVICE, line: BROKEN_SERVICE },
];

for (const { title, earlier, line } of UNDONE) {
  test(`${title} is undone`, async (context) => {
    const { cluster, configuration, original } = await openCluster(context, earlier);
    assert.match(await cluster.crm(line, ExitCode.undone), /is down: .*; the change was undone\n.*--no-undo\n$/);
    assert.deepEqual(configuration(), original);
  });
}

const KEPT = [
  // The nodes test an address, or a proxy without checks, before the commit. So no watch follows these.
  { line: ADDRESS, agent: "vip" },
  { line: PROXY, agent: "haproxy" },
  { line: `${SERVICE} --no-undo`, agent: "shop" },
  { line: `${SERVICE} --force`, agent: "shop" },
];

for (const { line, agent } of KEPT) {
  test(`crm ${line} reports a failed start, and keeps the set-up`, async (context) => {
    const { cluster, configuration } = await openCluster(context);
    cluster.brokenAgents.add(agent);
    assert.match(await cluster.crm(line, ExitCode.error), /is configured, but \S+ is down: .*(not running|has failed)/);
    assert.notDeepEqual(configuration().resources, []);
  });
}

test("an interruption before a new check has a result removes the check", async (context) => {
  const { cluster, configuration, original } = await openCluster(context, ADDRESS);
  cluster.duringWait.push(() => process.emit("SIGTERM"));
  assert.match(await cluster.crm(`${ADDRESS} ${CHECK}`, ExitCode.error), /interrupted; nothing was changed/);
  assert.deepEqual(configuration(), original);
});

test("an interruption of the watch leaves the change, and says how to undo it", async (context) => {
  const { cluster } = await openCluster(context);
  cluster.duringWait.push(() => process.emit("SIGINT"));
  assert.match(await cluster.crm(SERVICE, ExitCode.error), /interrupted; the change stands.*rollback 1\.4\n/);
});

for (const line of ["node standby lb2 --wait", "setup remove address", `${PROXY} --no-undo`]) {
  test(`an interruption of crm ${line} says that the change stands`, async (context) => {
    const { cluster } = await openCluster(context, ADDRESS);
    cluster.duringWait.push(() => process.emit("SIGINT"));
    assert.match(await cluster.crm(line, ExitCode.error), /interrupted; the change stands/);
  });
}

for (const line of [
  "resource stop address-vip",
  "node standby lb1",
  "resource ban address-vip lb1",
  "configure property maintenance-mode=true",
  "configure primitive spare ocf:quorate:Dummy",
  "resource param address-vip set nic eth1 --no-undo",
]) {
  test(`crm ${line} returns without waiting`, async (context) => {
    const { cluster } = await openCluster(context, ADDRESS);
    cluster.duringWait.push(() => assert.fail("the command waits"));
    await cluster.crm(line);
  });
}

test("a hangup does not prevent the undo", async (context) => {
  const { cluster } = await openCluster(context);
  cluster.duringWait.push(() => assert.ok(process.emit("SIGHUP"), "the signal has no handler"));
  await cluster.crm(BROKEN_SERVICE, ExitCode.undone);
});

test("a commit is repeated after a revision with the same configuration", async (context) => {
  const { cluster } = await openCluster(context);
  cluster.beforeWrite.push(() => cluster.commit({}));
  assert.match(await cluster.crm(ADDRESS), /lb1 serves 198.18.0.53/);
});

test("a commit never discards somebody else's change", async (context) => {
  const { cluster, configuration, commitForeignChange } = await openCluster(context);
  cluster.beforeWrite.push(commitForeignChange);
  assert.match(await cluster.crm(ADDRESS, ExitCode.outdated), /was changed meanwhile/);
  assert.deepEqual(configuration().properties, FOREIGN_PROPERTIES);
});

test("an undo never discards somebody else's change", async (context) => {
  const { cluster, configuration, commitForeignChange } = await openCluster(context);
  cluster.duringWait.push(commitForeignChange);
  assert.match(await cluster.crm(BROKEN_SERVICE, ExitCode.error), /the change stands, because it cannot be undone/);
  assert.deepEqual(configuration().properties, FOREIGN_PROPERTIES);
});

test("a change that somebody else has undone is no success", async (context) => {
  const { cluster, original } = await openCluster(context);
  cluster.duringWait.push(() => cluster.commit({ configuration: original }));
  assert.match(await cluster.crm(SERVICE, ExitCode.undone), /the change was undone by /);
});

test("an undo restores deleted secrets, and keeps newer values", async (context) => {
  const { cluster } = await openCluster(context, ADDRESS);
  cluster.commit({ secrets: { "address-vip": { deleted: "old", changed: "old" } } });
  cluster.duringWait.push(() => cluster.commit({ secrets: { "address-vip": { changed: "new" } } }));
  await cluster.crm(BROKEN_SERVICE, ExitCode.undone);
  assert.deepEqual(cluster.state.revision.secrets, { "address-vip": { deleted: "old", changed: "new" } });
});

test("an undo that does not bring the service back says so", async (context) => {
  const { cluster } = await openCluster(context, SERVICE);
  cluster.duringWait.push(() => cluster.brokenAgents.add("shop"));
  assert.match(await cluster.crm(BROKEN_SERVICE, ExitCode.undone), /the services are not back yet/);
});

test("the nodes look for conflicts only with the addresses and the unit that are new", async (context) => {
  const { cluster } = await openCluster(context, SERVICE);
  const firstTrialOf = (id: string) =>
    cluster.requests.filter((each) => each.kind === "check-resource").find(({ operation }) => operation.resource === id)
      ?.operation.params;
  assert.equal(firstTrialOf("web-unit")?.CRM_meta_proposed, "true");
  cluster.requests.length = 0;
  await cluster.crm(`${SERVICE} --vip 198.18.0.31 --dry-run`);
  assert.equal(firstTrialOf("web-unit"), undefined);
  assert.equal(firstTrialOf("web-vip")?.CRM_meta_new_addresses, "198.18.0.31");
});

test("a removal releases only the files that belong to nothing else", async (context) => {
  const { cluster } = await openCluster(context, ADDRESS);
  const current = [
    { path: "/srv/own", resources: ["address-vip"] },
    { path: "/srv/shared", resources: ["address-vip", "other"] },
    { path: "/srv/plain", resources: [] },
  ] as Partial<ManagedFile>[] as ManagedFile[];
  cluster.commit({ files: { ...NO_FILES, current } });
  await cluster.crm("setup remove address");
  const released = cluster.requests.flatMap((each) => (each.kind === "unregister-files" ? each.paths : []));
  assert.deepEqual(released, ["/srv/own"]);
});

const REFUSED = [
  { setting: "property maintenance-mode=true", line: "setup remove address", reason: /maintenance-mode=false/ },
  { setting: "rsc_defaults is-managed=false", line: "setup remove address", reason: /address-vip is unmanaged/ },
  { setting: "rsc_defaults requires=nothing", line: `${PROXY} --force`, reason: /lets it run on two nodes/ },
];

for (const { setting, line, reason } of REFUSED) {
  test(`crm ${line} is refused with ${setting}`, async (context) => {
    const { cluster, original } = await openCluster(context, ADDRESS);
    cluster.commit({ configuration: { ...readConfiguration([setting], {}), resources: original.resources } });
    const { revision } = cluster.state;
    assert.match(await cluster.crm(line, ExitCode.unsafe), reason);
    assert.equal(cluster.state.revision, revision);
  });
}

test("--wait fails if the cluster has accepted a request without carrying it out", async (context) => {
  const { cluster } = await openCluster(context, ADDRESS);
  const problems = {
    "resource stop address-vip": "is still active on lb1",
    "resource ban address-vip lb1": "is still active on lb1",
    "resource move address-vip lb2": "is not running on lb2",
    "node standby lb1": "is still active on lb1",
  };
  for (const [line, problem] of Object.entries(problems))
    assert.match(
      await cluster.crm(`${line} --wait --force`, ExitCode.error),
      new RegExp(`but address-vip ${problem};`),
    );
  await cluster.crm("node standby lb2 --wait");
});

test("--wait fails if a predicted or requested start has failed", async (context) => {
  const { cluster } = await openCluster(context);
  for (const line of ["configure primitive app systemd:broken meta requires=quorum", "resource start app"])
    assert.match(await cluster.crm(`${line} --wait --force`, ExitCode.error), /but app is not running;/);
});
