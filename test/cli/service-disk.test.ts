// Tags: full
/** Commands treat a service with DRBD and a mount as one thing, and keep its parts in order. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { applySetup } from "../../src/formats/setups/configuration.js";
import { parseSetup } from "../../src/formats/setups/options.js";
import { openFixture } from "./support/cluster-fixture.js";

const SETUP = parseSetup("service", {
  unit: ["db"],
  vip: ["198.18.0.100"],
  mount: ["/dev/drbd0:/srv/db"],
  drbd: ["r0"],
  nodes: ["lb1", "lb2"],
});

const { cluster, runner, crm } = await openFixture("primitive power stonith:fence_sim", {
  mapConfiguration: (configuration) => applySetup(configuration, SETUP).configuration,
});

const holder = async () => /running on: (\w+)/.exec(await crm("resource locate db"))?.[1];
const peer = async () => ((await holder()) === "lb1" ? "lb2" : "lb1");

test("the name of the service moves DRBD's promotion too, but not to a node without the disk", async () => {
  const target = await peer();
  assert.match(await crm(`--wait resource move db ${target}`), /db-drbd, db-mount, db-vip, db-unit will move/);
  assert.equal(await holder(), target);
  assert.match(await crm("why db lb3"), /db is not placed on lb3:\n.*db-runs-on-/);
});

test("a move or a restart is refused while a lost node waits for fencing, since the service would only stop", async () => {
  const before = await holder();
  const target = await peer();
  for (const step of ["fence-device power fails", "crash lb3", "run for=5s"]) cluster.step(step);
  for (const command of [`move db ${target}`, "restart db"]) {
    const { exitCode, stderr } = await runner.run("crm", ["--yes", "resource", ...command.split(" ")]);
    assert.match(stderr, /db-unit cannot start on lb.: lb3 has not been fenced yet/);
    assert.equal(exitCode, 107);
  }
  await crm("--force node clearstate lb3");
  assert.equal(await holder(), before);
});

test("a removal unmounts after the unit has stopped, and before DRBD is demoted", async () => {
  await crm("--yes setup remove db");
  const history = await crm("history resource db-unit db-vip db-mount db-drbd");
  const steps = [...history.matchAll(/ ((?:stop|demote) db-\w+) on lb.: ok/g)].map(([, step]) => step);
  const removal = steps.slice(steps.lastIndexOf("stop db-unit"), -1);
  assert.deepEqual(removal, ["stop db-unit", "stop db-vip", "stop db-mount", "demote db-drbd", "stop db-drbd"]);
});
