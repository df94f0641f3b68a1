/** When an address is announced. The lab checks the packets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Announcer } from "../../../../../src/agents/builtin/vip/announcer.js";
import { Network, readNetwork } from "../../../../../src/agents/builtin/vip/network.js";
import { readSettings } from "../../../../../src/agents/builtin/vip/settings.js";
import type { Link } from "../../../../../src/linux/netlink/links.js";
import { agentCall } from "../agent-call.js";
import { fakeKernel } from "./fake-kernel.js";

const IP = "198.18.0.100";

/** All times are in seconds after the start. */
interface Case {
  readonly interval?: string;
  readonly monitorAt?: number;
  readonly stopAt?: number;
  readonly removalAt?: number;
  readonly expected: readonly number[];
}

const CASES: Readonly<Record<string, Case>> = {
  "are repeated, and then periodic": { expected: [0, 1, 5, 30, 60, 120] },
  "follow announce_interval": { interval: "50", expected: [0, 1, 5, 30, 50, 100] },
  "end with announce_interval=0": { interval: "0", expected: [0, 1, 5, 30] },
  "are not postponed by a monitor": { monitorAt: 40, expected: [0, 1, 5, 30, 60, 120] },
  "end with a stop": { stopAt: 3, expected: [0, 1] },
  "end when the address is gone": { removalAt: 3, expected: [0, 1] },
};

for (const [title, { interval = "", monitorAt, stopAt, removalAt, expected }] of Object.entries(CASES)) {
  test(`announcements ${title}`, async (context) => {
    const times: number[] = [];
    let seconds = 0;
    const link: Link = { index: 2, name: "q-front", state: "up" };
    // Each announcement asks for the hardware address, and sends nothing without one.
    Object.defineProperty(link, "hardware", { get: () => void times.push(seconds) });
    let present = [{ link, index: link.index, address: IP, prefix: 24 }];
    fakeKernel(context);
    context.mock.method(Network.prototype, "ownCopies", () => present);
    context.mock.timers.enable({ apis: ["setTimeout", "setInterval"] });
    const settings = readSettings(agentCall("start", { ip: IP, announce_interval: interval }));
    const announcer = new Announcer();
    assert.equal(announcer.begin(present, settings), undefined);
    for (seconds = 1; seconds <= 120; seconds++) {
      context.mock.timers.tick(1000);
      await readNetwork();
      if (seconds === monitorAt) announcer.refresh({ ...settings });
      if (seconds === stopAt) announcer.cancel();
      if (seconds === removalAt) present = [];
    }
    assert.deepEqual(times, expected);
  });
}

test("a stop cancels a repetition that is waiting for its listing", async (context) => {
  const find = context.mock.method(Network.prototype, "ownCopies", () => []);
  context.mock.timers.enable({ apis: ["setTimeout", "setInterval"] });
  const announcer = new Announcer();
  announcer.begin([], readSettings(agentCall("start", { ip: IP })));
  context.mock.timers.tick(1000);
  announcer.cancel();
  await readNetwork();
  assert.equal(find.mock.callCount(), 0);
});
