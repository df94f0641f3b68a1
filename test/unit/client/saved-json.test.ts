import assert from "node:assert/strict";
import { test } from "node:test";
import { parseJournal, parseSchedulerInput } from "../../../src/client/saved-json.js";

const id = { view: { epoch: 1, node: "lb1", incarnation: 1 }, number: 1 };
const entry = (event: object) => ({ id, time: 0, node: "lb1", event });

test("a malformed file is rejected with the path of the invalid field", () => {
  assert.throws(() => parseJournal("{}"), /^Error: top level: /);
  assert.throws(() => parseJournal(JSON.stringify([entry({ kind: "view" })])), /0: a field is missing/);
  assert.throws(
    () => parseJournal(JSON.stringify([entry({ kind: "link", peer: "lb2", link: -1 })])),
    /0: event\.link\.link: expected a non-negative integer/,
  );
  assert.throws(() => parseSchedulerInput('{"configuration": {}}'), /^Error: configuration: /);
});

test("structured reasons in the report of an earlier version become text", () => {
  const decided = (reason: unknown) => {
    const summary = [{ change: "start", subject: "vip", because: [reason] }];
    return entry({ kind: "decided", transition: 1, why: "", summary, more: 0 });
  };
  const saved = [decided({ kind: "only-node", node: "lb1" })];
  assert.deepEqual(parseJournal(JSON.stringify(saved)), [decided("only node (node: lb1)")]);
});
