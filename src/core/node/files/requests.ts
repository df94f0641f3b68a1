/** The requests that change managed files, and `reload`. */

import { beginRollout, findReloadTarget, unregisterFiles } from "../../cib/files/file-changes.js";
import { type ManagedFiles, NO_FILES } from "../../cib/files/managed-files.js";
import { MAX_RENEWAL_COMMAND_LENGTH, withRefusedRenewal } from "../../cib/files/refused-renewals.js";
import { memberNames } from "../../cluster/membership/view.js";
import { at } from "../../model/collections.js";
import type { NodeName } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import type { QueuedRequest, RequestOf, RequestOrigin } from "../../protocol/client-api.js";
import { standbysFirst } from "../../resources/scheduler/reload-order.js";
import { findChangeObstacle, proposeRevision } from "../config/commit.js";
import { replyToClient } from "../context/reply.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { findFeatureObstacle } from "../peers/compatibility.js";
import type { ReloadRequest, StepContext } from "./state.js";
import { setFilesDcState } from "./writer.js";

const MAX_RELOAD_REQUESTS = 16;

type FileRequest = RequestOf<"roll-out-files" | "unregister-files" | "record-refused-renewal">;

export function changeFiles(
  context: StepContext,
  { from, id, author }: QueuedRequest,
  request: FileRequest,
): Refusal | undefined {
  const obstacle = findChangeObstacle(context);
  if (obstacle) return { code: "no-quorum", message: `cannot change the managed files: ${obstacle}` };
  const { configuration, membership, previousMembership } = context.dc.replication.revision;
  const files = applyRequest(context, request, author);
  if ("code" in files) return files;
  const { comment, attempt } = request;
  const draft = { requestId: attempt?.id, author, comment, configuration, membership, previousMembership, files };
  const featureObstacle = findFeatureObstacle(context, draft);
  if (featureObstacle) return { code: "invalid", message: featureObstacle };
  const to = { node: from, id };
  proposeRevision(context, draft, (revision) => ({ kind: "commit-revision", to, revision, message: "" }));
  return undefined;
}

function applyRequest(context: StepContext, request: FileRequest, author: string): ManagedFiles | Refusal {
  const { files: before = NO_FILES, configuration } = context.dc.replication.revision;
  if (request.kind === "unregister-files") return unregisterFiles(before, request.paths);
  const { renewal } = request;
  if ((renewal?.command?.length ?? 0) > MAX_RENEWAL_COMMAND_LENGTH)
    return { code: "invalid", message: `the command of a renewal may have ${MAX_RENEWAL_COMMAND_LENGTH} characters` };
  if (request.kind === "record-refused-renewal") return withRefusedRenewal(before, request.renewal);
  const origin = { rollout: request.id, author, time: context.now.wall };
  const files = beginRollout(before, configuration, request.files, origin, request);
  if ("code" in files || !files.rollout || !renewal) return files;
  return { ...files, rollout: { ...files.rollout, renewal } };
}

export function reloadResource(
  context: StepContext,
  client: RequestOrigin,
  { resource: id, node, skipsCanary }: RequestOf<"reload">,
): Refusal | undefined {
  const { revision } = context.dc.replication;
  const { view } = context.dc;
  const { reloadRequests } = context.dc.files;
  const resource = findReloadTarget(revision.configuration, id);
  if (typeof resource !== "string") return resource;
  const members = memberNames(view).filter((each) => each === (node ?? each));
  const nodes = standbysFirst(currentSchedulerInput(context), [resource], members).flatMap((each) =>
    each.isActive ? each.node : [],
  );
  if (nodes.length === 0)
    return { code: "failed", message: `${id} is not running on ${node ?? "any online node"}: nothing was reloaded` };
  if (reloadRequests.length >= MAX_RELOAD_REQUESTS)
    return { code: "conflict", message: "too many reloads are in progress: try again later" };
  const request = { id: context.allocateCorrelationId(), client, resource, nodes, done: 0, isTested: !skipsCanary };
  setFilesDcState(context, { reloadRequests: [...reloadRequests, request] });
  // Commands overlap when a hook runs on every node. They take turns, because each would disturb the other's test.
  if (!reloadRequests.some((each) => each.resource === resource)) askNextNode(context, request);
  return undefined;
}

function askNextNode(context: StepContext, { id, resource, nodes, done, isTested }: ReloadRequest): void {
  context.send([at(nodes, done)], {
    kind: "reload",
    view: context.dc.view.id,
    id,
    resource,
    ...(isTested && { isTested }),
  });
}

export function handleReloaded(context: StepContext, from: NodeName, id: number, error: string): void {
  const { reloadRequests } = context.dc.files;
  const request = reloadRequests.find((each) => each.id === id && each.nodes[each.done] === from);
  if (!request) return;
  const { client, resource, nodes, done } = request;
  const goesOn = !error && done + 1 < nodes.length;
  const remaining = reloadRequests.flatMap((each) =>
    each !== request ? each : goesOn ? { ...each, done: done + 1 } : [],
  );
  setFilesDcState(context, { reloadRequests: remaining });
  const next = remaining.find((each) => each.resource === resource);
  if (next) askNextNode(context, next);
  if (goesOn) return;
  const list = (label: string, names: readonly NodeName[]) =>
    names.length > 0 ? `; ${label} ${names.join(", ")}` : "";
  const others = list("already reloaded on", nodes.slice(0, done)) + list("not attempted on", nodes.slice(done + 1));
  replyToClient(
    context,
    client,
    error
      ? { kind: "refused", code: "failed", message: `on ${from}, ${error}${others}` }
      : { kind: "done", message: `Reloaded ${resource} on ${nodes.join(", ")}` },
  );
}
