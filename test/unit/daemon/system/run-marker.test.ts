import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { hasPredecessorCrashed, setRunMarker } from "../../../../src/daemon/system/run-marker.js";

test("only a daemon of this boot that has not exited in order has crashed", () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "quorate-run-"));
  assert.equal(hasPredecessorCrashed(directory.path), false);
  setRunMarker(directory.path, true);
  assert.equal(hasPredecessorCrashed(directory.path), true);
  setRunMarker(directory.path, false);
  assert.equal(hasPredecessorCrashed(directory.path), false);
  writeFileSync(join(directory.path, "running"), "another boot");
  assert.equal(hasPredecessorCrashed(directory.path), false);
});
