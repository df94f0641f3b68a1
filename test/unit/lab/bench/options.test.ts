import assert from "node:assert/strict";
import { test } from "node:test";
import { CommanderError } from "commander";
import { defineBench } from "../../../../lab/bench/bench.js";
import { parseOptions } from "../../../../lab/bench/options.js";

const SETTINGS = {
  tokens: { description: "in ms", defaults: [250, 500], min: 50, max: 60_000 },
  nodes: { description: "how many", defaults: [3], min: 2, max: 40 },
};

const bench = defineBench("a sample", SETTINGS, async () => ({ series: [], problems: [] }));
const parse = (...args: string[]) => parseOptions(["sample", ...args], { sample: bench });

test("settings are lists of numbers with defaults", () => {
  const common = { name: "sample", bench, publish: false };
  assert.deepEqual(parse(), {
    ...common,
    values: { tokens: [250, 500], nodes: [3] },
    json: undefined,
    keepLogs: false,
  });
  assert.deepEqual(parse("--tokens", "100,1000", "--json", "x.json", "--keep-logs"), {
    ...common,
    values: { tokens: [100, 1000], nodes: [3] },
    json: "x.json",
    keepLogs: true,
  });
});

test("an invalid value is rejected with the option's name and range", () => {
  assert.throws(() => parse("--nodes", "1"), /--nodes .*Expected comma-separated numbers from 2 to 40/);
  assert.throws(() => parse("--tokens", "100,soon"), CommanderError);
  assert.throws(() => parse("--tokens", "100,"), CommanderError);
  assert.throws(() => parse("--nodez", "3"), CommanderError);
  assert.throws(() => parse("--publish"), CommanderError);
  assert.throws(() => parse("more"), CommanderError);
});
