/** What an agent receives for a target, and which devices are not used for it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION, type Values } from "../../../../../src/core/cib/configuration.js";
import type { FenceAgentProfile } from "../../../../../src/core/cib/health/fence-agents.js";
import { buildAgentSpec } from "../../../../../src/core/resources/fencing/agent-spec.js";
import type { FenceDevice } from "../../../../../src/core/resources/fencing/device.js";
import { describeTargetConflict } from "../../../../../src/core/resources/fencing/target-parameters.js";
import { checkTarget } from "../../../../../src/core/resources/fencing/targets.js";
import { BMC, CRASH_DUMP, HYPERVISOR, OLD_SWITCH, STORAGE } from "./profiles.js";

const CROSS_CABLE: FenceAgentProfile = { ...HYPERVISOR, parameters: ["plug", "port", "crosscableip"] };
/** A site's own agents, whose metadata does not show which name they read. */
const UNRELATED_NAMES: FenceAgentProfile = { ...OLD_SWITCH, parameters: ["plug", "port"] };
const NO_NAMES: FenceAgentProfile = { ...OLD_SWITCH, parameters: [] };

const AGENT_NAMES: ReadonlyMap<FenceAgentProfile | undefined, string> = new Map([
  [STORAGE, "fence_scsi"],
  [CROSS_CABLE, "fence_crosslink"],
]);

/** `words` are `NAME=VALUE`, with `list`, `map`, `check` and `argument` for the `pcmk_host_` parameters. */
function deviceWith(profile: FenceAgentProfile | undefined, words: string): FenceDevice {
  const pairs = words.replace(/\b(list|map|check|argument)=/g, "pcmk_host_$1=").split(" ");
  const params: Values = Object.fromEntries(pairs.map((word) => word.split("=")));
  const agent = AGENT_NAMES.get(profile) ?? "fence_x";
  return { id: "power", agent, params, unfences: profile?.unfences ?? false, profile };
}

function inputFor(device: FenceDevice): string {
  if (checkTarget(device, "c").kind === "no") return "not used";
  const { params } = buildAgentSpec(device, "off", EMPTY_CONFIGURATION, "c");
  const targetParams = Object.entries(params).filter(([name]) => !name.endsWith("_timeout"));
  return targetParams.map((pair) => pair.join("=")).join(" ");
}

const CASES: readonly [FenceAgentProfile | undefined, params: string, input: string, isRefused?: "refused"][] = [
  [HYPERVISOR, "list=b,c", "plug=c nodename=c"],
  [HYPERVISOR, "map=b:2;c:3", "plug=3 nodename=c"],
  [HYPERVISOR, "list=c port=3", "nodename=c port=3"],
  [HYPERVISOR, "list=c,c.example.org plug=3", "nodename=c plug=3"],
  [HYPERVISOR, "list=c port=9 plug=3", "nodename=c plug=3"],
  [HYPERVISOR, "list=b,c nodename=host", "plug=c nodename=host"],
  [HYPERVISOR, "list=b,c node_name=host", "plug=c node_name=host"],
  [HYPERVISOR, "map=c:3 port=9", "plug=3 nodename=c"],
  [HYPERVISOR, "map=c:9 plug=3", "nodename=c plug=3"],
  [HYPERVISOR, "map=b:2;c:3 plug=2", "plug=3 nodename=c", "refused"],
  [HYPERVISOR, "list=b,c port=2", "plug=c nodename=c", "refused"],
  [HYPERVISOR, "list=b,c plug=2", "not used", "refused"],
  [HYPERVISOR, "list=c.east,c.west,c2 plug=2", "not used", "refused"],
  [HYPERVISOR, "plug=2", "not used", "refused"],
  [HYPERVISOR, "list=b check=none plug=2", "not used", "refused"],
  [HYPERVISOR, "list=b,c argument=port port=2", "not used", "refused"],
  [HYPERVISOR, "list=b,c argument=none plug=2", "not used", "refused"],
  [HYPERVISOR, "list=b,c argument=uuid uuid=2", "not used", "refused"],
  [OLD_SWITCH, "map=c:3", "port=3 nodename=c"],
  [OLD_SWITCH, "list=b,c port=2", "not used", "refused"],
  [UNRELATED_NAMES, "map=c:3", "port=3 plug=3 nodename=c"],
  [UNRELATED_NAMES, "list=b,c argument=plug port=22", "plug=c nodename=c port=22"],
  [NO_NAMES, "map=c:3", "port=3 plug=3 nodename=c"],
  [CROSS_CABLE, "list=c crosscableip=i", "plug=c nodename=c crosscableip=i"],
  [CROSS_CABLE, "list=b,c crosscableip=i", "not used", "refused"],
  [CROSS_CABLE, "map=b:h;c:i argument=crosscableip plug=1", "crosscableip=i nodename=c plug=1"],
  [BMC, "list=c ip=i port_as_ip=false", "plug=c nodename=c ip=i"],
  [BMC, "list=c ip=i", "plug=c nodename=c ip=i"],
  [BMC, "list=b,c ip=i", "not used", "refused"],
  [BMC, "map=b:h;c:i ip=h", "not used", "refused"],
  [BMC, "check=status ip=i", "not used", "refused"],
  [BMC, "map=b:h;c:i port_as_ip=1", "plug=i nodename=c port_as_ip=1"],
  [BMC, "map=b:h;c:i argument=ipaddr", "ipaddr=i nodename=c"],
  [STORAGE, "devices=d", "plug=c nodename=c devices=d"],
  [STORAGE, "list=b,c plug=b", "plug=c nodename=c"],
  [STORAGE, "list=c key=3", "plug=c nodename=c key=3"],
  [STORAGE, "list=b,c key=2", "not used", "refused"],
  [STORAGE, "list=b,c nodename=b", "plug=c nodename=c", "refused"],
  [CRASH_DUMP, "list=b,c", "nodename=c"],
  [CRASH_DUMP, "list=c nodename=other", "nodename=other"],
  [CRASH_DUMP, "list=b,c nodename=b", "nodename=c", "refused"],
  [CRASH_DUMP, "timeout=9", "not used"],
  [undefined, "list=c port=22", "plug=c nodename=c port=22"],
  [undefined, "list=b,c plug=2", "not used", "refused"],
];

test("the target reaches the agent under the name that it declares, and a fixed one serves only its own node", () => {
  for (const [profile, words, input, isRefused] of CASES) {
    const device = deviceWith(profile, words);
    assert.deepEqual([inputFor(device), describeTargetConflict(device) && "refused"], [input, isRefused], words);
  }
});

test("a topology that has a device for one node stands in for its host list", () => {
  const device = { ...deviceWith(HYPERVISOR, "port=3"), topologyNode: "c" };
  assert.equal(describeTargetConflict(device), undefined);
  assert.equal(buildAgentSpec(device, "off", EMPTY_CONFIGURATION, "c").params.port, "3");
  assert.deepEqual(buildAgentSpec(device, "off", EMPTY_CONFIGURATION, "b").params.port, undefined);
});

test("the agent's own limits are lifted, except those that the device sets", () => {
  const limits = (profile: FenceAgentProfile | undefined, words: string) =>
    buildAgentSpec(deviceWith(profile, `list=c ${words}`.trim()), "list", EMPTY_CONFIGURATION).params;
  assert.deepEqual(limits(HYPERVISOR, ""), { disable_timeout: "1" });
  assert.deepEqual(limits(HYPERVISOR, "disable_timeout=0"), { disable_timeout: "0" });
  assert.deepEqual(limits(HYPERVISOR, "login_timeout=2"), {
    login_timeout: "2",
    power_timeout: "60",
    shell_timeout: "60",
  });
  assert.deepEqual(limits(OLD_SWITCH, "power_timeout=9"), {
    login_timeout: "60",
    power_timeout: "9",
    shell_timeout: "60",
  });
  assert.deepEqual(limits(undefined, ""), {});
});
