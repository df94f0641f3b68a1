/** Checks the unit files with systemd-analyze, ignoring errors about programs that are not installed here. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

const directory = join(process.env.QUORATE_ROOT ?? process.cwd(), "systemd");
const units = readdirSync(directory)
  .filter((name) => /\.(service|target)$/.test(name))
  .map((name) => join(directory, name));
const { error } = spawnSync("systemd-analyze", ["--version"]);

test("systemd-analyze accepts the unit files", { skip: error && "systemd-analyze is not installed" }, () => {
  assert.ok(units.length > 0);
  const { stderr } = spawnSync("systemd-analyze", ["verify", "--man=no", ...units], { encoding: "utf8" });
  const errors = stderr
    .split("\n")
    .filter((line) => line !== "" && !/Command quorate(d|-witness|-web|-certbot) is not exec/.test(line));
  assert.deepEqual(errors, []);
});
