import assert from "node:assert/strict";
import { test } from "node:test";
import { eventsOf } from "../scenario-events.js";

const DEVICE = "primitive power stonith:fence_sim";
const IGNORE = "property no-quorum-policy=ignore";
const DB_ON_B = ["primitive db ocf:test:Dummy meta priority=1", "location l db 100: b"];

const CASES = [
  ["a pair that ignores quorum", "a b", [DEVICE, IGNORE], ["b peer-preferred(3s)"]],
  [
    "a delay of 0",
    "a b two_node",
    [`${DEVICE} params pcmk_delay_base=0`, ...DB_ON_B],
    ["a peer-preferred(6s)", "b tie-break(3s)"],
  ],
] as const;

for (const [title, cluster, configuration, expected] of CASES) {
  test(`who waits before fencing after a split: ${title}`, () => {
    const events = eventsOf("fencing.delayed", cluster, configuration, ["partition a | b", "run for=2s"]);
    assert.deepEqual(new Set(events.map((event) => event.replace(/target=.*because=/, ""))), new Set(expected));
  });
}
