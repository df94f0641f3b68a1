import assert from "node:assert/strict";
import { test } from "node:test";
import { placeholdersIn, renderTemplate, restorePlaceholders } from "../../../../src/formats/managed-files/template.js";

const TEMPLATE = Buffer.from("bind {{address}}\nname {{ node }} é {{node}}\n{ {{1}} }");
const RENDERED = Buffer.from("bind ü\nname lb1 é lb1\n{ {{1}} }");

test("a template gets the values of a node, and needs all of them", () => {
  assert.deepEqual(placeholdersIn(TEMPLATE), ["address", "node"]);
  assert.deepEqual(renderTemplate("/etc/a", TEMPLATE, { node: "lb1", address: "ü" }), RENDERED);
  assert.throws(() => renderTemplate("/etc/a", TEMPLATE, { node: "lb1" }), /--set lb1:address=VALUE/);
});

test("an edited file becomes a template again, or the unclear line is reported", () => {
  for (const [edited, expected] of [
    ["new\nbind ü\nname lb1 é lb1", "new\nbind {{address}}\nname {{ node }} é {{node}}"],
    ["bind ü\nid {{node}}", "bind {{address}}\nid {{node}}"],
    ["bind ü\nid lb1", "2"],
    ["bind ü\nbind ü\nname lb1 é lb1", "1"],
  ] as const)
    assert.equal(String(restorePlaceholders(TEMPLATE, RENDERED, Buffer.from(edited))), expected);
});
