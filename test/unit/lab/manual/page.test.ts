import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePage, readTestedPages } from "../../../../lab/manual/page.js";

const block = (info: string, text: string) => ["```".concat(info), text, "```"].join("\n");
const parse = (...blocks: string[]) =>
  parsePage("a.md", ["<!-- tested in the systemd lab -->", ...blocks].join("\n\n"));

test("every tested page is well formed, and has samples of output", () => {
  const pages = readTestedPages();
  assert.ok(pages.some(({ file }) => file === "docs/how-to/load-balancer.md"));
  for (const { file, steps } of pages)
    assert.notDeepEqual(
      steps.flatMap(({ samples }) => samples),
      [],
      file,
    );
});

test("a block that would not be tested is refused, unless it says so", () => {
  assert.throws(() => parse(block("yaml", "setup: []")), /a\.md:3: this block is no command/);
  assert.throws(() => parse(block("sh wiat", "true")), /a\.md:3: unknown attribute wiat/);
  assert.throws(() => parse(block("sh", "true"), block("text", "")), /a\.md:7: this sample is empty/);
  assert.deepEqual(parse(block("yaml untested", "setup: []"))?.steps, []);
});
