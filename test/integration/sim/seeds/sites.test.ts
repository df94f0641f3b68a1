// Tags: sampled
/** Simulator seeds with several sites that share an automatic ticket. */
import { sampled } from "../../../runner/sample.js";
import { testSeeds } from "./test-seeds.js";

testSeeds("with sites", { from: 1, count: sampled(10) }, { sites: true });
