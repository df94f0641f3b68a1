import assert from "node:assert/strict";
import { test } from "node:test";
import { SteadyClock } from "../../../../src/daemon/system/steady-clock.js";

test("follows the monotonic clock and adds the time spent suspended", () => {
  let running = 1000;
  let sinceBoot = 700_000;
  let wall = 1_800_000_000_000;
  const clock = new SteadyClock({
    monotonic: () => running,
    sinceBoot: () => Math.floor(sinceBoot / 10) * 10,
    wall: () => wall,
  });
  const advance = (ms: number, suspended = 0) => {
    running += ms;
    sinceBoot += ms + suspended;
    wall += ms + suspended;
    return clock.now();
  };
  assert.equal(clock.now(), 1000);
  assert.equal(advance(3), 1003, "uptime rounding does not count as a suspend");
  assert.equal(advance(200), 1203);
  const after = advance(1, 5000);
  assert.ok(Math.abs(after - 6204) <= 10, `${after}`);
  assert.equal(advance(9), after + 9, "counted once");
  assert.ok(Math.abs(advance(0, 60_000) - after - 60_009) <= 20);
  const before = clock.now();
  wall -= 3_600_000;
  assert.equal(advance(1), before + 1, "a wall clock change does not count as a suspend");
});

test("advances with the system clocks", () => {
  const clock = new SteadyClock();
  const before = clock.now();
  const from = performance.now();
  while (performance.now() - from < 20);
  const elapsedMs = clock.now() - before;
  assert.ok(elapsedMs >= 20, `${elapsedMs}`);
});
