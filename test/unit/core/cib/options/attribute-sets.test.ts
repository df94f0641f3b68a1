/** Editing, reading, obscuring and merging options that are stored in several attribute sets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeConfiguration } from "../../../../../src/cli/crm/configure/merge.js";
import {
  type AttributeSet,
  type Configuration,
  EMPTY_CONFIGURATION,
  type Primitive,
  type Rule,
} from "../../../../../src/core/cib/configuration.js";
import { diffConfigurations } from "../../../../../src/core/cib/editing/diff.js";
import { applyEdit } from "../../../../../src/core/cib/editing/edits.js";
import { plainProperties } from "../../../../../src/core/cib/options/plain-values.js";
import { obscureSecrets, restoreSecrets } from "../../../../../src/core/cib/passwords.js";
import { fenceDevices } from "../../../../../src/core/fencing/device.js";

const RULE: Rule = {
  kind: "rule",
  id: "r",
  boolean: "and",
  conditions: [{ kind: "date", id: "e", operation: "date_spec", spec: { hours: "9-16" } }],
};

function attributeSet(id: string, score: number, values: Record<string, string>, rule?: Rule): AttributeSet {
  return { id, score, values, ...(rule ? { rule } : {}) };
}

function primitive(id: string, overrides: Partial<Primitive> = {}): Primitive {
  const agent = { class: "stonith", type: "fence_lab" } as const;
  return { kind: "primitive", id, agent, params: {}, meta: {}, operations: [], ...overrides };
}

const SETS = [
  attributeSet("day", 10, { a: "1" }, RULE),
  attributeSet("low", 0, { a: "2", b: "2" }),
  attributeSet("high", 5, { b: "3" }),
];

function withEdit(configuration: Configuration, edit: Parameters<typeof applyEdit>[1]): Configuration {
  const result = applyEdit(configuration, edit, ["lb1"]);
  assert.ok(result.kind === "changed", JSON.stringify(result));
  return result.configuration;
}

test("an option is updated in the attribute set that defines it, and removed from all sets that have no rule", () => {
  const configuration: Configuration = { ...EMPTY_CONFIGURATION, propertySets: SETS };
  const after = withEdit(configuration, { kind: "property", set: { b: "9", c: "1" }, remove: ["a"] });
  assert.deepEqual(after.propertySets, [
    SETS[0],
    attributeSet("low", 0, { b: "2" }),
    attributeSet("high", 5, { b: "9", c: "1" }),
  ]);
  assert.equal(withEdit(configuration, { kind: "property", set: { b: "3" }, remove: ["none"] }), configuration);
});

test("editing a resource or node preserves its other sets and fields", () => {
  const configuration: Configuration = {
    ...EMPTY_CONFIGURATION,
    nodes: { lb1: { attributes: {}, attributeSets: SETS, utilization: { cpu: "2" } } },
    resources: [primitive("f", { metaSets: SETS, paramSets: [attributeSet("p", 0, { x: "1" }, RULE)] })],
  };
  const afterMetaEdit = withEdit(configuration, { kind: "resource-meta", resource: "f", set: { a: "7" }, remove: [] });
  assert.deepEqual(
    afterMetaEdit.resources[0]?.kind === "primitive" && afterMetaEdit.resources[0].metaSets?.[1]?.values,
    {
      a: "7",
      b: "2",
    },
  );
  const afterParamsEdit = withEdit(configuration, {
    kind: "resource-params",
    resource: "f",
    set: { x: "2" },
    remove: [],
  });
  assert.deepEqual(afterParamsEdit.resources[0]?.kind === "primitive" && afterParamsEdit.resources[0].paramSets, [
    attributeSet("p", 0, { x: "1" }, RULE),
    attributeSet("", 0, { x: "2" }),
  ]);
  const afterNodeEdit = withEdit(configuration, { kind: "node-attribute", node: "lb1", set: {}, remove: ["a", "b"] });
  assert.deepEqual(afterNodeEdit.nodes.lb1?.utilization, { cpu: "2" });
  assert.deepEqual(
    afterNodeEdit.nodes.lb1?.attributeSets?.map(({ values }) => values),
    [{ a: "1" }, {}, {}],
  );
  assert.deepEqual(diffConfigurations(configuration, afterNodeEdit), [
    "- node lb1: attribute (set low) a: 2",
    "- node lb1: attribute (set low) b: 2",
    "- node lb1: attribute (set high) b: 3",
  ]);
});

test("plainProperties skips sets with rules, and cib-bootstrap-options overrides other sets", () => {
  assert.deepEqual(plainProperties({ ...EMPTY_CONFIGURATION, propertySets: SETS }), { a: "2", b: "3" });
  const withBootstrapSet = [...SETS, attributeSet("cib-bootstrap-options", -5, { b: "4" })];
  assert.deepEqual(plainProperties({ ...EMPTY_CONFIGURATION, propertySets: withBootstrapSet }), { a: "2", b: "4" });
});

test("a fence device inherits its template's parameters", () => {
  const { kind: _, ...templateFields } = primitive("t", { params: { ip: "1", plug: "1" } });
  const device = primitive("f", { template: "t", params: {}, paramSets: [attributeSet("p", 0, { plug: "2" })] });
  const configuration: Configuration = {
    ...EMPTY_CONFIGURATION,
    templates: [{ kind: "template", ...templateFields }],
    resources: [device],
  };
  assert.deepEqual(fenceDevices(configuration), [
    { id: "f", agent: "fence_lab", params: { ip: "1", plug: "2" }, unfences: false },
  ]);
});

test("passwords in sets, templates and XML notes are obscured and restored", () => {
  const { kind: _, ...templateFields } = primitive("t", { params: { passwd: "one" } });
  const configuration: Configuration = {
    ...EMPTY_CONFIGURATION,
    templates: [{ kind: "template", ...templateFields }],
    resources: [
      primitive("f", {
        paramSets: [attributeSet("p", 0, { passwd: "two", x: "1" }), attributeSet("q", 0, { passwd: "three" })],
      }),
    ],
    xmlNotes: [{ path: "/x", children: [{ key: "k", xml: '<nvpair id="i" value="four" name="passwd"/>' }] }],
  };
  const obscured = obscureSecrets(configuration);
  assert.doesNotMatch(JSON.stringify(obscured), /one|two|three|four/);
  const { xmlNotes: __, ...restored } = restoreSecrets(obscured, configuration);
  const { xmlNotes: ___, ...expected } = configuration;
  assert.deepEqual(restored, expected);
});

test("an update is merged into sets and tags by id", () => {
  const base: Configuration = { ...EMPTY_CONFIGURATION, propertySets: SETS, tags: [{ id: "t", members: ["a"] }] };
  const mergedWithoutSets = mergeConfiguration(base, { ...EMPTY_CONFIGURATION, properties: { b: "9" } });
  assert.deepEqual(mergedWithoutSets.propertySets?.[2]?.values, { b: "9" });
  const update: Configuration = {
    ...EMPTY_CONFIGURATION,
    propertySets: [attributeSet("low", 1, { z: "1" })],
    tags: [{ id: "u", members: ["b"] }],
  };
  const merged = mergeConfiguration(base, update);
  assert.deepEqual(merged.propertySets, [SETS[0], attributeSet("low", 1, { z: "1" }), SETS[2]]);
  assert.deepEqual(
    merged.tags?.map(({ id }) => id),
    ["t", "u"],
  );
});
