/** Relays a request from the DC to the member that it names, and the answer of a host task back to the client. */

import { credentialValues } from "../../access/secret-masking.js";
import { primitivesOf } from "../../cib/configuration.js";
import { primitiveValues } from "../../cib/options/attribute-sets.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { Refusal } from "../../model/refusal.js";
import type { RequestOf, RequestOrigin, Response } from "../../protocol/client-api.js";
import type { DiagnosisSubject } from "../../protocol/diagnosis.js";
import type { NodeInput } from "../../protocol/host-io.js";
import type { HostTask } from "../../protocol/host-tasks.js";
import { newestRevision } from "../context/queries.js";
import { findCheckRun } from "../executor/checks.js";
import { serveInputs } from "../files/served-tasks.js";
import { prepareAlertTest } from "../journal/alerts.js";
import { findRelayObstacle } from "../peers/compatibility.js";
import { hasHungExecutor } from "../peers/fault-reports.js";
import { permitTaking } from "../providers/addresses.js";
import type { StepContext } from "./state.js";

export function relayToMember(
  context: StepContext,
  client: RequestOrigin,
  request: RequestOf<"inspect-host" | "change-host" | "get-traffic" | "read-node-file">,
): Refusal | undefined {
  const { view } = context.dc;
  if (!memberNames(view).includes(request.node)) return { code: "invalid", message: `${request.node} is not online` };
  if (hasHungExecutor(context.state, request.node))
    return { code: "failed", message: `the executor on ${request.node} does not respond` };
  const obstacle = findRelayObstacle(context, request.node, request);
  if (obstacle) return { code: "invalid", message: obstacle };
  const to = [request.node];
  const origin = { view: view.id, ...client };
  if (request.kind === "read-node-file") context.send(to, { kind: "read-file", ...origin, path: request.path });
  else if (request.kind === "get-traffic")
    context.send(to, { kind: "read-traffic", ...origin, resource: request.resource, since: request.since });
  else context.send(to, { kind: "run-host-task", ...origin, task: request.task, subject: request.subject });
  return undefined;
}

/** Passes a task to the host, with the parts of the configuration that it needs. */
export function startHostTask(context: StepContext, task: HostTask): void {
  if (task.task === "list-inputs") {
    serveInputs(context, task);
    return;
  }
  if (task.task === "take-address") {
    const result = permitTaking(context, task.subject)
      ? ({ kind: "done", message: "" } as const)
      : ({ kind: "failed", message: `${task.subject} is not a provider's address that runs here` } as const);
    answerHostTask(context, { kind: "host-task-finished", task, result });
    return;
  }
  const check = task.task === "run-check" ? findCheckRun(context.state, task.subject) : undefined;
  const primitive = task.task === "diagnose" ? findDiagnosisSubject(context, task.subject) : undefined;
  const alerts = task.task === "test-alert" ? prepareAlertTest(context, task.subject) : undefined;
  const isForPacemaker = task.task === "restore" && task.subject === "pacemakerd";
  const secrets = isForPacemaker ? newestRevision(context.state).secrets : undefined;
  context.emit({ kind: "run-host-task", task: { ...task, task: task.task, check, primitive, alerts, secrets } });
}

function findDiagnosisSubject({ state }: StepContext, subject: string): DiagnosisSubject | undefined {
  const [resource = "", time] = subject.split(" ");
  const failedAt = Number(time);
  const revision = newestRevision(state);
  const primitive = revision.configuration.resources.flatMap(primitivesOf).find(({ id }) => id === resource);
  if (!primitive) return undefined;
  return {
    resource,
    agent: primitive.agent,
    params: primitiveValues(primitive, revision.configuration).params,
    checkTarget: findCheckRun(state, resource)?.settings.target,
    ...(failedAt > 0 && { failedAt }),
    secrets: credentialValues(revision),
  };
}

export function answerHostTask(
  context: StepContext,
  { task: { view, node, id }, result: { kind, message } }: Extract<NodeInput, { kind: "host-task-finished" }>,
): void {
  const response: Response =
    kind === "done" ? { kind, message } : { kind: "refused", code: "failed", message: `${context.self}: ${message}` };
  context.send([view.node], { kind: "relayed-response", view, node, id, response });
}
