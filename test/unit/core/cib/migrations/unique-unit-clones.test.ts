import assert from "node:assert/strict";
import { test } from "node:test";
import { type Clone, EMPTY_CONFIGURATION, type Values } from "../../../../../src/core/cib/configuration.js";
import { migrateUniqueUnitClones } from "../../../../../src/core/cib/migrations/unique-unit-clones.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { primitive } from "../../../status/cluster-states.js";

function clone(id: string, agent: string, meta: Values): Clone {
  return { kind: "clone", id: `${id}s`, child: primitive(id, agent), meta: optionsOf(meta) };
}

test("only a unique clone with several instances of one unit becomes anonymous", () => {
  const unique = { "globally-unique": "true", "clone-node-max": "2", "clone-max": "2" };
  const valid = [
    clone("job", "ocf:quorate:Dummy", unique),
    clone("single", "systemd:single", { "globally-unique": "true", "clone-max": "1" }),
  ];
  const stored = { ...EMPTY_CONFIGURATION, resources: [clone("worker", "systemd:worker", unique), ...valid] };
  assert.deepEqual(migrateUniqueUnitClones(stored), {
    configuration: { ...stored, resources: [clone("worker", "systemd:worker", { "clone-max": "2" }), ...valid] },
    clones: ["workers"],
  });
});
