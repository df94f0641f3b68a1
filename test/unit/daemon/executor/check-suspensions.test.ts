import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import { CheckSuspensions } from "../../../../src/daemon/executor/check-suspensions.js";
import { holdTimeout } from "../../../hold-timeout.js";

test("a suspension outlasts the running stops, and doubles when it recurs", async (context) => {
  const expire = holdTimeout(context, 5000);
  const resumed: string[] = [];
  let endStop = (): void => undefined;
  const stop = new Promise<void>((resolve) => {
    endStop = resolve;
  });
  const suspensions = new CheckSuspensions(
    () => stop,
    (resource) => resumed.push(resource),
  );
  suspensions.begin("removed");
  await expire();
  suspensions.cancel("removed");
  suspensions.begin("app");
  await expire();
  await yieldToEvents();
  assert.equal(suspensions.has("app"), true);
  endStop();
  await yieldToEvents();
  assert.deepEqual(resumed, ["app"]);
  assert.equal(suspensions.has("app"), false);
  assert.equal(suspensions.begin("app"), 10_000);
});
