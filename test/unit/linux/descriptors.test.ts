import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

test("an inherited descriptor with a high number does not reach a child process", () => {
  const script = `
    import { execFileSync } from "node:child_process";
    import { closeDescriptorsOnExec } from "${new URL("../../../src/linux/process.js", import.meta.url)}";
    closeDescriptorsOnExec();
    execFileSync("ls", ["/proc/self/fd"], { stdio: "inherit" });`;
  const command = ["-c", '"$0" --input-type=module -e "$1" 200</dev/null', process.execPath, script];
  assert.deepEqual(execFileSync("bash", command, { encoding: "utf8" }).trim().split("\n"), ["0", "1", "2", "3"]);
});
