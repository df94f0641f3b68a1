// Tags: fast
/** The `route` agent, and the handover of keepalived's routes to it, against the kernel of this file's own namespace. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { beforeEach, type TestContext, test } from "node:test";
import { BuiltInAgents } from "../../../src/agents/builtin/built-in-agents.js";
import type { Values } from "../../../src/core/cib/configuration.js";
import { OcfRc } from "../../../src/core/model/ocf.js";
import {
  clearKeepalived,
  inspectKeepalived,
  silenceVirtualInterfaces,
} from "../../../src/daemon/takeover/keepalived-holdings.js";
import { readSetting } from "../../../src/linux/sysctl.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";
import { inLab } from "../support/in-lab.js";

const FAMILIES = [
  { flag: "-4", gateway: "198.18.0.1", other: "198.18.0.2", network: "198.18.9.0/24", own: "198.18.0.11" },
  { flag: "-6", gateway: "2001:2::1", other: "2001:2::2", network: "2001:2:0:9::/64", own: "2001:2::11" },
] as const;

function ip(...lines: string[]): string {
  return lines.map((line) => execFileSync("ip", line.split(" "), { encoding: "utf8" })).join("");
}

await inLab(import.meta.url, () => {
  const agents = new BuiltInAgents();
  let state: string;

  async function run(action: string, params: Values, id = "one") {
    const values = Object.entries(params).map(([name, value]) => [`OCF_RESKEY_${name}`, value]);
    const environment = { ...Object.fromEntries(values), HA_RSCTMP: state, OCF_RESOURCE_INSTANCE: id };
    const result = await agents.run({ type: "route", action, environment, timeoutMs: 20_000 });
    assert.equal(result.kind, "exited");
    return result;
  }

  async function expectCodes(params: Values, expected: readonly (readonly [string, number])[], id = "one") {
    for (const [action, code] of expected) {
      const { rc, stderr } = await run(action, params, id);
      assert.equal(rc, code, `${action} of ${JSON.stringify(params)}: ${stderr}`);
    }
  }

  const start = (params: Values, id?: string) =>
    expectCodes(
      params,
      [
        ["monitor", OcfRc.notRunning],
        ["start", OcfRc.ok],
        ["start", OcfRc.ok],
        ["monitor", OcfRc.ok],
      ],
      id,
    );
  const stop = (params: Values, id?: string) =>
    expectCodes(
      params,
      [
        ["stop", OcfRc.ok],
        ["stop", OcfRc.ok],
        ["monitor", OcfRc.notRunning],
      ],
      id,
    );
  const listAll = () => ip("-4 route show table all type unicast", "-6 route show table all type unicast");

  beforeEach((context) => {
    state = temporaryDirectory(context as TestContext);
    if (ip("-br link").includes("wan0")) ip("link delete wan0");
    ip("link add wan0 type veth peer name peer0", "link set wan0 addrgenmode none", "link set peer0 addrgenmode none");
    ip("link set wan0 up", "link set peer0 up");
    ip("address add 198.18.0.11/24 dev wan0", "address add 2001:2::11/64 dev wan0 nodad");
  });

  for (const { flag, gateway, other, network, own } of FAMILIES) {
    test(`${flag}: the node keeps its own default route, whether or not it is identical`, async () => {
      ip(`${flag} route add default via ${gateway}`);
      const before = listAll();
      const cases: Values[] = [{ gateway }, { gateway: other }, { gateway: other, first: "true" }, { device: "wan0" }];
      for (const params of cases) {
        const route = { destination: flag === "-4" ? "default" : "::/0", ...params };
        await expectCodes(route, [["stop", OcfRc.ok]]);
        await start(route);
        assert.match(ip(`${flag} route show default`), new RegExp(`via ${gateway} `));
        await stop(route);
        assert.equal(listAll(), before, JSON.stringify(params));
      }
    });

    test(`${flag}: every parameter reaches the kernel, and a deleted route is noticed`, async () => {
      const params = { destination: network, gateway, device: "wan0", source: own, table: "1000", metric: "7" };
      await start(params);
      const expected = `${network} via ${gateway} dev wan0 proto 81 src ${own} metric 7`;
      assert.ok(ip(`${flag} route show table 1000`).startsWith(expected), ip(`${flag} route show table 1000`));
      ip(`${flag} route flush table 1000`);
      await expectCodes(params, [["monitor", OcfRc.notRunning]]);
      for (const type of ["blackhole", "unreachable", "prohibit"]) {
        await start({ destination: network, type }, type);
        assert.match(ip(`${flag} route show ${network}`), new RegExp(`^${type} .*proto 81`));
        await stop({ destination: network, type }, type);
        assert.equal(ip(`${flag} route show ${network}`), "");
      }
    });

    test(`${flag}: a route that two resources share stays until both have stopped`, async () => {
      const params = { destination: network, gateway };
      for (const id of ["one", "two"]) await start(params, id);
      await stop(params, "one");
      await expectCodes(params, [["monitor", OcfRc.ok]], "two");
      await stop(params, "two");
      assert.equal(ip(`${flag} route show ${network}`), "");
    });

    test(`${flag}: keepalived's copy is replaced where the resource runs, and removed elsewhere`, async () => {
      const routes = { one: { destination: network, gateway }, two: { destination: "default", gateway } };
      ip(`${flag} route add ${network} via ${gateway} proto 18`, `${flag} route add default via ${gateway} proto 18`);
      ip(
        `${flag} route add ${network} via ${other} metric 2000`,
        `${flag} route add ${network} dev wan0 table 9 proto 18`,
      );
      ip(`${flag} rule add from ${own} table 9 priority 50 protocol 18`);
      const held = await inspectKeepalived(routes, undefined);
      ip(`${flag} rule delete priority 50`);
      assert.deepEqual(held.unplannedRoutes, [{ text: `${network} dev wan0 table 9`, isOnVirtualInterface: false }]);
      assert.deepEqual(held.rules, [{ text: `from ${own}/${flag === "-4" ? 32 : 128} table 9 priority 50` }]);
      assert.deepEqual(held.ownRoutes, [`${network} via ${other} dev wan0 metric 2000`]);
      assert.deepEqual(held.planned.two, {
        text: `default via ${gateway}`,
        isPresent: true,
        distantGateway: undefined,
      });
      await start(routes.one);
      clearKeepalived({ routes, interfaces: [] }, { temporary: state, persistent: state, watch: `${state}/none` });
      assert.deepEqual(ip(`${flag} route show ${network}`).match(/proto \w+/g), ["proto 81"]);
      assert.equal(ip(`${flag} route show default`), "");
      await stop(routes.one);
      assert.deepEqual((await inspectKeepalived(routes, undefined)).ownRoutes, held.ownRoutes);
    });
  }

  test("a route goes behind the node's own, unless it is to be the first", async () => {
    ip("route add default via 198.18.0.1");
    await start({ destination: "default", gateway: "198.18.0.2" });
    assert.match(ip("route get 198.19.0.1"), /via 198.18.0.1 /);
    await start({ destination: "default", gateway: "198.19.9.1", device: "wan0", onlink: "yes", first: "true" }, "two");
    assert.match(ip("route get 198.19.0.1"), /via 198.19.9.1 /);
  });

  test("a gateway is distant unless the node or a planned route reaches it directly", async () => {
    const via = (gateway: string) => ({ destination: "198.18.9.0/24", gateway });
    const direct = { destination: "198.19.2.1", device: "wan0" };
    const routes = { near: via("198.18.0.1"), far: via("198.19.1.1"), planned: via("198.19.2.1"), direct };
    ip("route add default via 198.18.0.1");
    const { planned } = await inspectKeepalived(routes, undefined);
    assert.deepEqual(
      Object.values(planned).flatMap(({ distantGateway }) => distantGateway ?? []),
      ["198.19.1.1"],
    );
  });

  test("a virtual interface of keepalived is silenced and then deleted, and another macvlan is left alone", () => {
    ip("link add vrrp.8 link wan0 address 00:00:5e:00:02:08 type macvlan", "link add own0 link wan0 type macvlan");
    const arpIgnore = (name: string) => readSetting(`net/ipv4/conf/${name}/arp_ignore`);
    const before = ["own0", "wan0"].map(arpIgnore);
    silenceVirtualInterfaces();
    assert.equal(arpIgnore("vrrp.8"), 1);
    assert.deepEqual(["own0", "wan0"].map(arpIgnore), before);
    const directories = { temporary: state, persistent: state, watch: `${state}/none` };
    // A rollback can repeat the task.
    for (let round = 0; round < 2; round++) clearKeepalived({ routes: {}, interfaces: ["vrrp.8"] }, directories);
    assert.deepEqual(ip("-br link show type macvlan").match(/^[\w.]+/gm), ["own0"]);
  });

  test("a route is found and removed after the record of its start has been lost", async (context) => {
    const before = listAll();
    const params = { destination: "198.18.9.0/24", gateway: "198.18.0.1" };
    await start(params);
    state = temporaryDirectory(context);
    await expectCodes(params, [["monitor", OcfRc.ok]]);
    await stop(params);
    assert.equal(listAll(), before);
  });

  test("a stop removes the route that was started, even if the parameters have changed", async () => {
    const before = listAll();
    await start({ destination: "198.18.9.0/24", device: "wan0" });
    await expectCodes({ destination: "nonsense" }, [["stop", OcfRc.ok]]);
    assert.equal(listAll(), before);
  });

  test("a mistake is named, and never fails a stop", async () => {
    const gateway = "198.18.0.1";
    for (const [params, code, reason] of [
      [{ destination: "198.18.9.7/24", gateway }, OcfRc.notConfigured, /not the first address of its network/],
      [{ destination: "198.18.9.0/33", gateway }, OcfRc.notConfigured, /is not a network/],
      [{ destination: "::/0", gateway }, OcfRc.notConfigured, /not in the address family/],
      [{ destination: "default" }, OcfRc.notConfigured, /set gateway, device or both/],
      [{ destination: "default", gateway: "fe80::1" }, OcfRc.notConfigured, /device is required/],
      [{ destination: "default", gateway, type: "blackhole" }, OcfRc.notConfigured, /neither gateway nor device/],
      [{ destination: "default", gateway, metric: "-1" }, OcfRc.notConfigured, /metric: '-1' is not a number/],
      [{ destination: "default", gateway, table: "no-such" }, OcfRc.notInstalled, /has no table 'no-such'/],
      [{ destination: "default", device: "wan9" }, OcfRc.notInstalled, /no interface wan9/],
      [{ destination: "default", gateway: "198.19.0.1" }, OcfRc.error, /cannot add the route default via 198.19.0.1/],
    ] as const) {
      const { rc, stderr } = await run("start", params);
      assert.match(stderr, reason);
      assert.equal(rc, code, stderr);
      await expectCodes(params, [["stop", OcfRc.ok]]);
    }
  });
});
