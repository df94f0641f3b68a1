import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { AgentThrottle } from "../../../../src/daemon/executor/throttle.js";

test("concurrency is limited, actions run before monitors, and a hung agent loses its slot", async () => {
  mock.timers.enable({ apis: ["setTimeout"] });
  try {
    const throttle = new AgentThrottle(2);
    const started: string[] = [];
    const take = (name: string, kind: "actions" | "monitors") =>
      throttle.acquire(kind).then((end) => {
        started.push(name);
        return end;
      });
    const first = await take("first", "monitors");
    await take("hangs", "actions");
    const others = [take("monitor", "monitors"), take("action", "actions"), take("another monitor", "monitors")];
    await Promise.resolve();
    assert.deepEqual(started, ["first", "hangs"]);

    first();
    first();
    await others[1];
    assert.deepEqual(started, ["first", "hangs", "action"]);

    mock.timers.tick(200);
    await Promise.all(others);
    assert.deepEqual(started, ["first", "hangs", "action", "monitor", "another monitor"]);
  } finally {
    mock.timers.reset();
  }
});
