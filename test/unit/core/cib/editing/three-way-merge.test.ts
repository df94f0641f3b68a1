/** Merging concurrent configuration changes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Configuration, Constraint } from "../../../../../src/core/cib/configuration.js";
import { removeObjects } from "../../../../../src/core/cib/editing/removal.js";
import { threeWayMerge } from "../../../../../src/core/cib/editing/three-way-merge.js";
import { effectiveValues, optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { CONFIGURATION, FENCE, HAPROXY, primitive, VIP, WEB } from "../../../status/cluster-states.js";

const [, , CLONE = FENCE] = CONFIGURATION.resources;
const location = (id: string): Constraint => ({ kind: "location", id, resource: "vip", node: "lb1", score: 1 });
const BASE: Configuration = { ...CONFIGURATION, constraints: [location("l1")] };

function mergeWithBase(ours: Configuration, theirs: Configuration): unknown {
  const result = threeWayMerge(BASE, ours, theirs);
  return result.kind === "merged" ? result.configuration : result.paths.map((path) => path.join("."));
}

test("changes to different objects are both kept", () => {
  const added = primitive("d", "ocf:quorate:Dummy");
  const ours = {
    ...BASE,
    resources: [...BASE.resources, added],
    properties: optionsOf({ "stonith-enabled": "false" }),
  };
  const changedVip = { ...VIP, params: optionsOf({ ip: "198.18.0.9" }) };
  const theirs = {
    ...BASE,
    properties: optionsOf({ ...effectiveValues(BASE.properties), "batch-limit": "5" }),
    resources: [FENCE, { ...WEB, members: [changedVip, HAPROXY] }, CLONE],
    constraints: [...BASE.constraints, location("l2")],
  };
  const merged = {
    ...theirs,
    properties: optionsOf({ "stonith-enabled": "false", "batch-limit": "5" }),
    resources: [...theirs.resources, added],
  };
  assert.deepEqual(mergeWithBase(ours, theirs), merged);
  assert.deepEqual(mergeWithBase(BASE, theirs), theirs);
  assert.deepEqual(mergeWithBase(ours, BASE), ours);
  assert.deepEqual(mergeWithBase(ours, ours), ours);
});

test("removals and reorderings by one side are kept", () => {
  const ours = { ...BASE, constraints: [] };
  const theirs = { ...BASE, resources: [CLONE, FENCE, WEB], constraints: [...BASE.constraints, location("l2")] };
  const merged = { ...theirs, constraints: [location("l2")] };
  assert.deepEqual(mergeWithBase(ours, theirs), merged);
  assert.deepEqual(mergeWithBase(theirs, ours), merged);
});

test("different changes to the same value are a conflict", () => {
  const withAddress = (ip: string) => ({
    ...BASE,
    resources: [FENCE, { ...WEB, members: [{ ...VIP, params: optionsOf({ ip }) }, HAPROXY] }, CLONE],
  });
  assert.deepEqual(mergeWithBase(withAddress("198.18.0.8"), withAddress("198.18.0.9")), [
    "resources.g-web.members.vip.params.ip",
  ]);
  assert.deepEqual(mergeWithBase(removeObjects(BASE, ["vip"]).configuration, withAddress("198.18.0.9")), [
    "resources.g-web.members.vip",
  ]);
});
