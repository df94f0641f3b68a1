/** Schedules one corpus case and compares the result with Pacemaker's. */
import { readFileSync } from "node:fs";
import { chooseTime } from "../../../src/cli/operations/simulation/simulation.js";
import type { ScheduleInput } from "../../../src/core/resources/scheduler/input.js";
import { runScheduler } from "../../../src/core/resources/scheduler/pipeline.js";
import { readCib, toSchedulerInput } from "../../../src/formats/cib-xml/reader.js";
import { formatProblem } from "../../../src/formats/common/problem.js";
import { inputPath, readExpected, type SuiteCase } from "../suite.js";
import { ORDERING_EXCEPTIONS } from "./differences.js";
import { compareOrderings } from "./orderings.js";
import { graphOutcome, outcomeDifference, printedOutcome } from "./outcome.js";

/** Reads the case's CIB, or `text` in its place. Throws if the CIB is invalid. */
export function readCase({ name, args }: SuiteCase, text = readFileSync(inputPath(name), "utf8")): ScheduleInput {
  const document = readCib(text, name, { notes: false });
  if (document.problems.length > 0) throw new Error(document.problems.map(formatProblem).join("\n"));
  const { now } = chooseTime(args[0] === "-t" ? args[1] : undefined, document.executionDate);
  return toSchedulerInput(document, now ?? Date.now());
}

/** Orderings are compared only if the outcomes agree. */
export function compareCase(one: SuiteCase) {
  const { graph, violations } = runScheduler(readCase(one));
  const expected = printedOutcome(readExpected(one.name, "summary"));
  const difference = outcomeDifference(expected, graphOutcome(graph));
  const orderings =
    difference.length === 0 ? compareOrderings(readExpected(one.name, "exp"), graph) : { expected: 0, missing: [] };
  const exceptions = ORDERING_EXCEPTIONS.flatMap(({ cases }) => cases[one.name] ?? []);
  return {
    idle: expected.length === 0,
    violations,
    difference,
    orderings,
    unexplainedOrderings: orderings.missing.filter((missing) => !exceptions.some((pattern) => pattern.test(missing))),
    unusedExceptions: exceptions.filter((pattern) => !orderings.missing.some((missing) => pattern.test(missing))),
  };
}
