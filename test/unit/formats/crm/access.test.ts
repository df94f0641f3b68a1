/** Access control lists in crm syntax, cluster YAML and CIB XML. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { printCib } from "../../../../src/formats/cib-xml/printer.js";
import { readCib } from "../../../../src/formats/cib-xml/reader.js";
import { parseClusterYaml, printClusterYaml } from "../../../../src/formats/cluster-yaml/parser.js";
import type { ConfigurationResult } from "../../../../src/formats/common/configuration-result.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parseCrmText, printCrmText } from "../../../../src/formats/crm/parser.js";

const CONTEXT = { nodeIds: {} };

const CRM = `role looks \\
	read cib
role operator \\
	write meta:vip:target-role \\
	write xpath:"//nodes/node[@uname='lb1' and @type]" \\
	deny type:rsc_order attribute:score
acl_target joe looks operator
`;

const YAML = `acl_roles:
  looks: ["read cib"]
  operator: ["write meta:vip:target-role", "write xpath://nodes/node[@uname='lb1' and @type]", "deny type:rsc_order attribute:score"]
acl_targets:
  joe: [looks, operator]
`;

const XML = `<cib><configuration><crm_config/><nodes/><resources/><constraints/><acls>
  <acl_target id="t1" name="joe"><role id="looks"/><role id="operator"/></acl_target>
  <acl_role id="looks" description="for all"><acl_permission id="p1" kind="read" xpath="/cib"/></acl_role>
  <acl_role id="operator">
    <acl_permission id="p2" kind="write" xpath="//*[@id='vip']/meta_attributes/nvpair[@name='target-role']"/>
    <acl_permission id="p3" kind="write" xpath="//nodes/node[@uname='lb1' and @type]"/>
    <acl_permission id="p4" kind="deny" object-type="rsc_order" attribute="score"/>
  </acl_role>
</acls></configuration><status/></cib>`;

function expectOk(result: ConfigurationResult) {
  assert.ok(result.kind === "ok", result.kind === "problems" ? result.problems.map(formatProblem).join("\n") : "");
  return result.configuration;
}

test("crm syntax, YAML and XML parse to the same ACLs", () => {
  const fromCrm = expectOk(parseCrmText(CRM, "c.crm", CONTEXT));
  assert.equal(printCrmText(fromCrm), CRM);
  assert.deepEqual(expectOk(parseClusterYaml(printClusterYaml(fromCrm), "c.yaml", CONTEXT)), fromCrm);
  assert.deepEqual(expectOk(parseClusterYaml(YAML, "c.yaml", CONTEXT)), fromCrm);
  const { configuration, warnings } = readCib(XML, "cib.xml", {});
  assert.deepEqual(warnings, []);
  assert.equal(printCrmText(configuration), CRM);
  const extractSection = (xml: string) => xml.replace(/>\s+/g, ">").match(/<acls>.*<\/acls>/)?.[0];
  assert.equal(extractSection(printCib(configuration)), extractSection(XML));
});

test("reports invalid ACLs with their position, and warns about ignored group ACLs", () => {
  const text = 'role a write meta:vip:target-role look cib\nrole b read xpath:"//a[1]"\nacl_target joe c\nrole d\n';
  const result = parseCrmText(text, "c.crm", CONTEXT);
  assert.deepEqual(result.kind === "problems" && result.problems.map(formatProblem), [
    'c.crm:1:8: "write look" must have one of these subjects: cib, status, property, node, nodeattr, nodeutil, location, meta, params, utilization, ref, type, xpath',
    "c.crm:2:8: \"read xpath://a[1]\" uses an unsupported XPath: use steps such as //nvpair[@name='a' and @value]",
    'c.crm:3:16: unknown role "c" (did you mean "a"?)',
    "c.crm:4:6: d: read, write or deny is missing",
  ]);
  const group = '<cib><configuration><acls><acl_group id="ops"/></acls></configuration></cib>';
  const { warnings } = readCib(group, "cib.xml");
  assert.deepEqual(warnings.map(formatProblem), ["cib.xml:1:27: <acl_group> is not supported and grants no access"]);
});
