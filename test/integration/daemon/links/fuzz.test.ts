// Tags: nightly, safety
/** The short form of `npm run fuzz`. */
import { test } from "node:test";
import { fuzz } from "../../../fuzz/run.js";

test("fuzzing with 100,000 datagrams and frames delivers only the authentic and fresh ones", async () => {
  await fuzz(100_000, 20_251_121);
});
