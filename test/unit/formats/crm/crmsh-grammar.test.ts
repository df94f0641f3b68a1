/** Forms that crmsh accepts, each with a plainer text of the same meaning. test/integration compares with crmsh. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { describe, it } from "node:test";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { definedIds, parseCrmText, printCrmText, readCrmText } from "../../../../src/formats/crm/parser.js";

const NODE_IDS = { alice: 1, bob: 2 };
const RESOURCES = "primitive a X\nprimitive b X\nprimitive c X\n";

function read(text: string): Configuration {
  const { configuration, problems } = readCrmText(text, "f", NODE_IDS);
  assert.deepEqual(problems.map(formatProblem), []);
  return configuration;
}

/** Prints one object on one line. */
function show(configuration: Configuration, id: string): string {
  return printCrmText(configuration, {}, { ids: [id] })
    .replaceAll(" \\\n\t", " ")
    .trimEnd();
}

describe("the last statement is printed as", () => {
  for (const [text, expected] of [
    // Words
    ['primitive x X p="one \\\n   two" q=a\\\n  b', 'primitive x X params p="one two" q=ab'],
    ['PRIMITIVE x X PARAMS "p=1 2" OP start', 'primitive x X params p="1 2" op start interval=0'],
    // Resources
    ["primitive x ping", "primitive x ocf:pacemaker:ping"],
    ["primitive x ocf:heartbeat:drbd", "primitive x ocf:heartbeat:drbd"],
    ["primitive x X p=1 description=d", "primitive x X params p=1 description=d"],
    ["primitive x X params flag p=1 p=2", "primitive x X params p=1"],
    ["primitive x X params p=1 params p=2", "primitive x X params 0: p=1 params 0: p=2"],
    ["primitive x X params rule date gt 2020-01-01 start=1", "primitive x X params rule date gt 2020-01-01 start=1"],
    ["ms x a meta 2: p=1", "clone x a meta 2: promotable=true p=1"],
    ["ms x a meta rule defined q p=1", "clone x a meta rule defined q p=1 meta 0: promotable=true"],
    // Operations
    ["primitive x X op start p=1 timeout=1 timeout=2 $id=i", "primitive x X op start timeout=2 interval=0 p=1"],
    ["primitive x X op start op_params timeout=1", "primitive x X op start interval=0 op_params 0: timeout=1"],
    [
      "primitive x X op start op stop op_meta p=1 op promote",
      "primitive x X op start interval=0 op stop interval=0 op_meta 0: p=1 op promote interval=0",
    ],
    ["primitive x X op start op_meta p=1", "primitive x X op start interval=0 op_meta 0: p=1"],
    ["primitive x X op start timeout=1 op_meta timeout=2", "primitive x X op start timeout=1 interval=0"],
    ["primitive x X\nmonitor x:Master 1m:20", "primitive x X op monitor interval=1m role=Master timeout=20"],
    // References
    ["primitive y X $p=1\nprimitive x X @p @p:q", "primitive x X params p=1 q=1"],
    ["primitive y X p=1 meta q=2\nprimitive x X meta $id-ref=y", "primitive x X meta q=2"],
    ["primitive y X p=1\nprimitive x X $id-ref=y-instance_attributes", "primitive x X params p=1"],
    ["primitive y X p=1 q=2\nprimitive x X @y-instance_attributes-q", "primitive x X params q=2"],
    ["primitive y X op stop\nprimitive x X operations $id-ref=y", "primitive x X op stop interval=0"],
    ["primitive x X params rule defined q $n:p=1", "primitive x X params rule defined q p=1"],
    ["location y a rule $id=r 5: defined p\nlocation x b rule $id-ref=r", "location x b rule 5: defined p"],
    [
      "location y a rule 1: defined p rule 2: defined q\nlocation x b rule $id-ref=y-rule-0",
      "location x b rule 2: defined q",
    ],
    ["primitive x X p=1 $n:p=2", "primitive x X params p=1"],
    // Constraints
    ["location x a rule #uname eq bob", "location x a rule inf: #uname eq bob"],
    ["location x a mandatory: bob role=Master", "location x a role=Master inf: bob"],
    [
      "location x a rule role=Master advisory: resource EQ param{p}",
      'location x a rule $role=Master 0: "resource" eq param{p}',
    ],
    ["location x a rule 1: date spec yearsdays=3", "location x a rule 1: date spec yeardays=3"],
    ["location x { a ( b c ) } 1: bob", "location x { a ( b c ) } 1: bob"],
    ["colocation x inf: _rsc_set_ a b", "colocation x inf: ( a b sequential=true )"],
    ["colocation x inf: { a b } { c role=Master }", "colocation x inf: a b c:Master"],
    ["order x advisory: a b", "order x Optional: a b"],
    ["order x -inf: a b", "order x Mandatory: a b"],
    ["order x a b require-all=false", "order x Mandatory: [ a b sequential=true ]"],
    ["order x { a b } { c }", "order x Mandatory: a b ( c sequential=true )"],
    // Other objects
    ["property x: p=1", "property x: p=1"],
    [
      "role x description=d read attr:p type:node write tag:op ref:a",
      "role x read type:node attribute:p write type:op write ref:a",
    ],
    ["user x role:r role:s", "acl_target x r s"],
    ["user x read cib", "acl_target x auto-x"],
    ["alert x /p to { r } meta timeout=1", 'alert x "/p" meta timeout=1 to r'],
    ["alert x /p select nodes attributes p=1", 'alert x "/p" attributes p=1 select nodes'],
    // XML
    ['rsc_template t X\nxml <primitive id="x" \\\n  template="t"/>', "primitive x @t"],
    [`xml '<master id="x"><primitive id="y" class="lsb" type="y"/></master>'`, "clone x y meta promotable=true"],
    [
      'xml <cluster_property_set id="x" score="4"><nvpair id="n" name="p" value="1"/></cluster_property_set>',
      "property x: 4: p=1",
    ],
  ] as const) {
    it(`${expected}, for ${JSON.stringify(text)}`, () => assert.equal(show(read(RESOURCES + text), "x"), expected));
  }
});

it("accepts every form of a node", () => {
  for (const head of ['$id="a-b" bob', "a-b: bob", "7: bob:normal", "bob description=d"])
    assert.deepEqual(read(`node ${head} attributes p=1`).nodes, { bob: { attributes: optionsOf({ p: "1" }) } });
});

it("continues the levels of a repeated fencing target", () => {
  const shown = show(read("fencing_topology bob: f alice: g bob: h"), "fencing_topology");
  assert.equal(shown, "fencing_topology alice: g bob: f h");
});

it("prints an order with require-all as XML, and reads that back", () => {
  const configuration = read('xml <rsc_order id="x" first="a" then="b" require-all="false"/>');
  assert.match(show(configuration, "x"), /^xml <rsc_order .*require-all="false"/);
  assert.deepEqual(read(show(configuration, "x")), configuration);
  assert.deepEqual(definedIds(`${show(configuration, "x")}\nnode $id=7 bob`), ["x", "bob"]);
});

it("resolves references to the results of earlier commands", () => {
  const base = read(`primitive y X $n:p=1 q=2 operations $id=ops op monitor interval=5 role=Master
location l y rule $id=r 5: #uname eq bob`);
  const text = "primitive x X $id-ref=y operations $id-ref=ops\nlocation m x rule $id-ref=r";
  const result = parseCrmText(text, "f", { nodeIds: NODE_IDS, base, merge: (parsed) => parsed });
  assert.ok(result.kind === "ok", JSON.stringify(result));
  assert.match(show(result.configuration, "x"), /^primitive x X params q=2 p=1 op monitor interval=5 role=\w+$/);
  assert.equal(show(result.configuration, "m"), "location m x rule 5: #uname eq bob");
});

it("warns about values that have no effect", () => {
  const result = parseCrmText("primitive x X params flag p=1 \\\n p=2", "f", { nodeIds: NODE_IDS });
  assert.ok(result.kind === "ok");
  assert.deepEqual(
    result.warnings.map(formatProblem).filter((line) => line.includes("no effect")),
    [
      "f:1:22: flag has no value and therefore no effect; write flag=VALUE",
      "f:2:2: p is set twice; this value has no effect",
    ],
  );
});

describe("refuses", () => {
  for (const [text, expected] of [
    ["primitive x X p=1 # a comment", /1:19: "#" must be NAME=VALUE/],
    ["primitive x X params rule defined p rule defined q r=1", /1:37: .* only one rule/],
    ["primitive x X operations timeout=1", /1:26: unexpected "timeout=1"/],
    ["primitive x X $id-ref=y\nprimitive y X $id-ref=x", /cycle of references/],
    ["monitor x 10", /1:9: monitor: no primitive "x"/],
    ["configure\nprimitive x X", /1:1: configure is a command.*crm -f FILE/],
    ["xml <primitive", /1:1: xml: /],
    ["xml <status/>", /<status> is not an object/],
    ['xml <meta_attributes id="m"/>', /enclose <meta_attributes> in/],
  ] as const) {
    it(JSON.stringify(text), () =>
      assert.match(readCrmText(text, "f").problems.map(formatProblem).join("\n"), expected),
    );
  }
});

describe("a configuration in the style of a tutorial loads, and so does its printed text", () => {
  for (const file of readdirSync("test/fixtures/crm")) {
    it(file, () => {
      const load = (text: string) => {
        const result = parseCrmText(text, file, { nodeIds: NODE_IDS });
        assert.ok(result.kind === "ok", result.kind === "ok" ? "" : result.problems.map(formatProblem).join("\n"));
        return printCrmText(result.configuration, NODE_IDS, { secrets: true });
      };
      const printed = load(readFileSync(`test/fixtures/crm/${file}`, "utf8"));
      assert.equal(load(printed), printed);
    });
  }
});
