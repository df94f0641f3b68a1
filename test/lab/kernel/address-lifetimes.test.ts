// Tags: safety
/** Tests the renewal of address lifetimes against the real kernel, with `ip` as the oracle. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, test } from "node:test";
import { runOrFail } from "../../../lab/common/command.js";
import { readWatchFile } from "../../../src/daemon/executor/watch-file.js";
import { AddressLifetimes } from "../../../src/daemon/gate/address-lifetimes.js";
import { linkIndex } from "../../../src/linux/netlink/links.js";
import { NetlinkSocket } from "../../../src/linux/netlink/socket.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";
import { inLab } from "../support/in-lab.js";

const ip = (command: string) => runOrFail(["ip", ...command.split(" ")]);

await inLab(import.meta.url, () => {
  describe("address lifetimes", () => {
    let lifetimes: AddressLifetimes;
    let warnings: string[];
    let now: number;

    /** Resolves with the lifetimes in seconds, once the earlier requests have been executed. */
    async function read(): Promise<number[]> {
      await lifetimes.track("other", []);
      const [{ addr_info: addresses }] = JSON.parse(await ip("-json address show dev front"));
      return addresses.map((each: { valid_life_time: number }) => each.valid_life_time);
    }

    beforeEach(async () => {
      warnings = [];
      now = 0;
      lifetimes = new AddressLifetimes({ now: () => now, warn: (message) => warnings.push(message) });
      await ip("link add name front type veth peer name back");
      await ip("address add 198.19.0.100/24 dev front");
      await ip("address add 2001:2::100/64 dev front nodad");
      const index = linkIndex("front") ?? 0;
      await lifetimes.track("vip", [
        { index, address: "198.19.0.100", prefix: 24 },
        { index, address: "2001:2::100", prefix: 64 },
      ]);
    });

    afterEach(async () => {
      await lifetimes.close();
      await ip("link delete front");
    });

    test("are set, and can become permanent again", async () => {
      lifetimes.set("vip", 6000);
      assert.deepEqual(
        (await read()).map((seconds) => Math.ceil(seconds / 1000)),
        [6, 6],
      );
      lifetimes.set("vip", Number.POSITIVE_INFINITY);
      assert.deepEqual(await read(), [2 ** 32 - 1, 2 ** 32 - 1]);
      assert.deepEqual(warnings, []);
    });

    test("an IPv6 address leaves the route of the host's own address alone, but keeps a route of its own", async (context) => {
      await ip("link set back up");
      await ip("link set front up");
      await ip("address add 2001:2::11/64 dev front nodad");
      await ip("address add 2001:2:0:1::100/64 dev front nodad");
      const file = join(temporaryDirectory(context), "watch");
      writeFileSync(file, "address front 2001:2::100 64\naddress front 2001:2:0:1::100 64\n");
      await lifetimes.track("vip", readWatchFile(file).addresses);
      lifetimes.set("vip", 6000);
      await read();
      assert.match(await ip("-6 route get 2001:2:0:1::1"), /dev front/);
      lifetimes.set("vip", 0);
      await read();
      assert.match(await ip("-6 route show 2001:2::/64"), /dev front(?!.*expires)/);
    });

    test("a renewal is one request for each address, unless an IPv6 address may be permanent", async (context) => {
      const { mock } = context.mock.method(NetlinkSocket.prototype, "requestInThread");
      const index = linkIndex("front") ?? 0;
      const countRequests = async (seconds: number, address = "2001:2::100") => {
        await lifetimes.track("vip", [{ index, address, prefix: 64 }]);
        lifetimes.set("vip", seconds);
        await read();
        return mock.calls.at(-1)?.arguments[0]?.length;
      };
      assert.deepEqual([await countRequests(6000), await countRequests(6000)], [2, 1]);
      await countRequests(Number.POSITIVE_INFINITY);
      assert.deepEqual([await countRequests(6000), await countRequests(6000)], [2, 1]);
      assert.equal(await countRequests(6000, "2001:2::101"), 2);
    });

    test("a renewal does not bring back addresses whose lease has ended", async () => {
      lifetimes.set("vip", 0);
      lifetimes.set("vip", 6000);
      assert.deepEqual(await read(), []);
    });

    test("no renewal is left that could bring back addresses which an agent is about to remove", async () => {
      for (let count = 0; count < 2000; count++) lifetimes.set("vip", 6000);
      await lifetimes.track("vip", []);
      lifetimes.set("vip", 6000);
      await ip("address flush dev front");
      assert.deepEqual(await read(), []);
    });

    test("a delayed renewal ends no later than it would have, and one that is overdue is dropped", async () => {
      lifetimes.set("vip", 6000);
      now += 4_000_000;
      assert.deepEqual(
        (await read()).map((seconds) => Math.ceil(seconds / 1000)),
        [2, 2],
      );
      await ip("address flush dev front");
      lifetimes.set("vip", 6000);
      now += 6_000_000;
      assert.deepEqual(await read(), []);
    });

    test("an interface that has vanished is reported once", async () => {
      await ip("link delete front");
      await ip("link add name front type veth peer name back");
      for (let count = 0; count < 2; count++) lifetimes.set("vip", 6000);
      assert.deepEqual(await read(), []);
      assert.match(warnings.join("\n"), /^cannot set the lifetime of the addresses of vip: .*ENODEV\)$/);
    });
  });
});
