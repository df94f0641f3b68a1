// Tags: full
/** Checks that each agent's metadata is complete and matches its actions. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { XMLParser, XMLValidator } from "fast-xml-parser";
import { AGENTS, AgentUnderTest, RESOURCE_AGENTS, runAgent } from "./agent-under-test.js";

interface Described {
  readonly "@name": string;
  readonly longdesc: Text;
  readonly shortdesc: Text;
}
type Text = { readonly "#text": string };
interface Parameter extends Described {
  readonly content: { readonly "@type": string; readonly "@default"?: string };
}
interface Action {
  readonly "@name": string;
  readonly "@timeout": string;
}
interface ResourceAgent extends Described {
  readonly version: string;
  readonly parameters: { readonly parameter: readonly Parameter[] };
  readonly actions: { readonly action: readonly Action[] };
}

const parser = new XMLParser({
  ignoreAttributes: false,
  attributeNamePrefix: "@",
  parseTagValue: false,
  isArray: (name) => name === "parameter" || name === "action",
});

async function metaData(agent: string): Promise<ResourceAgent> {
  const { rc, stdout, stderr } = await runAgent([join(AGENTS, agent), "meta-data"], { PATH: process.env.PATH ?? "" });
  assert.deepEqual([rc, stderr], [0, ""]);
  assert.equal(XMLValidator.validate(stdout), true);
  return parser.parse(stdout)["resource-agent"];
}

for (const agent of RESOURCE_AGENTS) {
  test(`${agent} has complete metadata`, async () => {
    const parsed = await metaData(agent);
    assert.equal(parsed["@name"], agent);
    assert.equal(parsed.version, "1.1");
    for (const each of [parsed, ...parsed.parameters.parameter]) {
      assert.ok(each.shortdesc["#text"].length > 2, `${each["@name"]} has a short description`);
      assert.ok(each.longdesc["#text"].length > 10, `${each["@name"]} has a long description`);
    }
    for (const { "@name": name, content } of parsed.parameters.parameter) {
      assert.match(content["@type"], /^(string|integer|boolean|time)$/, name);
    }
  });

  test(`${agent} implements every advertised action, and returns 3 for others`, async () => {
    const parsed = await metaData(agent);
    const actions = parsed.actions.action.map((each) => each["@name"]);
    for (const action of parsed.actions.action) assert.match(action["@timeout"], /^\d+s$/);
    for (const needed of ["start", "stop", "monitor", "meta-data", "validate-all"]) assert.ok(actions.includes(needed));
    const subject = new AgentUnderTest(agent);
    for (const optional of ["reload", "reload-agent", "promote", "notify", "migrate_to", "nonsense"]) {
      const { rc } = await subject.run(optional);
      assert.equal(rc === 3, !actions.includes(optional), `${optional}: ${rc}`);
    }
    await subject.dispose();
  });
}

test("meta-data does not create the state directory", async () => {
  for (const agent of RESOURCE_AGENTS) {
    const subject = new AgentUnderTest(agent);
    await subject.run("meta-data");
    assert.equal(existsSync(join(subject.directory, "state")), false, agent);
    await subject.dispose();
  }
});
