// Tags: full
/** `crm file push` with a file that closes a port on purpose. `moved` turns port 80 into 8000 (sim/world/files.ts). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { AS_ROOT, openCluster, WEB } from "./support/proxy-file.js";

test("the probe follows a port whose loss is accepted", AS_ROOT, async (context) => {
  const { cluster, runner, push } = await openCluster(context, WEB);
  assert.match(await push("moved", "--dry-run"), /WARNING: would not test on port 80: the replies; .* --check /);
  assert.match(await push("moved", "--accept-loss", "80"), /invalid loss '80'/);
  assert.match(await push("moved", "--yes"), /^69 .*again with --accept-loss port:80/);
  const output = await push("moved", "--accept-loss", "port:80");
  assert.match(output, /^0 .*WARNING: not tested on port 8000: .*accepted loss: nothing listens on port 80 /);
  cluster.runFor(7000);
  const { stdout } = await runner.run("crm", ["history", "log"]);
  assert.doesNotMatch(stdout.replace(/.*with the new files.*/g, ""), /nothing listens/);
  assert.match((await runner.run("crm_mon", ["-s"])).stdout, /^CLUSTER OK/);
});
