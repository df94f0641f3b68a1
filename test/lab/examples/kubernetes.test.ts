// Tags: nightly, timed
import { testExamples } from "./test-examples.js";

testExamples((name) => name === "kubernetes");
