/** The DC's side of the readiness protocol: replicates the members' reports, and asks for fresh ones. */

import type { Values } from "../../cib/configuration.js";
import { isProbe } from "../../cib/operation-result.js";
import {
  preventsStart,
  readinessAttributeResource,
  readinessAttributes,
  readinessProblem,
} from "../../cib/readiness.js";
import type { NodeStatus } from "../../cib/status.js";
import { clearingChanges } from "../../cib/status-changes.js";
import { twoNodeAttributeResource } from "../../cib/two-node.js";
import { attributeError } from "../../cib/validation/limits.js";
import { memberNames } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, primitiveId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { cause } from "../../model/trace.js";
import type { RequestOrigin } from "../../protocol/client-api.js";
import type { PeerMessage } from "../../protocol/peer-messages.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./context.js";
import { setReadinessDcState } from "./writer.js";

/** After this time a request is answered with the results that have arrived. */
const REQUEST_TIMEOUT_MS: Millis = 5000;

export function handleReadinessReport(
  context: StepContext,
  node: NodeName,
  { attributes, round }: Extract<PeerMessage, { kind: "readiness" }>,
): void {
  const status = context.state.status.nodes[node];
  if (context.dc.phase === "gathering" || !status) return;
  storeReport(context, node, status, readinessAttributes(attributes));
  const readinessRequests = context.dc.readiness.requests.map((request) =>
    request.round <= round ? { ...request, waitingFor: request.waitingFor.filter((each) => each !== node) } : request,
  );
  setReadinessDcState(context, { requests: readinessRequests });
  answerReadinessRequests(context);
}

function storeReport(context: StepContext, node: NodeName, status: NodeStatus, reported: Values): void {
  const stored = readinessAttributes(status.attributes);
  const remove = Object.keys(stored).filter((name) => !Object.hasOwn(reported, name));
  const changed = Object.fromEntries(Object.entries(reported).filter(([name, value]) => stored[name] !== value));
  const set = attributeError(status.attributes, changed, []) ? {} : changed;
  const names = [...Object.keys(set), ...remove];
  if (names.length === 0) return;
  const operations = obsoleteProbes({ ...status, attributes: stored }, reported);
  const reprobes = clearingChanges(node, { attributes: [], operations });
  changeStatus(context, [{ kind: "attributes", node, set, remove }, ...reprobes], { kind: "nothing" });
  const resources = names.flatMap((name) => readinessAttributeResource(name) || twoNodeAttributeResource(name) || []);
  if (resources.length === 0 || context.dc.phase !== "ready") return;
  const reason = cause("readiness", [node], `the readiness of ${node} for ${resources.join(", ")} changed`);
  if (operations.length > 0) context.abortTransition(reason);
  else requestRevalidation(context, reason);
}

/** A probe that reports "not installed" bans the node. It is repeated when the node has become ready. */
export function obsoleteProbes({ attributes, operations }: NodeStatus, reported: Values): string[] {
  return Object.entries(operations).flatMap(([key, record]) => {
    if (!isProbe(record) || record.outcome === "pending" || record.rc !== OcfRc.notInstalled) return [];
    const wasUnready = (values: Values) => preventsStart(readinessProblem(values, primitiveId(record.resource)));
    return wasUnready(attributes) && !wasUnready(reported) ? key : [];
  });
}

/** Has every member repeat its checks, and answers the client when all members have the results. */
export function checkReadiness(context: StepContext, client: RequestOrigin): void {
  const waitingFor = memberNames(context.dc.view);
  const request = {
    client,
    round: requestChecks(context, waitingFor),
    waitingFor,
    until: context.now.mono + REQUEST_TIMEOUT_MS,
  };
  setReadinessDcState(context, { requests: [...context.dc.readiness.requests, request] });
}

/** An administrator who cleans up has probably repaired something. */
export function recheckUnreadyNodes(context: StepContext): void {
  const hasProblem = (node: NodeName) =>
    Object.keys(context.state.status.nodes[node]?.attributes ?? {}).some(readinessAttributeResource);
  const nodes = memberNames(context.dc.view).filter(hasProblem);
  if (nodes.length > 0) requestChecks(context, nodes);
}

/** Returns the number of the round, which increases with each call. */
function requestChecks(context: StepContext, nodes: readonly NodeName[]): number {
  const round = context.allocateCorrelationId();
  context.send(nodes, { kind: "check-readiness", view: context.dc.view.id, round });
  return round;
}

export function answerReadinessRequests(context: StepContext): void {
  const { requests: readinessRequests } = context.dc.readiness;
  const done = readinessRequests.filter(
    ({ waitingFor, until }) => waitingFor.length === 0 || until <= context.now.mono,
  );
  if (done.length === 0) return;
  setReadinessDcState(context, { requests: readinessRequests.filter((each) => !done.includes(each)) });
  for (const { client, waitingFor } of done) {
    const message = waitingFor.length === 0 ? "" : `the readiness checks of ${waitingFor.join(", ")} have not finished`;
    changeStatus(context, [], { kind: "reply", to: client, message });
  }
}
