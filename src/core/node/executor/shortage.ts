/**
 * Tracks whether this node lacks descriptors, memory or processes, and undoes the effects when that has ended.
 * See docs/internals/shortages.md.
 *
 * An operation that has waited in vain (waiting-runs.ts) is reported as failed, so that the DC can look for another node.
 * That failure says nothing about the resource. The node therefore asks for a new probe once it can run one.
 *
 * Never: that request erases a failed stop, or another failure whose `on-fail` calls for an administrator.
 * Scenarios: test/scenario/shortage
 */

import { type ReadinessProblem, type ReadinessProblems, WHOLE_NODE } from "../../cib/health/readiness.js";
import { configuredOptions } from "../../cib/operations/configured-operations.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import type { OperationRecord } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";
import { describeNotRun, describeShortage, type Shortage } from "../../model/shortage.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import type { NodeShortage, NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

/** The time between two attempts of an operation, of the host's test, and of a request for a probe. */
export const RETRY_MS: Millis = 1000;
/** The host's test can pass while one resource is still at the limit of its own scope. Its next attempt shows that. */
const QUIET_MS: Millis = 2500;

/** Records that the host has just met a shortage. */
export function noteShortage(context: StepContext, kind: Shortage): void {
  const { mono, wall } = context.now;
  const known = context.state.executor.shortage;
  if (!known) context.trace("warn", "operation.shortage", { lacks: kind }, describeProblem(kind));
  const first = { kind, since: Math.max(0, Math.floor(wall / 1000)), testAt: mono + RETRY_MS, neverStarted: [] };
  setExecutorState(context, { shortage: { ...(known ?? first), seenAt: mono } });
}

export function updateShortage(context: StepContext, changes: Partial<NodeShortage>): void {
  const { shortage } = context.state.executor;
  if (shortage) setExecutorState(context, { shortage: { ...shortage, ...changes } });
}

export function handleShortageTest(context: StepContext, found: Shortage | undefined): void {
  const { shortage } = context.state.executor;
  if (found) noteShortage(context, found);
  if (!shortage) return;
  if (found || context.now.mono < shortage.seenAt + QUIET_MS) {
    updateShortage(context, { testAt: context.now.mono + RETRY_MS });
    return;
  }
  setExecutorState(context, { shortage: undefined });
  const text = `quorated no longer lacks ${describeShortage(shortage.kind)}`;
  context.trace("info", "operation.shortage-ended", {}, text);
}

/** Records that an operation of the resource is reported as failed although it has not run. */
export function noteGivenUp(context: StepContext, resource: ResourceId): void {
  const { resources, probeAt } = context.state.executor.givenUp;
  if (!resources.includes(resource))
    setExecutorState(context, { givenUp: { resources: [...resources, resource], probeAt } });
}

/** Tests whether the shortage lasts, or asks for the probes that follow it. Called after every step. */
export function followShortage(context: StepContext): void {
  const { shortage } = context.state.executor;
  if (!shortage) requestProbes(context);
  else if (shortage.testAt <= context.now.mono) {
    updateShortage(context, { testAt: Infinity });
    context.emit({ kind: "test-shortage" });
  }
}

/** Returns the monotonic time at which `followShortage` has work to do, or Infinity. */
export function shortageDeadline(state: NodeState): number {
  const { shortage, givenUp } = state.executor;
  if (shortage) return shortage.testAt;
  return givenUp.resources.length > 0 && currentQuorum(state) ? givenUp.probeAt : Infinity;
}

/** Repeats the request until the DC has cleared the records, so that a change of DC loses nothing. */
function requestProbes(context: StepContext): void {
  const { state, now } = context;
  const { givenUp, lostAddresses } = state.executor;
  const view = givenUp.resources.length > 0 && givenUp.probeAt <= now.mono ? currentQuorum(state)?.view : undefined;
  if (!view) return;
  const resources = givenUp.resources.filter((resource) => needsProbe(context, resource));
  setExecutorState(context, { givenUp: { resources, probeAt: now.mono + RETRY_MS } });
  for (const resource of resources) {
    const isTakenDown = getOwn(lostAddresses, resource)?.isTakenDown ?? false;
    context.send([view.node], { kind: "request-probe", view, resource, isTakenDown });
  }
}

function needsProbe({ state, self }: StepContext, resource: ResourceId): boolean {
  const failures = Object.values(state.status.nodes[self]?.operations ?? {}).filter(
    (record) => record.resource === resource && isFailedOperation(record),
  );
  return failures.some(wasNotRun) && failures.every((record) => wasNotRun(record) || isRecoverable(state, record));
}

/** Returns whether the record is that of an operation which a shortage has prevented. */
function wasNotRun({ outcome, rc, notReady }: OperationRecord): boolean {
  return outcome === "not-run" && rc === OcfRc.error && notReady === true;
}

/** Returns whether the failure is one from which the cluster recovers by itself. Its fail count outlasts the record. */
function isRecoverable(state: NodeState, { resource, operation, rc }: OperationRecord): boolean {
  if (operation === "stop" || (rc !== OcfRc.error && rc !== OcfRc.notRunning)) return false;
  const options = configuredOptions(newestRevision(state).configuration, primitiveId(resource), operation);
  return ["restart", "demote", "ignore"].includes(options["on-fail"] ?? "restart");
}

/** Returns the problems that the status shows during a shortage. They keep the DC from repeating what was given up. */
export function shortageProblems({ executor: { shortage, givenUp } }: NodeState): ReadinessProblems | undefined {
  if (!shortage) return undefined;
  const { kind, since } = shortage;
  const blocked: ReadinessProblem = { state: "blocked", since, reason: describeNotRun(kind) };
  return {
    ...Object.fromEntries(givenUp.resources.map((resource) => [primitiveId(resource), blocked])),
    [WHOLE_NODE]: { state: "warning", since, reason: describeProblem(kind) },
  };
}

function describeProblem(kind: Shortage): string {
  return `quorated lacks ${describeShortage(kind)}, so operations may have to wait; check its limits, and what else runs on the machine`;
}
