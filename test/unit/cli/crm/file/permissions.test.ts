import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultOwnership, Lookups, readOriginals } from "../../../../../src/cli/crm/file/permissions.js";

test("the name of an owner is looked up once, however many files it has", async () => {
  const lookups = new Lookups();
  const originals = await readOriginals(lookups, import.meta.filename, [], false);
  const first = await defaultOwnership(lookups, import.meta.filename, originals);
  assert.notEqual(first.owner, "");
  // stat(1) would fail for this path.
  assert.deepEqual(await defaultOwnership(lookups, "/no/such/file", originals), first);
});
