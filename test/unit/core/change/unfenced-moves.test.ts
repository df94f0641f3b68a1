import assert from "node:assert/strict";
import { test } from "node:test";
import type { Consequence } from "../../../../src/core/change/consequence.js";
import { movesAwaitingFencing } from "../../../../src/core/change/unfenced-moves.js";
import type { Settings } from "../../../../src/core/resources/scheduler/resolve/settings.js";

const SETTINGS = {
  resourcesById: new Map([
    ["db", { kind: "primitive", requires: "fencing" }],
    ["vip", { kind: "primitive", requires: "lease" }],
  ]),
} as unknown as Settings;

const MOVES = ["db", "vip"].map(
  (resource): Consequence => ({ kind: "move", resource, from: ["n1"], to: ["n2"], keepsSessions: false }),
);

test("only a resource that needs fencing cannot move while a lost node waits for it", () => {
  assert.deepEqual(movesAwaitingFencing(SETTINGS, MOVES, []), []);
  assert.partialDeepStrictEqual(movesAwaitingFencing(SETTINGS, MOVES, [{ kind: "fence", node: "n3" }]), [
    { kind: "cannot-start", resource: "db", node: "n2", severity: "dangerous" },
  ]);
  assert.deepEqual(movesAwaitingFencing(SETTINGS, MOVES.slice(1), [{ kind: "fence", node: "n3" }]), []);
});
