import assert from "node:assert/strict";
import { test } from "node:test";
import { eventsOf } from "../scenario-events.js";

/** The address is on a, which would be first by its name. */
const CONFIGURATION = [
  "property stonith-enabled=false",
  "primitive vip ocf:test:Dummy meta requires=quorum",
  "primitive proxy ocf:test:Dummy op monitor interval=1s",
  "clone proxies proxy",
  "colocation vip-with-proxy inf: vip proxies",
  "location vip-on-a vip 100: a",
];

/** The simulated proxy knows these contents. */
const STEPS_BY_CONTENT = {
  good: ["started", "installing node=b", "installing node=a", "committed"],
  invalid: ["started", "rejected"],
  unloadable: ["started", "installing node=b", "rolled-back"],
  unhealthy: ["started", "installing node=b", "rolled-back"],
};

test("a rollout reaches the node with the address last, and only with a file that has worked", () => {
  const pushes = Object.keys(STEPS_BY_CONTENT).flatMap((content) => [
    `crm file push ${content} proxy /cfg=${content}`,
    "run until=idle",
  ]);
  const events = eventsOf("config.rollout", "a b", CONFIGURATION, pushes);
  for (const [content, expected] of Object.entries(STEPS_BY_CONTENT)) {
    const steps = events
      .filter((event) => event.includes(` id=${content} `))
      .map((event) => event.replace(/.* step=| because=.*/g, ""));
    assert.deepEqual(steps, expected, content);
  }
});
