import assert from "node:assert/strict";
import { test } from "node:test";
import { parseJournal, parseSchedulerInput } from "../../../src/client/saved-json.js";

const id = { view: { epoch: 1, node: "lb1", incarnation: 1 }, number: 1 };
const entry = (event: object) => ({ id, time: 0, node: "lb1", event });

test("a malformed file is rejected with the path of the invalid field", () => {
  assert.throws(() => parseJournal("{}"), /^Error: top level: /);
  assert.throws(() => parseJournal(JSON.stringify([entry({ kind: "view" })])), /0: event\.members: expected a list/);
  assert.throws(
    () => parseJournal(JSON.stringify([entry({ kind: "link", peer: "lb2", link: -1 })])),
    /0: event\.link\.link: expected a non-negative integer/,
  );
  assert.throws(() => parseSchedulerInput('{"configuration": {}}'), /^Error: configuration: /);
});
