/** Static checks of the Debian package. test/lab/package.test.ts installs it. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { makePackage, whyNodejsUnsuitable } from "../../../lab/common/debian-package.js";
import { PROJECT } from "../../../lab/common/project.js";

const skip = whyNodejsUnsuitable() || (spawnSync("lintian", ["--version"]).status !== 0 && "needs lintian");

test("lintian has no complaints, except for those in deploy/debian/lintian-overrides", { skip }, async () => {
  const { status, stdout, stderr } = spawnSync("lintian", ["--fail-on", "error,warning", await makePackage()], {
    encoding: "utf8",
  });
  assert.equal(status, 0, stdout + stderr);
});

test("an executable that needs other libraries than those of C and C++ is refused as the runtime", () => {
  const { status, stderr } = spawnSync(`${PROJECT}/scripts/package/check-node.sh`, ["/bin/bash"], { encoding: "utf8" });
  assert.equal(status, 1);
  assert.match(stderr, /needs lib\w+\.so.*QUORATE_NODE=/s);
});
