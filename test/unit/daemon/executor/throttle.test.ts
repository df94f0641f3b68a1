import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { AgentThrottle } from "../../../../src/daemon/executor/throttle.js";

test("a few agents at once: actions before monitors, and one that hangs keeps nobody waiting", async () => {
  mock.timers.enable({ apis: ["setTimeout"] });
  try {
    const turns = new AgentThrottle(2);
    const begun: string[] = [];
    const take = (name: string, kind: "actions" | "monitors") =>
      turns.acquire(kind).then((end) => {
        begun.push(name);
        return end;
      });
    const first = await take("first", "monitors");
    await take("hangs", "actions");
    const others = [take("look", "monitors"), take("deed", "actions"), take("another look", "monitors")];
    await Promise.resolve();
    assert.deepEqual(begun, ["first", "hangs"]);

    first();
    first();
    await others[1];
    assert.deepEqual(begun, ["first", "hangs", "deed"]);

    mock.timers.tick(200);
    await Promise.all(others);
    assert.deepEqual(begun, ["first", "hangs", "deed", "look", "another look"]);
  } finally {
    mock.timers.reset();
  }
});
