/** Null, booleans, numbers and merge keys mean the same in every YAML file. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseCibXml } from "../../../../src/formats/cib-xml/parser.js";
import { formatProblem, type Problem } from "../../../../src/formats/common/problem.js";
import { printYaml } from "../../../../src/formats/common/yaml-printer.js";
import { parseCrmText } from "../../../../src/formats/crm/parser.js";
import { parseFileConfiguration } from "../../../../src/formats/node-config/file-configuration.js";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";
import { withMembership } from "../../../../src/formats/node-config/quorate-yaml-printer.js";
import { parseWitnessYaml } from "../../../../src/formats/node-config/witness-yaml.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { membershipConfig } from "../../core/cluster/quorum/membership-configs.js";
import { readClusterYaml } from "../read-yaml.js";

const context = { nodeIds: { lb1: 1, lb2: 2 } };
const NODES = "nodes: [{ name: lb1, id: 1, address: 198.18.0.1 }]\n";

function errors(result: object): string {
  return "problems" in result ? (result.problems as Problem[]).map(formatProblem).join("\n") : "";
}

const read = (text: string) => readClusterYaml(text, "f");
const withParams = (params: string) => `resources:\n  a:\n    agent: ocf:quorate:Dummy\n    params: ${params}\n`;

function paramsOf(text: string, index = 0) {
  const result = read(text);
  assert.equal(errors(result), "");
  return result.configuration.resources[index]?.params?.[0]?.values;
}

for (const word of ["null", "Null", "NULL", "~", "None", "<no value>", "<nil>"]) {
  test(`${word} is no name, unless it is quoted`, () => {
    for (const result of [
      parseQuorateYaml(`cluster: ${word}\n${NODES}`, "f"),
      parseWitnessYaml(`clusters: [{ name: ${word}, key: /k }]`, "f"),
      parseFileConfiguration(`setup: [{ address: { vip: 198.18.0.100, nic: ${word} } }]`, "f", context),
      read(withParams(`{ nic: ${word} }`)),
      read(withParams(`{ ${word}: a }`)),
      read(`tags: { t: [${word}] }`),
    ])
      assert.match(
        errors(result),
        new RegExp(`must be a (single value|name), but it is ${word}, which means no value`),
      );
    assert.match(errors(read(word)), /the file is empty/);
    assert.equal(paramsOf(withParams(word)), undefined);
    assert.deepEqual(paramsOf(withParams(`{ a: "${word}", b: !!str ${word} }`)), { a: word, b: word });
    assert.equal(printYaml([word]), `- "${word}"\n`);
  });
}

test("a set-up accepts every spelling of a boolean", () => {
  const mayRunTwice = (word: string) => {
    const setup = parseSetup("service", { vip: ["198.18.0.100"], unit: ["a"], "may-run-twice": [word] });
    return setup.kind === "service" && setup.mayRunTwice;
  };
  assert.deepEqual(["True", "yes", "ON", "1", "False", "no"].map(mayRunTwice), [true, true, true, true, false, false]);
  assert.throws(() => mayRunTwice("maybe"), /must be true or false/);
});

const NUMBERS = ["0644", "1.10", "1e3", "12:30", "0x1F", "1_000", "12345678901234567890"];

test("a number keeps its spelling", () => {
  for (const text of NUMBERS) assert.deepEqual(paramsOf(withParams(`{ a: ${text} }`)), { a: text });
});

test("a new node list leaves the other values of quorate.yaml as they are", () => {
  const rest = `configuration:\n  a: &a [ ${NUMBERS.join(", ")}, True, ~, "null" ]\n  b:\n  c: { !!merge <<: &m { d: 1 } }\n`;
  const text = withMembership(`cluster: 1e3\n${NODES}${rest}`, membershipConfig("None lb2 null"));
  assert.ok(text.startsWith("cluster: 1e3\n") && text.endsWith(rest), text);
  const result = parseQuorateYaml(text, "f");
  assert.equal(errors(result), "");
  assert.deepEqual(result.kind === "ok" && Object.keys(result.config.membership.nodes), ["None", "lb2", "null"]);
});

test("a mapping's own keys override merged ones, and an earlier source a later one", () => {
  const second = (params: string) => `${withParams("&p { a: 1, b: 1 }")}  b: { agent: Dummy, params: ${params} }`;
  const merged = (params: string) => paramsOf(second(params).replace("agent: Dummy", "agent: lsb:b"), 1);
  assert.deepEqual(merged("{ <<: *p, b: 2 }"), { a: "1", b: "2" });
  assert.deepEqual(merged("{ b: 2, !!merge <<: *p }"), { a: "1", b: "2" });
  assert.deepEqual(merged("{ <<: [{ b: 3, <<: { c: 3 } }, *p] }"), { a: "1", b: "3", c: "3" });
  assert.deepEqual(merged('{ "<<": << }'), { "<<": "<<" });
});

test("an alias inside a merged mapping keeps its target", () => {
  const text = withParams("{ a: &x 1, <<: &p { b: *x }, c: &x 2 }");
  assert.deepEqual(paramsOf(`${text}  b: { agent: lsb:b, params: { <<: *p, c: *x } }`, 1), { b: "1", c: "2" });
});

test("a wrong merge is reported where it is written", () => {
  assert.match(errors(read(withParams("{ <<: a }"))), /^f:4:19: the value of the merge key << must be a mapping/);
  assert.match(errors(read(`${withParams("&p { fake: 1 }")}    <<: *p`)), /^f:5:9: unknown key "fake" in a/);
  assert.match(errors(read("properties: &a { <<: *a }")), /nested more than 40 levels/);
});

test("skipping what is invalid fails if nothing remains", () => {
  const forced = { ...context, dropInvalid: true };
  assert.match(errors(parseCrmText("location l a 1: lb1", "f", forced)), /unknown resource "a"/);
  const bundle = '<cib><configuration><resources><bundle id="b"/></resources></configuration></cib>';
  assert.match(errors(parseCibXml(bundle, "f", forced)), /bundles are not supported/);
});
