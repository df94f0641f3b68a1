// Tags: full
/** How a command judges a lost backend, a drain and a lost quorum. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { LOAD_BALANCER, openCluster, setBackend } from "./support/served-cluster.js";

test("--wait fails if a move loses one of two backends, but not if that was lost before", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  setBackend(cluster, "app", 1, "lb1", "lb2", "lb3");
  setBackend(cluster, "api", 1, "lb1");
  setBackend(cluster, "api", 0, "lb2", "lb3");
  assert.match(await cluster.crm("node standby lb1 --wait", ExitCode.error), /vip is degraded: .* backend api on lb2/);
  await cluster.crm("node standby lb2 --wait");
});

test("--wait only warns if a drain leaves a backend with its backup server", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  setBackend(cluster, "app", 1, "lb1", "lb2", "lb3");
  cluster.duringWait.push(() => {
    for (const node of ["lb1", "lb2", "lb3"]) cluster.step(`attribute ${node} servers-backup.proxy.app 1`);
  });
  const output = await cluster.crm("resource param proxy set server_states app/web=drain --wait");
  assert.match(output, /WARNING: vip .*only backup servers are up/);
});

test("a set-up neither waits for a drain, nor tries its check on the node in standby", async (context) => {
  const cluster = await openCluster(context, "property stonith-enabled=false");
  await cluster.crm("setup load-balancer --vip 198.18.0.100 --proxy haproxy");
  cluster.step("op-slow lb-proxy stop takes=200s on lb1");
  await cluster.crm("node standby lb1");
  cluster.runFor(1000);
  cluster.step("attribute lb1 held-connections.lb-vip 1");
  cluster.step(`attribute lb1 drain-deadline.lb-vip ${Math.round(Date.now() / 1000) + 300}`);
  cluster.runFor(1000);
  const startedAt = cluster.now;
  const output = await cluster.crm("setup load-balancer --check http://127.0.0.1/health");
  assert.ok(cluster.now - startedAt < 60_000, output);
  assert.match(output, /Checks:\n {2}lb2: ok\n {2}lb3: ok\n.*haproxy runs on lb2, lb3\./s);
});

test("a restart does not wait for a quorum that is lost during its watch", async (context) => {
  const cluster = await openCluster(context, LOAD_BALANCER);
  const hasPassed = () => cluster.state.status.nodes.lb1?.conditions?.restarts?.proxies?.state === "passed";
  // Each poll takes half a second, and the watch begins when the cluster has been idle for one.
  const crashDuringWatch = () => {
    if (hasPassed()) cluster.duringWait[3] = () => cluster.step("crash lb2 lb3");
    else cluster.duringWait.push(crashDuringWatch);
  };
  cluster.duringWait.push(crashDuringWatch);
  assert.match(await cluster.crm("resource restart proxy", ExitCode.error), /vip is unknown: lb1 has no quorum/);
});
