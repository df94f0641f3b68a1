// Tags: timed
import { testExamples } from "./test-examples.js";

testExamples((name) => name === "dns-pair");
