// Tags: full
/** Planned work on an address that a provider moves. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { AS_ROOT, IP, openCloud } from "./support/provider-cluster.js";
import { nodeOf } from "./support/served-cluster.js";

/** Returns a cluster in which lb1 serves the address. */
async function openServingCloud(context: TestContext, kind = "address") {
  const cloud = await openCloud(context);
  cloud.cluster.step(`provider console ${IP} lb1`);
  await cloud.cluster.crm(`setup ${kind} ${cloud.options}`);
  cloud.cluster.runFor(10_000);
  return cloud;
}

test("every planned move needs --force as soon as the API fails", AS_ROOT, async (context) => {
  const { cluster } = await openServingCloud(context);
  cluster.step("provider fails");
  for (const line of ["resource move web lb2", "resource ban web lb1", "node standby lb1", "cluster stop --dry-run"]) {
    const output = await cluster.crm(line, ExitCode.unsafe);
    assert.match(
      output,
      /will not switch web-vip now, because the calls of lb\d to the provider fail.*lb1 keeps serving/,
      line,
    );
    assert.match(output, /--force/);
  }
  await cluster.crm("resource move web lb2", ExitCode.unsafe, () => "y");
  cluster.runFor(10_000);
  assert.match(await cluster.crm("cluster drill", ExitCode.error), /not moved, because the calls of lb1.*--force/);
  assert.equal(nodeOf(cluster, "web-vip"), "lb1");

  cluster.step("provider works lb1 lb3");
  assert.match(await cluster.crm("cluster drill", ExitCode.error), /on lb2: FAILED: it was not moved.*on lb3: passed/s);
  assert.match(await cluster.crm("node standby lb1 --dry-run"), /will move from lb1 to lb3; sessions will end/);
});

test(
  "--wait ends when the provider has switched, although the old node answers until then",
  AS_ROOT,
  async (context) => {
    const { cluster, destination } = await openServingCloud(context);
    cluster.step("provider takes 25s");
    assert.match(await cluster.crm("resource move web lb2 --wait"), /works on lb2/);
    assert.equal(destination(), "lb2");
  },
);

test(
  "--wait fails in time if a forced move is not followed, and the move can be called off",
  AS_ROOT,
  async (context) => {
    const { cluster, destination } = await openServingCloud(context);
    cluster.step("provider fails");
    const startedAt = cluster.now;
    const output = await cluster.crm("resource move web lb2 --force --wait", ExitCode.error);
    assert.match(output, /the provider has not switched web-vip to lb2: the calls of lb2 to the provider fail/);
    assert.ok(cluster.now - startedAt < 90_000);
    assert.match(await cluster.crm("resource move web lb1 --wait"), /works on lb1/);
    assert.equal(destination(), "lb1");
  },
);

test("a move takes the address from an outside server only after asking", AS_ROOT, async (context) => {
  const { cluster, destination } = await openServingCloud(context);
  for (const node of ["lb1", "lb2"]) {
    cluster.step(`provider console ${IP} outside`);
    cluster.runFor(90_000);
    await cluster.crm(`resource move web ${node}`, ExitCode.error, () => "n");
    cluster.runFor(10_000);
    assert.equal(destination(), "outside");
    await cluster.crm(`resource move web ${node}`, 0, () => "y");
    assert.equal(destination(), node);
  }
});

for (const [kind, downtime] of [
  ["address", /No service was interrupted/],
  ["load-balancer --proxy haproxy --force", /No service was interrupted/],
  ["service --unit app --may-run-twice --force", /(web: down for (8|9|10)\.\d+ s\n){3}/],
] as const)
  test(`the drill waits for a slow provider: ${kind}`, AS_ROOT, async (context) => {
    const { cluster, destination } = await openServingCloud(context, kind);
    cluster.step("provider takes 8s");
    const output = await cluster.crm("cluster drill");
    assert.match(output, /ends its sessions.*on lb2: passed.*on lb3: passed/s);
    assert.match(output, downtime);
    assert.equal(destination(), "lb1");
  });

test("the drill fails a standby to which the provider does not switch", AS_ROOT, async (context) => {
  const { cluster, destination } = await openServingCloud(context);
  cluster.step("provider locked lb2");
  const output = await cluster.crm("cluster drill", ExitCode.error);
  assert.match(output, /on lb2: FAILED: the provider has not switched web-vip to lb2.*on lb3: passed/s);
  assert.equal(destination(), "lb1");
});

test("--wait does not wait for an address that an outside server had before the command", AS_ROOT, async (context) => {
  const { cluster } = await openServingCloud(context, "load-balancer --proxy haproxy --force");
  cluster.step(`provider console ${IP} outside`);
  cluster.runFor(90_000);
  const startedAt = cluster.now;
  assert.match(await cluster.crm("node standby lb2 --wait"), /WARNING: .*outside the cluster/);
  assert.ok(cluster.now - startedAt < 30_000);
  assert.match(await cluster.crm("node standby lb1 --wait", ExitCode.error), /has not switched web-vip to lb3/);
});
