/** Alerts in crm syntax, cluster YAML and CIB XML. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { diffConfigurations } from "../../../../src/core/cib/editing/diff.js";
import { printCib } from "../../../../src/formats/cib-xml/printer.js";
import { readCib } from "../../../../src/formats/cib-xml/reader.js";
import { parseClusterYaml, printClusterYaml } from "../../../../src/formats/cluster-yaml/parser.js";
import type { ConfigurationResult } from "../../../../src/formats/common/configuration-result.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parseCrmText, printCrmText } from "../../../../src/formats/crm/parser.js";

const CONTEXT = { nodeIds: {} };

const CRM = `alert log "/srv/alert.sh" \\
	to "/var/log/cluster-alerts.log"
alert mail "/srv/mail.sh" \\
	attributes lang=en password="******" \\
	meta timeout=15s \\
	select nodes attributes { standby pingd } \\
	to "ops@example.com" \\
	to { "boss@example.com" attributes lang=de meta timestamp-format="%D %H:%M" }
`;

const YAML = `alerts:
  log: { path: /srv/alert.sh, recipients: [/var/log/cluster-alerts.log] }
  mail:
    path: /srv/mail.sh
    attributes: { lang: en, password: secret }
    meta: { timeout: 15s }
    select: [nodes, attributes]
    select-attributes: [standby, pingd]
    recipients:
      - ops@example.com
      - value: boss@example.com
        attributes: { lang: de }
        meta: { timestamp-format: "%D %H:%M" }
`;

const XML = `<cib><configuration><crm_config/><nodes/><resources/><constraints/>
<alerts>
  <alert id="log" path="/srv/alert.sh"><recipient id="r1" value="/var/log/cluster-alerts.log"/></alert>
  <alert id="mail" path="/srv/mail.sh">
    <instance_attributes id="i">
      <nvpair id="i1" name="lang" value="en"/><nvpair id="i2" name="password" value="secret"/>
    </instance_attributes>
    <meta_attributes id="m"><nvpair id="m1" name="timeout" value="15s"/></meta_attributes>
    <select><select_nodes/><select_attributes>
      <attribute id="a1" name="standby"/><attribute id="a2" name="pingd"/>
    </select_attributes></select>
    <recipient id="r2" value="ops@example.com"/>
    <recipient id="r3" value="boss@example.com">
      <instance_attributes id="i3"><nvpair id="i4" name="lang" value="de"/></instance_attributes>
      <meta_attributes id="m3"><nvpair id="m4" name="timestamp-format" value="%D %H:%M"/></meta_attributes>
    </recipient>
  </alert>
</alerts></configuration><status/></cib>`;

function expectOk(result: ConfigurationResult) {
  assert.ok(result.kind === "ok", result.kind === "problems" ? result.problems.map(formatProblem).join("\n") : "");
  return result.configuration;
}

function problems(text: string): readonly string[] {
  const result = parseCrmText(text, "c.crm", CONTEXT);
  return result.kind === "problems" ? result.problems.map(formatProblem) : [];
}

test("crm syntax, YAML and XML parse to the same alerts, and printing hides passwords", () => {
  const fromYaml = expectOk(parseClusterYaml(YAML, "c.yaml", CONTEXT));
  assert.equal(printClusterYaml(fromYaml), YAML);
  assert.equal(printCrmText(fromYaml), CRM);
  assert.deepEqual(expectOk(parseCrmText(CRM.replace('"******"', "secret"), "c.crm", CONTEXT)), fromYaml);

  const { configuration, warnings } = readCib(XML, "cib.xml", {});
  assert.deepEqual(warnings, []);
  assert.equal(printCrmText(configuration), CRM);
  const extractSection = (xml: string) => xml.replace(/>\s+/g, ">").match(/<alerts>.*<\/alerts>/)?.[0];
  assert.equal(extractSection(printCib(configuration)), extractSection(XML));
});

test("loading printed text keeps recipient ids and passwords", () => {
  const base = readCib(XML, "cib.xml", {}).configuration;
  const reloaded = expectOk(parseCrmText(CRM, "c.crm", { ...CONTEXT, base }));
  assert.deepEqual(reloaded.alerts, base.alerts);
  assert.deepEqual(diffConfigurations(base, reloaded), []);
});

test("a diff lists the changes without revealing passwords", () => {
  const before = expectOk(parseClusterYaml(YAML, "c.yaml", CONTEXT));
  const after = expectOk(parseClusterYaml(YAML.replace("secret", "other").replace("15s", "5s"), "c", CONTEXT));
  assert.deepEqual(diffConfigurations(before, after), [
    "~ alert mail: attribute password: ****** -> ******",
    "~ alert mail: meta timeout: 15s -> 5s",
  ]);
});

test("reports syntax errors with their position", () => {
  assert.deepEqual(problems("alert a\n"), ["c.crm:1:7: a: the path of a program is missing"]);
  assert.deepEqual(problems("alert a alert.sh\n"), [
    'c.crm:1:9: path is "alert.sh", but must be an absolute path, such as /srv/alert.sh, or quorate:mail or quorate:webhook',
  ]);
  assert.deepEqual(problems("alert a /x select node\n"), [
    'c.crm:1:19: unexpected "node": select must be followed by one or more of nodes, fencing, resources, attributes, verdict (did you mean "nodes"?)',
  ]);
  assert.deepEqual(problems("alert a /x meta timout=3s to x\n"), [
    'c.crm:1:17: unknown meta attribute of an alert "timout" (did you mean "timeout"?)',
  ]);
  assert.deepEqual(problems("alert a /x to { x attributes a=b\n"), ["c.crm:1:17: missing } after the recipient"]);
  assert.deepEqual(problems("alert a /x to\n"), ["c.crm:1:1: alert: a recipient after to is missing"]);
  assert.deepEqual(problems("alert a /x select attributes { b\n"), ["c.crm:1:30: this { is not closed"]);
});
