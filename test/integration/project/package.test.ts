/** The tests in test/release build and install the packages. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";

test("an executable that needs other libraries than those of C and C++ is refused as the runtime", () => {
  const { status, stderr } = spawnSync(`${PROJECT}/scripts/package/check-node.sh`, ["/bin/bash"], { encoding: "utf8" });
  assert.equal(status, 1);
  assert.match(stderr, /needs lib\w+\.so.*QUORATE_NODE=/s);
});
