// Tags: computation
import assert from "node:assert/strict";
import { constants } from "node:os";
import { test } from "node:test";
import { AddressLifetimes } from "../../../../src/daemon/gate/address-lifetimes.js";
import { SystemError } from "../../../../src/linux/libc.js";
import { fakeKernel } from "../../agents/builtin/vip/fake-kernel.js";

const ADDRESSES = [{ index: 2, address: "198.18.0.100", prefix: 24 }];
const PLACE = "198.18.0.100/24 q-front";

for (const [name, requests, delayMs, expected, isGated] of [
  ["a prompt renewal has the full lifetime", [2], 30, [`add ${PLACE} 2s`]],
  ["a late renewal is shortened", [2], 31, [`add ${PLACE} 1s`]],
  ["behind a gate, a late renewal has the full lifetime", [2], 500, [`add ${PLACE} 2s`], true],
  ["behind a gate, a renewal that would outlast the guard is shortened", [2], 501, [`add ${PLACE} 1s`], true],
  ["a renewal that would outlast the lease is dropped", [2], 1031, []],
  ["an address can become permanent", [Number.POSITIVE_INFINITY], 0, [`add ${PLACE}`]],
  ["a renewal does not restore a removed address", [0, 2], 0, [`remove ${PLACE}`]],
] as const) {
  test(name, async (context) => {
    const { changes } = fakeKernel(context);
    let now = 5000;
    const lifetimes = new AddressLifetimes({ now: () => now, warn: assert.fail });
    await lifetimes.track("vip", ADDRESSES);
    for (const seconds of requests) lifetimes.set("vip", seconds, isGated);
    now += delayMs;
    await lifetimes.track("vip", []);
    lifetimes.set("vip", 9);
    await lifetimes.close();
    assert.deepEqual(changes, expected);
  });
}

test("a repeated failure is logged once", async (context) => {
  fakeKernel(context).error = new SystemError(constants.errno.EPERM);
  const warnings: string[] = [];
  const lifetimes = new AddressLifetimes({ now: () => 0, warn: (text) => warnings.push(text) });
  await lifetimes.track("vip", ADDRESSES);
  lifetimes.set("vip", 2);
  lifetimes.set("vip", 2);
  await lifetimes.close();
  assert.equal(warnings.length, 1);
});
