/** Prints a scheduler input as a complete CIB, including its status, that `readCib` parses back to the same input. */

import type { Values } from "../../core/cib/configuration.js";
import { isPrivateAttribute } from "../../core/cib/private-attributes.js";
import { lockAttributes } from "../../core/cib/shutdown-locks.js";
import { type NodeState, operationKey } from "../../core/cib/status.js";
import { schedulingState, type TicketState, ticketAttributes } from "../../core/cib/tickets.js";
import type { NodeName } from "../../core/model/names.js";
import { clusterNodes, type ScheduleInput } from "../../core/resources/scheduler/input.js";
import {
  type NodeReport,
  nodeReports,
  type OperationHistory,
  type ResourceHistory,
} from "../../core/resources/scheduler/node-reports.js";
import { defined } from "../common/defined.js";
import { element, optionalElement, type XmlElement } from "../xml/element.js";
import { printXml } from "../xml/printer.js";
import { CIB_SCHEMA, configurationElement } from "./printer.js";
import { applyNotes } from "./xml-notes.js";

export function printSchedulerInput(input: ScheduleInput, attributes: Values): string {
  return printXml(schedulerInputElement(input, attributes));
}

/** Returns the scheduler input as a `<cib>` element, to which `attributes` are added. */
export function schedulerInputElement(input: ScheduleInput, attributes: Values): XmlElement {
  const { configuration, quorate, dc } = input;
  const nodeIds = Object.fromEntries(clusterNodes(input).map(({ name, id }) => [name, id]));
  const section = applyNotes(configurationElement(configuration, { nodeIds }), configuration.xmlNotes ?? []);
  const cibAttributes = {
    "validate-with": CIB_SCHEMA,
    ...attributes,
    "have-quorum": quorate ? "1" : "0",
    ...(dc === undefined ? {} : { "dc-uuid": nodeIds[dc] ?? dc }),
  };
  return element("cib", cibAttributes, [section, statusElement(input, nodeIds)]);
}

function statusElement(input: ScheduleInput, nodeIds: Values): XmlElement {
  const nodes = [...nodeReports(input)].map(([name, report]) => printNodeState(name, nodeIds[name] ?? name, report));
  const tickets = Object.entries(input.status.tickets ?? {}).map(([name, ticket]) =>
    printTicket(name, schedulingState(ticket)),
  );
  // The quorum options have no place in a CIB, but its schema allows any attribute here.
  const attributes = input.twoNode ? { "two-node": "true" } : {};
  return element("status", attributes, [...nodes, ...optionalElement("tickets", tickets)]);
}

export function printTicket(id: string, ticket: TicketState): XmlElement {
  return element("ticket_state", { id, ...ticketAttributes(ticket) });
}

const DOWN = { in_ccm: "false", crmd: "offline", join: "down", expected: "down" };

/** Pacemaker Explained, "Node State". */
const MEMBERSHIP_ATTRIBUTES: Readonly<Record<NodeState, Values>> = {
  unseen: {},
  member: { in_ccm: "true", crmd: "online", join: "member", expected: "member" },
  lost: { ...DOWN, expected: "member" },
  fenced: DOWN,
  left: DOWN,
};

function printNodeState(
  name: NodeName,
  id: string,
  { state, attributes, histories, imported }: NodeReport,
): XmlElement {
  const resources = histories.map((history) => printHistory(name, history));
  return element("node_state", { id, uname: name, ...(imported?.xml ?? MEMBERSHIP_ATTRIBUTES[state]) }, [
    ...printTransientAttributes(id, attributes),
    ...(resources.length > 0 ? [element("lrm", { id }, [element("lrm_resources", {}, resources)])] : []),
  ]);
}

/**
 * Returns the `<transient_attributes>` element of a node, or nothing if it would be empty. Shutdown locks are printed
 * with the histories.
 */
function printTransientAttributes(id: string, attributes: Values): XmlElement[] {
  const locks = lockAttributes(attributes);
  const pairs = Object.entries(attributes)
    .filter(([name]) => !isPrivateAttribute(name) && !Object.hasOwn(locks, name))
    .map(([name, value]) => element("nvpair", { id: `status-${id}-${name.replace(/[^\w.-]/g, ".")}`, name, value }));
  if (pairs.length === 0) return [];
  const set = element("instance_attributes", { id: `status-${id}` }, pairs);
  return [element("transient_attributes", { id }, [set])];
}

function printHistory(node: NodeName, { resource, agent, shutdownLock, operations }: ResourceHistory): XmlElement {
  const { class: agentClass, provider, type } = agent;
  const attributes = { id: resource, class: agentClass, provider, type, "shutdown-lock": shutdownLock };
  const records = operations.map((record) => printOperation(node, record));
  return element("lrm_resource", attributes, records);
}

/** A transition key is valid only with an owner (the DC's UUID), so it gets a placeholder. */
const UNKNOWN_OWNER = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";

function printOperation(node: NodeName, record: OperationHistory): XmlElement {
  const { resource, operation, interval, rc, status, exitReason, restartNames, imported } = record;
  // A simulated reload changes the digest of older records.
  const digest = defined({ "op-digest": record.digest || undefined });
  if (imported) return element("lrm_rsc_op", { ...imported.xml, ...digest });
  const transitionKey = `-1:-1:${record.expectedRc}:${UNKNOWN_OWNER}`;
  return element("lrm_rsc_op", {
    id: record.id,
    operation_key: operationKey(resource, operation, interval),
    operation,
    "transition-key": transitionKey,
    "transition-magic": `${status}:${rc};${transitionKey}`,
    ...(exitReason === "" ? {} : { "exit-reason": exitReason }),
    ...(record.blocksOnFailure && { "blocks-on-failure": "true" }),
    ...(record.isExcused && { excused: "true" }),
    ...(record.owesStop && { "owes-stop": "true" }),
    ...(record.neverStarted && { "never-started": "true" }),
    ...(record.isAddressConflict && { "address-conflict": "true" }),
    on_node: node,
    "call-id": record.callId,
    "rc-code": rc,
    "op-status": status,
    interval: interval,
    "last-rc-change": record.changedAt,
    "exec-time": record.execMs,
    "queue-time": record.queueMs,
    migrate_source: record.migrateSource,
    migrate_target: record.migrateTarget,
    ...digest,
    "op-restart-digest": record.restartDigest,
    "op-force-restart": restartNames && ` ${restartNames.join(" ")} `,
  });
}
