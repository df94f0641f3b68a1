// Tags: nightly
/** The simulator seeds after those of first.test.ts. */
import { testSeeds } from "./test-seeds.js";

testSeeds("from 21", { from: 21, count: 80 });
