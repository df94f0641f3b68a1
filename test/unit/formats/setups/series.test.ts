import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { allResources, type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { unlessThrown } from "../../../../src/core/model/invariant.js";
import { applySetup, removeSetup } from "../../../../src/formats/setups/configuration.js";
import { parseSetup, type Setup } from "../../../../src/formats/setups/options.js";
import { SetupSeries } from "../../../../src/formats/setups/series.js";

/** Objects whose ids, addresses, units and rules meet those of the set-ups below. */
const FOREIGN = [
  ["primitive other ocf:quorate:vip params ip=198.18.0.103"],
  ["primitive b-vip ocf:heartbeat:Dummy"],
  ["primitive daemon systemd:web"],
  ["primitive disk ocf:pacemaker:Stateful", "clone data disk meta promotable=true"],
  ["primitive x ocf:heartbeat:Dummy", "location a-prefer x 5: lb1"],
  ["primitive y ocf:heartbeat:Dummy", "location b-vip-b-check y 5: lb1"],
  ["primitive z ocf:heartbeat:Dummy", "location reader z rule -inf: a-check ne 1"],
  ["primitive w ocf:heartbeat:Dummy", "location pattern /^w/ rule -inf: a-check2 ne 1"],
  ["primitive v ocf:heartbeat:Dummy", "tag tagged v", "location by-tag tagged rule -inf: b-check ne 1"],
];

const NAMES = fc.constantFrom("a", "b", "a-check", "c");
const some = (...values: string[]) => fc.subarray(values);
const COMMON = {
  name: NAMES.map((name) => [name]),
  vip: fc.constantFrom(["198.18.0.101"], ["198.18.0.102"], ["198.18.0.103"], ["198.18.0.104", "2001:2::4"]),
  prefer: some("lb1"),
};
const CHECKS = some("tcp://127.0.0.1:80", "tcp://127.0.0.1:81 strict=true");
const SETUPS = fc.oneof(
  fc.record({ ...COMMON, check: CHECKS }).map((values) => parseSetup("address", values)),
  fc.record({ ...COMMON, check: CHECKS }).map((values) => parseSetup("load-balancer", { ...values, proxy: ["nginx"] })),
  fc
    .record({
      ...COMMON,
      unit: fc.constantFrom(["web"], ["db"]),
      needs: some("data"),
      nodes: fc.constantFrom([], ["lb1"], ["lb1", "lb2"]),
    })
    .map((values) => parseSetup("service", values)),
);

test("a series has the result, and the refusals, of changing the whole configuration each time", async () => {
  const steps = fc.array(fc.oneof({ arbitrary: SETUPS, weight: 4 }, NAMES), { minLength: 4, maxLength: 12 });
  await fc.assert(
    fc.property(fc.subarray(FOREIGN, { minLength: 1 }), steps, (foreign, changes) => {
      let whole: Configuration = readConfiguration(foreign.flat(), { lb1: 1, lb2: 2 });
      for (const batch of [changes.slice(0, 3), changes.slice(3)]) {
        const series = new SetupSeries(whole);
        for (const change of batch) {
          const expected = unlessThrown(() => changeWhole(whole, change));
          const act = () => (typeof change === "string" ? series.remove(change) : series.apply(change));
          if (expected) act();
          else assert.throws(act);
          whole = expected ?? whole;
          assert.deepEqual(series.result(), whole);
        }
      }
    }),
    { seed: 1, numRuns: 150 },
  );
});

function changeWhole(configuration: Configuration, change: Setup | string): Configuration {
  return typeof change === "string"
    ? removeSetup(configuration, change)
    : applySetup(configuration, change).configuration;
}

test("a change does not read the other set-ups", () => {
  const series = new SetupSeries(EMPTY_CONFIGURATION);
  const site = (index: number) =>
    parseSetup("address", { name: [`site${index}`], vip: [`198.18.1.${index}`], check: ["tcp://127.0.0.1:80"] });
  for (let index = 1; index <= 20; index++) series.apply(site(index));
  assert.deepEqual(
    allResources(series.apply(site(7)).configuration).map(({ id }) => id),
    ["site7-check-clone", "site7-check", "site7-vip"],
  );
  assert.equal(series.result().resources.length, 40);
});
