import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePage, readTestedPages } from "../../../../lab/manual/page.js";
import { listVariants } from "../../../../lab/manual/variants.js";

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

test("a page that also runs as a pair loses lb3 there, in its steps and its samples", () => {
  const blocks = [block("sh on=all", "crm status"), block("text", "3 of 3 nodes online: lb1, lb2, lb3")];
  const page = parsePage("a.md", ["<!-- tested in the systemd lab, also as a pair -->", ...blocks].join("\n\n"));
  assert.ok(page);
  assert.deepEqual(
    listVariants(page).map(({ page: { steps } }) => [steps[0]?.machines.join(), steps[0]?.samples[0]?.text]),
    [
      ["lb1,lb2,lb3", "3 of 3 nodes online: lb1, lb2, lb3\n"],
      ["lb1,lb2", "2 of 2 nodes online: lb1, lb2\n"],
    ],
  );
});

test("the README's visible steps build the cluster of its examples", () => {
  const readme = readTestedPages().find(({ file }) => file === "README.md");
  assert.ok(readme?.alsoAsPair);
  const hiddenCommands = readme.steps.flatMap(({ machines, action }) =>
    machines.includes("lab") && action.kind === "run" ? action.commands : [],
  );
  assert.doesNotMatch(hiddenCommands.join("\n"), /\bcreate_\w+|haproxy|\bcrm .*(setup|cluster|file) /);
});
