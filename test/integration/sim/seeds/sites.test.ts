/** Simulator seeds with several sites that share an automatic ticket. */
import { testSeeds } from "./test-seeds.js";

testSeeds(10, { nodes: 3, sites: true }, "--sites");
