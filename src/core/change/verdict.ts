/** The one judge of whether clients are served after a command. See docs/internals/changes.md. */

import { backendId, reportedBackends } from "../cib/health/backend-states.js";
import { userAdvice } from "../cib/health/check-users.js";
import { type ConfiguredCheck, findCheck } from "../cib/health/checks.js";
import { isFailedOperation } from "../cib/operations/operation-result.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { assessServices, type ServiceAssessment, seemsDown } from "../health/forecast/assessment.js";
import { describeFaults, subjectOf } from "../health/forecast/fault-texts.js";
import { checksOf, type Fault, isAbsence } from "../health/forecast/faults.js";
import { activeNodes } from "../health/forecast/forecast.js";
import { deepEqual } from "../model/deep-equal.js";
import { type NodeName, primitiveId, type ResourceId } from "../model/names.js";
import { describeExitCode } from "../model/ocf.js";
import { getOwn, memoize } from "../model/records.js";
import { shellQuote } from "../model/shell.js";
import type { ClusterState } from "../protocol/client-api.js";
import { currentView, observedView } from "../resources/scheduler/current.js";
import { runScheduler, type SchedulerRun } from "../resources/scheduler/pipeline.js";
import type { Service } from "../resources/scheduler/services.js";
import { judgeRollingRestart } from "./changed-parameters.js";
import { includesAny, type Watch, type WatchedService } from "./watch.js";

export type ServiceVerdict =
  | { readonly kind: "up" }
  /** The cluster is still working on a service. */
  | { readonly kind: "pending"; readonly reason: string }
  /** `failed`: one of its resources has failed since the change. `down`: no action in progress would repair it. */
  | { readonly kind: "failed" | "down"; readonly reason: string }
  /** It is down, but the loss of a node explains that. */
  | { readonly kind: "inconclusive"; readonly reason: string }
  /**
   * It runs, but fails clients for a reason that must not undo a change: its address probe fails, a new proxy has no
   * server, or it has moved to a node that lacks a backend.
   */
  | { readonly kind: "unserved"; readonly reason: string };

export type JudgedService = WatchedService & ServiceAssessment;

export interface Judgement {
  readonly service: JudgedService;
  readonly verdict: ServiceVerdict;
}

/**
 * Returns the worst verdict that may be the fault of the change. It ignores `unserved`, so watched-ports.ts must judge the
 * ports.
 */
export function worstVerdict(state: ClusterState, judgements: readonly Judgement[]): ServiceVerdict {
  if (state.dc === undefined) return { kind: "pending", reason: "the cluster has no DC" };
  return firstVerdict(judgements, ["failed", "down", "pending", "inconclusive"]);
}

/** Returns a verdict of the first of `kinds` that occurs, or else `up`. */
export function firstVerdict(
  judgements: readonly Judgement[],
  kinds: readonly ServiceVerdict["kind"][],
): ServiceVerdict {
  const [first] = kinds.flatMap((kind) => judgements.filter(({ verdict }) => verdict.kind === kind));
  return first?.verdict ?? { kind: "up" };
}

/** Returns the verdicts on the watched services. One that a later change has stopped or deleted no longer counts. */
export function judgeEachService(watch: Watch, state: ClusterState, now: number): Judgement[] {
  const run = runScheduler(inputWithSecrets(state, now));
  const failures = newFailures(watch.before, state);
  return assessServices(state, observedView(run), { maxSize: 0 }).flatMap((assessed) => {
    const watched = watch.services.find(({ id }) => id === assessed.id);
    if (!watched) return [];
    const service = { ...watched, ...assessed };
    return { service, verdict: judgeService(service, watch, state, run, failures) };
  });
}

function judgeService(
  service: JudgedService,
  { before, awaitsOperations }: Watch,
  state: ClusterState,
  run: SchedulerRun,
  failures: readonly Failure[],
): ServiceVerdict {
  // A new proxy may be set up before its servers.
  const isExcused = !service.previous && service.faults.every((fault) => "backend" in fault);
  // The status calls such a service unknown. But a start waits for the probe, so the change has kept it from running.
  const cannotStart = state.quorate && service.faults[0]?.kind === "unprobed";
  // A failure of the address probe leaves `nodes` as it is.
  const isDown = (service.state === "down" || cannotStart) && service.nodes.length === 0 && !isExcused;
  const failure = failures.find(({ resource, mayBeDueToLoss }) => includesAny(service, [resource]) && !mayBeDueToLoss);
  const advice = adviseOnUsers(service, state, run);
  if (isDown && failure) return { kind: "failed", reason: `${service.id} is down: ${failure.description}${advice}` };
  const restart = awaitsOperations ? judgeRollingRestart(service, before, run, failure?.description) : undefined;
  if (restart) return restart;
  const ids = [...service.parts, ...checksOf(run, service.parts)].map(({ id }) => id);
  const work =
    (awaitsOperations ? describeWork : describeAwaitedCheck)(run, ids) ?? describeSilentHolder(service, state);
  if (work) return { kind: "pending", reason: work };

  const reason = `${service.id} is down: ${service.cause}${advice}`;
  if (service.state === "unknown" && service.nodes.length === 0 && !isDown) return { kind: "pending", reason };
  if (!isDown) return judgeBackends(service, before, run) ?? judgeRunning(service, run);
  if (mayRecover(service, state, run)) return { kind: "pending", reason };
  const lost = lostNodes(before, state).find((node) => isExplainedByLoss(service, node, before, run.input.now));
  return lost ? { kind: "inconclusive", reason: `${lost} was lost, and ${reason}` } : { kind: "down", reason };
}

/** Returns `up` unless the service serves nobody, or has a fault that it did not have on any node before. */
function judgeRunning(service: JudgedService, run: SchedulerRun): ServiceVerdict {
  const { id, state, cause, faults, previous } = service;
  const reason = `${id} is ${state}: ${cause}`;
  if (seemsDown(service)) return { kind: "unserved", reason };
  const isOld = (fault: Fault) => previous?.faults.some((old) => isNoWorse(fault, old)) ?? true;
  if (state !== "degraded" || faults.every(isOld)) return { kind: "up" };
  return { kind: awaitsConfirmation(service, run) ? "pending" : "unserved", reason };
}

/** Returns whether `old` already costs the clients what `fault` does, on whichever node. */
export function isNoWorse(fault: Fault, old: Fault): boolean {
  const isSameSubject = fault.resource === old.resource && subjectOf(fault) === subjectOf(old);
  return isSameSubject && (fault.kind === old.kind || old.kind === "empty-backend");
}

/** Blames the change for a backend of a disturbed proxy that is worse than it was on the same node. */
function judgeBackends(
  service: JudgedService,
  { revision, status }: ClusterState,
  run: SchedulerRun,
): ServiceVerdict | undefined {
  const lost = service.faults.filter((fault) => {
    if (!("backend" in fault) || !service.disturbed.includes(fault.resource)) return false;
    const attributes = getOwn(status.nodes, fault.node)?.attributes ?? {};
    const old = reportedBackends(revision.configuration, attributes).find(({ id }) => id === backendId(fault));
    return old?.state === "up" || (old?.state === "backup-only" && fault.kind === "empty-backend");
  });
  if (lost.length === 0) return undefined;
  const reason = `${service.id} has lost a backend: ${describeFaults(lost)}`;
  return { kind: awaitsConfirmation(service, run) ? "pending" : "down", reason };
}

/** Returns a clause if the holder's links are down. Its status stays as it was until the cluster declares it lost. */
function describeSilentHolder({ nodes }: ServiceAssessment, { links }: ClusterState): string | undefined {
  const silent = nodes.find((node) => {
    const own = links.filter(({ peer }) => peer === node);
    return own.length > 0 && own.every(({ up }) => !up);
  });
  return silent && `${silent} does not answer`;
}

/** Returns whether the service waits for something that is no action on a resource. */
function mayRecover(service: ServiceAssessment, { status }: ClusterState, run: SchedulerRun): boolean {
  const awaitsNode =
    status.leases?.expired === false ||
    status.fencing.some(({ state }) => state === "pending") ||
    run.observation.nodes.some(({ presence }) => presence === "awaited");
  if (awaitsNode && service.faults.some(isAbsence)) return true;
  return service.faults.some(({ kind }) => kind === "unpromoted") || awaitsConfirmation(service, run);
}

/** Returns the members of `before` that are no members in `state`. */
export function lostNodes(before: ClusterState, state: ClusterState): NodeName[] {
  const isMember = ({ status }: ClusterState, node: NodeName) => getOwn(status.nodes, node)?.state === "member";
  return Object.keys(before.status.nodes).filter((node) => isMember(before, node) && !isMember(state, node));
}

/** Returns whether the loss of this node could have taken the service down without the change. */
function isExplainedByLoss(service: JudgedService, node: NodeName, before: ClusterState, now: number): boolean {
  const { previous, faults } = service;
  const isStopped = faults.some(isAbsence);
  if (!previous) return isStopped;
  const earlier = assessServices(before, currentView(inputWithSecrets(before, now)));
  const outcome = earlier.find(({ id }) => id === previous.id)?.losses.find((loss) => loss.node === node)?.outcome;
  // A service that runs again has met its conditions, such as fencing.
  return outcome === "fails" || outcome === "impaired" || (outcome !== "survives" && isStopped);
}

/** Returns a clause to append if a command without a user fails. The checks of a new unit or proxy have had no trial. */
function adviseOnUsers({ parts }: Service, { status }: ClusterState, run: SchedulerRun): string {
  const fails = ({ id }: ConfiguredCheck) =>
    Object.values(status.nodes).some(({ conditions }) => getOwn(conditions?.checks, id)?.state === "failing");
  const advice = checksOf(run, parts).filter(fails).map(userAdvice).find(Boolean);
  return advice ? `; ${advice}` : "";
}

/** Returns whether the service will move as soon as a standby is confirmed to be better. */
function awaitsConfirmation({ parts }: Service, { model, observation }: SchedulerRun): boolean {
  const online = observation.nodes.filter(({ presence }) => presence === "online");
  return parts
    .flatMap(({ id }) => model.instancesOf(id))
    .flatMap((instance) => online.flatMap(({ index }) => model.termsOf(instance, index, false)))
    .some(({ source }) => source.kind === "unsound" && source.problem === "unconfirmed");
}

/**
 * Describes an operation or a first check result that one of these primitives is waiting for. Ignores stops: one that waits
 * for a drain can take hours, and a restart also has a start.
 */
export function describeWork(run: SchedulerRun, ids: readonly ResourceId[]): string | undefined {
  const work = unfinishedOperations(run).find(
    ({ resource, operation, interval }) =>
      interval === 0 && operation !== "stop" && ids.includes(primitiveId(resource)),
  );
  return work
    ? `${work.operation} of ${work.resource} on ${work.node} has not finished`
    : describeAwaitedCheck(run, ids);
}

function describeAwaitedCheck(run: SchedulerRun, ids: readonly ResourceId[]): string | undefined {
  const awaited = ids.find((id) => findCheck(run.input.configuration, id) && lacksResult(run, id));
  return awaited && `the check ${awaited} has no result yet`;
}

/** Returns the operations that run on members, followed by those that are due. */
const unfinishedOperations = memoize(({ input, graph }: SchedulerRun) => {
  const running = Object.entries(input.status.nodes).flatMap(([node, { state, operations }]) =>
    Object.values(operations).flatMap((each) =>
      state === "member" && each.outcome === "pending" ? { ...each, node } : [],
    ),
  );
  return [...running, ...graph.actions.filter((action) => action.kind === "resource")];
});

/** Returns whether a check has started on some member, but has no result there. An unmanaged one may never get any. */
function lacksResult(run: SchedulerRun, check: ResourceId): boolean {
  const primitive = run.settings.resourcesById.get(check);
  if (primitive?.kind !== "primitive" || !primitive.managed) return false;
  return activeNodes(run, check).some((node) => {
    const status = getOwn(run.input.status.nodes, node);
    return status?.state === "member" && !getOwn(status.conditions?.checks, check);
  });
}

interface Failure {
  /** A primitive. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly description: string;
  /** Its node was lost, or it is a migration whose other node may have been. */
  readonly mayBeDueToLoss: boolean;
}

/** Returns the failures of operations, and of the resources' own checks, that `before` does not have. */
export function newFailures(before: ClusterState, after: ClusterState): Failure[] {
  const lost = lostNodes(before, after);
  return Object.entries(after.status.nodes).flatMap(([node, { conditions, operations }]) => {
    const earlier = getOwn(before.status.nodes, node);
    const checks = Object.entries(conditions?.checks ?? {}).flatMap(([resource, result]) => {
      const isNew = result.since !== getOwn(earlier?.conditions?.checks, resource)?.since;
      if (result.attribute || result.state !== "failing" || !isNew) return [];
      const cure = "correct the check, or give a slow service a longer start_period";
      const description = `${resource} runs on ${node}, but its check fails (${result.reason}): ${cure}`;
      return { resource, node, description, mayBeDueToLoss: lost.includes(node) };
    });
    const failed = Object.entries(operations).flatMap(([key, record]) => {
      if (!isFailedOperation(record) || deepEqual(record, getOwn(earlier?.operations, key))) return [];
      const resource = primitiveId(record.resource);
      const reason = record.exitReason || describeExitCode(record.rc);
      const log =
        record.agent.class === "systemd" ? `: read 'journalctl -u ${shellQuote(record.agent.type)}' there` : "";
      const mayBeDueToLoss = lost.includes(node) || (lost.length > 0 && record.operation.startsWith("migrate_"));
      return { resource, node, description: `${resource} has failed on ${node} (${reason})${log}`, mayBeDueToLoss };
    });
    return [...checks, ...failed];
  });
}
