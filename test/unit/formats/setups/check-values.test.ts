import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { listSetups } from "../../../../src/core/cib/setups/setups.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { readSetup } from "../../../../src/formats/setups/stored.js";

const target = "http://127.0.0.1/";
const setUp = (check: string) => parseSetup("address", { vip: ["198.18.0.100"], check: [check] });
const parse = (check: string) => setUp(check).checks[0];

test("quotes around a whole value are removed, and all others stay", () => {
  for (const [written, expect] of [
    ['"ok"', "ok"],
    ["'all  good'", "all  good"],
    [`'"ok"'`, '"ok"'],
    ["'it''s'", "it's"],
    ['"status":"ok"', '"status":"ok"'],
    ['{"a":"b"}', '{"a":"b"}'],
    ["it's", "it's"],
    ['"“ok”"', "“ok”"],
  ])
    assert.deepEqual(parse(`${target} expect=${written} fall="3"`), { target, expect, fall: "3" });
  assert.deepEqual(parse(`"${target}"`), { target });
  assert.deepEqual(parse('process:"nginx"'), { target: "process:nginx" });
  assert.deepEqual(parse('command:"/my app/check"'), { target: 'command:"/my app/check"' });
  assert.throws(() => parse(`${target} expect=""`), /after its target/);
  assert.throws(() => parse(`${target} expect=“all good”`), /typographic quote/);
});

test("a stored value is printed so that it reads back the same", async () => {
  const value = fc.string({ unit: fc.constantFrom(..."\"' a=“\n"), minLength: 1, maxLength: 6 });
  const property = fc.property(value, value, (expect, file) => {
    const checks = [{ target: "https://127.0.0.1/", expect, ca_file: `/${file}` }];
    const { configuration } = applySetup(EMPTY_CONFIGURATION, { ...setUp(target), checks });
    const printed = listSetups(configuration).flatMap((setup) => readSetup(setup).values.check ?? []);
    assert.deepEqual(printed.map(parse), checks);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
