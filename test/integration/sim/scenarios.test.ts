// Tags: long
import { testScenarios } from "../../unit/sim/scenario-files.js";

testScenarios("medium");
