/** A drill, a restart and `--wait` succeed only if clients are served afterwards. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { LOAD_BALANCER, nodeOf, openCluster, openProbedCluster, setBackend } from "./support/served-cluster.js";

test("a drill finds a standby that no client reaches, goes on to the next, and returns", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  const { configuration } = cluster.state.revision;
  cluster.step("ports filtered lb2");
  const output = await cluster.crm("cluster drill", ExitCode.error);
  assert.match(output, /^vip on lb2: FAILED: port 80 of 198.18.0.100 cannot be reached.*\nINFO: returning vip to lb1/m);
  assert.match(output, /^vip on lb3: passed: .* reaches port 80 of 198.18.0.100$/m);
  assert.doesNotMatch(output, /No service was interrupted/);
  assert.equal(nodeOf(cluster, "vip"), "lb1");
  assert.equal(cluster.state.status.nodes.lb2?.conditions?.comparisons?.vip?.differences[0]?.kind, "experience");
  assert.deepEqual(cluster.state.revision.configuration, configuration);
});

test("a command fails if its service runs without servers, unless it only works on a standby", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  setBackend(cluster, "app", 0, "lb2", "lb3");
  assert.match(await cluster.crm("node standby lb1 --wait", ExitCode.error), /made, but vip is down: no server is up/);
  assert.match(await cluster.crm("node standby lb3 --wait"), /WARNING: vip is down: no server is up/);
  assert.match(
    await cluster.crm("resource restart vip", ExitCode.error),
    /restarted, but vip is down: no server is up/,
  );
});

test("--wait fails if no client reaches the new holder, and names the way back", async (context) => {
  const cluster = await openProbedCluster(context, LOAD_BALANCER);
  cluster.step("ports filtered lb2");
  const output = await cluster.crm("node standby lb1 --wait", ExitCode.error);
  assert.match(output, /made, but vip fails on lb2: port 80 of 198.18.0.100 cannot be reached/);
  assert.match(output, /to return vip to lb1, run: crm node online lb1 --wait; crm resource move vip lb1$/m);
});
