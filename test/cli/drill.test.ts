/** A drill, a restart and `--wait` succeed only if clients are served afterwards. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { ADDRESS, LOAD_BALANCER, openCluster, setBackend } from "./support/served-cluster.js";

test("a half of a drill that interrupts nothing speaks only for itself", async (context) => {
  const cluster = await openCluster(context, ADDRESS);
  const output = await cluster.crm("cluster drill");
  assert.match(output, /vip: down for .*\nINFO.*\nNo service was interrupted by bringing lb1 back online\.\n$/);
});

test("a drill fails if only the drilled node serves, and brings that node back", async (context) => {
  const cluster = await openCluster(context, `${ADDRESS}\nlocation only vip rule -inf: #uname ne lb1`);
  const output = await cluster.crm("cluster drill lb1", ExitCode.error);
  assert.match(output, /vip: down for .*\nERROR.* after putting lb1 in standby, vip is down: vip not running.*\n$/);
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
