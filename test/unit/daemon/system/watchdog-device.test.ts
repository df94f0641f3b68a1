import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { WatchdogDevice } from "../../../../src/daemon/system/watchdog-device.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

/** Uses a regular file as the device, so that writes can be read back. */
function setUpDevice(context: TestContext) {
  const runDir = temporaryDirectory(context);
  const device = join(runDir, "device");
  writeFileSync(device, "");
  const prepare = () => WatchdogDevice.prepare({ device, timeoutMs: 10_000 }, runDir, logLines().logger);
  return { device, prepare, written: () => readFileSync(device, "utf8") };
}

test("feeds only after open, and disarms with the magic character", (context) => {
  const { prepare, written } = setUpDevice(context);
  const watchdog = prepare();
  assert.equal(watchdog.control("feed", false), undefined);
  assert.equal(written(), "");
  assert.equal(watchdog.control("open", false), undefined);
  assert.equal(watchdog.control("feed", false), undefined);
  assert.equal(written(), "\n\n");
  assert.equal(watchdog.control("disarm", true), undefined);
  assert.equal(written(), "\n\nV");
});

test("a daemon knows whether its predecessor may have left resources running", (context) => {
  const { prepare } = setUpDevice(context);
  const first = prepare();
  assert.deepEqual(first.settings, { timeoutMs: 10_000, emptyAtStart: true });
  const second = prepare();
  assert.equal(second.settings.emptyAtStart, false, "the first one died");
  second.control("disarm", false);
  const third = prepare();
  assert.equal(third.settings.emptyAtStart, false, "the second one left resources running");
  third.control("disarm", true);
  assert.equal(prepare().settings.emptyAtStart, true);
});

test("a missing device is reported as an error, and an unknown timeout prevents startup", (context) => {
  const runDir = temporaryDirectory(context);
  const { logger } = logLines();
  const device = join(runDir, "missing");
  const watchdog = WatchdogDevice.prepare({ device, timeoutMs: 10_000 }, runDir, logger);
  assert.match(watchdog.control("open", false) ?? "", /cannot open the watchdog .*missing: ENOENT/);
  assert.throws(
    () => WatchdogDevice.prepare({ device }, runDir, logger),
    /set the watchdog's timeout in quorate\.yaml/,
  );
});
