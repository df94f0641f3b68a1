/** Simulator seeds with three nodes. */
import { testSeeds } from "./test-seeds.js";

testSeeds(25, { nodes: 3 }, "--nodes 3");
