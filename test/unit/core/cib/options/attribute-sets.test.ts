/** Editing, reading, obscuring and merging options that are stored in several attribute sets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { mergeConfiguration } from "../../../../../src/cli/crm/configure/merge.js";
import {
  type AttributeSet,
  type Configuration,
  EMPTY_CONFIGURATION,
  type Options,
  type Primitive,
  type Rule,
} from "../../../../../src/core/cib/configuration.js";
import { diffConfigurations } from "../../../../../src/core/cib/editing/diff.js";
import { applyEdit, type Edit } from "../../../../../src/core/cib/editing/edits.js";
import {
  BOOTSTRAP_SET,
  definedNames,
  effectiveValues,
  optionsOf,
} from "../../../../../src/core/cib/options/attribute-sets.js";
import { changeOptions, OverriddenOptionError } from "../../../../../src/core/cib/options/changes.js";
import { obscureSecrets, restoreSecrets } from "../../../../../src/core/cib/secrets/passwords.js";
import {
  changeSecret,
  referencedSecrets,
  secretNames,
  withSecretValues,
} from "../../../../../src/core/cib/secrets/secret-values.js";
import { fenceDevices } from "../../../../../src/core/resources/fencing/device.js";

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
  return { kind: "primitive", id, agent, params: [], meta: [], operations: [], ...overrides };
}

const SETS = [
  attributeSet("day", 10, { a: "1" }, RULE),
  attributeSet("low", 0, { a: "2", b: "2" }),
  attributeSet("high", 5, { b: "3" }),
];

function withEdit(configuration: Configuration, edit: Edit): Configuration {
  const result = applyEdit(configuration, edit, ["lb1"]);
  assert.ok(result.kind === "changed", JSON.stringify(result));
  return result.configuration;
}

test("an option is updated in the attribute set that defines it", () => {
  const configuration: Configuration = { ...EMPTY_CONFIGURATION, properties: SETS };
  const after = withEdit(configuration, { kind: "property", set: { b: "9", c: "1" }, remove: [] });
  assert.deepEqual(after.properties, [SETS[0], SETS[1], attributeSet("high", 5, { b: "9", c: "1" })]);
  assert.equal(withEdit(configuration, { kind: "property", set: { b: "3" }, remove: ["none"] }), configuration);
});

test("a change takes effect whichever rules hold, or it fails", async () => {
  const name = fc.constantFrom("a", "b");
  const values = fc.dictionary(name, fc.constantFrom("1", "2", "3"));
  const set = fc
    .tuple(fc.constantFrom("", "x", BOOTSTRAP_SET), fc.constantFrom(-1, 0, 5), values, fc.boolean())
    .map(([id, score, each, hasRule]) => attributeSet(id, score, each, hasRule ? { ...RULE } : undefined));
  const sets = fc.array(set, { maxLength: 3 });
  await fc.assert(
    fc.property(sets, sets, values, fc.array(name), fc.func(fc.boolean()), (own, template, set, remove, holds) => {
      let changed: Options;
      try {
        changed = changeOptions(own, { set, remove }, template);
      } catch (error) {
        assert.ok(error instanceof OverriddenOptionError && (template.length > 0 || own.some(({ rule }) => rule)));
        return;
      }
      const all = [...template, ...changed];
      const effective = effectiveValues(all, (rule) => holds(all.findIndex((each) => each.rule === rule)));
      assert.deepEqual({ ...effective, ...set }, { ...effective });
      for (const each of remove) assert.ok(each in set || !definedNames(changed).includes(each));
    }),
    { numRuns: 1000 },
  );
});

test("an edit is refused if a rule or the template would override it", () => {
  const configuration: Configuration = {
    ...EMPTY_CONFIGURATION,
    properties: SETS,
    templates: [{ ...primitive("t", { meta: [attributeSet("strong", 5, { priority: "1" })] }), kind: "template" }],
    resources: [primitive("f", { template: "t" })],
  };
  const message = (edit: Edit) => applyEdit(configuration, edit, []).message;
  assert.match(message({ kind: "property", set: { a: "7" }, remove: [] }), /^a is also set in the set day, .* rule/);
  assert.match(message({ kind: "property", set: {}, remove: ["a"] }), /the set day/);
  assert.match(
    message({ kind: "resource-meta", resource: "f", set: { priority: "2" }, remove: [] }),
    /strong.*template/,
  );
});

test("a parameter in one of several sets can be a secret", () => {
  const configuration = { ...EMPTY_CONFIGURATION, resources: [primitive("f", { params: SETS })] };
  const result = changeSecret({ configuration }, { resource: "f", name: "b", change: "stash" });
  assert.ok(result.kind === "changed", result.message);
  assert.deepEqual(secretNames(result.configuration, "f"), ["b"]);
  assert.deepEqual(referencedSecrets(result.configuration, result.secrets), { secrets: { f: { b: "3" } } });
  assert.deepEqual(withSecretValues(result), configuration);
});

test("editing a resource or node preserves its other sets and fields", () => {
  const configuration: Configuration = {
    ...EMPTY_CONFIGURATION,
    nodes: { lb1: { attributes: SETS, utilization: optionsOf({ cpu: "2" }) } },
    resources: [primitive("f", { meta: SETS, params: [attributeSet("p", 0, { x: "1" }, RULE)] })],
  };
  const afterMetaEdit = withEdit(configuration, { kind: "resource-meta", resource: "f", set: { b: "7" }, remove: [] });
  assert.deepEqual(afterMetaEdit.resources[0]?.kind === "primitive" && afterMetaEdit.resources[0].meta[2]?.values, {
    b: "7",
  });
  const afterParamsEdit = withEdit(configuration, {
    kind: "resource-params",
    resource: "f",
    set: { x: "2" },
    remove: [],
  });
  assert.deepEqual(afterParamsEdit.resources[0]?.kind === "primitive" && afterParamsEdit.resources[0].params, [
    attributeSet("p", 0, { x: "1" }, RULE),
    attributeSet("", 0, { x: "2" }),
  ]);
  const afterNodeEdit = withEdit(configuration, { kind: "node-attribute", node: "lb1", set: {}, remove: ["b"] });
  assert.deepEqual(afterNodeEdit.nodes.lb1?.utilization, optionsOf({ cpu: "2" }));
  assert.deepEqual(
    afterNodeEdit.nodes.lb1?.attributes?.map(({ values }) => values),
    [{ a: "1" }, { a: "2" }, {}],
  );
  assert.deepEqual(diffConfigurations(configuration, afterNodeEdit), [
    "- node lb1: attribute (set low) b: 2",
    "- node lb1: attribute (set high) b: 3",
  ]);
});

test("effectiveValues skips sets with rules, and cib-bootstrap-options overrides other sets", () => {
  assert.deepEqual(effectiveValues(SETS), { a: "2", b: "3" });
  const withBootstrapSet = [...SETS, attributeSet("cib-bootstrap-options", -5, { b: "4" })];
  assert.deepEqual(effectiveValues(withBootstrapSet), { a: "2", b: "4" });
});

test("a fence device inherits its template's parameters", () => {
  const { kind: _, ...templateFields } = primitive("t", { params: optionsOf({ ip: "1", plug: "1" }) });
  const device = primitive("f", { template: "t", params: [attributeSet("p", 0, { plug: "2" })] });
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
  const { kind: _, ...templateFields } = primitive("t", { params: optionsOf({ passwd: "one" }) });
  const configuration: Configuration = {
    ...EMPTY_CONFIGURATION,
    templates: [{ kind: "template", ...templateFields }],
    resources: [
      primitive("f", {
        params: [attributeSet("p", 0, { passwd: "two", x: "1" }), attributeSet("q", 0, { passwd: "three" })],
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
  const base: Configuration = { ...EMPTY_CONFIGURATION, properties: SETS, tags: [{ id: "t", members: ["a"] }] };
  const mergedWithoutSets = mergeConfiguration(base, { ...EMPTY_CONFIGURATION, properties: optionsOf({ b: "9" }) });
  assert.deepEqual(mergedWithoutSets.properties[2]?.values, { b: "9" });
  const update: Configuration = {
    ...EMPTY_CONFIGURATION,
    properties: [attributeSet("low", 1, { z: "1" })],
    tags: [{ id: "u", members: ["b"] }],
  };
  const merged = mergeConfiguration(base, update);
  assert.deepEqual(merged.properties, [SETS[0], attributeSet("low", 1, { z: "1" }), SETS[2]]);
  assert.deepEqual(
    merged.tags?.map(({ id }) => id),
    ["t", "u"],
  );
});
