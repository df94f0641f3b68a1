/** Tests the renewal of address lifetimes against the real kernel and `ip`. */
import { test } from "node:test";
import { runOrFail } from "../../lab/common/command.js";
import { AddressLifetimes } from "../../src/daemon/executor/address-lifetimes.js";
import { eventually } from "./support/eventually.js";
import { inLab } from "./support/in-lab.js";

const VIP = { nic: "front", address: "198.19.0.100", prefix: 24 };

const ip = (command: string) => runOrFail(["ip", ...command.split(" ")]);

await inLab(import.meta.url, () => {
  test("an address is renewed on an interface that was recreated", async (context) => {
    const lifetimes = new AddressLifetimes();
    context.after(() => lifetimes.close());
    for (const generation of ["original", "recreated"]) {
      await ip("link add name front type veth peer name back");
      lifetimes.track("vip", []);
      await ip(`address add ${VIP.address}/24 dev front valid_lft 600 preferred_lft 600`);
      lifetimes.track("vip", [VIP]);
      await eventually(`the lifetime is set on the ${generation} interface`, async () => {
        lifetimes.set("vip", Number.POSITIVE_INFINITY);
        return (await ip("-4 address show dev front")).includes("valid_lft forever");
      });
      await ip("link delete front");
    }
  });
});
