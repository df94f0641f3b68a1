// Tags: nightly
/** Losing a voter that does not hold a leased address never interrupts it, at whatever moment that happens. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../sim/node-core.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { runScenario } from "../../../sim/scenario/run.js";

const CASES: readonly (readonly [cluster: string, fault: string])[] = [
  ["a b c", "crash a"],
  ["a b c", "freeze c"],
  ["a b c", "partition a | b c"],
  ["a b c d e", "crash a c"],
  ["a b witness=198.18.9.9", "crash a"],
  ["a b witness=198.18.9.9", "witness crash"],
  ["a b witness=etcd", "run for=1s\ncrash a"],
  ["a b witness=etcd", "etcd powered-off"],
];

for (const [cluster, fault] of CASES) {
  test(`cluster ${cluster}: no outage after ${fault.replace("\n", ", ")}`, () => {
    for (const gate of ["works", "broken"]) {
      for (const phaseMs of [0, 11, 23]) {
        const steps = [
          `cluster ${cluster} token=150ms boot=never`,
          `gate ${gate}`,
          "config",
          "  property stonith-enabled=false",
          "  primitive vip ocf:quorate:vip meta requires=lease allow-migrate=false",
          "  location vip-prefers-b vip 50: b",
          "run until=idle",
          `run for=${100 + phaseMs}ms`,
          fault,
          "outage vip for=2s",
          "",
        ];
        const { text } = runScenario(steps.join("\n"), productionCore, readConfiguration);
        assert.match(text, /for=2s\n\| vip: outage=0ms holders=b\n/, `gate ${gate}, after ${phaseMs} ms`);
      }
    }
  });
}
