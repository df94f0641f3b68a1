/** Simulator seeds with two nodes. */
import { testSeeds } from "./test-seeds.js";

testSeeds(25, { nodes: 2 }, "--nodes 2");
