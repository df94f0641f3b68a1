import assert from "node:assert/strict";
import { test } from "node:test";
import { findUntestedDeletions } from "../../../../../src/cli/crm/file/deletions.js";
import { SITE_PEM } from "../../../status/file-states.js";

test("deleting a certificate needs no consent if the canary test would ask about its loss", () => {
  const shown = [{ validTo: SITE_PEM.expires ?? 0 }];
  assert.deepEqual(findUntestedDeletions([SITE_PEM], ["haproxy"], shown), []);
  assert.deepEqual(findUntestedDeletions([SITE_PEM], ["haproxy"], [{ validTo: 0 }]), [SITE_PEM.path]);
  assert.deepEqual(findUntestedDeletions([SITE_PEM], [], shown), [SITE_PEM.path]);
});
