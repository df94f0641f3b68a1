/** Scheduler runs share their resolved resources, unless something that those depend on has changed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { idleStatus, NEW_NODE_STATUS } from "../../../../../../src/core/cib/status.js";
import type { ScheduleInput } from "../../../../../../src/core/resources/scheduler/input.js";
import { resolveCrmText } from "./resolve-crm-text.js";

const resolveAgain = (input: Partial<ScheduleInput>) => resolveCrmText("primitive replaced Dummy", input);

test("a later run reuses the resources, unless the nodes or the leases differ", () => {
  const { configuration, p } = resolveCrmText("primitive p ocf:quorate:vip params ip=198.18.0.100");
  assert.equal(resolveAgain({ configuration: { ...configuration, nodes: {} }, now: 5 }).p, p);
  assert.notEqual(resolveAgain({ configuration, leases: "none" }).p.requires, p.requires);
  assert.notEqual(resolveAgain({ configuration, nodeIds: { a: 1, b: 2, c: 3 } }).p, p);
});

test("the rules of a reused resource see the current attributes", () => {
  const { configuration } = resolveCrmText(
    "primitive p Dummy params 2: rule disk eq ssd mode=fast params 1: mode=slow",
  );
  const modes = ["ssd", "tape"].map((disk) => {
    const status = {
      ...idleStatus([]),
      nodes: { a: { ...NEW_NODE_STATUS, state: "member", attributes: { disk } } },
    } as const;
    const { p, a } = resolveAgain({ configuration, status });
    return p.parametersOn(a).mode;
  });
  assert.deepEqual(modes, ["fast", "slow"]);
});

test("date rules are evaluated in every run", () => {
  const { configuration, p } = resolveCrmText("primitive p Dummy meta rule date gt 2020-01-01 priority=7");
  assert.deepEqual([p.priority, resolveAgain({ configuration, now: Date.UTC(2021, 0) }).p.priority], [0, 7]);
});
