/** Every format prints every kind of field so that it parses back. round-trip.test.ts adds hostile strings. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { differingObjects } from "../../../src/core/cib/objects.js";
import { readCrmText } from "../../../src/formats/crm/parser.js";
import { EXAMPLES, FORMATS } from "./examples.js";

const RESOURCES = "primitive a Dummy\nprimitive b Dummy\nprimitive c Stateful\nclone p c meta promotable=true";

/** Values that differ from the defaults, which the printers omit. */
const STATEMENTS = [
  "location l1 p role=Promoted resource-discovery=never -inf: lb1",
  "location l2 a resource-discovery=exclusive rule -5: not_defined x or x number:lte 0 rule 0: v version:gt 1.2",
  "colocation c1 -inf: a p:Promoted",
  "colocation c2 0: p:Unpromoted b",
  "colocation c3 inf: [ a b ] p:Promoted",
  "order o1 Optional: a:stop p:demote symmetrical=false",
  "order o2 Serialize: a b",
  "order o3 Mandatory: [ a b ] p:promote symmetrical=false",
  "rsc_ticket t1 site: p:Promoted loss-policy=demote",
  "rsc_ticket t2 site: a b loss-policy=freeze",
  'primitive d Stateful params empty="" op monitor interval=1500ms role=Promoted on-fail=demote op stop timeout=2min',
  "primitive f stonith:fence_lab\nprimitive g stonith:fence_lab\nfencing_topology lb1: f,g g",
  "alert all /srv/mail select nodes fencing resources to { root meta timeout=5 }",
];

for (const [name, { print, read }] of Object.entries(FORMATS)) {
  test(`${name} keeps every field`, () => {
    const variants = readCrmText([RESOURCES, ...STATEMENTS].join("\n"), "variants");
    assert.deepEqual(variants.problems, []);
    for (const { configuration } of [...EXAMPLES, variants]) {
      const text = print(configuration);
      const result = read(text, name);
      assert.deepEqual(result.problems, [], text);
      assert.deepEqual(differingObjects(configuration, result.configuration), [], text);
    }
  });
}
