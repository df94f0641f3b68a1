// Tags: sampled
/** Simulator seeds in which a provider moves the address. */
import { sampled } from "../../../runner/sample.js";
import { testSeeds } from "./test-seeds.js";

testSeeds("with a provider", { from: 1, count: sampled(40) }, { providers: true });
