/** The journal as scenarios print it: entry ids, kinds and fields. */
import { formatVersion } from "../../src/core/cib/revisions/revision.js";
import { formatEntryId, type JournalEntry } from "../../src/core/journal/entry.js";
import type { DispatchedAction, JournalEvent } from "../../src/core/journal/event.js";
import { assertNever } from "../../src/core/model/invariant.js";
import { storedText, type TraceFields } from "../../src/core/model/trace.js";
import { changeCode } from "../../src/core/resources/scheduler/graph.js";
import type { TraceFormatter } from "../trace-log.js";

/** Returns `1@alpha/4 alpha ordered actions=start:db@gamma <- 1@alpha/3`; the arrow points to the causing entry. */
export function formatEntry({ id, node, event, cause }: JournalEntry, formatter: TraceFormatter): string {
  const link = cause ? ` <- ${formatEntryId(cause)}` : "";
  return `${formatEntryId(id)} ${node} ${formatter.event(event.kind, eventFields(event))}${link}`;
}

function eventFields(event: JournalEvent): TraceFields {
  switch (event.kind) {
    case "view":
      return { members: event.members, joined: event.joined, lost: event.lost, left: event.left };
    case "quorum":
      return { quorate: event.quorate, votes: storedText(event.note) };
    case "decided":
      return {
        id: event.transition,
        cause: storedText(event.why),
        actions: event.summary.map(changeCode),
        because: event.summary.flatMap(({ because }) => because.map(storedText)),
      };
    case "ordered":
      return { actions: event.actions.map(actionCode) };
    case "operation":
      return { action: actionCode(event), outcome: event.outcome, rc: event.rc };
    case "transition-ended":
      return {
        id: event.transition,
        result: event.how,
        cause: storedText(event.why),
        monitors: event.uneventfulMonitors,
      };
    case "revision": {
      const { version, author, orphaned, comment } = event;
      return { version: formatVersion(version), author, orphaned: orphaned || undefined, comment: storedText(comment) };
    }
    case "fencing": {
      const { action, target, state, reason } = event.record;
      return { action, target, state, cause: storedText(reason) };
    }
    case "command": {
      const { request, resource, node, to, from, names } = event.command;
      return { author: event.author, request, resource, node, to, from, names, refused: event.refused?.code };
    }
    case "stall":
      return { lateMs: event.lateMs, tokenMs: event.tokenMs, suggestedTokenMs: event.suggestedTokenMs };
    case "disk":
      return { file: event.what, condition: event.condition, detail: event.detail };
    case "link":
      return { link: event.link, peer: event.peer, up: event.up };
    case "fault":
      return { fault: storedText(event.message) };
    case "scheduler":
      return { failed: event.error !== undefined };
    case "retry":
      return { resource: event.resource, node: event.node, attempt: event.attempt, delayMs: event.delayMs };
    case "rollout":
      return { id: event.id, step: event.step, node: event.node, reason: storedText(event.reason) };
    case "awaited":
      return { peer: event.peer, forMs: event.forMs, announced: event.announced };
    case "repair":
      return { resource: event.resource, cause: storedText(event.what), result: event.how, why: storedText(event.why) };
    case "check":
      return { check: event.check, node: event.node, passing: event.isPassing };
    case "serving":
      return {
        services: event.periods.map(({ service, end }) => (end ? `${service}:${end.reason}` : service)),
        ...(event.doubts && { doubts: event.doubts.map(({ service, reason }) => `${service}:${reason}`) }),
      };
    case "address-probe":
      return { service: event.service, node: event.node, causes: event.failures.map(({ cause }) => cause) };
    case "probed-ports":
      return { service: event.service, ports: event.ports.map(({ port, method }) => `${port}:${method}`) };
    case "address-owner":
      return { resource: event.resource, owner: event.owner.kind === "node" ? event.owner.node : event.owner.kind };
    case "provider-servers":
      return { resource: event.resource, nodes: Object.keys(event.servers) };
    case "holders":
      return {
        records: event.records.map(({ service, node, outage }) => `${service}@${node}${outage ? ":outage" : ""}`),
      };
    case "verdict":
      return { level: event.message.level, recipients: event.recipients };
    case "verdict-delivered":
      return { recipient: event.recipient };
    case "stopping":
      return {};
    default:
      return assertNever(event);
  }
}

function actionCode({ operation, resource, node, interval }: DispatchedAction): string {
  if (resource === "") return `${operation}:${node}`;
  return `${operation}${interval > 0 ? `(${interval})` : ""}:${resource}@${node}`;
}
