/** The encoder of set elements, which computes its own sizes, agrees with the general encoder of attributes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { attribute, cString, nested } from "../../../src/linux/netlink/message.js";
import { addElements } from "../../../src/linux/netlink/nftables.js";

test("set elements are encoded with every amount of padding, with and without a timeout", () => {
  const key = Buffer.from([198, 18, 0, 1]);
  const encodedKey = nested(1, attribute(1, key));
  const oneSecond = attribute(4, Buffer.from("00000000000003e8", "hex"));
  const list = nested(3, nested(1, encodedKey, oneSecond), nested(1, encodedKey));
  for (const name of ["a", "ab", "abc", "abcd"]) {
    const [message] = addElements({ family: "arp", name }, "leases", [{ key, timeoutMs: 1000.9 }, { key }]);
    const expected = [Buffer.from([3, 0, 0, 0]), attribute(1, cString(name)), attribute(2, cString("leases")), list];
    assert.deepEqual(message?.payload, Buffer.concat(expected), name);
  }
});
