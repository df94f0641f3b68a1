/** Simulator seeds with several sites that share an automatic ticket. */
import { testSeeds } from "./test-seeds.js";

testSeeds("with sites", { from: 1, count: 10 }, { sites: true });
