import assert from "node:assert/strict";
import { test } from "node:test";
import { eventsOf } from "../scenario-events.js";

const RESOURCES = [
  "primitive power stonith:fence_sim",
  "primitive db ocf:test:Dummy op monitor interval=1s",
  "location l db 100: c",
];

const CASES = [
  ["nodes", "shutdown c", [/^a .* node=c state=lost \[also b\]$/]],
  [
    "resources",
    "op-fail db monitor rc=7 on c times=1",
    [/^c .*monitor:db@c rc=7$/, /^c .*stop:db@c rc=0$/, /^c .*start:db@c rc=0$/],
  ],
] as const;

for (const [selection, step, expected] of CASES) {
  test(`the alerts for ${selection} after '${step}'`, () => {
    const events = eventsOf(
      "alert.sent",
      "a b c",
      [...RESOURCES, `alert log /srv/log select ${selection}`],
      [step, "run for=3s"],
    );
    assert.equal(events.length, expected.length, events.join("\n"));
    for (const [index, pattern] of expected.entries()) assert.match(events[index] ?? "", pattern);
  });
}
