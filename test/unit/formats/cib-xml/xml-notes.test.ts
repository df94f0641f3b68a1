/** Parsing a CIB and printing it again loses nothing. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Configuration, Values } from "../../../../src/core/cib/configuration.js";
import { printCib } from "../../../../src/formats/cib-xml/printer.js";
import { configurationShape, readValidCib } from "./cib-comparison.js";

/** Replaces the parameters of the first primitive. */
function withParams(configuration: Configuration, params: Values): Configuration {
  const [first, ...others] = configuration.resources;
  assert.ok(first?.kind === "primitive");
  return { ...configuration, resources: [{ ...first, params }, ...others] };
}

const UNUSUAL = `<cib validate-with="pacemaker-3.9"><configuration>
  <constraints><rsc_location score="+INFINITY" node="n" rsc="a" id="l" description="why"/></constraints>
  <crm_config/>
  <nodes><node uname="10" id="ten"/><node uname="2" id="two"/></nodes>
  <resources>
    <primitive id="a" class="ocf" provider="test" type="Dummy">
      <operations id="x"><op interval="0x" id="q" name="start"/></operations>
      <meta_attributes id="odd"/>
      <instance_attributes id="shared"><nvpair value="1" name="b" id="z"/><nvpair id="y" name="1"/><nvpair id="w" name="b" value="2"/></instance_attributes>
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
    properties: { "cluster-name": "x" },
    resources: [a, { ...b, params: { ip: "192.0.2.1" } }],
  });
  assert.match(printed, /<rsc_location id="l" rsc="a" node="n" score="-5" description="why"\/>/);
  assert.match(printed, /name="cluster-name" value="x"/);
  assert.match(
    printed,
    /<instance_attributes id="b-instance_attributes">\s*<nvpair id="b-instance_attributes-ip" name="ip"/,
  );
  assert.match(printed, /<meta_attributes id="odd"\/>/);
  assert.match(printed, /<op id="q" name="start" interval="0x"\/>/);
  assert.deepEqual(readValidCib(printed).properties, { "cluster-name": "x" });
});

test("replaces an id-ref with a copy when its target changes", () => {
  const before = readValidCib(UNUSUAL);
  const [, b] = readValidCib(printCib(withParams(before, { b: "2", 1: "" }))).resources;
  assert.ok(b?.kind === "primitive");
  assert.deepEqual(b.params, { b: "1", 1: "" });
});
