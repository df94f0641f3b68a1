/**
 * Commands: what an administrator may ask of a cluster, carried out by its DC.
 *
 * Never: an answer "done" before every member has the change (and a revision on its disk).
 * Configuration changes need quorum; they are written one after another, in the order in which they came.
 */

import { allResources, type Configuration } from "../../cib/configuration.js";
import { applyEdit } from "../../cib/editing/edits.js";
import { isFailedOperation } from "../../cib/operation-result.js";
import { compareVersions, formatVersion } from "../../cib/revision.js";
import { changeSecret, referencedSecrets, withSecretValues } from "../../cib/secret-values.js";
import { lastFailureKey, type NodeStatus, type OneShotRequest } from "../../cib/status.js";
import { clearingChanges, type StatusChange } from "../../cib/status-changes.js";
import { limitIssues } from "../../cib/validation/limits.js";
import { shownFencing } from "../../fencing/facts.js";
import { resetBackoff } from "../../fencing/outcome.js";
import { memberNames } from "../../membership/view.js";
import { assertNever } from "../../model/invariant.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import type { Refusal } from "../../model/refusal.js";
import { cause, traceCause } from "../../model/trace.js";
import type { Move } from "../../planner/scheduler-job.js";
import { type Client, type QueuedRequest, REQUEST_CLASSES, type Request } from "../../protocol/client-api.js";
import { checkedView } from "../../scheduler/checked-view.js";
import { instanceViews, placesOf, type ResourceView } from "../../scheduler/current.js";
import { failCountAttributes } from "../../transition/clear-history.js";
import { confirmCurrent, propose, validationRefusal, writeObstacle } from "../config/commit.js";
import { changeCredentials } from "../config/credentials.js";
import { cancelWaitForAll, changeLayout } from "../config/reconfiguration.js";
import { answer } from "../context/reply.js";
import type { StepContext } from "../context/step-context.js";
import { abortTransition } from "../controller/abort.js";
import { takeResult } from "../controller/action-results.js";
import { attributeChangeError, holdBack, overtakeHeld } from "../controller/attribute-dampening.js";
import { NO_BACKOFF } from "../controller/backoff.js";
import { reconsider } from "../controller/revalidation.js";
import { scheduleInput } from "../controller/scheduler-input.js";
import { driveFencer, markFenced } from "../fencer/dispatch.js";
import { panicObstacle } from "../fencer/fence-reaction.js";
import { watchdogObstacle } from "../fencer/watchdog.js";
import { journalCommand, journalRefusal } from "../journal/dc-events.js";
import { featureObstacle } from "../peers/compatibility.js";
import { changeStatus } from "../replication/broadcast.js";
import { findEarlierAttempt, isValidRead, recordRequest } from "./deduplication.js";
import { guardRequest } from "./guard.js";

/** A command of any node's client, here at the DC. */
export function takeRequest(turn: StepContext, queued: QueuedRequest): void {
  const busy = turn.dc.phase !== "ready" || (turn.dc.writing && writesConfiguration(queued.request));
  if (busy) {
    turn.updateDc({ queue: [...turn.dc.queue, queued] });
    return;
  }
  const refusal = guardRequest(turn, queued.request, () => beginRequest(turn, queued));
  refuse(turn, clientOf(queued), refusal);
}

function beginRequest(turn: StepContext, queued: QueuedRequest): void {
  const { request } = queued;
  const client = clientOf(queued);
  const earlier = findEarlierAttempt(turn, request);
  const invalid = request.kind === "set-status-attributes" ? attributeChangeError(turn, request) : undefined;
  if (earlier !== "none") refuse(turn, client, earlier === "applied" ? confirmApplied(turn, client, request) : earlier);
  else if (invalid) refuse(turn, client, { code: "invalid", message: invalid });
  else if (request.kind === "confirm-configuration") refuse(turn, client, confirmRead(turn, client, request));
  else if (request.kind === "set-status-attributes" && isNoNews(turn, request))
    confirmAttributes(turn, client, request.node);
  else if (request.kind === "move") move(turn, queued, request);
  else finish(turn, queued, () => carryOut(turn, queued, request));
}

function refuse(turn: StepContext, client: Client, refusal: Refusal | undefined): void {
  if (refusal) answer(turn, client, { kind: "refused", ...refusal });
}

function confirmApplied(turn: StepContext, client: Client, request: Request): Refusal | undefined {
  const message = "the change was applied by an earlier attempt";
  if (writesConfiguration(request)) return confirmCurrent(turn, client, message);
  changeStatus(turn, [], { kind: "answer", to: client, message });
  return undefined;
}

type ConfirmRequest = Extract<Request, { kind: "confirm-configuration" }>;

function confirmRead(turn: StepContext, client: Client, request: ConfirmRequest): Refusal | undefined {
  if (isValidRead(turn, request)) return confirmCurrent(turn, client, "");
  const message = `this command read revision ${formatVersion(request.version)}, which is out of date: run it again`;
  return { code: "conflict", message };
}

/** A node is the authority on its own attributes, so agents that repeat a value at every monitor cost no round trip. */
function confirmAttributes(turn: StepContext, client: Client, node: NodeName): void {
  if (client.node === node) answer(turn, client, { kind: "done", message: "" });
  else changeStatus(turn, [], { kind: "answer", to: client, message: "" });
}

/** `begin` carries it out, and everything that it does not refuse is answered when it is done. */
function finish(turn: StepContext, queued: QueuedRequest, begin: () => Refusal | undefined): void {
  const entry = journalCommand(turn, queued);
  const refusal = begin();
  if (!refusal) return;
  journalRefusal(turn, entry, refusal);
  refuse(turn, clientOf(queued), refusal);
}

function clientOf({ from, id }: QueuedRequest): Client {
  return { node: from, id };
}

/** Commands that had to wait: for the view to be ready, or for a revision to be written. */
export function takeQueued(turn: StepContext): void {
  while (turn.dc.phase === "ready" && turn.dc.queue.length > 0 && !turn.dc.writing) {
    const [first, ...queue] = turn.dc.queue;
    turn.updateDc({ queue });
    if (first) takeRequest(turn, first);
  }
}

function writesConfiguration(request: Request): boolean {
  return REQUEST_CLASSES[request.kind] === "revision" || request.kind === "confirm-configuration";
}

/** Begins it; a refusal is returned, everything else is answered when it is done. */
function carryOut(
  turn: StepContext,
  queued: QueuedRequest,
  request: Exclude<Request, MoveRequest | ConfirmRequest>,
): Refusal | undefined {
  const client = clientOf(queued);
  switch (request.kind) {
    case "get-state":
    case "get-history":
    case "get-journal":
    case "get-join-tokens":
    case "ask-device":
    case "run-by-hand":
      return { code: "invalid", message: `${request.kind} is answered by each node itself` };
    case "replace-configuration":
      return replaceConfiguration(turn, queued, request);
    case "edit":
      return edit(turn, queued, request);
    case "change-secret":
      return secret(turn, queued, request);
    case "restart":
      return restart(turn, client, request.resource);
    case "cleanup":
    case "refresh":
      return forget(turn, client, request);
    case "fail":
      return failResource(turn, queued, request);
    case "fence":
      return fenceNode(turn, queued, request);
    case "tidy-fencing":
      return tidyFencing(turn, client, request.node);
    case "confirm-off":
      return confirmOff(turn, client, request.node, queued.author);
    case "set-status-attributes":
      return setAttributes(turn, client, request);
    case "change-layout":
      return changeLayout(turn, queued, request);
    case "change-credentials":
      return changeCredentials(turn, queued, request);
    case "cancel-wait-for-all":
      return cancelWaitForAll(turn, client);
    default:
      return assertNever(request);
  }
}

// --- configuration ------------------------------------------------------------------------------------------------

function replaceConfiguration(
  turn: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "replace-configuration" }>,
): Refusal | undefined {
  const { version } = turn.dc.revision;
  if (request.base && compareVersions(request.base, version) !== 0) {
    const message = `the configuration has changed since: it was ${formatVersion(request.base)} and is ${formatVersion(version)}; load it again`;
    return { code: "conflict", message };
  }
  return write(turn, queued, request.configuration, request.comment, "");
}

function edit(
  turn: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "edit" }>,
): Refusal | undefined {
  const nodes = sortedKeys(turn.state.nodeIds);
  const edited = applyEdit(turn.dc.revision.configuration, request.edit, nodes);
  if (edited.kind === "refused") return { code: edited.code, message: edited.message };
  if (edited.configuration === turn.dc.revision.configuration)
    return confirmCurrent(turn, clientOf(queued), edited.message);
  return write(turn, queued, edited.configuration, request.comment, edited.message);
}

function secret(
  turn: StepContext,
  queued: QueuedRequest,
  request: Extract<Request, { kind: "change-secret" }>,
): Refusal | undefined {
  const changed = changeSecret(turn.dc.revision, request);
  if (changed.kind === "refused") return { code: changed.code, message: changed.message };
  return write(turn, queued, changed.configuration, request.comment, changed.message, changed.secrets);
}

function write(
  turn: StepContext,
  queued: QueuedRequest,
  configuration: Configuration,
  comment: string,
  message: string,
  secrets = turn.dc.revision.secrets,
): Refusal | undefined {
  const obstacle = writeObstacle(turn);
  if (obstacle) return { code: "no-quorum", message: `${obstacle}: the configuration cannot be changed now` };
  const nodeCount = Object.keys(turn.state.nodeIds).length;
  const [exceeded] = limitIssues(withSecretValues({ configuration, ...(secrets && { secrets }) }), nodeCount);
  if (exceeded) return { code: "invalid", message: exceeded.message };
  const invalid = validationRefusal(turn, configuration, sortedKeys(turn.state.nodeIds));
  if (invalid) return invalid;
  const { missing } = referencedSecrets(configuration, secrets);
  if (missing !== undefined) {
    const message = `${missing} is a secret that this cluster does not have: write its value, then \`crm resource secret RSC stash\``;
    return { code: "invalid", message };
  }
  const unreliable = watchdogObstacle(turn, configuration) ?? panicObstacle(turn, configuration);
  if (unreliable) return { code: "invalid", message: unreliable };
  const { layout, layoutBefore } = turn.dc.revision;
  const to = clientOf(queued);
  const draft = {
    requestId: queued.request.attempt?.id,
    author: queued.author,
    comment,
    configuration,
    ...(secrets ? { secrets } : {}),
    layout,
    layoutBefore,
  };
  const tooNew = featureObstacle(turn, draft);
  if (tooNew) return { code: "invalid", message: tooNew };
  propose(turn, draft, (revision) => ({ kind: "adopt", to, revision, message }));
  return undefined;
}

// --- one-time wishes ----------------------------------------------------------------------------------------------

type MoveRequest = Extract<Request, { kind: "move" }>;

/** Whether it would do anything that lasts takes a while to say. */
function move(turn: StepContext, queued: QueuedRequest, request: MoveRequest): void {
  const wish = moveWish(turn, request);
  if (wish.kind === "refused") {
    finish(turn, queued, () => wish);
    return;
  }
  const ticket = turn.takeTicket();
  turn.updateDc({ moves: { ...turn.dc.moves, [ticket]: { queued, wish } } });
  turn.emit({ kind: "think", ticket, question: { kind: "judge-move", input: scheduleInput(turn), wish } });
}

function moveWish(turn: StepContext, request: MoveRequest): Move | ({ readonly kind: "refused" } & Refusal) {
  const { to, from } = request;
  const top = topLevel(turn, request.resource);
  if (!top) return { kind: "refused", ...noResource(request.resource) };
  const node = to ?? from;
  if (node === undefined || !isNode(turn, node)) return { kind: "refused", ...noNode(node ?? "") };
  const places = placesOf(top);
  if (to !== undefined && places.length === 1 && places[0] === to) {
    return { kind: "refused", code: "already-so", message: `${request.resource} is already on ${to}` };
  }
  return {
    kind: "move",
    resource: top.id,
    ...(to === undefined ? {} : { to }),
    ...(from === undefined ? {} : { from }),
  };
}

/** The answer to whether a move would do anything that lasts. */
export function moveJudged(turn: StepContext, ticket: number, refusal: Refusal | undefined): void {
  const { [ticket]: asked, ...moves } = turn.dc.moves;
  if (!asked) return;
  turn.updateDc({ moves });
  const { queued, wish } = asked;
  finish(turn, queued, () => {
    if (!refusal) addWish(turn, clientOf(queued), wish, moveWords(wish), recordRequest(queued.request));
    return refusal;
  });
}

function moveWords({ resource, to, from }: Move): string {
  return `${resource} moves ${to === undefined ? `away from ${from}` : `to ${to}`}`;
}

function restart(turn: StepContext, client: Client, id: ResourceId): Refusal | undefined {
  const known = allResources(turn.dc.revision.configuration).some((resource) => resource.id === id);
  if (!known) return noResource(id);
  const nodes = sortedKeys(turn.state.table.nodes);
  const after = Object.fromEntries(nodes.map((node) => [node, lastCallId(turn.state.table.nodes[node])]));
  addWish(turn, client, { kind: "restart", resource: id, after }, `${id} restarts`);
  return undefined;
}

function lastCallId(status: NodeStatus | undefined): number {
  return Math.max(0, ...Object.values(status?.operations ?? {}).map((record) => record.callId));
}

/** A shot is a wish, so that the scheduler orders everything else around it; giving back disturbs nothing. */
function fenceNode(
  turn: StepContext,
  queued: QueuedRequest,
  { node, action }: Extract<Request, { kind: "fence" }>,
): Refusal | undefined {
  if (!isNode(turn, node)) return noNode(node);
  turn.update({ fencer: resetBackoff(turn.state.fencer, node) });
  if (action === "on") return unfence(turn, queued, node);
  const wish: OneShotRequest = { kind: "fence", node, ...(action && { action }) };
  addWish(turn, clientOf(queued), wish, `${node} will be ${action === "off" ? "turned off" : "fenced"}`);
  return undefined;
}

function unfence(turn: StepContext, queued: QueuedRequest, target: NodeName): Refusal | undefined {
  const incarnation = turn.state.table.nodes[target]?.incarnation ?? 0;
  const asked = { target, incarnation, action: "on", reason: `${queued.author} asked for it` } as const;
  driveFencer(turn, { kind: "request", request: { ...asked, origin: `${queued.author}@${queued.from}` } });
  answer(turn, clientOf(queued), { kind: "done", message: `${target} will be turned on` });
  return undefined;
}

function addWish(
  turn: StepContext,
  client: Client,
  wish: OneShotRequest,
  message: string,
  also: readonly StatusChange[] = [],
): void {
  const others = turn.state.table.wishes.filter((other) => !concernsTheSame(other, wish));
  changeStatus(turn, [{ kind: "wishes", wishes: [...others, wish] }, ...also], { kind: "answer", to: client, message });
  const subject = wish.kind === "fence" ? wish.node : wish.resource;
  abortTransition(
    turn,
    cause(`${wish.kind}-requested`, [subject, wish.kind === "move" ? wish.to : undefined], message),
  );
}

function concernsTheSame(a: OneShotRequest, b: OneShotRequest): boolean {
  if (a.kind !== b.kind) return false;
  return a.kind === "fence" ? b.kind === "fence" && a.node === b.node : b.kind !== "fence" && a.resource === b.resource;
}

// --- status -------------------------------------------------------------------------------------------------------

function forget(
  turn: StepContext,
  client: Client,
  request: Extract<Request, { kind: "cleanup" | "refresh" }>,
): Refusal | undefined {
  const { resource, node } = request;
  if (node !== undefined && !isNode(turn, node)) return noNode(node);
  const ids = resource === undefined ? undefined : historyIds(turn, resource);
  if (resource !== undefined && ids?.length === 0) return noResource(resource);
  const nodes = node === undefined ? sortedKeys(turn.state.table.nodes) : [node];
  const operation = request.kind === "cleanup" ? request.operation : undefined;
  const changes = nodes.flatMap((name) => forgetOn(turn, name, ids, request.kind === "refresh", operation));
  const message = `${resource ?? "all resources"} on ${node ?? "all nodes"}`;
  changeStatus(turn, changes, { kind: "answer", to: client, message: `Cleaned up ${message}` });
  turn.updateDc({ backoff: NO_BACKOFF });
  abortTransition(turn, cause(request.kind, [resource, node], `${request.kind} of ${message}`));
  return undefined;
}

function forgetOn(
  turn: StepContext,
  node: NodeName,
  ids: readonly ResourceId[] | undefined,
  all: boolean,
  operation: string | undefined,
): readonly StatusChange[] {
  const status = turn.state.table.nodes[node];
  if (!status) return [];
  const concerned = (id: ResourceId) => ids === undefined || ids.includes(id);
  const records = Object.entries(status.operations).filter(([, record]) => record.outcome !== "pending");
  const failed = new Set(
    records
      .filter(([key, record]) => key === lastFailureKey(record.resource) || isFailedOperation(record))
      .map(([, record]) => record.resource),
  );
  const keys = records
    .filter(([, record]) => concerned(record.resource) && (all || failed.has(record.resource)))
    .map(([key]) => key);
  const attributes = failCountAttributes(status.attributes, concerned, operation);
  return clearingChanges(node, { attributes, operations: keys });
}

/**
 * As if its monitor had failed. The next one that succeeds says that it runs, as ever: what counts is that a failure was there.
 */
function failResource(
  turn: StepContext,
  queued: QueuedRequest,
  { resource, node }: Extract<Request, { kind: "fail" }>,
): Refusal | undefined {
  if (!isNode(turn, node)) return noNode(node);
  const ids = historyIds(turn, resource);
  if (ids.length === 0) return noResource(resource);
  const here = checkedView(scheduleInput(turn))
    .resources.flatMap(instanceViews)
    .filter(({ historyId, on }) => ids.includes(historyId) && on.some((place) => place.node === node));
  const monitor = Object.values(turn.state.table.nodes[node]?.operations ?? {}).find(
    ({ resource: id, interval }) => interval > 0 && here.some(({ historyId }) => historyId === id),
  );
  if (!monitor)
    return { code: "no-such-object", message: `${resource} is not active on ${node}, or nothing monitors it there` };
  const exitReason = traceCause(turn, cause("failed-by", [queued.author], `${queued.author} says so`));
  takeResult(turn, node, { ...monitor, rc: OcfRc.error, exitReason, lastRcChange: turn.now.wall });
  const message = `${monitor.resource} on ${node} counts as failed`;
  changeStatus(turn, [], { kind: "answer", to: clientOf(queued), message });
  return undefined;
}

/** The records stay: that a node was fenced may be what a recovery, or the trust in a device, rests on. */
function tidyFencing(turn: StepContext, client: Client, node: NodeName | undefined): Refusal | undefined {
  if (node !== undefined && !isNode(turn, node)) return noNode(node);
  const ended = shownFencing(turn.state.table).filter(
    ({ state, target }) => state !== "pending" && (node === undefined || target === node),
  );
  const changes = ended.map((record) => ({ kind: "fencing" as const, record: { ...record, seen: true } }));
  const message = `cleaned up ${ended.length} fencing event${ended.length === 1 ? "" : "s"}`;
  changeStatus(turn, changes, { kind: "answer", to: client, message });
  return undefined;
}

function confirmOff(turn: StepContext, client: Client, node: NodeName, author: string): Refusal | undefined {
  const status = turn.state.table.nodes[node];
  if (!status || !isNode(turn, node)) return noNode(node);
  if (memberNames(turn.dc.view).includes(node)) {
    return { code: "unsafe", message: `${node} is a member of the cluster right now: it is not off` };
  }
  markFenced(turn, node, status.incarnation);
  const record = {
    id: `manual.${turn.now.wall}.${node}`,
    target: node,
    action: "off" as const,
    origin: author,
    delegate: turn.self,
    device: "",
    state: "succeeded" as const,
    reason: `confirmed by ${author}`,
    progress: "",
    time: turn.now.wall,
  };
  changeStatus(turn, [{ kind: "fencing", record }], {
    kind: "answer",
    to: client,
    message: `${node} is taken to be off`,
  });
  abortTransition(turn, cause("confirmed-off", [node, author], `${author} confirms that ${node} is off`));
  return undefined;
}

/**
 * Agents say the same at every monitor: that is no news, neither for the journal nor for the scheduler. What is held back has not changed
 * anything yet, and perhaps never will.
 */
function isNoNews(turn: StepContext, request: Extract<Request, { kind: "set-status-attributes" }>): boolean {
  const { node, set, remove, delayMs } = request;
  const attributes = turn.state.table.nodes[node]?.attributes;
  if (!attributes || !isNode(turn, node)) return false;
  if (delayMs) {
    holdBack(turn, request, delayMs);
    return true;
  }
  overtakeHeld(turn, request);
  return (
    Object.entries(set).every(([name, value]) => Object.hasOwn(attributes, name) && attributes[name] === value) &&
    remove.every((name) => !Object.hasOwn(attributes, name))
  );
}

function setAttributes(
  turn: StepContext,
  client: Client,
  request: Extract<Request, { kind: "set-status-attributes" }>,
): Refusal | undefined {
  const { node, set, remove } = request;
  if (!isNode(turn, node)) return noNode(node);
  changeStatus(turn, [{ kind: "attributes", node, set, remove }, ...recordRequest(request)], {
    kind: "answer",
    to: client,
    message: "",
  });
  reconsider(turn, cause("attributes", [node], `attributes of ${node}`));
  return undefined;
}

// --- looking things up --------------------------------------------------------------------------------------------

/** The resource that is placed as a whole: the group of a member, the clone of a child. */
function topLevel(turn: StepContext, id: ResourceId): ResourceView | undefined {
  const { configuration } = turn.dc.revision;
  const top = configuration.resources.find((resource) =>
    allResources({ ...configuration, resources: [resource] }).some((part) => part.id === id),
  );
  return checkedView(scheduleInput(turn)).resources.find((resource) => resource.id === top?.id);
}

/** The ids under which nodes keep the history of a resource and of all below it; orphans included. */
function historyIds(turn: StepContext, id: ResourceId): readonly ResourceId[] {
  const views = checkedView(scheduleInput(turn)).resources;
  const whole = views.find((view) => view.id === id);
  const instances = (whole ? [whole] : views).flatMap(instanceViews);
  const wanted = whole ? instances : instances.filter((instance) => instance.id === id || instance.historyId === id);
  return wanted.map((instance) => instance.historyId);
}

/** A name that came with a command: `constructor` is no node. */
function isNode(turn: StepContext, name: string): boolean {
  return Object.hasOwn(turn.state.nodeIds, name);
}

function noResource(id: ResourceId): Refusal {
  return { code: "no-such-object", message: `Resource '${id}' not found` };
}

function noNode(node: NodeName): Refusal {
  return { code: "no-such-object", message: `Node "${node}" is not a cluster node` };
}
