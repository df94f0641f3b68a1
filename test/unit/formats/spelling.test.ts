/** A value is read back as it was written, whichever formats it passes through. */
import assert from "node:assert/strict";
import { it } from "node:test";
import type { Configuration } from "../../../src/core/cib/configuration.js";
import { isError, validateConfiguration } from "../../../src/core/cib/validation/validate.js";
import { printCib } from "../../../src/formats/cib-xml/printer.js";
import { readCib } from "../../../src/formats/cib-xml/reader.js";
import { printClusterYaml } from "../../../src/formats/cluster-yaml/parser.js";
import { printCrmText, readCrmText } from "../../../src/formats/crm/parser.js";
import { configuration as codec } from "../../../src/wire/codecs/configuration.js";
import { readClusterYaml } from "./read-yaml.js";

function valid({ configuration, problems }: { configuration: Configuration; problems: readonly unknown[] }) {
  assert.deepEqual(problems, []);
  return configuration;
}

const fromCrm = (text: string) => valid(readCrmText(text, "crm"));
const statement = (configuration: Configuration) =>
  printCrmText(configuration, {}, { ids: ["x"] })
    .replaceAll("\\\n\t", "")
    .trim();

/** A statement, and the attributes that its XML must have. */
const STATEMENTS = [
  [
    "primitive x Dummy op monitor interval=10 timeout=1m",
    'id="x-monitor-10" name="monitor" interval="10" timeout="1m"',
  ],
  ["primitive x Dummy op monitor interval=1min role=Master", 'interval="1min" role="Master"'],
  ["primitive x Dummy op monitor interval=PT10S", 'interval="PT10S"'],
  ["primitive x Dummy op start interval=0", 'interval="0"'],
  ["primitive x Dummy op start interval=0s", 'interval="0s"'],
  ["primitive x Dummy params a=010 b=1.0 c=1e3 d=no e=null meta is-managed=Yes priority=inf", 'value="inf"'],
  ["primitive x Dummy meta $id=m 010: rule $role=Slave defined a b=1", 'score="010".*role="Slave"'],
  ["op_defaults x: rule operation monitor interval=60 timeout=5", 'interval="60"'],
  ["location x a inf: n", 'score="INFINITY"'],
  ["location x a +inf: n", 'score="\\+INFINITY"'],
  ["location x a role=master 2000000: n", 'score="2000000" role="master"'],
  ["location x a rule $role=Master 020: defined a", 'score="020" role="Master"'],
  ['location x a rule 020: #uname eq n and date lt "2030-01-01T00:00:00Z"', 'score="020"'],
  ["colocation x 0100: a:Slave b:Master influence=no", 'score="0100".*"Slave".*"Master" influence="no"'],
  ["colocation x 5: ( a b ) c:Master", 'role="Master"'],
  ["order x Mandatory: a b symmetrical=true", 'symmetrical="true"'],
  ["rsc_ticket x t: a:Master", 'rsc-role="Master"'],
] as const;

for (const [text, attributes] of STATEMENTS)
  it(text, () => {
    const stored = codec.fromWire(codec.toWire(fromCrm(text)));
    assert.equal(statement(stored), text);
    assert.equal(statement(valid(readClusterYaml(printClusterYaml(stored), "yaml"))), text);
    const xml = printCib(stored);
    assert.match(xml, new RegExp(attributes, "s"));
    // Without notes, as for a user whom the ACLs restrict.
    assert.equal(statement(valid(readCib(xml, "xml", { notes: false }))), text);
  });

it("translates what crmsh translates", () => {
  assert.equal(statement(fromCrm("colocation x INFINITY: a:started b:master")), "colocation x inf: a:Started b:Master");
  assert.equal(statement(fromCrm("order x Optional: a b symmetrical=no")), "order x Optional: a b symmetrical=false");
  assert.match(printCib(fromCrm("location x a -INF: n")), /score="-INFINITY"/);
  const yaml = "constraints:\n  x: { location: a, node: n, score: inf }\n";
  const configuration = valid(readClusterYaml(yaml, "yaml"));
  assert.equal(printClusterYaml(configuration), yaml);
  assert.match(printCib(configuration), /score="INFINITY"/);
});

it("keeps the spelling of booleans in YAML and XML", () => {
  const yaml = `constraints:
  x:
    order:
      sets:
        - { resources: [a, b], sequential: no, require-all: off }
    kind: Optional
    symmetrical: 0
`;
  const xml = printCib(valid(readClusterYaml(yaml, "yaml")));
  assert.match(xml, /symmetrical="0".*sequential="no" require-all="off"/s);
  assert.equal(printClusterYaml(valid(readCib(xml, "xml", { notes: false }))).replace("id: x-0, ", ""), yaml);
});

it("does not print a spelling that means another value", () => {
  const configuration = fromCrm("location x a 010: n");
  const constraints = configuration.constraints.map((constraint) => ({ ...constraint, score: 7 }));
  assert.equal(statement({ ...configuration, constraints }), "location x a 7: n");
});

it("takes two spellings of an interval for the same operation", () => {
  const configuration = fromCrm("primitive x Dummy op monitor interval=60 op monitor interval=1min");
  const [error] = validateConfiguration(configuration, { nodes: [] }).filter(isError);
  assert.match(error?.message ?? "", /defined twice with the same interval/);
});
