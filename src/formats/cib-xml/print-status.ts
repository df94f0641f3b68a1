/** Prints a scheduler input as a complete CIB, including its status, that `readCib` parses back to the same input. */

import type { Values } from "../../core/cib/configuration.js";
import { isPrivateAttribute } from "../../core/cib/private-attributes.js";
import { type TicketState, ticketAttributes } from "../../core/cib/tickets.js";
import type { NodeStateInput, OperationHistory, ResourceHistory, ScheduleInput } from "../../core/scheduler/input.js";
import { defined } from "../common/defined.js";
import { element, type XmlElement } from "../xml/element.js";
import { printXml } from "../xml/printer.js";
import { CIB_SCHEMA, configurationElement } from "./printer.js";
import { applyNotes } from "./xml-notes.js";

export function printSchedulerInput(input: ScheduleInput, attributes: Values): string {
  return printXml(schedulerInputElement(input, attributes));
}

/** `attributes` are added to the `<cib>` element. */
export function schedulerInputElement(input: ScheduleInput, attributes: Values): XmlElement {
  const { configuration, nodes, states, tickets, quorate, dc } = input;
  const nodeIds = Object.fromEntries(nodes.map(({ name, id }) => [name, id]));
  const section = applyNotes(configurationElement(configuration, { nodeIds }), configuration.xmlNotes ?? []);
  const cibAttributes = {
    "validate-with": CIB_SCHEMA,
    ...attributes,
    "have-quorum": quorate ? "1" : "0",
    ...(dc === undefined ? {} : { "dc-uuid": nodeIds[dc] ?? dc }),
  };
  return element("cib", cibAttributes, [section, statusElement(states, tickets)]);
}

function statusElement(states: readonly NodeStateInput[], tickets: ScheduleInput["tickets"]): XmlElement {
  const ticketElements = Object.entries(tickets).map(([name, ticket]) => printTicket(name, ticket));
  return element("status", {}, [
    ...states.map(printNodeState),
    ...(ticketElements.length > 0 ? [element("tickets", {}, ticketElements)] : []),
  ]);
}

export function printTicket(id: string, ticket: TicketState): XmlElement {
  return element("ticket_state", { id, ...ticketAttributes(ticket) });
}

function printNodeState(state: NodeStateInput): XmlElement {
  const { id, name, inCluster, peerOnline, join, expected } = state;
  const crmd = typeof peerOnline === "boolean" ? (peerOnline ? "online" : "offline") : peerOnline?.toString();
  const attributes = {
    id,
    uname: name,
    ...defined({
      in_ccm: inCluster?.toString(),
      crmd,
      join,
      expected,
    }),
  };
  return element("node_state", attributes, [...printTransientAttributes(state), ...printHistories(state)]);
}

function printTransientAttributes({ id, attributes }: NodeStateInput): XmlElement[] {
  const pairs = Object.entries(attributes)
    .filter(([name]) => !isPrivateAttribute(name))
    .map(([name, value]) => element("nvpair", { id: `status-${id}-${name.replace(/[^\w.-]/g, ".")}`, name, value }));
  if (pairs.length === 0) return [];
  const set = element("instance_attributes", { id: `status-${id}` }, pairs);
  return [element("transient_attributes", { id }, [set])];
}

function printHistories({ id, histories }: NodeStateInput): XmlElement[] {
  if (histories.length === 0) return [];
  return [element("lrm", { id }, [element("lrm_resources", {}, histories.map(printHistory))])];
}

function printHistory({ resource, agent, shutdownLock, operations }: ResourceHistory): XmlElement {
  const attributes = {
    id: resource,
    class: agent.class,
    ...defined({ provider: agent.provider }),
    type: agent.type,
    ...defined({ "shutdown-lock": shutdownLock?.toString() }),
  };
  return element("lrm_resource", attributes, operations.map(printOperation));
}

function printOperation(operation: OperationHistory): XmlElement {
  const { id, key, rc, status, callId, interval, exitReason } = operation;
  const transitionKey = formatTransitionKey(operation);
  const transitionMagic = transitionKey === undefined ? undefined : `${status}:${rc};${transitionKey}`;
  return element("lrm_rsc_op", {
    id,
    operation_key: key,
    operation: operation.operation,
    ...defined({
      crm_feature_set: operation.featureSet,
      "transition-key": transitionKey,
      "transition-magic": transitionMagic,
    }),
    ...(exitReason === "" ? {} : { "exit-reason": exitReason }),
    ...defined({ on_node: operation.onNode }),
    "call-id": String(callId),
    "rc-code": String(rc),
    "op-status": String(status),
    interval: String(interval),
    ...defined({
      "last-rc-change": operation.lastRcChange?.toString(),
      "last-run": operation.lastRun?.toString(),
      "exec-time": operation.execMs?.toString(),
      "queue-time": operation.queueMs?.toString(),
      migrate_source: operation.migrateSource,
      migrate_target: operation.migrateTarget,
      "op-digest": operation.digest,
      "op-restart-digest": operation.restartDigest,
      "op-force-restart": formatNameList(operation.restartNames),
      "op-secure-digest": operation.secureDigest,
      "op-secure-params": formatNameList(operation.secureNames),
    }),
  });
}

/**
 * Unknown action and transition ids are printed as -1. A key is valid only with an owner (the DC's UUID), so a
 * placeholder is printed if that is unknown.
 */
function formatTransitionKey({
  actionId,
  transitionId,
  expectedRc,
  transitionOwner,
}: OperationHistory): string | undefined {
  if (actionId === undefined && transitionId === undefined && expectedRc === undefined) return undefined;
  return `${actionId ?? -1}:${transitionId ?? -1}:${expectedRc ?? 0}:${transitionOwner ?? UNKNOWN_OWNER}`;
}

const UNKNOWN_OWNER = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

function formatNameList(names: readonly string[] | undefined): string | undefined {
  return names && ` ${names.join(" ")} `;
}
