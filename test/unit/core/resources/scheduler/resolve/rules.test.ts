import assert from "node:assert/strict";
import { test } from "node:test";
import type { AttributeCondition, Rule } from "../../../../../../src/core/cib/configuration.js";
import { INFINITY } from "../../../../../../src/core/model/score.js";
import { comparisonHolds } from "../../../../../../src/core/resources/scheduler/resolve/comparison.js";
import { locationRuleScore, ruleHolds } from "../../../../../../src/core/resources/scheduler/resolve/rules.js";
import { resolveCrmText } from "./resolve-crm-text.js";

const SIZE: AttributeCondition = { kind: "attribute", id: "", attribute: "size", operation: "eq" };

function ruleWith(condition: Partial<AttributeCondition>): Rule {
  return { kind: "rule", id: "", boolean: "and", conditions: [{ ...SIZE, ...condition }] };
}

test("values are compared according to their explicit or default type", () => {
  const cases: [string | undefined, Partial<AttributeCondition>, string, boolean][] = [
    ["9", { operation: "lt" }, "10", true],
    ["9", { operation: "lt", type: "string" }, "10", false],
    ["9.1", { operation: "lt" }, "9.5", true],
    ["9.1", { type: "integer" }, "9.5", true],
    ["9007199254740993", { operation: "gt" }, "9007199254740992", true],
    ["1.9", { operation: "lt", type: "version" }, "1.10", true],
    ["1", { type: "version" }, "1.0", true],
    ["01", {}, "1", false],
    ["abc", { operation: "lt" }, "ABD", true],
    [undefined, { operation: "lte" }, "1", false],
    [undefined, { operation: "ne" }, "1", true],
  ];
  for (const [left, condition, right, expected] of cases) {
    assert.equal(comparisonHolds({ ...SIZE, ...condition }, left, right), expected, `${left} and ${right}`);
  }
});

test("value-source reads the parameters for the node being tested, or the effective meta-attributes", () => {
  const { p, nodes } = resolveCrmText(`node a attributes size=1
    node b attributes size=2
    primitive p Dummy params 2: rule #uname eq b need=2 params 1: need=3
    rsc_defaults priority=1`);
  const holdsPerNode = (rule: Rule) => nodes.map((node) => ruleHolds(rule, { now: 0, node, resource: p }));
  assert.deepEqual(holdsPerNode(ruleWith({ valueSource: "param", value: "need" })), [false, true]);
  assert.deepEqual(holdsPerNode(ruleWith({ valueSource: "meta", value: "priority" })), [true, false]);
});

test("score-attribute expands submatches, and bans a matching node that lacks the attribute", () => {
  const { nodes } = resolveCrmText("node a attributes prefer-web=50\nprimitive p Dummy");
  const scoresPerNode = (attribute: string) => {
    const rule = { ...ruleWith({ attribute, operation: "defined" }), scoreAttribute: "prefer-%1" };
    return nodes.map((node) => locationRuleScore(rule, { now: 0, node, captures: ["ip-web", "web"] }));
  };
  assert.deepEqual(scoresPerNode("prefer-%1"), [50, undefined]);
  assert.deepEqual(scoresPerNode("#uname"), [50, -INFINITY]);
});

const DATE_CHANGES = {
  "gt 2026-03-01": ["2026-03-01T00:00:01 true"],
  "lt 2026-03-01": ["2026-03-01T00:00:00 false"],
  "in start=2026-01-31 months=1": ["2026-01-31T00:00:00 true", "2026-02-28T00:00:01 false"],
  "spec hours=9-16 weekdays=1-5": ["2026-01-05T09:00:00 true", "2026-01-05T17:00:00 false"],
  "spec months=11-": ["2026-11-01T00:00:00 true", "2027-01-01T00:00:00 false"],
};

for (const [condition, expected] of Object.entries(DATE_CHANGES)) {
  test(`nextRuleChange gives the times at which "date ${condition}" changes`, () => {
    const resolveAt = (now: number) =>
      resolveCrmText(`primitive p Dummy meta rule date ${condition} maintenance=true`, { now });
    const changes: string[] = [];
    let settings = resolveAt(Date.UTC(2026, 0, 3, 10, 30));
    for (let runs = 0; runs < 20 && changes.length < 2 && settings.nextRuleChange !== undefined; runs++) {
      const before = settings.p.maintenance;
      settings = resolveAt(settings.nextRuleChange);
      if (settings.p.maintenance !== before)
        changes.push(`${new Date(settings.now).toISOString().slice(0, 19)} ${!before}`);
    }
    assert.deepEqual(changes, expected);
  });
}
