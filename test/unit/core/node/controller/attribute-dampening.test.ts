import assert from "node:assert/strict";
import { test } from "node:test";
import { eventsOf } from "../scenario-events.js";

/** The alert shows each value that takes effect. */
const CONFIGURATION = ["property stonith-enabled=false", "alert log /srv/log select attributes"];

const CASES = [
  ["nothing applies before the delay ends", ["a x 1 delay=2s"], []],
  [
    "the first delay applies the latest value of each node",
    ["a x 1 delay=1s", "b x 2 delay=9s", "a x 3 delay=9s"],
    ["a x 3", "b x 2"],
  ],
  ["each attribute has its own delay", ["a x 1 delay=100ms", "a y 2 delay=1s", "a z 3 delay=9s"], ["a x 1", "a y 2"]],
  ["a reverted change is dropped", ["a x 1", "a x 2 delay=1s", "a x 1 delay=1s"], ["a x 1"]],
  [
    "an immediate change supersedes that node's delayed one",
    ["a x 1 delay=1s", "b x 2 delay=1s", "a x 3"],
    ["a x 3", "b x 2"],
  ],
] as const;

for (const [title, changes, expected] of CASES) {
  test(`dampening: ${title}`, () => {
    const steps = changes.flatMap((change) => [`attribute ${change}`, "run for=20ms"]);
    const events = eventsOf("alert.sent", "a b", CONFIGURATION, [...steps, "run for=1500ms"]);
    assert.deepEqual(
      events.map((event) => event.replace(/alerts=.* name=|value=/g, "")),
      expected,
    );
  });
}
