// Tags: full, long
/** `crm setup` against a simulated cluster. The tutorials run it with real agents. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../sim/scenario/configuration-text.js";
import { refuseStandby } from "../../src/cli/crm/setup/hosts.js";
import { describeMode, describeSetupMode } from "../../src/cli/crm/setup/mode.js";
import { suitsFastTiming } from "../../src/cli/crm/setup/result.js";
import { EMPTY_CONFIGURATION } from "../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../src/core/cib/health/conditions.js";
import { DEFAULT_QUORUM } from "../../src/core/cib/membership/membership-config.js";
import { idleStatus } from "../../src/core/cib/status.js";
import { applySetup } from "../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../src/formats/setups/option-values.js";
import { parseSetup } from "../../src/formats/setups/options.js";
import { clusterState, member } from "../unit/status/cluster-states.js";
import { openFixture } from "./support/cluster-fixture.js";
import { CommandRunner } from "./support/command-runner.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const SETUP = "setup load-balancer --proxy haproxy --vip 198.18.0.100";

const { cluster, runner } =
  await openFixture(`primitive old-vip ocf:quorate:vip params ip=198.18.0.200 meta requires=lease
property two-node-mode=availability`);

const crm = (line: string) => runner.run("crm", line.split(" "));

async function expectNoChange(line: string, exitCode: number, output: RegExp): Promise<void> {
  const { version } = cluster.state.revision;
  const result = await crm(line);
  assert.match(result.stdout + result.stderr, output);
  assert.equal(result.exitCode, exitCode, result.stderr);
  assert.deepEqual(cluster.state.revision.version, version);
}

test("invalid options are refused", async () => {
  await expectNoChange("setup load-balancer --proxy haproxy", 64, /specify an unused address/);
  await expectNoChange(SETUP.replace("haproxy", "squid"), 64, /--proxy must be haproxy, nginx or lvs/);
  await expectNoChange(`${SETUP} --config haproxy.cfg`, 64, /absolute path/);
  await expectNoChange(`${SETUP} --vip 198.18.0.101/24`, 64, /same prefix length/);
  await expectNoChange(`${SETUP} --timing soon`, 64, /invalid timing/);
  for (const vip of ["198.18.0.256", "198.18.0.1/33", "198.18.0.255/24", "127.0.0.2", "ff02::1", "lb.example"])
    await expectNoChange(`setup load-balancer --proxy haproxy --vip ${vip}`, 64, /--vip '/);
});

test("foreign resources and their addresses are left alone, even with --force", async () => {
  await expectNoChange(`${SETUP} --force --name old`, 78, /old-vip was not created by crm setup/);
  await expectNoChange(`${SETUP} --force --vip 198.18.0.200`, 78, /already belongs to the resource old-vip/);
});

test("a check that fails on another node changes nothing", async () => {
  cluster.setPrecondition("lb3", "lb-proxy", "missing");
  await expectNoChange(`${SETUP} --yes`, 107, /lb2: ok\n {2}lb3: FAILED: simulated: not installed/);
  cluster.setPrecondition("lb3", "lb-proxy", "met");
});

test("the plan is applied only when it is confirmed", async () => {
  await expectNoChange(`${SETUP} --dry-run --yes --show-resources`, 0, /Mode: leases.*\+ primitive lb-vip/s);
  await expectNoChange(SETUP, 107, /confirmation required/);
  await expectNoChange(`${SETUP} --no`, 1, /cancelled/);
});

test("the plan uses the words of the options", async () => {
  const { stdout } = await crm(`${SETUP} --dry-run`);
  assert.match(stdout, /Plan: create lb .*\n {2}\+ serve 198.18.0.100 .*\n {2}\+ run haproxy on every node/);
  assert.doesNotMatch(stdout, /set two-node-mode/);
  assert.doesNotMatch(stdout, /clone|constraint|primitive/);
});

test("the fast profile is not recommended if any node is a virtual machine", () => {
  const lb3 = member([], { conditions: { ...NO_CONDITIONS, machine: { virtual: true } } });
  assert.equal(suitsFastTiming(clusterState()), true);
  assert.equal(suitsFastTiming(clusterState({ nodes: { lb3 } })), false);
});

test("a second run changes nothing, and other options keep the administrator's changes", async () => {
  const first = await crm(`${SETUP} --yes`);
  assert.match(first.stdout, /serves 198.18.0.100, and haproxy runs on lb1, lb2, lb3/);
  assert.match(first.stdout, /: crm file add --resource lb\n/);
  await crm("resource meta lb-vip set resource-stickiness 7");
  await expectNoChange(SETUP, 0, /already up to date/);
  assert.match(
    (await crm(`${SETUP} --vip FD00:0::1/64 --timing relaxed --yes`)).stdout,
    /serves 198.18.0.100, fd00::1,/,
  );
  assert.match(
    (await crm(`${SETUP.replace("haproxy", "lvs")} --yes`)).stdout,
    /lvs runs on.*crm file add --resource lb\n/s,
  );
  assert.match((await crm("setup load-balancer --proxy nginx --vip 198.18.0.101 --yes")).stdout, /nginx runs on/);
  const { stdout } = await crm("configure show");
  assert.match(stdout, /ip=198.18.0.101.*resource-stickiness=7/s);
  assert.match(stdout, /timing=relaxed/);
  assert.doesNotMatch(stdout, /lb-vip6|haproxy|stonith-enabled/);
});

test("an address follows its checks beside the load balancer, and is removed without a trace", async () => {
  const before = cluster.state.revision.configuration;
  const address = "setup address --vip 198.18.0.53 --check dns://127.0.0.1/example.org";
  await expectNoChange(`${address} --check udp://x`, 64, /--check is invalid: target must be one of/);
  await expectNoChange(`${address} --prefer lb9`, 105, /lb9/);
  await expectNoChange(`${address} --name lb`, 78, /lb was created by crm setup load-balancer/);
  const { stdout } = await crm(`${address} --vip fd00::53 --check tcp://127.0.0.1:53 --prefer lb3 --yes`);
  assert.match(stdout, /\+ return to lb3 .*\+ check tcp:.*lb3 serves 198.18.0.53, fd00::53\./s);
  assert.match(
    (await crm(`${address} --prefer lb2 --yes`)).stdout,
    /will move from lb3 to lb2.*lb2 serves 198.18.0.53\./s,
  );
  await expectNoChange("setup address --prefer lb2", 0, /already up to date/);
  await expectNoChange(
    "setup list",
    0,
    /^lb +load-balancer +198.18.0.101 +nginx +lb\d\naddress +address +198.18.0.53 +- +lb2$/m,
  );
  await expectNoChange("setup show address", 0, /^setup:\n {2}- address: .*prefer: lb2, check: dns:\S+ }\n$/);
  await expectNoChange("setup show lb", 0, /lb has edits .* `crm configure show lb-vip`/);
  await expectNoChange(
    "setup address --unset prefer --dry-run",
    0,
    /Plan: change address .*\n {2}- return to lb2 whenever it can serve\n\n/,
  );
  await expectNoChange("setup address --unset vip", 64, /cannot remove 'vip': use port, nic, prefer/);
  await expectNoChange("setup address --unset prefer --prefer lb1", 64, /contradicts/);
  await expectNoChange("setup address --name adress --prefer lb1", 64, /use --name with one of address/);
  await expectNoChange("resource meta address-vip set crm-setup dns", 78, /must be KIND:NAME/);
  const operations = () =>
    Object.values(cluster.state.status.nodes.lb2?.operations ?? {}).filter((each) => each.resource === "address-vip");
  const earlier = operations();
  const added = await crm(`${address} --check ping:gateway --prefer lb2 --yes`);
  assert.deepEqual([added.exitCode, added.stderr], [0, ""]);
  assert.ok(earlier.length > 0);
  assert.deepEqual(operations(), earlier, "a new check does not restart the address");
  await expectNoChange("setup address --vip 198.18.0.54 --yes", 64, /add another with --name NAME/);
  await expectNoChange("setup remove dns --yes", 105, /the cluster has lb, address/);
  await expectNoChange("setup remove address --dry-run", 0, /Plan: remove address.*- serve 198.18.0.53 .*dry run/s);
  await crm("resource maintenance address-vip on");
  await expectNoChange("setup remove address --yes", 107, /run `crm resource maintenance address off` first/);
  await crm("resource maintenance address-vip off");
  assert.match((await crm("setup remove address --yes")).stdout, /Removed address/);
  assert.deepEqual(cluster.state.revision.configuration, before);
});

test("a unit needs fencing, unless it may run twice", async () => {
  const service = "setup service --unit web.service --vip 198.18.0.30 --yes";
  await expectNoChange(service, 107, /web needs fencing.*no fence device.*--may-run-twice/s);
  assert.match((await crm(`${service} --may-run-twice`)).stdout, /may run twice.*(lb\d) serves .*web runs on \1/s);
  await expectNoChange(`${service} --name other`.replace(".30", ".31"), 78, /web already belongs to .* web-unit/);
  assert.equal((await crm("setup remove web --yes")).exitCode, 0);
});

test("the mode is the safest that the cluster allows", () => {
  const modeOf = (size: number, lines: readonly string[], hasWitness = false, twoNode = size === 2 && !hasWitness) => {
    const { state } = cluster;
    const nodes = Object.fromEntries(Object.entries(state.membership.nodes).slice(0, size));
    const witness = { address: "198.18.0.9", port: 5403, algorithm: "ffsplit" } as never;
    const membership = { nodes, quorum: { ...DEFAULT_QUORUM, twoNode, ...(hasWitness && { witness }) } };
    const configuration = readConfiguration(["property cluster-name=web", ...lines], { lb1: 1, lb2: 2, lb3: 3 });
    const plan = applySetup(configuration, parseSetup("address", { vip: ["198.18.0.100"] }));
    const status = idleStatus(Object.keys(nodes));
    return describeMode({ ...state, membership, status }, plan).name;
  };
  const device = (hosts: string) => `primitive power stonith:fence_sim params pcmk_host_list="${hosts}"`;
  assert.equal(modeOf(1, []), "single node");
  assert.equal(modeOf(2, []), "availability");
  assert.equal(modeOf(2, [device("lb1")]), "availability");
  assert.equal(modeOf(2, [device("lb1 lb2"), "property stonith-enabled=false"]), "availability");
  assert.equal(modeOf(2, [device("lb1 lb2")]), "fencing");
  assert.equal(modeOf(2, [device("lb1 lb2"), "property two-node-mode=availability"]), "availability");
  assert.equal(modeOf(2, [device("lb1 lb2")], true), "leases");
  assert.throws(() => modeOf(2, [], false, false), /quorum set two_node=true/);
  assert.throws(() => modeOf(2, ["property two-node-mode=consistency"]), /only with fence devices or a witness/);
  assert.equal(modeOf(3, []), "leases");
});

test("a pair is advised to test only the fencing that has never been tested", () => {
  const nodes = Object.fromEntries(Object.entries(cluster.state.membership.nodes).slice(0, 2));
  const membership = { nodes, quorum: { ...DEFAULT_QUORUM, twoNode: true } };
  const configuration = readConfiguration(["primitive power stonith:fence_sim"], { lb1: 1, lb2: 2 });
  const plan = applySetup(configuration, parseSetup("address", { vip: ["198.18.0.100"] }));
  const details = { origin: "root", delegate: "lb1", reason: "", progress: "", time: 1 };
  const passed = { ...details, action: "reboot", device: "power", state: "succeeded" } as const;
  const adviceAfter = (...targets: string[]) => {
    const fencing = targets.map((target) => ({ ...passed, id: target, target }));
    const status = { ...idleStatus(Object.keys(nodes)), fencing };
    const { advice } = describeMode({ ...cluster.state, self: "lb1", membership, status }, plan);
    return advice.filter((line) => line.includes("crm fence test"));
  };
  const own = "Test the fencing of lb1, on lb2: crm fence test lb1";
  assert.deepEqual(adviceAfter(), [own, "Test the fencing of lb2: crm fence test lb2"]);
  assert.deepEqual(adviceAfter("lb2"), [own]);
  assert.deepEqual(adviceAfter("lb1", "lb2"), []);
});

test("the plan of a unit that must not run twice announces its start guard", () => {
  const explain = (options: SetupValues) => {
    const configuration = readConfiguration(["primitive power stonith:fence_sim"], { lb1: 1, lb2: 2, lb3: 3 });
    const setup = parseSetup("service", { vip: ["198.18.0.100"], unit: ["db"], ...options });
    return describeSetupMode(cluster.state, applySetup(configuration, setup)).explanation.join("\n");
  };
  assert.match(explain({}), /systemd will refuse to start db/);
  assert.doesNotMatch(explain({ "may-run-twice": ["true"] }), /refuse/);
});

test("a takeover from keepalived and the way back are refused in maintenance", async () => {
  const node = Object.keys(cluster.state.membership.nodes).at(-1);
  for (const [enter, leave] of [
    ["configure property maintenance-mode=true", "configure property maintenance-mode=false"],
    [`node maintenance ${node}`, `node ready ${node}`],
  ] as const) {
    await crm(`--force ${enter}`);
    for (const command of ["from-keepalived", "to-keepalived"]) {
      const { exitCode, stderr } = await crm(`setup ${command} --yes`);
      assert.ok(stderr.includes(`run \`crm ${leave}\` first; nothing was changed`), stderr);
      assert.equal(exitCode, 107);
    }
    await crm(`--force ${leave}`);
  }
});

test("the proxy of a node in standby is not taken over", async () => {
  const [node = "", ...others] = Object.keys(cluster.state.membership.nodes);
  await crm(`--force node standby ${node}`);
  assert.throws(() => refuseStandby(cluster.state, [node, ...others]), /is in standby/);
  refuseStandby(cluster.state, others);
  await crm(`--force node online ${node}`);
});

test("the first set-up of a cluster that was never configured brings the defaults of init", async (context) => {
  const empty = await SimulatedCluster.open("node lb1", { mapConfiguration: () => EMPTY_CONFIGURATION });
  const commands = await CommandRunner.start(empty.socket);
  context.after(() => commands.close().then(() => empty.close()));
  const { stdout, stderr } = await commands.run(
    "crm",
    "--dry-run setup address --vip 198.18.0.100 --show-resources".split(" "),
  );
  assert.match(stdout, /migration-threshold: 3/, stderr);
});
