/** The first simulator seeds, whatever they draw. */
import { testSeeds } from "./test-seeds.js";

testSeeds("from 1", { from: 1, count: 20 });
