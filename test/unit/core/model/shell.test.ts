import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { shellLine } from "../../../../src/core/model/shell.js";

test("a shell splits the line into the original words", () => {
  const words = ["vip", "", "/etc/my certs/it's.pem", "$(id)", "`id`", "a;b", "*", "~", "#", '"', "\\", "a\nb"];
  const output = execFileSync("sh", ["-c", `printf '%s\\0' ${shellLine(words)}`], { encoding: "utf8" });
  assert.deepEqual(output.split("\0").slice(0, -1), words);
});
