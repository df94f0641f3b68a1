import assert from "node:assert/strict";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import { test } from "node:test";
import { UnitChecker } from "../../../../src/agents/builtin/checks/local-checkers.js";
import { BusFailure, type Method, SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";

function createChecker(): UnitChecker {
  return new UnitChecker(
    { kind: "systemd", unit: "web" },
    { timeoutMs: 60_000, environment: {}, changed: () => undefined },
  );
}

test("a unit's check outlasts only a short silence of systemd", async (context) => {
  let now = 0;
  let isSilent = false;
  context.mock.method(performance, "now", () => now);
  context.mock.method(SystemdBus.prototype, "watchUnit", async () => "/unit");
  context.mock.method(SystemdBus.prototype, "call", async ({ body }: Method) => {
    if (isSilent) throw new BusFailure("timeout", "no reply");
    return body?.includes("MainPID") ? process.pid : "active";
  });
  const checker = createChecker();
  const results: boolean[] = [];
  for (isSilent of [false, true, true, true, false, true]) {
    results.push((await checker.attempt()).hasPassed);
    now += 6000;
  }
  assert.deepEqual(results, [true, true, true, false, true, true]);
});

test("root avoids the system bus, where other users can send it messages", async (context) => {
  delete process.env.DBUS_SYSTEM_BUS_ADDRESS;
  context.mock.method(process as { geteuid(): number }, "geteuid", () => 0);
  context.mock.method(fs, "existsSync", () => true);
  const connect = context.mock.method(net.Socket.prototype, "connect", () => assert.fail("no connection in a test"));
  syncBuiltinESMExports();
  await createChecker().attempt();
  assert.match(JSON.stringify(connect.mock.calls[0]?.arguments), /\/run\/systemd\/private/);
});
