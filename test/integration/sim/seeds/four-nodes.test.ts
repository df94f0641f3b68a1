/** Simulator seeds with four nodes. */
import { testSeeds } from "./test-seeds.js";

testSeeds(10, { nodes: 4 }, "--nodes 4");
