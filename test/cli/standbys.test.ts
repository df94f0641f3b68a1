// Tags: full
/** The comparison of standbys, from the core to the commands. The simulator stands in for the network. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { NodeInput } from "../../src/core/protocol/host-io.js";
import { openFixture } from "./support/cluster-fixture.js";

const AS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };
const EMPTY = "property cluster-name=sim";
const SETUP = "setup address --yes --prefer lb1 --vip 198.18.0.53 --port 53";

test("a set-up warns of a standby at once, and crm why ends the warning after the repair", AS_ROOT, async (context) => {
  const { cluster, crm, run } = await openFixture(EMPTY, {}, context);
  cluster.step("listen 53");
  cluster.step("ports blocked lb2");
  const output = await crm(SETUP);
  assert.match(output, /WARNING: address would lose port 53 on lb2: blocked by its firewall; open port 53/);
  assert.match(output, /^Compared lb3 with lb1: no difference in listeners, firewall, route\.$/m);
  cluster.runFor(30_000);
  assert.match(await run("crm_mon -s", 1), /^CLUSTER WARN: address would lose port 53 on lb2/);
  assert.match(await crm("why address"), /lb2 would not serve port 53: blocked by its firewall; open port 53/);
  cluster.step("ports open lb2");
  assert.doesNotMatch(await crm("why address"), /would not serve/);
  await run("crm_mon -s");
});

test("a set-up in a cloud warns, and the status promises nothing", AS_ROOT, async (context) => {
  const mapInput = (input: NodeInput): NodeInput =>
    input.kind === "node-surveyed" && input.survey
      ? { ...input, survey: { ...input.survey, cloud: "Hetzner" } }
      : input;
  const { cluster, crm, run } = await openFixture(EMPTY, { mapInput }, context);
  cluster.step("listen 53");
  assert.match(await crm(SETUP), /WARNING: ARP may not move the address here, because .* Hetzner; .*crm cluster drill/);
  assert.match(await crm("status"), /Would survive losing lb1 only if ARP works here \(untested\)/);
  assert.match(await crm("why address"), /Hetzner.*cloud\.md/);
  await run("crm_mon -s");
  assert.match(
    await crm("--yes resource move address lb2 --pin"),
    /clients may not follow address-vip to lb2: .*Hetzner/,
  );
});

test("the warning outlasts a failover to the worse standby, until a cleanup", AS_ROOT, async (context) => {
  const { cluster, crm, run } = await openFixture(EMPTY, {}, context);
  cluster.step("listen 53");
  await crm("--yes node votes lb1 5");
  cluster.step("ports blocked lb1");
  await crm(SETUP.replace("lb1", "lb2"));
  cluster.runFor(30_000);
  cluster.step("crash lb2 lb3");
  cluster.runFor(60_000);
  const health = await run("crm_mon -s", 2);
  assert.match(health, /service unknown: address \(lb1 has taken over, but probably does not serve port 53/);
  assert.match(health, /address has probably lost port 53 on lb1: blocked by its firewall/);
  assert.match(await crm("why address"), /lb1 has the address, but probably does not serve port 53/);
  await crm("resource cleanup address-vip");
  assert.doesNotMatch(await run("crm_mon -s", 1), /port 53/);
});

test("a holder that loses its default route is reported until the repair or a cleanup", AS_ROOT, async (context) => {
  let hasDefaultRoute = false;
  const mapInput = (input: NodeInput): NodeInput => {
    if (input.kind !== "node-surveyed" || !input.survey) return input;
    const interfaces = input.survey.interfaces.map((each) => ({ ...each, hasDefaultRoute }));
    return { ...input, survey: { ...input.survey, interfaces } };
  };
  const { cluster, crm, run } = await openFixture(EMPTY, { mapInput }, context);
  const setRoute = (isPresent: boolean) => {
    hasDefaultRoute = isPresent;
    cluster.runFor(50_000);
  };
  const LOST = /address has probably lost IPv4 clients in other networks on lb1: it has no default route/;
  cluster.step("listen 53");
  await crm(SETUP);
  setRoute(false);
  await run("crm_mon -s");
  setRoute(true);
  setRoute(false);
  assert.match(await run("crm_mon -s", 1), LOST);
  setRoute(true);
  await run("crm_mon -s");
  setRoute(false);
  assert.match(await run("crm_mon -s", 1), LOST);
  await crm("resource cleanup address");
  setRoute(false);
  await run("crm_mon -s");
});

test("crm why does not wait for a node whose executor hangs", AS_ROOT, async (context) => {
  const { cluster, crm } = await openFixture(EMPTY, {}, context);
  cluster.step("listen 53");
  await crm(SETUP);
  cluster.step("hang lb2 executor");
  cluster.step("crash lb3");
  cluster.runFor(30_000);
  cluster.stopClock();
  const startedAt = cluster.now;
  assert.match(await cluster.crm("why address"), /the executor on lb2 does not respond/);
  assert.ok(cluster.now - startedAt < 1000, `${cluster.now - startedAt} ms`);
  assert.match(await crm("status"), /lb2 cannot take over/);
});
