import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { parseSchedulerInput } from "../../../../../src/client/saved-json.js";
import { frozenPath, readFrozen } from "../../../../compatibility/frozen-cluster.js";
import { FIRST_RELEASE } from "../../../../compatibility/releases.js";

const DECISIONS = "lb1/var/lib/quorate/decisions";

test("a probe's result in a scheduler input of 84332516 has no answered ports", () => {
  const results = readdirSync(frozenPath(FIRST_RELEASE, DECISIONS))
    .map((name) => parseSchedulerInput(readFrozen(FIRST_RELEASE, `${DECISIONS}/${name}`)))
    .flatMap(({ status }) => Object.values(status.nodes))
    .flatMap(({ conditions }) => Object.values(conditions?.probes ?? {}));
  assert.notEqual(results.length, 0);
  for (const { answered } of results) assert.deepEqual(answered, []);
});
