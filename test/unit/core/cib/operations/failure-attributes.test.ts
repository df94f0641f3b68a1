import assert from "node:assert/strict";
import { test } from "node:test";
import { totalFailCount } from "../../../../../src/core/cib/operations/failure-attributes.js";
import { INFINITY } from "../../../../../src/core/model/score.js";
import { failCountAttributes } from "../../../../../src/core/resources/transition/clear-history.js";

const ATTRIBUTES = {
  "fail-count-vip#monitor_10000": "2",
  "last-failure-vip#monitor_10000": "1795251630",
  "fail-count-vip#start_0": "1",
  "fail-count-vip-b#monitor_10000": "7",
  "fail-count-db#start_0": "INFINITY",
  pingd: "100",
};

test("failures of a resource are counted together, or by operation", () => {
  const cases: readonly (readonly [resource: string, operation: string | undefined, count: number])[] = [
    ["vip", undefined, 3],
    ["vip", "monitor_10000", 2],
    ["vip", "monitor_1000", 0],
    ["vip-b", undefined, 7],
    ["db", undefined, INFINITY],
    ["pingd", undefined, 0],
  ];
  for (const [resource, operation, count] of cases)
    assert.equal(totalFailCount(ATTRIBUTES, resource, operation), count, `${resource} ${operation}`);
});

test("failure attributes can be selected by operation", () => {
  const isVip = (id: string) => id === "vip";
  assert.deepEqual(failCountAttributes(ATTRIBUTES, isVip, "start_0"), ["fail-count-vip#start_0"]);
  assert.equal(failCountAttributes(ATTRIBUTES, isVip).length, 3);
});
