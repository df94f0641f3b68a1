import assert from "node:assert/strict";
import { test } from "node:test";
import { covers, parseElement, widen } from "../../../../src/daemon/gate/coverage.js";

test("a range covers the addresses between its ends, in its own family and on its own interface", () => {
  const coverage = ["198.18.0.100", "198.18.0.9", "198.18.1.2", "fe80::1%eth0"].map(parseElement).reduce(widen, []);
  const isCovered = (key: string) => covers(coverage, parseElement(key));
  assert.ok(["198.18.0.9", "198.18.0.200", "198.18.1.2", "fe80::1%eth0"].every(isCovered));
  assert.deepEqual(["198.18.0.8", "198.18.1.3", "198.18.0.9%eth0", "fe80::1", "fe80::1%eth1"].filter(isCovered), []);
});
