/** Finding and removing a configuration's references to a node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import {
  nodeReferences,
  sharedDevicesForNode,
  withoutNode,
} from "../../../../../src/core/cib/editing/node-references.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { isError, validateChange, validateConfiguration } from "../../../../../src/core/cib/validation/validate.js";

const device = (id: string, params: Record<string, string>) =>
  ({
    kind: "primitive",
    id,
    agent: { class: "stonith", type: "fence_x" },
    params: optionsOf(params),
    meta: [],
    operations: [],
  }) as const;

const CONFIGURATION: Configuration = {
  ...EMPTY_CONFIGURATION,
  nodes: { a: { attributes: optionsOf({ rack: "r1", standby: "on" }) }, b: { attributes: [] } },
  resources: [device("f1", { pcmk_host_list: "a,b" }), device("f2", { pcmk_host_map: "ab:1;b:2" })],
  constraints: [
    { kind: "location", id: "l-a", resource: "x", node: "a", score: 1 },
    { kind: "location", id: "l-b", resource: "x", node: "b", score: 1 },
  ],
  fencingTopology: [{ target: "a", index: 1, devices: ["f1"] }],
};

test("a node's attributes, constraints and fencing levels are listed and removed", () => {
  assert.deepEqual(nodeReferences(CONFIGURATION, "a"), [
    "attributes of a (rack, standby)",
    "location l-a",
    "fencing_topology of a",
  ]);
  const afterRemoval = withoutNode(CONFIGURATION, "a");
  assert.deepEqual(nodeReferences(afterRemoval, "a"), []);
  assert.deepEqual(nodeReferences(afterRemoval, "b"), ["location l-b", "fence device f1"]);
  assert.equal(withoutNode(afterRemoval, "a"), afterRemoval);
});

test("shared fence devices that refer to a node are listed", () => {
  assert.deepEqual(sharedDevicesForNode(CONFIGURATION, "a"), ["f1 (pcmk_host_list)"]);
  assert.deepEqual(sharedDevicesForNode(CONFIGURATION, "b"), ["f1 (pcmk_host_list)", "f2 (pcmk_host_map)"]);
});

const WITH_FENCE_DEVICES: Configuration = {
  ...EMPTY_CONFIGURATION,
  nodes: { a: { attributes: [], utilization: optionsOf({ cpu: "2" }) } },
  resources: [
    device("all", { pcmk_host_list: "a,b", pcmk_host_map: "a:1", pcmk_delay_base: "a:1s b:2s" }),
    device("only-a", { pcmk_host_list: "a" }),
  ],
  constraints: [{ kind: "location", id: "l", resource: "only-a", node: "b", score: 1 }],
};

test("removing a node leaves a valid configuration", () => {
  const afterRemoval = withoutNode(WITH_FENCE_DEVICES, "a");
  assert.deepEqual(afterRemoval.resources, [device("all", { pcmk_host_list: "b", pcmk_delay_base: "b:2s" })]);
  assert.deepEqual(validateConfiguration(afterRemoval, { nodes: ["b"] }), []);
});

test("existing errors do not block a change, but the same error in a new object does", () => {
  const invalid = (id: string) => device(id, { pcmk_delay_max: "soon" });
  const before = { ...EMPTY_CONFIGURATION, resources: [invalid("old")] };
  const idsWithErrors = (change: Partial<Configuration>) =>
    validateChange(before, { ...before, ...change }, { nodes: ["b"] })
      .filter(isError)
      .map(({ path }) => path[1]);
  assert.deepEqual(idsWithErrors({ properties: optionsOf({ "batch-limit": "3" }) }), []);
  assert.deepEqual(idsWithErrors({ resources: [invalid("old"), invalid("new")] }), ["new"]);
});
