/** The `routed-vip` agent on one machine, whose BIRD has a session with the BIRD of a router. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, test } from "node:test";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { Bird } from "../../../lab/services/bird.js";
import { missing, type Params } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { runAgent } from "./run-agent.js";

const ADDRESSES = ["198.19.0.100", "fd00:19::100"] as const;
const ip = ADDRESSES.join(" ");
const skip = missing("bird");

const DIRECT = 'protocol direct vips { ipv4; ipv6; interface "lo"; }';

function birdConfiguration(self: Machine, peer: Machine, as: number, filter: string, direct = DIRECT): string {
  return `router id ${self.address};
protocol device {}
${direct}
protocol bfd { interface "*" { interval 1 s; multiplier 30; }; }
protocol bgp peer {
  local as ${as}; neighbor ${peer.address} external; bfd on;
  connect delay time 1; connect retry time 1; error wait time 1, 1;
  ipv4 { import all; export ${filter}; };
  ipv6 { import all; export ${filter}; };
}
`;
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let node: Machine;
  let router: Machine;
  let bird: Bird;
  let routerBird: Bird;

  const agent = (action: string, params: Params = {}) => runAgent(node, "routed-vip", action, { ip, ...params });
  const untilReady = () => eventually("the sessions are up", async () => assert.equal((await agent("ready")).code, 0));
  const answers = async (address: string) => (await router.run(["ping", "-c1", "-W1", address])).code === 0;

  function untilRouted(expected: readonly string[]) {
    return eventually(`the router has routes to [${expected}]`, async () => {
      const routes = await routerBird.command("show route protocol peer");
      assert.ok(ADDRESSES.every((address) => routes.includes(`${address}/`) === expected.includes(address)));
    });
  }

  async function reconfigure(filter = "all", direct = DIRECT): Promise<void> {
    writeFileSync(bird.configFile, birdConfiguration(node, router, 65001, filter, direct));
    assert.match(await bird.command("configure"), /Reconfigur/);
  }

  async function assertFails(action: string, code: number, reason: RegExp, params: Params = {}): Promise<void> {
    const run = await agent(action, params);
    assert.match(run.reason, reason, run.stderr);
    assert.equal(run.code, code);
  }

  test("setup: a node and a router", { skip }, async () => {
    node = lab().addMachine("node", "node");
    router = lab().addMachine("router", "client");
    await Promise.all([node.powerOn(), router.powerOn()]);
    await node.runOrFail(["ip", "addr", "add", "fd00:18::11/64", "dev", "eth0", "nodad"]);
    await router.runOrFail(["ip", "addr", "add", "fd00:18::1/64", "dev", "eth0", "nodad"]);
    // Static routes show whether the node answers, whatever it announces.
    await router.runOrFail(["ip", "route", "add", ADDRESSES[0], "via", node.address]);
    await router.runOrFail(["ip", "route", "add", ADDRESSES[1], "via", "fd00:18::11"]);
    const install = (self: Machine, text: string) => {
      writeFileSync(join(self.disk, "bird.conf"), text);
      return Bird.install(self, join(self.disk, "bird.conf"));
    };
    routerBird = await install(router, birdConfiguration(router, node, 65000, "none"));
    bird = await install(node, birdConfiguration(node, router, 65001, "all"));
    await untilReady();
  });

  afterEach(async () => {
    if (!skip) assert.equal((await agent("stop")).code, 0);
  });

  test("start announces both families, stop withdraws them, and both are idempotent", { skip }, async () => {
    assert.equal((await agent("monitor")).code, 7);
    for (const action of ["start", "start", "monitor"]) assert.equal((await agent(action)).code, 0, action);
    await untilRouted(ADDRESSES);
    for (const address of ADDRESSES) assert.ok(await answers(address), address);
    for (const action of ["stop", "stop"]) assert.equal((await agent(action)).code, 0, action);
    assert.equal((await agent("monitor")).code, 7);
    await untilRouted([]);
  });

  test("the routes outlast a slow migrate_from, and disappear with a lease that nobody renews", { skip }, async () => {
    const migration = agent("migrate_from", { CRM_meta_requires: "lease", convergence_time: "3s" });
    await untilRouted(ADDRESSES);
    assert.equal((await migration).code, 0);
    await untilRouted([]);
    assert.equal((await agent("monitor")).code, 7);
  });

  for (const [name, params, prepare] of [
    ["a migration", {}, "migrate_to"],
    ["a clone", { CRM_meta_clone_max: "3" }, "monitor"],
  ] as const) {
    test(`the stop of ${name} withdraws the routes before it stops answering`, { skip }, async () => {
      for (const action of ["start", prepare, "monitor"]) assert.equal((await agent(action, params)).code, 0, action);
      await untilRouted(ADDRESSES);
      const stop = agent("stop", { convergence_time: "30", ...params });
      await untilRouted([]);
      for (const address of ADDRESSES) assert.ok(await answers(address), address);
      const stopping = node.processes().filter(({ command }) => /routed-vip stop|sleep 3000e-2/.test(command));
      for (const { pid } of stopping) process.kill(pid, "SIGKILL");
      assert.notEqual((await stop).code, 0);
      assert.equal((await agent("stop")).code, 0);
      for (const address of ADDRESSES) assert.ok(!(await answers(address)), address);
    });
  }

  test("a copy on another interface is left alone", { skip }, async () => {
    const copy = (change: string) => node.runOrFail(["ip", "addr", change, `${ADDRESSES[0]}/32`, "dev", "eth0"]);
    await copy("add");
    assert.deepEqual([(await agent("monitor")).code, (await agent("stop")).code], [7, 0]);
    await copy("del");
  });

  test("bad parameters are named", { skip }, async () => {
    await assertFails("start", 6, /omit the prefix length/, { ip: "198.19.0.100/32" });
    await assertFails("start", 6, /globally-unique=false/, { CRM_meta_globally_unique: "true" });
    await assertFails("ready", 5, /no BGP protocol uplink/, { protocols: "peer,uplink" });
    for (const action of ["ready", "start", "migrate_from"])
      await assertFails(action, 1, /in the network of eth0/, { ip: `${ip} ${router.address}` });
    assert.equal((await agent("monitor", { ip: `${ip} ${router.address}` })).code, 7);
    await assertFails("start", 1, /in the network of eth0/, { ip: "fd00:18::1" });
    await node.runOrFail(["ip", "route", "add", "198.19.0.0/16", "dev", "eth0"]);
    assert.equal((await agent("ready", { protocols: "peer" })).code, 0);
  });

  test("a filter or a missing direct protocol is named", { skip }, async () => {
    await reconfigure("none");
    await assertFails("start", 1, /does not export 198.19.0.100: check the export filter of peer/);
    await reconfigure("all", DIRECT.replace('"lo"', '"eth0"'));
    await assertFails("start", 1, /no route for 198.19.0.100/);
    await reconfigure("all", "");
    await assertFails("ready", 5, /add 'protocol direct/);
    await reconfigure();
    await untilReady();
  });

  test("a session that is down fails the resource, and one without BFD degrades it", { skip }, async () => {
    assert.equal((await agent("start")).code, 0);
    await routerBird.command("disable peer");
    await eventually("the monitor fails", async () => assert.equal((await agent("monitor")).code, 1));
    await assertFails("monitor", 1, /no BGP session is established for IPv4: peer to 198.18.\S+ \(\w+, \w+/);
    await routerBird.command("disable bfd1");
    await routerBird.command("enable peer");
    await eventually("the session is up", async () => assert.equal((await agent("monitor", { bfd: "false" })).code, 0));
    await eventually("the monitor is degraded", async () => assert.equal((await agent("monitor")).code, 190));
    await assertFails("ready", 190, /^BFD to 198.18.\S+ is down[^;]*$/);
  });

  test("a frozen or dead BIRD is named, and does not prevent a stop", { skip }, async () => {
    assert.equal((await agent("start")).code, 0);
    await bird.stop("SIGKILL");
    for (const action of ["monitor", "ready", "start"]) await assertFails(action, 1, /BIRD is not running/);
    bird.start();
    await eventually("BIRD answers", async () => assert.match(await bird.command("show status"), /running/));
    node.signalByName("bird", "SIGSTOP");
    await assertFails("monitor", 1, /BIRD does not respond within 2 s/);
    // The daemon waits only two seconds for the check that explains the failure.
    await assertFails("ready", 1, /BIRD does not respond within 1 s/);
  });
});
