// Tags: full, sampled
/** Every fault at every call of a takeover and of the way back. test/cli/takeover.test.ts has the guards. */
import { test } from "node:test";
import { isSampleRun } from "../runner/sample.js";
import {
  FAULTS,
  FROM_PACEMAKER,
  FROM_PRIMARY,
  FROM_PROXY,
  FROM_UNIT,
  PAIR,
  sweep,
  THREE,
  TO_PACEMAKER,
  TO_PRIMARY,
  TO_PROXY,
  TO_UNIT,
} from "./support/takeover/sweep.js";

const faults = isSampleRun() ? (["fails", "interrupted"] as const) : FAULTS;

for (const direction of [
  FROM_PACEMAKER,
  TO_PACEMAKER,
  FROM_PROXY,
  TO_PROXY,
  FROM_UNIT,
  TO_UNIT,
  FROM_PRIMARY,
  TO_PRIMARY,
])
  for (const fault of faults)
    for (const nodes of fault === "node-lost" ? [PAIR, THREE] : [PAIR])
      test(`${direction.name}, ${nodes.length} nodes: ${fault}`, async (context) => {
        context.diagnostic(`${await sweep(direction, nodes, fault)} runs`);
      });
