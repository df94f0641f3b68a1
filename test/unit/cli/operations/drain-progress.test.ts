import assert from "node:assert/strict";
import { test } from "node:test";
import { reportDrains } from "../../../../src/cli/operations/drain-progress.js";
import { DRAIN_DEADLINE_ATTRIBUTE } from "../../../../src/core/addresses/handover/settings.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { CONFIGURATION, clusterState, member, record, VIP } from "../../status/cluster-states.js";

function reportOf(state: ClusterState): string[] {
  const lines: string[] = [];
  reportDrains({ infoOnce: (line) => void lines.push(line) }, state);
  return lines;
}

test("many drains of a node take two lines", () => {
  const attributes = Object.fromEntries(
    [..."abcdefgh"].flatMap((id) => [
      [`held-connections.${id}`, "1"],
      [DRAIN_DEADLINE_ATTRIBUTE + id, "1800000000"],
    ]),
  );
  const state = clusterState({
    nodes: { lb1: { ...member([record(VIP, "stop", { outcome: "pending" })]), attributes } },
  });
  assert.match(reportOf(state).join("\n"), /^lb1 still serves 8 connections .*\nto close them sooner.*$/);
});

test("the advice for a node in standby is the command that keeps the standby's lifetime", () => {
  const draining = { "held-connections.vip": "1", [`${DRAIN_DEADLINE_ATTRIBUTE}vip`]: "9800000000" };
  const adviceWith = (transient: Values, permanent: Values) => {
    const lb1 = member([record(VIP, "stop", { outcome: "pending" })], { attributes: { ...draining, ...transient } });
    const configuration = { ...CONFIGURATION, nodes: { lb1: { attributes: optionsOf(permanent) } } };
    return reportOf(clusterState({ nodes: { lb1 }, configuration })).slice(1);
  };
  assert.deepEqual(adviceWith({}, { standby: "on" }), ["to close them now, run: crm node standby lb1 --drain 0"]);
  assert.deepEqual(adviceWith({ standby: "on" }, {}), [
    "to close them now, run: crm node standby lb1 reboot --drain 0",
  ]);
  assert.deepEqual(adviceWith({}, { standby: "on", "standby-drain": "0" }), []);
});
