/** Virtual IPs on a running cluster: restoring removed addresses, and announcing them after the network recovers. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import { monotonicMs } from "../../../lab/common/monotonic.js";
import { assertSafety } from "../../../lab/common/safety.js";
import { holdsAddress } from "../../../lab/measure/address-watch.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import type { StatusModel } from "../../../src/status/model.js";
import { Announcements } from "../support/announcements.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const ADDRESSES = ["198.18.1.101", "198.18.1.102", "198.18.1.103", "198.18.1.104"] as const;
const [FIRST] = ADDRESSES;
const names = ADDRESSES.map((_, index) => `vip${index + 1}`);

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  let cluster: Cluster;
  let client: Machine;
  let holder: Machine;

  test("setup: three nodes with two networks, and four addresses on the second", async () => {
    cluster = await Cluster.start(lab(), { links: 2 });
    client = lab().addMachine("client", "client", 2);
    await client.powerOn();
    await cluster.load(configuration(lab().powerDirectory, cluster.nodes.map((node) => node.name).join(" ")));
    const status = await cluster.waitFor("the site is up", (status) => activeNode(status, "web") !== undefined);
    holder = cluster.node(activeNode(status, "web") ?? "").machine;
    await cluster.waitUntilSettled();
  });

  const removeAddress = (address: string) => holder.runOrFail(["ip", "addr", "del", `${address}/24`, "dev", "eth1"]);

  async function measureRestoreMs(address: string): Promise<number> {
    await removeAddress(address);
    const began = monotonicMs();
    await eventually(`${address} is back`, () => assert.ok(holdsAddress(holder, address)));
    return monotonicMs() - began;
  }

  test("a removed address is restored and logged, without counting as a failure", async (context) => {
    const before = await cluster.waitUntilSettled();
    const times: number[] = [];
    for (let round = 0; round < 5; round++) {
      for (const address of ADDRESSES) {
        times.push(await measureRestoreMs(address));
        await delay(50 * round);
      }
    }
    reportTimes(context, times);
    const after = await cluster.waitUntilSettled();
    assert.deepEqual(failCounts(after), []);
    assert.equal(
      lastStartCallId(after, "web"),
      lastStartCallId(before, "web"),
      "nothing that depends on an address is restarted",
    );
    const history = await cluster.crm("history", "log");
    const line = new RegExp(`vip1: ${FIRST} was removed from eth1, restored after`, "g");
    assert.equal(history.match(line)?.length, 5, history);
  });

  test("the sixth removal within a minute is a failure", async () => {
    await removeAddress(FIRST);
    await cluster.waitFor("vip1 has a fail count", (status) =>
      failCounts(status).some((name) => name.includes("vip1")),
    );
    await cluster.waitUntilSettled();
    assert.match(
      await cluster.crm("history", "log"),
      /vip1: .* not restored: already restored 5 times within a minute/,
    );
    await cluster.crm("resource", "cleanup", "vip1");
    await cluster.waitUntilSettled();
  });

  test("an unmanaged address is restored, unless it was taken down", async () => {
    const [, , , last] = ADDRESSES;
    await cluster.crm("resource", "unmanage", "vip4");
    await cluster.waitUntilSettled();
    await removeAddress(last);
    await cluster.waitFor("the unmanaged address is restored", () => holdsAddress(holder, last));
    await cluster.node(holder.name).command("crm", "maintenance", "action", "vip4", "stop");
    await cluster.waitUntilSettled();
    assert.equal(holdsAddress(holder, last), false);
    await cluster.crm("resource", "manage", "vip4");
    await cluster.waitFor("the address is restored", () => holdsAddress(holder, last));
  });

  test("an address is added and removed without a restart", async () => {
    const [, , , last] = ADDRESSES;
    const added = "198.18.1.107";
    const before = await cluster.waitUntilSettled();
    for (const addresses of [[last, added], [last]]) {
      await cluster.crm("resource", "param", "vip4", "set", "ip", addresses.join(" "));
      const after = await cluster.waitUntilSettled();
      assert.deepEqual(
        [last, added].filter((address) => holdsAddress(holder, address)),
        addresses,
      );
      for (const id of ["vip4", "web"]) assert.equal(lastStartCallId(after, id), lastStartCallId(before, id));
    }
  });

  test("the old address is removed when the ip parameter changes or the resource is deleted", async () => {
    const [, , , last] = ADDRESSES;
    await cluster.crm("resource", "param", "vip4", "set", "ip", "198.18.1.105");
    await cluster.waitUntilSettled();
    assert.deepEqual(
      [last, "198.18.1.105"].map((address) => holdsAddress(holder, address)),
      [false, true],
    );
    await cluster.crm("resource", "param", "vip4", "set", "ip", last);
    await cluster.crm("configure", "primitive", "spare", "ocf:quorate:vip", "ip=198.18.1.106");
    await cluster.waitUntilSettled();
    await cluster.crm("--force", "configure", "delete", "spare");
    await cluster.waitUntilSettled();
    assert.deepEqual(
      cluster.nodes.filter(({ machine }) => holdsAddress(machine, "198.18.1.106")),
      [],
    );
  });

  /** Each announcement is two packets. Five seconds after the last start, at most one of its repetitions is left. */
  async function expectAnnouncements(description: string, repair: () => Promise<void>): Promise<void> {
    await delay(5500);
    const announcements = await Announcements.listen(client, ADDRESSES);
    const since = monotonicMs();
    await repair();
    await eventually(`all are announced after ${description}`, () => {
      assert.ok(ADDRESSES.every((address) => announcements.forAddress(address, since).length >= 4));
    });
    announcements.stop();
  }

  test("addresses are announced when the carrier returns, even after a very short outage", async () => {
    await cluster.waitUntilSettled();
    await expectAnnouncements("the carrier is back", async () => {
      await lab().network.unplug(holder.port(1));
      await delay(200);
      await lab().network.plug(holder.port(1));
    });
  });

  test("addresses are announced when the MAC address changes", async () => {
    await expectAnnouncements("the MAC address has changed", async () => {
      await holder.runOrFail(["ip", "link", "set", "eth1", "address", "02:00:00:00:18:01"]);
    });
  });

  test("addresses are announced after a partition without carrier loss heals", async () => {
    await lab().network.isolate(holder.port(1));
    await eventually("the link is down", async () => {
      const links = (await cluster.dcStatus())?.state.links ?? [];
      assert.ok(links.some(({ link, up }) => link === 1 && !up));
    });
    await expectAnnouncements("the network has healed", () => lab().network.heal());
    await cluster.waitUntilSettled();
    assert.deepEqual(cluster.unexpectedExits, []);
    assert.deepEqual(lab().errors, []);
  });

  test("addresses fail over after a lasting loss of carrier, without waiting for their hourly monitor", async () => {
    const old = holder;
    await lab().network.unplug(old.port(1));
    await cluster.waitFor(
      "the group has moved",
      (status) => ![undefined, old.name].includes(activeNode(status, "web")),
    );
    await lab().network.plug(old.port(1));
    await eventually("the old holder is ready", async () =>
      assert.doesNotMatch(await cluster.status(), /cannot take over/),
    );
    holder = cluster.node(await cluster.waitUntilActive("web")).machine;
  });

  test("no node takes an address that another host uses, and the status and history name that host", async () => {
    const clientAddress = client.addresses[1] ?? "";
    await cluster.crm("configure", "primitive", "double", "ocf:quorate:vip", `ip=${clientAddress}`);
    await cluster.waitFor("start has failed on all nodes", (status) => {
      return failCounts(status).filter((name) => name.includes("double")).length === cluster.nodes.length;
    });
    await assertReported(/is in use by another host, 02:00:/);
    assertSafety("no node takes the address of another host", () =>
      assert.ok(!cluster.nodes.some(({ machine }) => holdsAddress(machine, clientAddress))),
    );
  });

  test("an address fails over when its interface is deleted, and the status and history show why", async () => {
    await holder.runOrFail(["ip", "link", "delete", "eth1"]);
    lab().network.markPortDestroyed(holder.port(1));
    await cluster.waitFor(
      "the group has moved",
      (status) => ![undefined, holder.name].includes(activeNode(status, "web")),
    );
    await assertReported(/no active interface is in the network of/);
  });

  async function assertReported(pattern: RegExp): Promise<void> {
    assert.match(await cluster.status(), pattern);
    await eventually(`the journal has ${pattern}`, async () =>
      assert.match(await cluster.crm("history", "log"), pattern),
    );
  }
});

function configuration(powerDirectory: string, nodes: string): string {
  const vips = ADDRESSES.map((ip, index) => {
    const vip = { agent: "ocf:quorate:vip", params: { ip }, op: { monitor: { interval: "1h", timeout: "20s" } } };
    return [names[index], vip] as const;
  });
  const web = { agent: "ocf:quorate:Dummy", op: { monitor: { interval: "10s", timeout: "20s" } } };
  return stringify({
    resources: {
      power: { agent: "stonith:fence_lab", params: { switch: powerDirectory, pcmk_host_list: nodes } },
      site: { group: { ...Object.fromEntries(vips), web }, meta: { requires: "fencing" } },
    },
  });
}

function failCounts(status: StatusModel): readonly string[] {
  const rows = Object.values(status.state.status.nodes);
  return rows.flatMap(({ attributes }) => Object.keys(attributes).filter((name) => name.startsWith("fail-count-")));
}

function lastStartCallId(status: StatusModel, resource: string): number {
  const records = Object.values(status.state.status.nodes).flatMap(({ operations }) => Object.values(operations));
  return Math.max(
    ...records.filter((each) => each.resource === resource && each.operation === "start").map((each) => each.callId),
  );
}

function median(times: readonly number[]): number {
  return [...times].sort((a, b) => a - b)[Math.floor(times.length / 2)] ?? Number.NaN;
}

function reportTimes(context: TestContext, times: readonly number[]): void {
  const sorted = [...times].sort((a, b) => a - b).map(Math.round);
  context.diagnostic(`time to restore: median ${Math.round(median(times))} ms, of ${sorted.join(" ")}`);
}
