/** Parsing a CIB and printing it again loses nothing. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Configuration, Values } from "../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { printCib } from "../../../../src/formats/cib-xml/printer.js";
import { configurationShape, readValidCib } from "./cib-comparison.js";

/** Replaces the parameters of the first primitive. */
function withParams(configuration: Configuration, params: Values): Configuration {
  const [first, ...others] = configuration.resources;
  assert.ok(first?.kind === "primitive");
  return { ...configuration, resources: [{ ...first, params: optionsOf(params) }, ...others] };
}

const UNUSUAL = `<cib validate-with="pacemaker-3.9"><configuration>
  <constraints><rsc_location score="+INFINITY" node="n" rsc="a" id="l" description="why"/></constraints>
  <crm_config/>
  <nodes><node uname="10" id="ten"/><node uname="2" id="two"/></nodes>
  <resources>
    <primitive id="a" class="ocf" provider="test" type="Dummy">
      <operations id="x"><op interval="0x" id="q" name="start"/></operations>
      <meta_attributes id="odd"/>
      <instance_attributes id="shared"><nvpair value="1" name="b" id="z"/><nvpair id="y" name="1" value=""/><nvpair id="v" name="unset"/><nvpair id="w" name="b" value="2"/></instance_attributes>
    </primitive>
    <primitive id="b" class="ocf" provider="test" type="Dummy"><instance_attributes id-ref="shared"/></primitive>
  </resources>
  <acls><acl_role id="r"><acl_permission id="p" kind="read" xpath="/cib"/></acl_role></acls>
  <alerts><alert id="alert" path="/x"><meta_attributes id="am"><nvpair id="at" name="timeout" value="5s"/></meta_attributes></alert></alerts>
</configuration><status/></cib>`;

test("preserves element order, spellings, empty and shared sets, and unmodelled attributes", () => {
  assert.deepEqual(configurationShape(printCib(readValidCib(UNUSUAL))), configurationShape(UNUSUAL));
});

test("prints changed parts with their new values and preserves the rest", () => {
  const before = readValidCib(UNUSUAL);
  const [location, ...constraints] = before.constraints;
  assert.ok(location?.kind === "location");
  const [a, b] = before.resources;
  assert.ok(a?.kind === "primitive" && b?.kind === "primitive");
  const printed = printCib({
    ...before,
    constraints: [{ ...location, score: -5 }, ...constraints],
    properties: optionsOf({ "cluster-name": "x" }),
    resources: [a, { ...b, params: optionsOf({ ip: "192.0.2.1" }) }],
  });
  assert.match(printed, /<rsc_location id="l" rsc="a" node="n" score="-5" description="why"\/>/);
  assert.match(printed, /name="cluster-name" value="x"/);
  assert.match(
    printed,
    /<instance_attributes id="b-instance_attributes">\s*<nvpair id="b-instance_attributes-ip" name="ip"/,
  );
  assert.match(printed, /<meta_attributes id="odd"\/>/);
  assert.match(printed, /<op id="q" name="start" interval="0x"\/>/);
  assert.deepEqual(readValidCib(printed).properties, optionsOf({ "cluster-name": "x" }));
});

test("replaces an id-ref with a copy when its target changes", () => {
  const before = readValidCib(UNUSUAL);
  const [, b] = readValidCib(printCib(withParams(before, { b: "2", 1: "" }))).resources;
  assert.ok(b?.kind === "primitive");
  assert.deepEqual(b.params, optionsOf({ b: "1", 1: "" }));
});

const PCS_STYLE = `<cib><configuration><crm_config/><nodes/><resources>
  <group id="g">
    <primitive id="a" class="lsb" type="a">
      <instance_attributes id="a-set"><nvpair id="first" name="x" value="1"/><nvpair id="again" name="x" value="2"/><nvpair id="a-y" name="y" value="3"/></instance_attributes>
      <meta_attributes id="a-empty"/>
    </primitive>
    <primitive id="b" class="lsb" type="b"/>
    <meta_attributes id="g-meta"><nvpair id="g-role" name="target-role" value="Stopped"/></meta_attributes>
  </group>
</resources><constraints/><alerts/></configuration></cib>`;

function readGroup() {
  const configuration = readValidCib(PCS_STYLE);
  const [group] = configuration.resources;
  assert.ok(group?.kind === "group" && group.members[0] && group.members[1]);
  return { configuration, group, a: group.members[0], b: group.members[1] };
}

test("notes do not undo a new order of a group's members", () => {
  const { configuration, group, a, b } = readGroup();
  const printed = printCib({ ...configuration, resources: [{ ...group, members: [b, a] }] });
  assert.match(printed, /<primitive id="b".*<primitive id="a".*<meta_attributes id="g-meta"/s);
});

test("a resource keeps its ids when it leaves its group and when its empty set gets a value", () => {
  const { configuration, a } = readGroup();
  const printed = printCib({ ...configuration, resources: [{ ...a, meta: optionsOf({ priority: "1" }) }] });
  assert.match(printed, /id="a-set".*id="a-y".*<meta_attributes id="a-empty">/s);
});

test("deleting a parameter also deletes its duplicate", () => {
  const { configuration, a } = readGroup();
  assert.doesNotMatch(printCib({ ...configuration, resources: [{ ...a, params: optionsOf({ y: "3" }) }] }), /name="x"/);
});

test("filling one section neither adds nor removes others", () => {
  const printed = printCib({ ...readValidCib(PCS_STYLE), rscDefaults: optionsOf({ priority: "1" }) });
  const sections = [...printed.matchAll(/^ {4}<([\w-]+)/gm)].map(([, tag]) => tag);
  assert.deepEqual(sections, ["crm_config", "nodes", "resources", "constraints", "rsc_defaults", "alerts"]);
});

test("generated ids never collide", () => {
  const { configuration, a, b } = readGroup();
  const resources = [
    { ...b, params: optionsOf({ "x y": "1", x_y: "2" }) },
    { ...a, id: "b-instance_attributes" },
  ];
  const ids = readValidCib(printCib({ ...configuration, resources })).resources.map(({ id }) => id);
  assert.deepEqual(ids, ["b", "b-instance_attributes"]);
});
