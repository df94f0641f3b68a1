/**
 * Schedules the tests of whether this node could start each resource that it may have to take over.
 *
 * A test runs periodically, and sooner after a change of the configuration or the network, after a stop, and on
 * request. Tests run beside the resource's operations, so they never delay one.
 */

import { isAddressAgent, mayBeUnit, traitsOf } from "../../cib/agent-traits.js";
import type { Values } from "../../cib/configuration.js";
import { preventsStart, type ReadinessProblem, WHOLE_NODE } from "../../cib/health/readiness.js";
import { listPrivilegedPaths } from "../../cib/privileged-paths.js";
import { exclusivePrimitives } from "../../cib/separate-primitives.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { answersReliably } from "../availability/gateway.js";
import { newestRevision } from "../context/queries.js";
import { definitionOf, mayHaveStarted } from "../executor/definitions.js";
import { withOtherUnits } from "../executor/other-units.js";
import { shortageProblems } from "../executor/shortage.js";
import { hasHungExecutor } from "../peers/fault-reports.js";
import { diskTestOf, isDisk } from "./disks.js";
import type { ReadinessTest, StepContext } from "./state.js";
import { activeResources } from "./verdict.js";
import { setReadinessState } from "./writer.js";

/** The tests of disks do not count: a dead SAN would delay all others, and slow agents would delay them. */
const MAX_CONCURRENT_TESTS = 4;
/** The longest time between two tests of a resource that has a problem. A repaired file causes no event. */
export const PROBLEM_INTERVAL_MS: Millis = 10_000;
/** The shortest time between two tests of a blocked resource. */
const BLOCKED_INTERVAL_MS: Millis = 1000;
/** Limits the tests of blocked resources to ten per second, so that all of them get a turn. */
const BLOCKED_SPACING_MS: Millis = 100;
/** Limits the additional tests of stopped units to two per second. */
const UNIT_SPACING_MS: Millis = 500;
/** Network events come in bursts. */
const NETWORK_SETTLE_MS: Millis = 50;

type Tests = Readonly<Record<ResourceId, ReadinessTest>>;

/** Replaces all tests, and updates what is derived from them. */
export function setTests(context: StepContext, tests: Tests): void {
  setSchedule(context, tests);
  const { impairment, plan, shortage } = context.state.readiness;
  const tested = Object.fromEntries(
    Object.entries(tests).flatMap(([id, { problem: found }]) => {
      const agent = getOwn(plan?.targets, id)?.spec.agent;
      const problem = impairment && agent && isAddressAgent(agent) && !preventsStart(found) ? impairment : found;
      return problem ? [[id, problem]] : [];
    }),
  );
  const problems = { ...tested, ...shortage };
  if (!deepEqual(problems, context.state.readiness.problems)) setReadinessState(context, { problems });
}

/** Stores the tests, and when the next one is due. Use `setTests` instead if a problem has changed. */
function setSchedule(context: StepContext, tests: Tests): void {
  let due = Infinity;
  const isBusy = hasNoRoom(context, tests);
  for (const [id, test] of Object.entries(tests))
    if (test.running === undefined && test.due < due && (!isBusy || isDisk(context.state, id))) due = test.due;
  setReadinessState(context, { tests, due });
}

function hasNoRoom({ state }: StepContext, tests: Tests): boolean {
  let count = 0;
  for (const id in tests) if (tests[id]?.running !== undefined && !isDisk(state, id)) count++;
  return count >= MAX_CONCURRENT_TESTS;
}

/** Publishes a shortage. Its beginning and its end both outdate the results of the tests. */
export function trackShortage(context: StepContext): void {
  const { shortage: before, tests } = context.state.readiness;
  const shortage = shortageProblems(context.state);
  if (deepEqual(shortage, before)) return;
  setReadinessState(context, { shortage });
  setTests(context, tests);
  if (!before || !shortage) retest(context, context.now.mono, () => true);
}

export function trackImpairment(context: StepContext): void {
  const { state, now } = context;
  const reason = findImpairment(context);
  if (reason === state.readiness.impairment?.reason) return;
  const since = Math.floor(now.wall / 1000);
  setReadinessState(context, { impairment: reason ? { state: "unready", since, reason } : undefined });
  setTests(context, state.readiness.tests);
}

/**
 * Returns why this node would serve clients badly. Either end may cause the loss on a single path, so that counts only
 * if the node also loses pings to its gateway.
 */
function findImpairment({ state, self, now }: StepContext): string | undefined {
  if (state.readiness.resultDue <= now.mono || hasHungExecutor(state, self)) return "its executor does not respond";
  const losesPings = () =>
    Object.values(state.availability.twoNode?.addresses ?? {}).some(
      ({ gateway }) => gateway.streak !== 0 && !answersReliably(gateway),
    );
  const isLossy = state.membership.packetLoss.some(
    ({ node, peers }) => (node === self && peers.length > 1) || losesPings(),
  );
  return isLossy ? "it has packet loss" : undefined;
}

export function getTest({ state }: StepContext, resource: ResourceId): ReadinessTest | undefined {
  return getOwn(state.readiness.tests, resource);
}

export function updateTest(context: StepContext, resource: ResourceId, changes: Partial<ReadinessTest>): void {
  const test = getTest(context, resource);
  if (!test) return;
  const changed = { ...test, ...changes };
  if (deepEqual(changed, test)) return;
  const tests = { ...context.state.readiness.tests, [resource]: changed };
  if (changed.problem === test.problem) setSchedule(context, tests);
  else setTests(context, tests);
}

/** Brings the selected tests forward to `due`. One that is running is repeated, because its result may be stale. */
export function retest(
  context: StepContext,
  due: number,
  isSelected: (resource: ResourceId, test: ReadinessTest, index: number) => boolean,
): void {
  const { tests } = context.state.readiness;
  const hastened: Record<ResourceId, ReadinessTest> = {};
  Object.keys(tests).forEach((id, index) => {
    const test = tests[id] as ReadinessTest;
    if (due < test.due && isSelected(id, test, index)) hastened[id] = { ...test, due };
  });
  if (Object.keys(hastened).length > 0) setSchedule(context, { ...tests, ...hastened });
}

/**
 * Schedules new tests of the resources that have a problem and, if the networks have changed, of all addresses. A move
 * leaves the networks as they are, and must not make each node test all other addresses.
 */
export function handleNetworkChange(context: StepContext, hasSameNetworks = false): void {
  retest(context, context.now.mono + NETWORK_SETTLE_MS, (resource, { problem }) => {
    const target = context.state.readiness.plan?.targets[resource];
    return target !== undefined && (problem !== undefined || (!hasSameNetworks && isAddressAgent(target.spec.agent)));
  });
}

export function runDueTests(context: StepContext): void {
  const { state, now } = context;
  if (state.readiness.due > now.mono) return;
  const active = activeResources(state);
  for (const [resource, test] of Object.entries(state.readiness.tests)) {
    if (state.readiness.due > now.mono) return;
    if (test.running !== undefined || test.due > now.mono) continue;
    if (!isDisk(state, resource) && hasNoRoom(context, state.readiness.tests)) continue;
    // An agent could mistake its own server for an obstacle. The first test runs anyway, to learn the method.
    const agent = state.readiness.plan?.targets[resource]?.spec.agent;
    const isRunningWell = agent?.class === "ocf" && active.has(resource) && test.method && !test.problem;
    if (!isRunningWell || isDisk(state, resource)) startTest(context, resource);
    else if (traitsOf(agent).checksCertificates) startTest(context, resource, { CRM_meta_only_certificates: "true" });
    else updateTest(context, resource, { due: nextDue(context, resource, undefined) });
  }
}

export function startTest(context: StepContext, resource: ResourceId, extraParams: Values = {}): void {
  const correlationId = context.allocateCorrelationId();
  const spec = resource === WHOLE_NODE ? undefined : context.state.readiness.plan?.targets[resource]?.spec;
  const isStandby = spec && isUnit(context, resource) && isKnownStopped(context, resource);
  const isExclusive = spec && isUnit(context, resource) && mustRunOnOneNode(context, resource);
  const params = {
    ...spec?.params,
    ...extraParams,
    ...(isStandby && { CRM_meta_standby: "true" }),
    ...(isExclusive && { CRM_meta_exclusive: "true" }),
  };
  const operation = spec && { ...spec, params };
  updateTest(context, resource, { running: correlationId, due: Infinity });
  const disk = diskTestOf(context.state, resource);
  const subject = operation
    ? { operation: withOtherUnits(context.state, operation), ...(disk && { disk }) }
    : { paths: listPrivilegedPaths(newestRevision(context.state).configuration) };
  context.emit({ kind: "check-readiness", correlationId, ...subject });
}

function isUnit({ state }: StepContext, resource: ResourceId): boolean {
  const target = getOwn(state.readiness.plan?.targets, resource);
  return target !== undefined && mayBeUnit(target.spec.agent);
}

function mustRunOnOneNode({ state }: StepContext, resource: ResourceId): boolean {
  return [...exclusivePrimitives(newestRevision(state).configuration)].some(({ id }) => id === resource);
}

/**
 * Returns whether the resource has been probed here, and the cluster has neither found nor started it. A node on which
 * it has failed is still its holder, and the administrator may have started it there again.
 */
function isKnownStopped({ state, self }: StepContext, id: ResourceId): boolean {
  if (mayHaveStarted(definitionOf(state, id))) return false;
  const records = Object.values(state.status.nodes[self]?.operations ?? {}).filter(
    ({ resource }) => primitiveId(resource) === id,
  );
  return records.length > 0 && records.every(({ outcome }) => outcome !== "pending") && !activeResources(state).has(id);
}

export function nextDue(context: StepContext, resource: ResourceId, problem: ReadinessProblem | undefined): number {
  const { plan, tests } = context.state.readiness;
  // Anyone can start a unit on a standby, and no monitor would notice.
  const isWatched = isUnit(context, resource) && (problem || !activeResources(context.state).has(resource));
  const unitMs = isWatched ? Math.max(PROBLEM_INTERVAL_MS, Object.keys(tests).length * UNIT_SPACING_MS) : Infinity;
  const usualMs = diskTestOf(context.state, resource) ? plan?.diskIntervalMs : plan?.intervalMs;
  const intervalMs = Math.min(usualMs ?? Infinity, unitMs);
  if (!problem || problem.state === "warning") return context.now.mono + intervalMs;
  const backoffMs = problem.state === "blocked" ? blockedBackoff(context, problem) : Infinity;
  return context.now.mono + Math.min(intervalMs, PROBLEM_INTERVAL_MS, backoffMs);
}

/**
 * Returns the delay before a blocked resource is tested again. A service may be down until a block ends, so the wait
 * for the next test adds at most a tenth to a long outage.
 */
function blockedBackoff({ state, now }: StepContext, { since }: ReadinessProblem): Millis {
  const blocked = Object.values(state.readiness.tests).filter(({ problem }) => problem?.state === "blocked");
  const ageMs = now.wall - since * 1000;
  return Math.max(BLOCKED_INTERVAL_MS, blocked.length * BLOCKED_SPACING_MS, Math.floor(ageMs / 10));
}
