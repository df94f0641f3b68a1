/** What a call means to each agent of fence-agents. The agents need not be installed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { profileOf } from "../../../../../src/agents/fence-profile.js";
import type { AgentMetadata } from "../../../../../src/agents/metadata.js";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { buildAgentSpec } from "../../../../../src/core/resources/fencing/agent-spec.js";
import {
  type DeviceAction,
  type FenceDevice,
  runsOnTarget,
  withProfile,
} from "../../../../../src/core/resources/fencing/device.js";
import { describeTargetConflict } from "../../../../../src/core/resources/fencing/target-parameters.js";
import { checkTarget } from "../../../../../src/core/resources/fencing/targets.js";
import {
  AGENT_KINDS,
  type AgentKind,
  agentsOf,
  deviceParams,
  expectedMeaning,
  FORM_NAMES,
  type Form,
  TARGET,
} from "./agent-kinds.js";
import { type Meaning, meaningOf } from "./call-meaning.js";

function metadataOf(agent: string, { profile }: AgentKind): AgentMetadata {
  const common = { required: false, unique: false, reloadable: false, type: "string", shortDescription: "" };
  return {
    name: agent,
    shortDescription: "",
    longDescription: "",
    parameters: profile.parameters.map((name) => ({ ...common, name, ...(name === "plug" && { obsoletes: "port" }) })),
    actions: profile.actions.map((name) => ({
      name,
      ...(profile.onTarget.includes(name) && { onTarget: true }),
      ...(name === "on" && profile.unfences && { automatic: true }),
    })),
  };
}

function devicesOf(form: Form): readonly { readonly kind: AgentKind; readonly device: FenceDevice }[] {
  return AGENT_KINDS.flatMap((kind) => {
    const params = deviceParams(kind.profile, form);
    if (!params) return [];
    return agentsOf(kind).map((agent) => ({
      kind,
      device: withProfile({ id: agent, agent, params, unfences: false }, profileOf(metadataOf(agent, kind))),
    }));
  });
}

function meaningFor(device: FenceDevice, kind: AgentKind, request: DeviceAction): Meaning {
  const { agent, action, params } = buildAgentSpec(device, request, EMPTY_CONFIGURATION, TARGET);
  return meaningOf({ agent, input: Object.entries({ ...params, action }), environment: {} }, kind.profile);
}

for (const form of FORM_NAMES) {
  test(`every agent gets its action, its machine and its limits from a device of the form ${form}`, () => {
    for (const { kind, device } of devicesOf(form)) {
      const expected = expectedMeaning("quorate", kind, form);
      assert.equal(describeTargetConflict(device), undefined);
      assert.deepEqual([checkTarget(device, TARGET).kind, checkTarget(device, "lb1").kind], ["yes", "no"], device.id);
      assert.deepEqual([device.id, meaningFor(device, kind, "reboot")], [device.id, expected]);
      assert.equal(runsOnTarget(device, "on"), kind.profile.unfences, device.id);
      if (device.unfences) assert.deepEqual(meaningFor(device, kind, "on"), { ...expected, action: "on" }, device.id);
    }
  });
}

test("no device switches the same machine in the name of two nodes", () => {
  for (const { kind, device } of [...devicesOf("list"), ...devicesOf("port")]) {
    const shared = { ...device, params: { ...device.params, pcmk_host_list: `lb1 ${TARGET}` } };
    if (kind.machine === "address") assert.equal(checkTarget(shared, TARGET).kind, "no", device.id);
    else if (kind.machine !== "unnamed") assert.equal(meaningFor(shared, kind, "reboot").machine, TARGET, device.id);
  }
});
