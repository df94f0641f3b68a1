import assert from "node:assert/strict";
import { test } from "node:test";
import { drainReporter } from "../../../../src/cli/operations/drain-progress.js";
import { DRAIN_DEADLINE_ATTRIBUTE } from "../../../../src/core/handover/settings.js";
import { clusterState, member, record, VIP } from "../../status/cluster-states.js";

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
