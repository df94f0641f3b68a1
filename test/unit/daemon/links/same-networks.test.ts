import assert from "node:assert/strict";
import { test } from "node:test";
import { haveSameNetworks } from "../../../../src/daemon/links/carrier-watch.js";

test("a further address leaves the networks as they are, unless it is the first or the last of one", () => {
  const listing = (...addresses: string[]) => ({
    links: [],
    addresses: addresses.map((address) => ({ index: 2, address, prefix: 24 })),
  });
  const before = listing("198.18.0.1");
  assert.equal(haveSameNetworks(before, listing("198.18.0.1", "198.18.0.100")), true);
  assert.equal(haveSameNetworks(before, listing("198.18.0.1", "198.18.1.100")), false);
  assert.equal(haveSameNetworks(before, listing()), false);
});
