// Tags: full
/** Adding and removing an address of a set-up, against a simulated cluster. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { describeImpact } from "../../src/core/change/consequence.js";
import { predictImpact } from "../../src/core/change/predict.js";
import { inputWithSecrets } from "../../src/core/client/scheduler-input.js";
import { outages } from "../../src/core/resources/scheduler/explain/outages.js";
import { runScheduler } from "../../src/core/resources/scheduler/pipeline.js";
import { applySetup, removeSetup } from "../../src/formats/setups/configuration.js";
import { parseSetup } from "../../src/formats/setups/options.js";
import { openFixture } from "./support/cluster-fixture.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const SETUP = parseSetup("service", { vip: ["198.18.0.100"], unit: ["web"], "may-run-twice": ["true"] });

const { cluster, runner } = await openFixture("node lb1", {
  mapConfiguration: (each) => applySetup(each, SETUP).configuration,
});

const crm = (line: string) => runner.run("crm", line.split(" "));

function startsAndStops(): string[] {
  return Object.values(cluster.state.status.nodes)
    .flatMap(({ operations }) => Object.values(operations))
    .filter(({ resource, operation }) => resource !== "web-vip6" && ["start", "stop"].includes(operation))
    .map(({ resource, operation, callId }) => `${operation} ${resource} ${callId}`);
}

test("addresses of both families come and go without a restart, and dropping one needs consent", async () => {
  const earlier = startsAndStops();
  assert.equal(earlier.length, 2);
  const added = await crm("setup service --vip 198.18.0.100 198.18.0.101 2001:2::1 --yes --show-resources");
  assert.deepEqual([added.exitCode, added.stderr], [0, ""]);
  assert.doesNotMatch(added.stdout, /sessions will end|Restart/);

  const refused = await crm("resource param web-vip set ip 198.18.0.101");
  assert.match(refused.stderr, /198.18.0.100 will be removed from lb\d.*--yes/s);
  assert.equal(refused.exitCode, 107);

  const preview = await crm("setup service --vip 198.18.0.101 2001:2::1 --dry-run --show-resources");
  assert.match(preview.stdout, /198.18.0.100 will be removed/);
  assert.doesNotMatch(preview.stdout, /no service/);

  const dropped = await crm("setup service --vip 198.18.0.101 --yes");
  assert.match(dropped.stderr, /198.18.0.100 will be removed.*2001:2::1 will be removed/s);
  assert.match(dropped.stdout, /serves 198.18.0.101, and web runs/);
  assert.deepEqual(startsAndStops(), earlier);
});

test("a renamed set-up is probed only after its predecessor has stopped", () => {
  const input = inputWithSecrets(cluster.state, Date.now());
  const { configuration } = applySetup(removeSetup(input.configuration, "web"), { ...SETUP, name: "shop" });
  const actions = runScheduler({ ...input, configuration }).graph.actions.filter((each) => each.kind === "resource");
  for (const part of ["vip", "unit"]) {
    const stop = actions.find(({ resource, operation }) => resource === `web-${part}` && operation === "stop");
    const probe = actions.find(
      ({ resource, operation, interval, node }) =>
        resource === `shop-${part}` && operation === "monitor" && interval === 0 && node === stop?.node,
    );
    assert.ok(stop && probe?.after.includes(stop.id), part);
  }
});

test("the downtime of a renamed set-up ends, unlike that of a deleted one", () => {
  const input = inputWithSecrets(cluster.state, Date.now());
  const deleted = removeSetup(input.configuration, "web");
  const renamed = applySetup(
    deleted,
    parseSetup("service", { name: ["shop"], vip: ["198.18.0.101"], unit: ["web"], "may-run-twice": ["true"] }),
  ).configuration;
  const areIndefinite = (configuration: typeof deleted) =>
    outages(runScheduler({ ...input, configuration }), input.configuration).map(
      ({ duration }) => duration === "indefinite",
    );
  assert.deepEqual(areIndefinite(renamed), [false, false]);
  assert.deepEqual(areIndefinite(deleted), [true, true]);
});

test("the removal of a check interrupts nothing", async (context) => {
  const options = { name: ["dns"], vip: ["198.18.0.53"] };
  const checked = await SimulatedCluster.open("node lb1", {
    mapConfiguration: (each) =>
      applySetup(each, parseSetup("address", { ...options, check: ["tcp://127.0.0.1:53"] })).configuration,
  });
  context.after(() => checked.close());
  const { configuration } = applySetup(checked.state.revision.configuration, parseSetup("address", options));
  const change = { kind: "replace-configuration", configuration, comment: "" } as const;
  assert.deepEqual(describeImpact(predictImpact(checked.state, [change], [], Date.now())), []);
  assert.deepEqual(outages(runScheduler({ ...inputWithSecrets(checked.state, Date.now()), configuration })), []);
});

test("the preview names the set-up that takes over the address of a deleted one", () => {
  const preview = (vip: string) => {
    const shop = parseSetup("service", { name: ["shop"], vip: [vip], unit: ["web"], "may-run-twice": ["true"] });
    const { configuration } = applySetup(removeSetup(cluster.state.revision.configuration, "web"), shop);
    const change = { kind: "replace-configuration", configuration, comment: "" } as const;
    return describeImpact(predictImpact(cluster.state, [change], [], Date.now())).join("\n");
  };
  assert.match(preview("198.18.0.101"), /web-vip, web-unit will stop on lb\d, and the set-up shop will take over/);
  assert.match(preview("198.18.0.102"), /no node will take over/);
});

test("while a node is offline, a set-up can be changed, with a warning", async () => {
  cluster.step("crash lb3");
  cluster.runFor(10_000);
  const changed = await crm("setup service --vip 198.18.0.101 198.18.0.109 --dry-run");
  assert.match(changed.stdout, /lb3: warning: the node is offline/);
  assert.equal(changed.exitCode, 0, changed.stderr);
});
