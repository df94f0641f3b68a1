// Tags: full
/** `crm node standby`: the limit of its drains, its comment, and several nodes at once. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { storedAttributes } from "../../src/cli/operations/node-attributes.js";
import { publicConfiguration } from "../../src/core/access/public-configuration.js";
import { nodeOf } from "./support/served-cluster.js";
import { type ClusterOptions, SimulatedCluster } from "./support/simulated-cluster.js";

const SITE = `primitive vip ocf:quorate:vip params ip=198.18.0.100 meta resource-stickiness=100
primitive proxy ocf:quorate:haproxy meta requires=nothing op monitor interval=10s
clone proxies proxy meta interleave=true
colocation with-proxy inf: vip proxies`;

async function open(context: TestContext, options: ClusterOptions = {}, site = SITE): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.open(site, options);
  context.after(() => cluster.close());
  cluster.stopClock();
  return cluster;
}

function standbyOf(cluster: SimulatedCluster, node: string): Record<string, string> {
  const { permanent, transient } = storedAttributes(cluster.state, node);
  return Object.fromEntries(Object.entries({ ...permanent, ...transient }).filter(([name]) => /^standby/.test(name)));
}

test("--drain is checked, and the plan says when the sessions end", async (context) => {
  const cluster = await open(context);
  for (const value of ["soon", "-1", "", "1e9"])
    assert.match(await cluster.crm(`node standby lb1 --drain=${value}`, ExitCode.usage), /invalid --drain/);
  const plan = (value: string) => cluster.crm(`node standby lb1 --drain ${value} --dry-run`);
  assert.match(await plan("30"), /vip will move from lb1 to lb2; sessions will end after 30s \(--drain of lb1\)/);
  assert.match(await plan("0"), /vip will move from lb1 to lb2; sessions will end\n/);
  assert.match(await plan("1h"), /that of vip ends after 300s; .* crm resource param vip set drain_timeout 3600s/);

  await cluster.crm("node standby lb1");
  cluster.settle();
  cluster.step("attribute lb1 held-connections.vip 1");
  cluster.step(`attribute lb1 drain-deadline.vip ${Math.round(Date.now() / 1000) + 200}`);
  cluster.runFor(100);
  assert.match(await plan("0"), /the sessions that lb1 still serves for vip will end at once/);
  assert.doesNotMatch(await plan("280"), /sessions/);
});

for (const first of ["forever", "reboot"])
  test(`the limit and the comment end with the standby (${first})`, async (context) => {
    const cluster = await open(context, { localNode: "lb3" });
    const { resources } = cluster.state.revision.configuration;
    const enter = () => cluster.crm(`node standby lb1 ${first} --drain 2min --comment kernel`);
    for (const second of ["forever", "reboot"]) {
      await enter();
      assert.deepEqual(standbyOf(cluster, "lb1"), {
        standby: "on",
        "standby-drain": "120",
        "standby-comment": "kernel",
      });
      await cluster.crm(`node standby lb1 ${second}`);
      assert.deepEqual(standbyOf(cluster, "lb1"), { standby: "on", "standby-comment": "kernel" });
      await cluster.crm("node online lb1");
      assert.deepEqual(standbyOf(cluster, "lb1"), {});
    }
    await enter();
    await cluster.crm(`node ${first === "reboot" ? "status-attr" : "attribute"} lb1 delete standby`);
    assert.deepEqual(standbyOf(cluster, "lb1"), {});
    assert.deepEqual(cluster.state.revision.configuration.resources, resources);
  });

test("the status and crm why show the comment, which is private", async (context) => {
  const cluster = await open(context);
  await cluster.crm("node standby lb2 --comment kernel");
  cluster.settle();
  const displays = ["status", "status full", "why", "why vip"];
  for (const line of displays) assert.match(await cluster.crm(line), /(Comment|lb2 is in standby): kernel/, line);
  assert.doesNotMatch(JSON.stringify(publicConfiguration(cluster.state.revision.configuration)), /kernel/);
  await cluster.crm("node standby lb2 --comment=");
  assert.deepEqual(standbyOf(cluster, "lb2"), { standby: "on" });
});

for (const lifetime of ["forever", "reboot"]) {
  test(`no service moves to a node that the same command puts in standby (${lifetime})`, async (context) => {
    const other = `primitive other ocf:quorate:vip params ip=198.18.0.101
      location other-first other 20: lb2
      location other-second other 10: lb1
      location vip-first vip 20: lb1
      location vip-second vip 10: lb2`;
    const cluster = await open(context, { localNode: "lb3" }, `${SITE}\n${other.replaceAll(/^ +/gm, "")}`);
    const known = cluster.journal.length;
    await cluster.crm(`node standby lb1 lb2 ${lifetime} --drain 5`);
    assert.deepEqual([nodeOf(cluster, "vip"), nodeOf(cluster, "other")], ["lb3", "lb3"]);
    const plans = cluster.journal.slice(known).flatMap(({ event }) => (event.kind === "ordered" ? event.actions : []));
    const targets = plans.filter(({ operation }) => ["start", "migrate_from"].includes(operation));
    assert.deepEqual(
      targets.map(({ node }) => node),
      ["lb3", "lb3"],
    );
    assert.equal(standbyOf(cluster, "lb2")["standby-drain"], "5");
  });

  test(`--drain is refused for a node that would ignore it (${lifetime})`, async (context) => {
    const cluster = await open(context, { oldNodes: ["lb2"] });
    for (const nodes of ["lb2", "lb3 lb2"]) {
      const output = await cluster.crm(`node standby ${nodes} ${lifetime} --drain 0`, ExitCode.invalidConfiguration);
      assert.match(output, /lb2 does not support the option --drain/);
      assert.deepEqual([standbyOf(cluster, "lb2"), standbyOf(cluster, "lb3")], [{}, {}]);
    }
    await cluster.crm(`node standby lb3 ${lifetime} --drain 0`);
  });

  test(`several nodes enter standby under an old DC (${lifetime})`, async (context) => {
    const cluster = await open(context, { oldNodes: ["lb1"], localNode: "lb3" });
    assert.equal(cluster.state.dc, "lb1");
    const output = await cluster.crm(`node standby lb1 lb2 ${lifetime}`);
    assert.equal(/one by one/.test(output), lifetime === "reboot", output);
    assert.equal(nodeOf(cluster, "vip"), "lb3");
    assert.match(
      await cluster.crm("node standby lb3 --drain 0", ExitCode.invalidConfiguration),
      /upgrade Quorate on lb1/,
    );
  });
}

test("the proxy ends up as the last command wants it, whenever that meets the end of the drain", async (context) => {
  const cluster = await open(context, {}, `${SITE}\nop_defaults drain_time=1000`);
  const runAndSettle = (commands: readonly (readonly [command: string, pauseMs: number])[]) => {
    for (const [command, pauseMs] of commands) {
      cluster.step(`crm node ${command} lb2`);
      cluster.runFor(pauseMs);
    }
    cluster.runFor(2000);
    return nodeOf(cluster, "proxy");
  };
  for (let ms = 0; ms < 400; ms += 7) {
    assert.equal(
      runAndSettle([
        ["standby", 700 + ms],
        ["online", 0],
      ]),
      "lb1,lb2,lb3",
      `${ms}`,
    );
    assert.equal(
      runAndSettle([
        ["standby", 300],
        ["online", ms],
        ["standby", 0],
      ]),
      "lb1,lb3",
      `${ms}`,
    );
    runAndSettle([["online", 0]]);
  }
  const names = Object.keys(storedAttributes(cluster.state, "lb2").transient);
  assert.deepEqual(
    names.filter((name) => /^(fail-count|resumable-stop)/.test(name)),
    [],
  );
});
