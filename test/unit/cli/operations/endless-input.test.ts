import assert from "node:assert/strict";
import { test } from "node:test";
import { readText } from "../../../../src/cli/operations/configuration-text.js";

test("an endless file is read only up to the limit", () =>
  assert.rejects(readText("/dev/zero"), /\/dev\/zero is too large for a configuration \(the limit is 128 MiB\)/));
