/**
 * Records the results of tests, and uses them to tell a missing precondition from a failure of the resource.
 *
 * When a start or monitor fails, its result is held back while the agent's `ready` action runs. If that fails too, the
 * failure is not counted. Instead the node is blocked for the resource until a test succeeds. In case the test is
 * wrong, a block also ends after a backoff, and the node is then tried again as a last resort (S9).
 */

import { isAddressAgent } from "../../cib/agent-traits.js";
import { preventsStart, type ReadinessProblem, unlessAwaiting } from "../../cib/health/readiness.js";
import { withoutDegraded } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { guardsPromotion } from "../../cib/promotion-guard.js";
import type { Millis } from "../../model/duration.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import type { OperationResult, ReadinessResult } from "../../protocol/host-io.js";
import { recordLostRace } from "../availability/addresses.js";
import { newestRevision } from "../context/queries.js";
import { handleOperationFinished } from "../executor/operations.js";
import { noteShortage } from "../executor/shortage.js";
import type { Call } from "../executor/state.js";
import { deviceProviders, interpretDiskResult, isDisk, isDrbd, learnFromResult } from "./disks.js";
import { hasEnded } from "./explained-failures.js";
import { getTest, nextDue, PROBLEM_INTERVAL_MS, retest, startTest, updateTest } from "./schedule.js";
import type { HeldFailure, ReadinessTest, StepContext } from "./state.js";
import { finishTrial } from "./trials.js";
import { activeResources, interpretResult, isSelfContained } from "./verdict.js";
import { setReadinessState } from "./writer.js";

/** The longest that a test may delay the recovery from a failure. */
const MAX_HOLD_MS: Millis = 2000;
const FIRST_BLOCK_MS: Millis = 30_000;
const MAX_BLOCK_MS: Millis = 300_000;
/** Keeps the test after a stop out of the way of the move that the stop is part of. */
const AFTER_STOP_MS: Millis = 1000;

/** Passes the result of an operation to the executor, at once or after a test. */
export function finishOperation(context: StepContext, correlationId: number, result: OperationResult): void {
  const call = context.state.executor.execution.calls[correlationId];
  if (!call) return;
  const resource = primitiveId(call.spec.resource);
  // The results of one resource must stay in order.
  releaseFailures(context, (held) => held.resource === resource, false);
  if (recordLostRace(context, call, result)) {
    context.reportConditions();
    handleOperationFinished(context, correlationId, { ...result, notReady: true });
    return;
  }
  if (!result.shortage && mayLackPrecondition(context, resource, call, result)) {
    const { mono } = context.now;
    const held = { resource, correlationId, result, startedAt: mono - result.execMs, until: mono + MAX_HOLD_MS };
    setReadinessState(context, { heldFailures: [...context.state.readiness.heldFailures, held] });
    startTest(context, resource);
    return;
  }
  handleOperationFinished(context, correlationId, result);
  if (call.spec.operation === "stop") retest(context, context.now.mono + AFTER_STOP_MS, (id) => id === resource);
  else if (provesRunning(call.spec, result)) forgetProblem(context, resource);
  if (call.spec.interval === 0 && call.spec.operation !== "notify") retestDisks(context, resource);
}

/** Repeats the tests of disks that an operation of this resource has outdated. */
function retestDisks(context: StepContext, changed: ResourceId): void {
  const { state, now } = context;
  const outdated = Object.keys(state.readiness.tests).filter(
    (id) => isDisk(state, id) && (id === changed || deviceProviders(state, id).includes(changed)),
  );
  if (outdated.length === 0) return;
  for (const id of outdated) updateTest(context, id, id === changed ? { mounted: undefined } : { isStandalone: false });
  retest(context, now.mono + AFTER_STOP_MS, (id) => outdated.includes(id));
}

function mayLackPrecondition(
  context: StepContext,
  resource: ResourceId,
  { spec, expectedRc, followsExit }: Call,
  { kind, rc, execMs }: OperationResult,
): boolean {
  const test = getTest(context, resource);
  // No later recovery would lift the ban (explained-failures.ts).
  const hasRecovered = spec.operation === "start" && (test?.recoveredAt ?? -Infinity) >= context.now.mono - execMs;
  if ((kind !== "exited" && !hasRecovered) || withoutDegraded(rc) === expectedRc || rc === OcfRc.notConfigured)
    return false;
  const isMonitor = spec.operation === "monitor" && spec.interval > 0 && expectedRc !== OcfRc.notRunning;
  if (!isMonitor && spec.operation !== "start" && spec.operation !== "migrate_from") return false;
  // A dead process is restarted without delay. An address, however, vanishes with its interface.
  if (isMonitor && (rc === OcfRc.notRunning || followsExit) && !isAddressAgent(spec.agent)) return false;
  if ((spec.params.CRM_meta_on_fail ?? "restart") !== "restart") return false;
  // A block ends by itself, so it must not take the place of a ban that prevents a promotion.
  if (guardsPromotion(newestRevision(context.state).configuration, resource)) return false;
  return test !== undefined && (test.method ?? "ready") === "ready" && isSelfContained(context.state, resource);
}

function provesRunning({ operation }: OperationSpec, { kind, rc }: OperationResult): boolean {
  const isRunning = withoutDegraded(rc) === OcfRc.ok || withoutDegraded(rc) === OcfRc.promoted;
  return kind === "exited" && isRunning && ["start", "migrate_from", "monitor"].includes(operation);
}

function forgetProblem(context: StepContext, resource: ResourceId): void {
  const test = getTest(context, resource);
  // DRBD runs even if its data is too old for a promotion.
  if (test && preventsStart(test.problem) && !isDrbd(context.state, resource))
    setProblem(context, resource, test, undefined);
}

export function handleTestResult(context: StepContext, correlationId: number, result: ReadinessResult): void {
  finishTrial(context, correlationId, result);
  if (result.shortage) noteShortage(context, result.shortage);
  setReadinessState(context, { resultDue: Infinity });
  const { state, now } = context;
  const entry = Object.entries(state.readiness.tests).find(([, { running }]) => running === correlationId);
  if (!entry) return;
  const [resource, test] = entry;
  const isHeld = (held: HeldFailure) => held.resource === resource;
  const method = result.shortage ? test.method : result.method;
  const explainsFailure = state.readiness.heldFailures.some(isHeld) && method === "ready";
  const hasJustFailed = explainsFailure || now.mono < (test.block?.until ?? -Infinity);
  const isAboutDisk = result.method === "ready" && !result.shortage && isDisk(state, resource);
  const verdict = (isAboutDisk ? interpretDiskResult : interpretResult)(state, resource, result, hasJustFailed);
  const learned = isAboutDisk ? learnFromResult(state, resource, test, result) : {};
  const block = explainsFailure && verdict?.state === "unready" ? nextBlock(test, now.mono) : test.block;
  const isBlocked = block !== undefined && now.mono < block.until;
  const isDisproved =
    activeResources(state).has(resource) && !isAboutDisk && !isBlocked && !preventsStart(test.problem);
  const earlier = verdict?.awaits ? test.problem : unlessAwaiting(test.problem);
  const since = earlier?.since ?? Math.max(0, Math.floor(now.wall / 1000));
  let problem: ReadinessProblem | undefined = verdict && { ...verdict, since };
  // A test that has not finished does not show that the unit has been repaired.
  const leavesProcesses = result.kind === "exited" ? result.leftover !== undefined : test.problem?.leavesProcesses;
  if (problem && leavesProcesses) problem = { ...problem, leavesProcesses };
  if (problem?.state === "unready" && isBlocked) problem = { ...problem, state: "blocked" };
  else if (problem?.state === "unready" && isDisproved) problem = undefined;
  const retryAt = result.kind === "timed-out" ? now.mono + PROBLEM_INTERVAL_MS : Infinity;
  const due = Math.min(
    test.due,
    retryAt,
    nextDue(context, resource, problem),
    isBlocked && problem ? block.until : Infinity,
  );
  const recoveredAt = hasEnded(test.problem, problem) ? now.mono : test.recoveredAt;
  updateTest(context, resource, { ...learned, running: undefined, method, due, block, recoveredAt });
  setProblem(context, resource, test, problem);
  // The DC must know of the block when it reacts to the failure.
  context.reportConditions();
  releaseFailures(context, isHeld, explainsFailure && preventsStart(problem));
}

/**
 * Returns the block after another failure, which doubles in length up to a limit. A monitor that fails again before the
 * resource has been stopped does not lengthen the block.
 */
function nextBlock({ block }: ReadinessTest, now: number): ReadinessTest["block"] {
  if (block && now < block.until) return block;
  const count = block?.count ?? 0;
  return { count: count + 1, until: now + Math.min(MAX_BLOCK_MS, FIRST_BLOCK_MS * 2 ** count) };
}

function setProblem(
  context: StepContext,
  resource: ResourceId,
  test: ReadinessTest,
  found: ReadinessProblem | undefined,
): void {
  updateTest(context, resource, { problem: found, ...(preventsStart(found) ? {} : { block: undefined }) });
  const [previous, problem] = [test.problem, found].map(unlessAwaiting);
  if (problem?.state === previous?.state) return;
  const subject = resource || "this node";
  const summary = preventsStart(problem) ? `${subject} cannot start here` : subject;
  context.trace(
    problem ? "warn" : "info",
    "operation.readiness",
    { resource, state: problem?.state ?? "ready" },
    problem ? `${summary}: ${problem.reason}` : `${subject} no longer has a readiness problem`,
  );
}

/** Reports the failures whose test takes too long. */
export function releaseOverdueFailures(context: StepContext): void {
  releaseFailures(context, ({ until }) => until <= context.now.mono, false);
}

/** Forgets the failures whose calls the executor has discarded, so that a failed test does not block the node. */
export function dropDiscardedFailures(context: StepContext): void {
  releaseFailures(context, ({ correlationId }) => !context.state.executor.execution.calls[correlationId], false);
}

function releaseFailures(context: StepContext, isSelected: (held: HeldFailure) => boolean, isUnready: boolean): void {
  const { heldFailures } = context.state.readiness;
  const selected = heldFailures.filter(isSelected);
  if (selected.length === 0) return;
  setReadinessState(context, { heldFailures: heldFailures.filter((held) => !isSelected(held)) });
  for (const { resource, correlationId, result, startedAt } of selected) {
    const test = getTest(context, resource);
    // The precondition may have returned since the operation began.
    const notReady = isUnready || startedAt <= (test?.recoveredAt ?? -Infinity);
    // The journal should name the cause even if the operation only said "not running".
    const exitReason = result.exitReason || (test?.problem?.reason ?? "");
    handleOperationFinished(context, correlationId, notReady ? { ...result, notReady, exitReason } : result);
  }
}
