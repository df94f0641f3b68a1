/** Property sets in which agents store their own values. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { applyEdit, type Edit } from "../../../../../src/core/cib/editing/edits.js";
import { effectiveValues, optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { validateConfiguration } from "../../../../../src/core/cib/validation/validate.js";

const BASE: Configuration = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "stonith-enabled": "false" }) };

function withEdits(
  configuration: Configuration,
  ...edits: readonly Omit<Extract<Edit, { kind: "property" }>, "kind">[]
) {
  return edits.reduce((before, edit) => {
    const result = applyEdit(before, { kind: "property", ...edit }, ["lb1"]);
    assert.ok(result.kind === "changed", JSON.stringify(result));
    return result.configuration;
  }, configuration);
}

const replicationEdit = (node: string) => ({ set: { db_REPL: node }, remove: [], propertySet: "redis_replication" });

function validationErrors(configuration: Configuration): readonly string[] {
  const issues = validateConfiguration(configuration, { nodes: ["lb1"] });
  return issues.filter(({ severity }) => severity === "error").map(({ message }) => message);
}

test("an agent's value is stored in its own set, apart from the cluster properties", () => {
  const withAgentValue = withEdits(BASE, replicationEdit("lb1"));
  assert.deepEqual(
    withAgentValue.properties.map(({ id, values }) => [id, values]),
    [
      ["cib-bootstrap-options", { "stonith-enabled": "false" }],
      ["redis_replication", { db_REPL: "lb1" }],
    ],
  );
  assert.deepEqual(validationErrors(withAgentValue), []);
  assert.deepEqual(effectiveValues(withEdits(withAgentValue, replicationEdit("lb2")).properties), {
    "stonith-enabled": "false",
    db_REPL: "lb2",
  });
});

test("setting the same value changes nothing, and removing the last value removes the set", () => {
  const withAgentValue = withEdits(BASE, replicationEdit("lb1"));
  assert.equal(withEdits(withAgentValue, replicationEdit("lb1")), withAgentValue);
  assert.deepEqual(withEdits(withAgentValue, { set: {}, remove: ["db_REPL"], propertySet: "redis_replication" }), BASE);
});

test("a cluster property is never stored in an agent's set", () => {
  const propertyEdit = { set: { "batch-limit": "3" }, remove: [] };
  for (const edit of [propertyEdit, { ...propertyEdit, propertySet: "redis_replication" }]) {
    const [first, second] = withEdits(BASE, replicationEdit("lb1"), edit).properties;
    assert.deepEqual(first?.values, { "stonith-enabled": "false", "batch-limit": "3" });
    assert.deepEqual(second?.values, { db_REPL: "lb1" });
  }
});

test("a custom property may be in any set, but the set needs a valid id", () => {
  assert.deepEqual(validationErrors(withEdits(BASE, { set: { db_REPL: "lb1" }, remove: [] })), []);
  const mixedSet = { id: "mine", score: 0, values: { "batch-limit": "3", db_REPL: "lb1" } };
  assert.deepEqual(validationErrors({ ...BASE, properties: [mixedSet] }), []);
  assert.match(
    validationErrors(withEdits(BASE, { ...replicationEdit("lb1"), propertySet: "no name" })).join(),
    /is not a valid id/,
  );
});

test("writing to a named set keeps the order of the sets, which decides among equal scores", () => {
  const properties = [
    { id: "old", score: 0, values: { "maintenance-mode": "false" } },
    { id: "new", score: 0, values: { "maintenance-mode": "true" } },
  ];
  const changed = withEdits({ ...BASE, properties }, { ...replicationEdit("lb1"), propertySet: "old" });
  assert.deepEqual(effectiveValues(changed.properties), { "maintenance-mode": "true", db_REPL: "lb1" });
});
