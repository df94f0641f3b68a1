// Tags: isolated
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { AgentThrottle } from "../../../../src/daemon/executor/throttle.js";

test("concurrency is limited, actions run before monitors, and a hung agent loses its slot", async () => {
  mock.timers.enable({ apis: ["setTimeout"] });
  try {
    const throttle = new AgentThrottle(2);
    const started: string[] = [];
    const acquire = (name: string, kind: "actions" | "monitors") =>
      throttle.acquire(kind).then((release) => {
        started.push(name);
        return release;
      });
    const releaseFirst = await acquire("first", "monitors");
    await acquire("hangs", "actions");
    const others = [
      acquire("monitor", "monitors"),
      acquire("action", "actions"),
      acquire("another monitor", "monitors"),
    ];
    await Promise.resolve();
    assert.deepEqual(started, ["first", "hangs"]);

    releaseFirst();
    releaseFirst();
    await others[1];
    assert.deepEqual(started, ["first", "hangs", "action"]);

    mock.timers.tick(200);
    await Promise.all(others);
    assert.deepEqual(started, ["first", "hangs", "action", "monitor", "another monitor"]);
  } finally {
    mock.timers.reset();
  }
});
