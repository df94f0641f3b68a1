/** The parts of the XML status that agents read. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { childOf, childrenOf, type XmlElement } from "../../../../src/formats/xml/element.js";
import { readXml } from "../../../../src/formats/xml/reader.js";
import { FULL_DISPLAY } from "../../../../src/status/display-options.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { statusXml } from "../../../../src/status/xml/status-xml.js";
import { clusterState, member, NOW } from "../cluster-states.js";

function read(...changes: Parameters<typeof clusterState>): XmlElement {
  const result = readXml(statusXml(buildStatusModel(clusterState(...changes), NOW), FULL_DISPLAY));
  assert.ok("root" in result, JSON.stringify(result));
  return result.root;
}

/** Formats each resource as `id role: nodes`. */
function resourcesBelow(parent: XmlElement | undefined): readonly string[] {
  return (parent?.children ?? []).flatMap((each) => {
    if (each.tag !== "resource") return resourcesBelow(each);
    const nodes = childrenOf(each, "node").map(({ attributes }) => attributes.name);
    return [`${each.attributes.id} ${each.attributes.role}: ${nodes.join(" ")}`];
  });
}

test("resources are listed with their roles and nodes", () => {
  const resources = childOf(read(), "resources");
  assert.deepEqual(resourcesBelow(resources), [
    "fence-lb1 Started: lb1",
    "vip Started: lb1",
    "haproxy Started: lb1",
    "api Started: lb1",
    "api Started: lb2",
    "api Stopped: ",
  ]);
  const [group] = childrenOf(resources, "group");
  assert.equal(group?.attributes.number_resources, "2");
  const [clone] = childrenOf(resources, "clone");
  assert.equal(clone?.attributes.multi_state, "false");
});

test("nodes are listed with their attributes, including unusual names", () => {
  const root = read({ nodes: { lb3: { ...member([]), attributes: { site: `<"west">` } } } });
  const [first] = childrenOf(childOf(root, "nodes"), "node");
  assert.equal(first?.attributes.name, "lb1");
  assert.equal(first?.attributes.is_dc, "true");
  assert.equal(first?.attributes.online, "true");
  const last = childrenOf(childOf(root, "node_attributes"), "node").at(-1);
  assert.deepEqual(childrenOf(last, "attribute").at(-1)?.attributes, { name: "site", value: `<"west">` });
});
