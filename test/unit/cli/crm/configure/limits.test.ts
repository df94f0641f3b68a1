import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeConfiguration } from "../../../../../src/cli/crm/configure/merge.js";
import { descendantsOf } from "../../../../../src/core/cib/configuration.js";
import { parseCrmText, readCrmText } from "../../../../../src/formats/crm/parser.js";

const PRIMITIVE = "primitive r ocf:heartbeat:Dummy";
const repeat = (count: number, text: (number: number) => string): string =>
  Array.from({ length: count }, (_, index) => text(index + 1)).join("");

for (const [name, text, expected] of [
  [
    "a long name",
    `primitive ${"n".repeat(256)} ocf:heartbeat:Dummy`,
    /256 characters, and the limit for a name is 255/,
  ],
  ["monitor statements", PRIMITIVE + repeat(101, (n) => `\nmonitor r ${n}s`), /operations in r: 101, .* is 100$/],
  ["op clauses", PRIMITIVE + " op monitor".repeat(2000), /too many operations: 2000, and the limit is 100$/],
  ["clone-max", `${PRIMITIVE}\nclone c r meta clone-max=1000000000`, /\(clone-max\): 1000000000, .* is 1000$/],
  ["a large constraint", `order o Mandatory:${repeat(1001, (n) => ` r${n}`)}`, /resources in o: 1001, .* is 1000$/],
  ["fencing levels", `fencing_topology${repeat(1001, (n) => ` n${n}: f`)}`, /fencing levels: 1001, .* is 1000$/],
  ["nested rules", `${PRIMITIVE} meta rule ${"( ".repeat(10_000)}`, /at most 16 levels of rules/],
] as const) {
  test(`one message names the limit of ${name}`, () => {
    const result = parseCrmText(text, "f", { nodeIds: { lb1: 1 } });
    assert.ok(result.kind === "problems");
    assert.equal(result.problems.length, 1);
    assert.match(result.problems[0]?.message ?? "", expected);
  });
}

test("an update replaces resources in place, moves new members, and appends the others", () => {
  const read = (ids: string, rest: string) =>
    readCrmText([...ids].map((id) => `primitive ${id} ocf:heartbeat:Dummy\n`).join("") + rest, "f").configuration;
  const { resources } = mergeConfiguration(read("abcd", "group g c d"), read("ebda", "group h a"));
  const trees = resources.map((resource) => [resource, ...descendantsOf(resource)].map(({ id }) => id).join(""));
  assert.deepEqual(trees, ["b", "gcd", "e", "ha"]);
});
