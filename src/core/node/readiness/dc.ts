/** The DC's side of the readiness protocol: replicates the members' reports, and asks for fresh ones. */

import { NO_CONDITIONS, type NodeConditions } from "../../cib/health/conditions.js";
import {
  preventsStart,
  type ReadinessProblems,
  resourcesWithProblems,
  WHOLE_NODE,
} from "../../cib/health/readiness.js";
import { isProbe } from "../../cib/operations/operation-result.js";
import { guardsPromotion } from "../../cib/promotion-guard.js";
import type { NodeStatus } from "../../cib/status.js";
import { clearingChanges, conditionsChange } from "../../cib/status-changes.js";
import { estimateBytes, LIMITS } from "../../cib/validation/limits.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, primitiveId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";
import { cause } from "../../model/trace.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { hasHungExecutor } from "../peers/fault-reports.js";
import { changeStatus } from "../replication/broadcast.js";
import { explainedFailures } from "./explained-failures.js";
import type { StepContext } from "./state.js";
import { setReadinessDcState } from "./writer.js";

/** After this time a request is answered with the results that have arrived. */
const REQUEST_TIMEOUT_MS: Millis = 5000;

/** Notes that a member has finished this round of tests and all earlier ones. */
export function finishRound(context: StepContext, node: NodeName, round: number): void {
  const requests = context.dc.readiness.requests.map((request) =>
    request.round <= round ? { ...request, waitingFor: request.waitingFor.filter((each) => each !== node) } : request,
  );
  setReadinessDcState(context, { requests });
  answerReadinessRequests(context);
}

export function storeReadiness(
  context: StepContext,
  node: NodeName,
  status: NodeStatus,
  reported: Pick<NodeConditions, "readiness" | "addresses">,
): void {
  const stored = status.conditions ?? NO_CONDITIONS;
  const readiness = boundProblems(stored.readiness, reported.readiness);
  const { addresses } = reported;
  const changed = new Set([...changedKeys(stored.readiness, readiness), ...changedKeys(stored.addresses, addresses)]);
  if (changed.size === 0) return;
  const { configuration } = context.dc.replication.revision;
  const unguarded = Object.entries(stored.readiness).filter(([id]) => !guardsPromotion(configuration, id));
  const probes = obsoleteProbes(status, Object.fromEntries(unguarded), reported.readiness);
  const failures = explainedFailures(configuration, status, reported.readiness);
  const operations = [...probes, ...failures.operations];
  const cleared = clearingChanges(node, { attributes: failures.attributes, operations });
  changeStatus(context, [conditionsChange(context.state.status, node, { readiness, addresses }), ...cleared], {
    kind: "nothing",
  });
  const resources = [...changed].filter((resource) => resource !== WHOLE_NODE);
  if (resources.length === 0 || context.dc.phase !== "ready") return;
  const reason = cause("readiness", [node], `the readiness of ${node} for ${resources.join(", ")} changed`);
  if (operations.length > 0) context.abortTransition(reason);
  else requestRevalidation(context, reason);
}

/**
 * Returns the problems to store after a node's report. The status must fit into one message, so an oversized report can
 * only remove problems.
 */
function boundProblems(stored: ReadinessProblems, reported: ReadinessProblems): ReadinessProblems {
  if (estimateBytes(reported) <= LIMITS.attributeBytes) return reported;
  return Object.fromEntries(Object.entries(stored).filter(([resource]) => Object.hasOwn(reported, resource)));
}

function changedKeys<T>(before: Readonly<Record<string, T>>, after: Readonly<Record<string, T>>): readonly string[] {
  return Object.keys({ ...after, ...before }).filter((key) => !deepEqual(getOwn(before, key), getOwn(after, key)));
}

/**
 * Returns the keys of the probes to repeat because the node has become ready. They reported "not installed", which bans
 * the node.
 */
export function obsoleteProbes(
  { operations }: NodeStatus,
  before: ReadinessProblems,
  after: ReadinessProblems,
): string[] {
  return Object.entries(operations).flatMap(([key, record]) => {
    if (!isProbe(record) || record.outcome === "pending" || record.rc !== OcfRc.notInstalled) return [];
    const isUnready = (problems: ReadinessProblems) => preventsStart(getOwn(problems, primitiveId(record.resource)));
    return isUnready(before) && !isUnready(after) ? key : [];
  });
}

/** Asks every member to repeat its tests, and answers the client when all members have the results. */
export function checkReadiness(context: StepContext, client: RequestOrigin): void {
  const waitingFor = memberNames(context.dc.view);
  const request = {
    client,
    round: requestTests(context, waitingFor),
    waitingFor,
    until: context.now.mono + REQUEST_TIMEOUT_MS,
  };
  setReadinessDcState(context, { requests: [...context.dc.readiness.requests, request] });
}

/**
 * Asks the members with a readiness problem to repeat their tests. An administrator who cleans up has probably repaired
 * something.
 */
export function retestUnreadyNodes(context: StepContext): void {
  const hasProblem = (node: NodeName) =>
    resourcesWithProblems(context.state.status.nodes[node]?.conditions).some((resource) => resource !== WHOLE_NODE);
  const nodes = memberNames(context.dc.view).filter(hasProblem);
  if (nodes.length > 0) requestTests(context, nodes);
}

/** Returns the number of the round, which increases with each call. */
function requestTests(context: StepContext, nodes: readonly NodeName[]): number {
  const round = context.allocateCorrelationId();
  context.send(nodes, { kind: "check-readiness", view: context.dc.view.id, round });
  return round;
}

export function answerReadinessRequests(context: StepContext): void {
  const { requests } = context.dc.readiness;
  const isHung = (node: NodeName) => hasHungExecutor(context.state, node);
  const done = requests.filter(({ waitingFor, until }) => waitingFor.every(isHung) || until <= context.now.mono);
  if (done.length === 0) return;
  setReadinessDcState(context, { requests: requests.filter((each) => !done.includes(each)) });
  for (const { client, waitingFor } of done) {
    const message = waitingFor.length === 0 ? "" : `the readiness tests of ${waitingFor.join(", ")} have not finished`;
    changeStatus(context, [], { kind: "reply", to: client, message });
  }
}
