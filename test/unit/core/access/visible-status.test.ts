import assert from "node:assert/strict";
import { test } from "node:test";
import { visibleStatus } from "../../../../src/core/access/visible-status.js";
import type { NodeConditions } from "../../../../src/core/cib/health/conditions.js";
import { NEW_NODE_STATUS } from "../../../../src/core/cib/status.js";
import { publicText } from "../../../../src/core/model/public-text.js";

function conditionsAbout(...resources: readonly string[]): NodeConditions {
  const each = <T>(value: T) => Object.fromEntries(resources.map((resource) => [resource, value]));
  const problems = each({ state: "blocked", since: 1, reason: "no carrier" } as const);
  const checks = each({ state: "failing", since: 1, reason: publicText`exit code 1` } as const);
  return { checks, readiness: problems, outdated: problems, addresses: each({ use: "free" } as const) };
}

test("the conditions of a node do not name hidden resources", () => {
  const nodes = { lb1: { ...NEW_NODE_STATUS, conditions: conditionsAbout("vip", "hidden") } };
  const visible = visibleStatus({ nodes, fencing: [], oneShotRequests: [] }, new Set(["hidden"]));
  assert.deepEqual(visible.nodes.lb1?.conditions, conditionsAbout("vip"));
});
