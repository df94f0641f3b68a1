// Tags: full
/** Planned work asks before it moves clients to a worse node, and `--wait` tests the new holder. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { openFixture } from "./support/cluster-fixture.js";
import { ADDRESS, LOAD_BALANCER, nodeOf, openProbedCluster } from "./support/served-cluster.js";

const MOVES = [
  "node standby lb1",
  "resource move vip lb2",
  "resource move vip lb2 --pin",
  "resource ban vip lb1",
  "configure location away vip -inf: lb1",
];

test("every kind of move asks first if the next holder has only just become worse", async (context) => {
  const cluster = await openProbedCluster(context, `${LOAD_BALANCER}\nlocation never vip -inf: lb3`);
  cluster.step("ports blocked lb2");
  for (const line of MOVES) {
    const output = await cluster.crm(line, ExitCode.error, () => "n");
    assert.match(
      output,
      /WARNING: vip will move to lb2, and lose port 80: blocked by its firewall; open port 80/,
      line,
    );
    assert.equal(nodeOf(cluster, "vip"), "lb1");
  }
  assert.match(await cluster.crm("node standby lb1"), /WARNING: vip will move to lb2, and lose port 80/);
  assert.equal(nodeOf(cluster, "vip"), "lb2");
});

test("a script needs --yes for a move to a worse node, and a tool only warns", async (context) => {
  const { cluster, runner } = await openFixture(LOAD_BALANCER, {}, context);
  cluster.step("listen 80");
  cluster.runFor(7000);
  cluster.step("ports blocked lb2");
  const { exitCode, stderr } = await runner.run("crm", ["resource", "move", "vip", "lb2"]);
  assert.equal(exitCode, ExitCode.unsafe);
  assert.match(stderr, /lose port 80.*again with --yes/s);
  const tool = await runner.run("crm_resource", ["--move", "-r", "vip", "-N", "lb2"]);
  assert.equal(tool.exitCode, ExitCode.ok);
  assert.match(tool.stderr, /lose port 80/);
});

test("a move goes to a sound standby without a question, and other changes compare nothing", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  cluster.step("ports blocked lb2");
  await cluster.crm("node attribute lb1 set rack 1");
  const output = await cluster.crm("node standby lb1 --wait", ExitCode.ok, () => assert.fail("it asks"));
  assert.match(output, /vip works on lb3: .* reaches port 80/);
  assert.equal(cluster.requests.filter(({ kind }) => kind === "compare-standbys").length, 1);
});

for (const preference of ["", "location first vip 1000: lb1"])
  for (const line of MOVES.filter((each) => !preference || each !== "resource move vip lb2"))
    test(`the way back from \`crm ${line}\` works${preference && " with a preferred node"}`, async (context) => {
      const cluster = await openProbedCluster(context, `${LOAD_BALANCER}\n${preference}`);
      cluster.step("ports filtered lb2");
      const output = await cluster.crm(`${line} --wait --no-undo`, ExitCode.error);
      const commands = /to return vip to lb1, run: (.*)/.exec(output)?.[1] ?? assert.fail(output);
      for (const command of commands.split("; ")) await cluster.crm(command.replace("crm ", ""));
      assert.equal(nodeOf(cluster, "vip"), "lb1", commands);
    });

test("the undo of a constraint names the command that brings the address back", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  cluster.step("ports filtered lb2");
  const output = await cluster.crm("configure location away vip -inf: lb1", ExitCode.undone);
  assert.match(output, /to return vip to lb1, run: crm resource move vip lb1$/m);
});

test("--wait fails for a service that no client reached before either, and does not advise its return", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  cluster.step("ports filtered lb1 lb2 lb3");
  cluster.runFor(15_000);
  const output = await cluster.crm("node standby lb1 --wait", ExitCode.error);
  assert.match(output, /vip fails on lb2/);
  assert.doesNotMatch(output, /to return/);
});

test("--wait fails if the DC has taken the address back from a node that no client reaches", async (context) => {
  const cluster = await openProbedCluster(context, `${LOAD_BALANCER}\nlocation never vip -inf: lb3`);
  cluster.duringWait.push(() => {
    cluster.step("ports blocked lb2");
    cluster.runFor(60_000);
  });
  const output = await cluster.crm("configure location next vip 500: lb2 --wait --no-undo", ExitCode.error);
  assert.equal(nodeOf(cluster, "vip"), "lb1");
  assert.match(output, /vip fails on lb2: it loses port 80/);
});

test("--wait says that it has not tested an address without ports", async (context) => {
  const cluster = await openProbedCluster(context, ADDRESS);
  assert.match(await cluster.crm("node standby lb1 --wait"), /WARNING: vip was not tested on lb2: /);
});
