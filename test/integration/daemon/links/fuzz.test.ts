/** The short form of `npm run fuzz`. */
import { test } from "node:test";
import { fuzz } from "../../../fuzz/run.js";

test("of 100,000 mostly corrupted datagrams and frames, exactly the authentic and fresh ones are delivered", async () => {
  await fuzz(100_000, 20_251_121);
});
