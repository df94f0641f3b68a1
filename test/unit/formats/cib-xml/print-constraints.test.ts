import assert from "node:assert/strict";
import { test } from "node:test";
import { differingObjects } from "../../../../src/core/cib/objects.js";
import { printCib } from "../../../../src/formats/cib-xml/printer.js";
import { readCib } from "../../../../src/formats/cib-xml/reader.js";
import { readCrmText } from "../../../../src/formats/crm/parser.js";

const ACTIONS = ["start", "stop", "promote", "demote"];
const CONSTRAINTS = [
  ...ACTIONS.flatMap((first) => ACTIONS.map((next) => `order ID a:${first} b:${next}`)),
  "order ID Optional: a b symmetrical=false",
  "order ID Serialize: [ a b ] c:promote",
  "colocation ID -5: a:Promoted b:Unpromoted node-attribute=rack",
  "colocation ID inf: ( a b ) c:Promoted",
  "location ID a role=Promoted resource-discovery=never -inf: lb1",
  "location ID /^a/ rule 5: defined p rule -5: q gt 1",
  "location ID { a b } 5: lb1",
  "rsc_ticket ID site: a:Promoted loss-policy=demote",
  "rsc_ticket ID site: a b",
];

test("every kind of constraint is read back from XML unchanged", () => {
  const resources = ["a", "b", "c"].map((id) => `primitive p-${id} Stateful\nclone ${id} p-${id} meta promotable=true`);
  const constraints = CONSTRAINTS.map((text, index) => text.replace("ID", `c${index}`));
  const { configuration, problems } = readCrmText([...resources, ...constraints].join("\n"), "crm");
  assert.deepEqual(problems, []);
  assert.deepEqual(differingObjects(configuration, readCib(printCib(configuration), "xml").configuration), []);
});
