/**
 * This node's access to etcd, shared by the quorum device and the tickets. It registers the cluster's name
 * (core/cluster/etcd/registration.ts), and checks the result of every transaction for a rollback.
 */
import type { EtcdOptions } from "../../cib/membership/membership-config.js";
import type { EtcdHeader, EtcdRequest, EtcdResult } from "../../cluster/etcd/messages.js";
import {
  deregistrationRequest,
  detectRollback,
  hastenCheck,
  INITIAL_REGISTRATION,
  isRegistered,
  otherOwner,
  REGISTRATION_TIMEOUT_MS,
  recordRegistration,
  registrationRequest,
} from "../../cluster/etcd/registration.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { invariant } from "../../model/invariant.js";
import { newestRevision } from "../context/queries.js";
import { INITIAL_ETCD_STATE, type NodeState, type StepContext } from "./state.js";
import { setEtcdState } from "./writer.js";

/** The cluster recovers from a rollback by itself, but the administrator must get a chance to see it. */
const ROLLBACK_DISPLAY_MS: Millis = 3_600_000;
/** The problem must fit into a heartbeat. */
const MAX_PROBLEM_LENGTH = 320;

const AWAITING_REGISTRATION = "waiting for the first response from etcd";

/** Returns whether the registration of the cluster's name has neither succeeded nor failed yet. */
export function isAwaitingRegistration({ etcd: { options, registration } }: NodeState): boolean {
  if (!options || isRegistered(registration, options)) return false;
  return otherOwner(registration, options) === undefined && registration.failure === undefined;
}

/**
 * Returns why this node must not ask etcd for votes or tickets, or undefined if it may. An outage that begins after the
 * registration is no obstacle: the requests just fail.
 */
export function findEtcdObstacle({ etcd: { options, registration }, settings }: NodeState): string | undefined {
  if (!options) return "etcd is not configured; run: crm cluster etcd set";
  if (isRegistered(registration, options)) return undefined;
  if (otherOwner(registration, options) === undefined) return registration.failure?.reason ?? AWAITING_REGISTRATION;
  return (
    `another cluster has registered the name ${settings.cluster} in etcd, so this one gets no votes or tickets; ` +
    "give each cluster its own name or, if the other one no longer exists, run: crm cluster etcd take-over"
  );
}

/** Returns the correlation id of the `etcd-finished` input. Throws if etcd is not configured. */
export function sendEtcdRequest(context: StepContext, request: EtcdRequest, timeoutMs: Millis): number {
  const { options, sent, newest } = context.state.etcd;
  invariant(options, "etcd must be configured", { node: context.self });
  const correlationId = context.allocateCorrelationId();
  if (request.kind === "txn") setEtcdState(context, { sent: { ...sent, [correlationId]: newest } });
  context.emit({ kind: "etcd-request", correlationId, etcd: options, request, timeoutMs });
  return correlationId;
}

/**
 * Updates the state of the connection and of the registration from a result. It must see every result before the
 * subsystem that sent the request does.
 */
export function observeEtcdResult(context: StepContext, correlationId: number, result: EtcdResult): void {
  if (!Object.hasOwn(context.state.etcd.sent, correlationId)) return;
  const { [correlationId]: known, ...sent } = context.state.etcd.sent;
  setEtcdState(context, { sent });
  if (result.kind === "ok") observeHeader(context, known, result.header);
  const { options, registration, registering } = context.state.etcd;
  if (!options) return;
  if (correlationId !== registering) {
    if (result.kind === "failed") setEtcdState(context, { registration: hastenCheck(registration, context.now.mono) });
    return;
  }
  const after = recordRegistration(registration, result, options, context.now.mono);
  setEtcdState(context, { registration: after, registering: undefined });
  if (isRegistered(registration, options) && after.owner === "absent")
    recordRollback(
      context,
      "the cluster's records have disappeared: etcd was restored from an old snapshot, or they were deleted",
    );
}

function observeHeader(context: StepContext, known: EtcdHeader | undefined, header: EtcdHeader): void {
  const { newest } = context.state.etcd;
  const reason = detectRollback(known, header);
  if (reason !== undefined || !newest || header.revision > newest.revision) setEtcdState(context, { newest: header });
  if (reason !== undefined) recordRollback(context, reason);
}

function recordRollback(context: StepContext, reason: string): void {
  const { registration } = context.state.etcd;
  context.trace("error", "etcd.rolled-back", {}, reason);
  setEtcdState(context, {
    // The other transactions in flight would report the same rollback again.
    sent: {},
    rollback: { reason, until: context.now.mono + ROLLBACK_DISPLAY_MS },
    registration: { ...registration, dueAt: context.now.mono },
    registering: undefined,
  });
}

function updateProblem(context: StepContext): void {
  const { options, registration, rollback, problem: before } = context.state.etcd;
  const isDuplicate = options && otherOwner(registration, options) !== undefined;
  const current = registration.failure?.reason ?? (isDuplicate ? findEtcdObstacle(context.state) : undefined);
  const problem = (current ?? rollback?.reason)?.slice(0, MAX_PROBLEM_LENGTH);
  if (problem === before) return;
  setEtcdState(context, { problem });
  const cause = registration.failure?.cause ?? "duplicate-name";
  if (current !== undefined) context.trace("warn", "etcd.problem", { cause }, `etcd: ${current}`);
  else if (problem === undefined) context.trace("info", "etcd.recovered", {}, "the problem with etcd has ended");
}

/** Follows the configuration, and sends the registration request when it is due. */
export function maintainEtcd(context: StepContext): void {
  const { state, now } = context;
  // A joint configuration may still need the votes of an etcd that is being removed.
  const options = state.membershipConfig.etcd ?? newestRevision(state).previousMembership?.etcd;
  if (!deepEqual(options, state.etcd.options)) applyOptions(context, options);
  if (!options) return;
  const { registration, registering, rollback } = state.etcd;
  if (rollback && now.mono >= rollback.until) setEtcdState(context, { rollback: undefined });
  updateProblem(context);
  if (registering !== undefined || now.mono < registration.dueAt) return;
  const request = registrationRequest(registration, state.settings.cluster, options);
  setEtcdState(context, { registering: sendEtcdRequest(context, request, REGISTRATION_TIMEOUT_MS) });
}

function applyOptions(context: StepContext, options: EtcdOptions | undefined): void {
  const { options: before, registration } = context.state.etcd;
  if (options && before?.prefix === options.prefix && before.clusterId === options.clusterId) {
    const { dueAt } = INITIAL_REGISTRATION;
    setEtcdState(context, { options, registration: { ...registration, dueAt }, registering: undefined });
    return;
  }
  const request = before && deregistrationRequest(registration, before);
  if (request) sendEtcdRequest(context, request, REGISTRATION_TIMEOUT_MS);
  setEtcdState(context, { ...INITIAL_ETCD_STATE, options });
}

/** Returns the monotonic time at which `maintainEtcd` has work to do, or Infinity without etcd or while registering. */
export function etcdDeadline({ etcd: { options, registration, registering } }: NodeState): number {
  return options && registering === undefined ? registration.dueAt : Number.POSITIVE_INFINITY;
}
