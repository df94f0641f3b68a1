import assert from "node:assert/strict";
import { test } from "node:test";
import { drainReporter, followShutdown } from "../../../../src/cli/operations/drain-progress.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { DRAIN_DEADLINE_ATTRIBUTE } from "../../../../src/core/handover/settings.js";
import { CONFIGURATION, clusterState, member, record, running, VIP } from "../../status/cluster-states.js";

async function warningsWithFailedStopOn(node: string): Promise<string[]> {
  const failed = member([...running(VIP), record(VIP, "stop", { rc: 1 })]);
  const configuration = { ...CONFIGURATION, properties: optionsOf({ "stonith-enabled": "false" }) };
  const state = clusterState({ nodes: { lb1: member([]), [node]: failed }, configuration });
  const warnings: string[] = [];
  async function* states() {
    yield* [clusterState(), state, state];
  }
  await followShutdown({ info: () => {}, warn: (text) => warnings.push(text), states });
  return warnings;
}

test("a shutdown names the blocked resource that it waits for, once", async () => {
  assert.deepEqual(await warningsWithFailedStopOn("lb1"), [
    "the shutdown waits for vip, which is blocked here after a failure: repair it, and run `crm resource cleanup vip lb1`",
  ]);
  assert.deepEqual(await warningsWithFailedStopOn("lb2"), []);
});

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
  const lines: string[] = [];
  [state, state].forEach(drainReporter({ info: (line) => lines.push(line) }));
  assert.match(lines.join("\n"), /^lb1 still serves 8 connections .*\nto close them sooner.*$/);
});
