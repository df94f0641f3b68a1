// Tags: long
import { testScenarios } from "./scenario-files.js";

testScenarios("short");
