/**
 * Pacemaker's public scheduler corpus. Every supported case passes the verifier and has Pacemaker's outcome and
 * orderings, except as listed in scheduler/differences.ts. Skipped if the corpus is not installed.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compareCase } from "./scheduler/compare.js";
import { OUTCOME_DIFFERENCES } from "./scheduler/differences.js";
import { isSupported, SUITE, skipWithoutSuite, suiteCases } from "./suite.js";

const cases = suiteCases();
if (!cases) test("scheduler suite", { skip: skipWithoutSuite }, () => assert.fail(`no cases.json in ${SUITE}`));

for (const one of cases?.filter(isSupported) ?? []) {
  test(one.name, () => {
    const { violations, difference, unexplainedOrderings, unusedExceptions } = compareCase(one);
    assert.deepEqual(violations, []);
    if (OUTCOME_DIFFERENCES[one.name]) assert.notDeepEqual(difference, [], "agrees now: remove it from differences.ts");
    else assert.deepEqual(difference, []);
    assert.deepEqual(unexplainedOrderings, []);
    assert.deepEqual(unusedExceptions, [], "these orderings hold now: remove them from differences.ts");
  });
}

for (const one of cases?.filter((each) => !isSupported(each)) ?? []) {
  test(`${one.name} is refused by name`, () => {
    assert.throws(() => compareCase(one), /bundle|remote node|guest node|container/i);
  });
}
