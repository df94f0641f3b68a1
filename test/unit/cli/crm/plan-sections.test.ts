import assert from "node:assert/strict";
import { test } from "node:test";
import { section } from "../../../../src/cli/crm/setup/steps.js";

test("a plan does not show the password of a URL", () => {
  assert.equal(section("Plan:", ["+ check http://me:secret@host/"])[1], "  + check http://me:******@host/");
});
