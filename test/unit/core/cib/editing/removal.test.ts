/** Removing and renaming objects, and the references to them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, type Constraint, EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { removeObjects, sectionIds } from "../../../../../src/core/cib/editing/removal.js";
import { renameObject } from "../../../../../src/core/cib/editing/renaming.js";
import { API, CONFIGURATION, FENCE, HAPROXY, VIP, WEB } from "../../../status/cluster-states.js";

const ORDER: Constraint = {
  kind: "order-set",
  id: "o",
  orderKind: "Mandatory",
  symmetrical: true,
  sets: [
    { id: "s1", members: ["fence-lb1", "vip"] },
    { id: "s2", members: ["api"] },
  ],
};
const BASE: Configuration = {
  ...CONFIGURATION,
  constraints: [ORDER, { kind: "location", id: "l", resource: "g-web", node: "lb1", score: 1 }],
  fencingTopology: [{ target: "lb1", index: 1, devices: ["fence-lb1"] }],
  tags: [{ id: "t", members: ["vip"] }],
};

test("removing a group keeps its members, and groups and clones that become empty are removed", () => {
  const { resources, constraints } = removeObjects(BASE, ["g-web"]).configuration;
  assert.deepEqual(resources, [FENCE, VIP, HAPROXY, CONFIGURATION.resources[2]]);
  assert.deepEqual(constraints, [ORDER]);
  const afterRemoval = removeObjects(BASE, ["vip", "haproxy", "api"]);
  assert.deepEqual(afterRemoval.configuration.resources, [FENCE]);
  assert.deepEqual(afterRemoval.emptied, ["g-web", "cl-api"]);
  assert.deepEqual(afterRemoval.configuration.constraints, []);
});

test("referring objects are reported: sets shrink, and tags and fencing levels are removed", () => {
  const { configuration, referring } = removeObjects(BASE, ["vip", "fence-lb1"]);
  assert.deepEqual(referring, ["order o", "tag t", "fencing_topology of lb1"]);
  assert.deepEqual(configuration.resources[0], { ...WEB, members: [HAPROXY] });
  assert.equal(configuration.tags, undefined);
  assert.deepEqual(configuration.fencingTopology, []);
  const remainingOrder = removeObjects(BASE, ["vip"]).configuration.constraints[0];
  assert.deepEqual(remainingOrder?.kind === "order-set" && remainingOrder.sets.map(({ members }) => members), [
    ["fence-lb1"],
    ["api"],
  ]);
});

test("property sets and the fencing topology can be removed by their displayed ids", () => {
  assert.deepEqual(sectionIds(BASE), ["cib-bootstrap-options", "fencing_topology"]);
  const { configuration } = removeObjects(BASE, sectionIds(BASE));
  assert.deepEqual([configuration.properties, configuration.fencingTopology], [[], []]);
  const sets = [{ id: "a", score: 0, values: { "batch-limit": "1" } }];
  const remaining = removeObjects({ ...EMPTY_CONFIGURATION, properties: sets }, ["a"]).configuration;
  assert.deepEqual(remaining, EMPTY_CONFIGURATION);
});

test("renaming updates every reference", () => {
  const renamed = renameObject(renameObject(BASE, "vip", "address"), "fence-lb1", "fence");
  assert.doesNotMatch(JSON.stringify(renamed), /"vip"|"fence-lb1"/);
  assert.deepEqual(renameObject(renameObject(renamed, "address", "vip"), "fence", "fence-lb1"), BASE);
  assert.deepEqual(renameObject(BASE, "api", API.id), BASE);
});
