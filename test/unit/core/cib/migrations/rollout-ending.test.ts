import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import type { RolloutResult } from "../../../../../src/core/cib/files/managed-files.js";
import type { NodeInput } from "../../../../../src/core/protocol/host-io.js";
import { worldAfter } from "../../node/simulated-cluster.js";

/** What the codec of commit 84332516 makes of a revision with the report of a rollout. */
function withoutKnowingReports(input: NodeInput): NodeInput {
  if (input.kind !== "message" || input.message.kind !== "write-revision") return input;
  const { view, number, revision } = input.message;
  if (!revision.files?.results.some(({ report }) => report)) return input;
  return { ...input, message: { kind: "unreadable-revision", view, number, version: revision.version, reason: "new" } };
}

/** Returns the result of a push in a cluster whose node gamma runs version 0.1.0. */
function push(mapInput: (input: NodeInput) => NodeInput): RolloutResult | undefined {
  const core: typeof productionCore = {
    ...productionCore,
    create: (settings, disk, now) =>
      productionCore.create(settings.self === "gamma" ? { ...settings, version: "0.1.0" } : settings, disk, now),
    step: (state, input, now) =>
      productionCore.step(state, state.settings.self === "gamma" ? mapInput(input) : input, now),
  };
  const configuration = [
    "primitive vip ocf:quorate:vip params ip=198.18.0.80",
    "primitive proxy ocf:quorate:haproxy",
    "group web vip proxy",
  ];
  const world = worldAfter(configuration, ["crm file push new proxy /cfg=good", "run for=60s"], core);
  return world.machine("gamma").disk.revisions.at(-1)?.files?.results.at(-1);
}

test("a rollout ends without its report only if a node of an earlier release cannot store that", () => {
  assert.ok(push((input) => input)?.report);
  const result = push(withoutKnowingReports);
  assert.deepEqual([result?.outcome, result?.report], ["committed", undefined]);
});
