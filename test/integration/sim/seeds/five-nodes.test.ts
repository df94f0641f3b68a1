/** Simulator seeds with five nodes. */
import { testSeeds } from "./test-seeds.js";

testSeeds(10, { nodes: 5 }, "--nodes 5");
