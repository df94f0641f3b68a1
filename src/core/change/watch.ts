/** Judges a committed change by the services that were up before it. See docs/internals/changes.md. */

import { parseCheck } from "../cib/health/check-settings.js";
import { userAdvice } from "../cib/health/check-users.js";
import { type ConfiguredCheck, findCheck } from "../cib/health/checks.js";
import { isFailedOperation } from "../cib/operations/operation-result.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { deepEqual } from "../model/deep-equal.js";
import type { Millis } from "../model/duration.js";
import { type NodeName, primitiveId, type ResourceId } from "../model/names.js";
import { describeExitCode } from "../model/ocf.js";
import { getOwn } from "../model/records.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type ClusterView, currentView, observedView } from "../scheduler/current.js";
import { runScheduler, type SchedulerRun } from "../scheduler/pipeline.js";
import { findServices, type Service } from "../scheduler/services.js";
import { assessServices, type ServiceAssessment } from "../services/assessment.js";
import { checksOf } from "../services/faults.js";
import { locations } from "../services/forecast.js";
import type { Consequence } from "./consequence.js";
import { servicesThatWereUp } from "./service-identity.js";
import { managedAddresses, redefinedChecks, redefinedPrimitives } from "./trials.js";

/** A proxy tests its servers within about 2 s, and its next monitor reports them. A misconfigured unit exits as soon. */
const SERVER_HOLD_MS: Millis = 5000;
/** For the result of a check to reach the status. */
const REPORT_MS: Millis = 500;
const MAX_HOLD_MS: Millis = 60_000;

export interface Watch {
  /** The cluster before the change. */
  readonly before: ClusterState;
  /** The services that must be up afterwards. */
  readonly services: readonly Service[];
  /** How long they must stay up, because a mistake would not show sooner. */
  readonly holdMs: Millis;
}

export type Verdict =
  | { readonly kind: "up" }
  /** The cluster is still working on a service. */
  | { readonly kind: "pending"; readonly reason: string }
  /** `failed`: one of its resources has failed since the change. `down`: no action in progress would bring it back. */
  | { readonly kind: "failed" | "down"; readonly reason: string };

/** Watches the services that were up, and those in which one of `required` is to start, unless `impact` predicts their end. */
export function planWatch(
  before: ClusterState,
  after: ClusterState,
  impact: readonly Consequence[],
  required: readonly ResourceId[],
  now: number,
): Watch {
  const current = currentView(inputWithSecrets(before, now));
  const next = currentView(inputWithSecrets(after, now));
  const subjectsOf = (...kinds: readonly Consequence["kind"][]) =>
    impact.flatMap((each) => ("resource" in each && kinds.includes(each.kind) ? each.resource : []));
  const ending = subjectsOf("stop", "demote", "unsound");
  const starting = subjectsOf("start").filter((id) => required.includes(id));
  const continued = servicesThatWereUp(before, current, next).filter((service) => !includesAny(service, ending));
  const added = findServices(next).filter((service) => includesAny(service, starting));

  const servers = [...redefinedPrimitives(current.settings, next.settings), ...subjectsOf("restart", "move")].filter(
    (id) => managedAddresses(next.settings, id).length === 0,
  );
  const checks = redefinedChecks(current.input.configuration, next.input.configuration);
  const holds = continued.flatMap((service) => {
    const hasNewServer = includesAny(service, servers);
    const uncertain = checksOf(next, service.parts).filter((check) => hasNewServer || checks.includes(check));
    return [hasNewServer ? SERVER_HOLD_MS : 0, ...uncertain.map(timeToFail)];
  });
  return { before, services: [...continued, ...added], holdMs: Math.min(MAX_HOLD_MS, Math.max(0, ...holds)) };
}

function includesAny({ id, parts }: Service, ids: readonly ResourceId[]): boolean {
  return ids.includes(id) || parts.some((part) => ids.includes(part.id));
}

/** A redefined check keeps its old result until it has failed `fall` times. */
function timeToFail({ owner, id, params, monitorMs }: ConfiguredCheck): Millis {
  const parsed = parseCheck(owner, id, params, monitorMs);
  return parsed.ok ? parsed.settings.fall * parsed.settings.intervalMs + REPORT_MS : 0;
}

/** The worst verdict on any watched service. One that a later change has stopped or deleted no longer counts. */
export function judgeServices(watch: Watch, state: ClusterState, now: number): Verdict {
  if (state.dc === undefined) return { kind: "pending", reason: "the cluster has no DC" };
  const run = runScheduler(inputWithSecrets(state, now));
  const verdicts = assessServices(state, observedView(run), { maxSize: 0 })
    .filter(({ id }) => watch.services.some((each) => each.id === id))
    .map((service) => judgeService(service, watch.before, state, run));
  const find = (kind: Verdict["kind"]) => verdicts.find((each) => each.kind === kind);
  return find("failed") ?? find("down") ?? find("pending") ?? { kind: "up" };
}

function judgeService(
  service: ServiceAssessment,
  before: ClusterState,
  state: ClusterState,
  run: SchedulerRun,
): Verdict {
  // A failure of the address probe may be older than the change, and must not undo its correction.
  const isDown = service.state === "down" && service.nodes.length === 0;
  const failure = newFailures(before, state).find(({ resource }) => includesAny(service, [resource]));
  const advice = adviseOnUsers(service, state, run);
  if (isDown && failure) return { kind: "failed", reason: `${service.id} is down: ${failure.description}${advice}` };
  const work = describeWork(
    run,
    [...service.parts, ...checksOf(observedView(run), service.parts)].map(({ id }) => id),
  );
  if (work) return { kind: "pending", reason: work };
  if (!isDown && service.state !== "unknown") return { kind: "up" };
  const reason = `${service.id} is down: ${service.cause}${advice}`;
  // The scheduler shows no action while it waits for the lease of a lost node, or for a promotion score.
  const hasLostNode = Object.entries(state.status.nodes).some(
    ([name, node]) => node.state === "lost" && getOwn(before.status.nodes, name)?.state === "member",
  );
  const mayRecover = !isDown || hasLostNode || service.faults.some(({ kind }) => kind === "unpromoted");
  return { kind: mayRecover || awaitsConfirmation(service, run) ? "pending" : "down", reason };
}

/** Returns a clause to append if a command without a user fails. The checks of a new unit or proxy have had no trial. */
function adviseOnUsers({ parts }: Service, { status }: ClusterState, run: SchedulerRun): string {
  const fails = ({ id }: ConfiguredCheck) =>
    Object.values(status.nodes).some(({ conditions }) => getOwn(conditions?.checks, id)?.state === "failing");
  const advice = checksOf(observedView(run), parts).filter(fails).map(userAdvice).find(Boolean);
  return advice ? `; ${advice}` : "";
}

/** Whether the service will move as soon as a standby is confirmed to be better. */
function awaitsConfirmation({ parts }: Service, { model, settings }: SchedulerRun): boolean {
  return parts
    .flatMap(({ id }) => model.instancesOf(id))
    .flatMap((instance) => settings.nodes.flatMap(({ index }) => model.termsOf(instance, index, false)))
    .some(({ source }) => source.kind === "unsound" && source.problem === "unconfirmed");
}

/**
 * Describes an operation or a first check result that one of these primitives is waiting for. Ignores stops: one that waits
 * for a drain can take hours, and a restart also has a start.
 */
export function describeWork(run: SchedulerRun, ids: readonly ResourceId[]): string | undefined {
  const view = observedView(run);
  const { status, configuration } = view.input;
  const running = Object.entries(status.nodes).flatMap(([node, { state, operations }]) =>
    Object.values(operations).flatMap((each) =>
      state === "member" && each.outcome === "pending" ? { ...each, node } : [],
    ),
  );
  const due = run.graph.actions.filter((action) => action.kind === "resource");
  const work = [...running, ...due].find(
    ({ resource, operation, interval }) =>
      interval === 0 && operation !== "stop" && ids.includes(primitiveId(resource)),
  );
  if (work) return `${work.operation} of ${work.resource} on ${work.node} has not finished`;
  const awaited = ids.find((id) => findCheck(configuration, id) && lacksResult(view, id));
  return awaited && `the check ${awaited} has no result yet`;
}

/** Whether a check has started on some member, but has no result there. An unmanaged one may never get any. */
function lacksResult(view: ClusterView, check: ResourceId): boolean {
  const primitive = view.settings.resourcesById.get(check);
  if (primitive?.kind !== "primitive" || !primitive.managed) return false;
  return (locations(view).get(check)?.active ?? []).some((node) => {
    const status = getOwn(view.input.status.nodes, node);
    return status?.state === "member" && !getOwn(status.conditions?.checks, check);
  });
}

interface Failure {
  /** A primitive. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly description: string;
}

/** The failures of operations, and of the resources' own checks, that `before` does not have. */
export function newFailures(before: ClusterState, { status }: ClusterState): Failure[] {
  return Object.entries(status.nodes).flatMap(([node, { conditions, operations }]) => {
    const earlier = getOwn(before.status.nodes, node);
    const checks = Object.entries(conditions?.checks ?? {}).flatMap(
      ([resource, { state, since, reason, attribute }]) => {
        if (attribute || state !== "failing" || since === getOwn(earlier?.conditions?.checks, resource)?.since)
          return [];
        const cure = "correct the check, or give a slow service a longer start_period";
        return { resource, node, description: `${resource} runs on ${node}, but its check fails (${reason}): ${cure}` };
      },
    );
    const failed = Object.entries(operations).flatMap(([key, record]) => {
      if (!isFailedOperation(record) || deepEqual(record, getOwn(earlier?.operations, key))) return [];
      const resource = primitiveId(record.resource);
      const reason = record.exitReason || describeExitCode(record.rc);
      const log = record.agent.class === "systemd" ? `: read 'journalctl -u ${record.agent.type}' there` : "";
      return { resource, node, description: `${resource} has failed on ${node} (${reason})${log}` };
    });
    return [...checks, ...failed];
  });
}
