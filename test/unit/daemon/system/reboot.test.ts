import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { rebootMachine } from "../../../../src/daemon/system/reboot.js";
import { logLines } from "../log-lines.js";
import { temporaryDirectory } from "../temporary-directory.js";

test("the reboot command runs in a shell, and its failure is logged", async (context) => {
  const file = join(temporaryDirectory(context), "reset");
  const { logger, lines } = logLines();
  rebootMachine(`echo now >'${file}'; exit 3`, logger);
  assert.equal((await lines.take()).msg, "rebooting this machine");
  assert.equal(
    (await lines.take()).msg,
    "cannot reboot this machine: the reboot command in quorate.yaml failed with exit code 3",
  );
  assert.equal(readFileSync(file, "utf8"), "now\n");
});
