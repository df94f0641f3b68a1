/**
 * Loaded before every test file.
 *
 * Property tests use the same examples in every run; `TEST_SEED=$RANDOM npm test` draws others.
 */
import { constants, setPriority } from "node:os";
import { relative } from "node:path";
import fc from "fast-check";
import { tuneCompilerForSimulation } from "../sim/jit.js";
import { isComputation } from "./runner/suites.js";

fc.configureGlobal({ seed: Number(process.env.TEST_SEED ?? 1) });
tuneCompilerForSimulation();
// The runner overlaps these files with all others, which must not be delayed by them.
if (isComputation(relative("dist", process.argv[1] ?? ""))) setPriority(constants.priority.PRIORITY_LOW);
