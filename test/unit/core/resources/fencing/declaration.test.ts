import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { withoutNode } from "../../../../../src/core/cib/editing/node-references.js";
import type { FenceAgentProfile } from "../../../../../src/core/cib/health/fence-agents.js";
import { formatHostEntry, parseHostMap } from "../../../../../src/core/cib/options/host-map.js";
import { newestFeatureUsed } from "../../../../../src/core/cib/revisions/feature-level.js";
import {
  type DeclaredDevice,
  declareDevices,
  type FenceDeclaration,
  withDevices,
} from "../../../../../src/core/resources/fencing/declaration.js";
import { fenceDevices } from "../../../../../src/core/resources/fencing/device.js";
import {
  buildTrialCall,
  chooseAsker,
  isTrialCall,
  parseMachines,
  resolvePlugs,
} from "../../../../../src/core/resources/fencing/device-trial.js";

const NODES = ["lb1", "lb2", "lb3"];
const HYPERVISOR: FenceAgentProfile = {
  parameters: ["ip", "ipaddr", "plug", "password", "separator", "plug_separator"],
  replacements: { ipaddr: "ip" },
  actions: ["on", "off", "reboot", "status", "list", "monitor"],
  onTarget: [],
  unfences: false,
};
const BMC: FenceAgentProfile = { ...HYPERVISOR, parameters: [...HYPERVISOR.parameters, "port_as_ip"] };

type Plugs = Readonly<Record<string, string | undefined>>;

function declare(
  plugs: Plugs,
  fields: Partial<FenceDeclaration> = {},
  current = EMPTY_CONFIGURATION,
): DeclaredDevice[] {
  const targets = Object.entries(plugs).map(([node, plug]) => ({ node, plug }));
  return [...declareDevices({ agent: "fence_x", profile: HYPERVISOR, params: {}, targets, ...fields }, NODES, current)];
}

function resolve(plugs: Plugs, list: string): DeclaredDevice {
  return resolvePlugs(declare(plugs)[0] ?? assert.fail(), parseMachines(list));
}

function hostMap(configuration: Configuration): string | undefined {
  return fenceDevices(configuration)[0]?.params.pcmk_host_map;
}

test("two nodes never get one machine", () => {
  const bmc = { profile: BMC };
  const stored = withDevices(EMPTY_CONFIGURATION, declare({ lb1: "2001:2::1" }, bmc));
  assert.throws(() => declare({ lb2: "2001:2:0::1" }, bmc, stored), /lb2 and lb1 would have the same BMC/);
  assert.throws(() => declare({ lb1: "a", lb2: "a" }, bmc), /the same BMC/);
  assert.throws(() => declare({ lb1: undefined, lb2: undefined }, { ...bmc, params: { ip: "a" } }), /one machine/);
  assert.throws(() => declare({ lb2: "b" }, { ...bmc, name: "fence-lb1" }, stored), /already fences lb1/);
  assert.throws(() => declare({ lb1: "1,2", lb2: "2" }), /the same plug/);
  assert.throws(() => resolve({ lb1: "7", lb2: "web" }, "7,web"), /the same plug/);
  assert.throws(() => resolve({ lb1: undefined }, "7,lb1\n8,lb1"), /several machines are named lb1 \(7, 8\)/);
  assert.throws(() => resolve({ lb1: undefined }, "7,LB1\n8,lb1.example.com"), /lists no machine "lb1"/);
});

test("a repeated declaration keeps the other nodes and the delays, but does not move their plugs to another device", () => {
  const first = declare({ lb1: "1", lb2: "2" }, { params: { ipaddr: "a", pcmk_delay_max: "5s" } });
  const stored = withDevices(EMPTY_CONFIGURATION, first);
  const extended = withDevices(stored, declare({ lb3: "3" }, { params: { ip: "a" } }, stored));
  const params = { ip: "a", pcmk_delay_max: "5s", pcmk_host_map: "lb1:1;lb2:2;lb3:3" };
  assert.deepEqual(fenceDevices(extended)[0]?.params, params);
  assert.throws(() => declare({ lb3: "1" }, { params: { ip: "b" } }, stored), /a name of its own/);
  assert.throws(() => declare({}, { params: { ip: "a", ipaddr: "a" } }), /another name for ip/);
});

test("a name with separators reaches the agent as one plug", () => {
  const name = String.raw`db, old: a=b; c\ d`;
  const device = resolve({ lb1: name, lb2: "x,y", lb3: undefined }, `${name}<|>\nx<|>\ny<|>\nlb3<|>\n`);
  const paramsFor = (node: string) => buildTrialCall(device, "status", EMPTY_CONFIGURATION, node).params;
  assert.deepEqual([paramsFor("lb1").plug, paramsFor("lb1").plug_separator, paramsFor("lb2").plug], [name, "|", "x|y"]);
  const configuration = withDevices(EMPTY_CONFIGURATION, [device]);
  assert.equal(hostMap(withoutNode(configuration, "lb2")), `${formatHostEntry("lb1", name)};lb3:lb3`);
  assert.equal(newestFeatureUsed({ configuration })?.level, 2);
  assert.deepEqual([...parseHostMap(String.raw`lb1:dc\vm lb2:a:b`).values()], [String.raw`dc\vm`, "a:b"]);
});

test("another node asks, unless the target is alone", () => {
  const [device = assert.fail()] = declare({});
  assert.deepEqual(
    NODES.map((node) => chooseAsker(device, node, ["lb1", "lb2"])),
    ["lb2", "lb1", "lb1"],
  );
  assert.equal(chooseAsker(device, "lb1", ["lb1"]), "lb1");
});

test("a node runs only fence agents for a trial, and only to ask", () => {
  const call = buildTrialCall(declare({})[0] ?? assert.fail(), "monitor", EMPTY_CONFIGURATION);
  const levelOf = (task: string) => newestFeatureUsed({ request: { "inspect-host": { task } } })?.level;
  assert.deepEqual(["try-fence-agent", "try-driver"].map(levelOf), [2, undefined]);
  const calls = [call, { ...call, action: "off" }, { ...call, agent: "reboot" }, { ...call, timeoutMs: 1e9 }];
  assert.deepEqual(calls.map(isTrialCall), [true, false, false, false]);
});
