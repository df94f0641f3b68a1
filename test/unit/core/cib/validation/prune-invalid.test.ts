/** Pruning removes the smallest invalid elements, and then the elements that depended on them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type Configuration,
  EMPTY_CONFIGURATION,
  type OperationConfig,
  type Primitive,
} from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { pruneInvalid } from "../../../../../src/core/cib/validation/prune-invalid.js";
import { validateConfiguration } from "../../../../../src/core/cib/validation/validate.js";

const CONTEXT = { nodes: ["lb1", "lb2"] };

function primitive(id: string, overrides: Partial<Primitive> = {}): Primitive {
  const agent = { class: "ocf", provider: "quorate", type: "Dummy" } as const;
  return { kind: "primitive", id, agent, params: [], meta: [], operations: [], ...overrides };
}

test("invalid options, operations and resources are removed, along with their constraints", () => {
  const unit = primitive("unit", { agent: { class: "systemd", type: "ng/inx" } });
  const operations: OperationConfig[] = [
    { name: "monitor", interval: 1000, options: { timeout: "5s", "start-delay": "soon" } },
    { name: "monitor", interval: 2000, options: { role: "Boss" } },
    { name: "promot", interval: 1000, options: {} },
  ];
  const original: Configuration = {
    ...EMPTY_CONFIGURATION,
    properties: optionsOf({ "no-quorum-policy": "stop", "shutdown-lock": "perhaps" }),
    nodes: { lb1: { attributes: optionsOf({ standby: "off", rack: "r1" }) }, elsewhere: { attributes: [] } },
    resources: [
      primitive("a", {
        operations,
        meta: optionsOf({ "remote-node": "x", priority: "1" }),
        params: optionsOf({ p: "1" }),
      }),
      { kind: "group", id: "g", members: [unit], meta: [] },
      { kind: "group", id: "h", members: [{ ...unit, id: "unit2" }, primitive("b")], meta: [] },
      { kind: "clone", id: "c", child: primitive("k"), meta: optionsOf({ promotable: "perhaps", interleave: "true" }) },
    ],
    constraints: [
      { kind: "colocation", id: "k1", score: 5, resource: "a", with: "unit" },
      { kind: "colocation", id: "k2", score: 5, resource: "a", with: "h" },
    ],
  };
  const { configuration, removed } = pruneInvalid(original, CONTEXT);
  const errors = validateConfiguration(configuration, CONTEXT).filter(({ severity }) => severity === "error");
  assert.deepEqual(errors, []);
  assert.deepEqual(configuration, {
    ...EMPTY_CONFIGURATION,
    properties: optionsOf({ "no-quorum-policy": "stop" }),
    nodes: { lb1: { attributes: optionsOf({ standby: "off", rack: "r1" }) } },
    resources: [
      primitive("a", {
        operations: [
          { name: "monitor", interval: 1000, options: { timeout: "5s" } },
          { name: "monitor", interval: 2000, options: {} },
        ],
        meta: optionsOf({ priority: "1" }),
        params: optionsOf({ p: "1" }),
      }),
      { kind: "group", id: "h", members: [primitive("b")], meta: [] },
      { kind: "clone", id: "c", child: primitive("k"), meta: optionsOf({ interleave: "true" }) },
    ],
    constraints: [{ kind: "colocation", id: "k2", score: 5, resource: "a", with: "h" }],
  });
  assert.deepEqual(
    removed.map(({ lost }) => lost),
    [
      "properties.shutdown-lock",
      "node elsewhere",
      "resources.a.meta.remote-node",
      "resources.a.op.monitor.0.start-delay",
      "resources.a.op.monitor.1.role",
      "resources.a.op.promot",
      "primitive unit",
      "primitive unit2",
      "resources.c.meta.promotable",
      "group g",
      "constraint k1",
    ],
  );
});

test("a clone that is removed with its child is named too", () => {
  const child = primitive("k", { agent: { class: "systemd", type: "a/b" } });
  const { removed } = pruneInvalid(
    { ...EMPTY_CONFIGURATION, resources: [{ kind: "clone", id: "c", child, meta: [] }] },
    CONTEXT,
  );
  assert.deepEqual(
    removed.map(({ lost }) => lost),
    ["clone c, primitive k"],
  );
});

test("a valid configuration is unchanged", () => {
  const original = { ...EMPTY_CONFIGURATION, resources: [primitive("a")] };
  assert.deepEqual(pruneInvalid(original, CONTEXT), { configuration: original, removed: [] });
});
