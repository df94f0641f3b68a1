/** Parses the status section of a CIB (Pacemaker Explained, "Status"): node states, operation history and tickets. */

import type { AgentClass, AgentName, Values } from "../../core/cib/configuration.js";
import type { ImportedNode } from "../../core/cib/imported-status.js";
import { withoutDegraded } from "../../core/cib/operations/operation-result.js";
import { lockAttribute } from "../../core/cib/shutdown-locks.js";
import {
  type ClusterStatus,
  ExecutionStatus,
  isLastFailureKey,
  lastFailureKey,
  NEW_NODE_STATUS,
  type NodeStatus,
  type OperationOutcome,
  type OperationRecord,
  operationKey,
} from "../../core/cib/status.js";
import { parseTicket, type TicketState } from "../../core/cib/tickets.js";
import { parseBoolean } from "../../core/model/boolean.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import { isAttributeSet } from "../../core/resources/scheduler/observe/nodes.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import type { ElementConsumer } from "../xml/reader.js";
import { optionalInteger } from "./attribute-values.js";

/** The content of one node's `<lrm_resource>` elements. */
interface NodeHistory {
  readonly operations: Record<string, OperationRecord>;
  /** Shutdown locks, as transient attributes. */
  readonly locks: Record<string, string>;
}

/** By the `<lrm_resources>` element that contained them. */
export type HistoriesByElement = Map<XmlElement | undefined, NodeHistory>;

/** Converts histories during parsing. They are most of a CIB, and their elements are not needed again. */
export function historyCollector(histories: HistoriesByElement): ElementConsumer {
  return (element, ancestors) => {
    if (element.tag !== "lrm_resource" || ancestors[1]?.tag !== "status") return false;
    const history = histories.getOrInsert(ancestors.at(-1), { operations: {}, locks: {} });
    addResourceHistory(history, element);
    return true;
  };
}

/**
 * Returns the status of each node, by name. There is an entry for each `<node_state>`, even if its node is not
 * configured.
 */
export function readNodeStatuses(
  status: XmlElement | undefined,
  nameById: ReadonlyMap<string, NodeName>,
  histories: HistoriesByElement,
): ClusterStatus["nodes"] {
  return Object.fromEntries(
    childrenOf(status, "node_state").map((element) => {
      const { id = "", uname } = element.attributes;
      return [uname || nameById.get(id) || id, readNodeStatus(element, histories)];
    }),
  );
}

/** Returns whether the CIB that this status was read from has a `<node_state>`. */
export function hasNodeStates({ nodes }: ClusterStatus): boolean {
  return Object.values(nodes).some(({ imported }) => imported);
}

function readNodeStatus(element: XmlElement, histories: HistoriesByElement): NodeStatus {
  const history = histories.get(childOf(childOf(element, "lrm"), "lrm_resources"));
  const attributes = { ...transientValues(element, "instance_attributes"), ...history?.locks };
  const { state, ...membership } = readMembership(element.attributes, isAttributeSet(attributes.shutdown));
  return {
    ...NEW_NODE_STATUS,
    state,
    // See `ImportedCluster.hadQuorum`.
    wasQuorate: true,
    attributes,
    operations: history?.operations ?? {},
    imported: {
      xml: element.attributes,
      remote: parseBoolean(element.attributes.remote_node ?? "") ?? false,
      ...membership,
      utilization: transientValues(element, "utilization"),
    },
  };
}

/** Returns the membership state that the attributes of `<node_state>` describe (Pacemaker Explained, "Node State"). */
function readMembership(
  { in_ccm, crmd, join, expected }: Values,
  isShuttingDown: boolean,
): Pick<NodeStatus, "state"> & Pick<ImportedNode, "joined" | "partial"> {
  const inMembership = parseFlagOrTime(in_ccm);
  if (inMembership === undefined) return { state: "unseen", joined: false };
  const responds = crmd === "online" || Boolean(parseFlagOrTime(crmd));
  const joined = Boolean(inMembership) && responds && join === "member";
  if (isShuttingDown) return { state: responds ? "member" : "left", joined };
  const isExpected = expected === "member";
  const state = inMembership && responds ? "member" : isExpected ? "lost" : "left";
  if (join === "banned") return { state, joined, partial: { kind: "rejected", inMembership: Boolean(inMembership) } };
  if (!inMembership || (joined && isExpected)) return { state, joined };
  if (isExpected && !responds) return { state, joined, partial: { kind: "daemon-lost" } };
  const waiting = !responds && inMembership !== true && { waitingSince: inMembership * 1000 };
  return { state, joined, partial: { kind: "joining", ...waiting } };
}

/**
 * Returns a boolean or, for newer CIBs, the Unix time in seconds since which the flag has been true (0 for false).
 * Undefined if the text is neither.
 */
function parseFlagOrTime(text: string | undefined): boolean | number | undefined {
  const number = optionalInteger(text);
  return number !== undefined && number !== 1 ? number : parseBoolean(text ?? "");
}

/** Returns the transient attributes or utilization in a `<node_state>`. They last until the node restarts. */
function transientValues(state: XmlElement, tag: "instance_attributes" | "utilization"): Values {
  return readPairs(childrenOf(state, "transient_attributes").flatMap((container) => childrenOf(container, tag)));
}

/**
 * Returns the values of the sets' `<nvpair>` elements, by name. If a name occurs more than once, the first value wins.
 */
function readPairs(sets: readonly XmlElement[]): Values {
  const values: Record<string, string> = {};
  for (const pair of sets.flatMap((set) => childrenOf(set, "nvpair"))) {
    const { name, value = "" } = pair.attributes;
    if (name !== undefined && name !== "__proto__") values[name] ??= value;
  }
  return values;
}

function addResourceHistory({ operations, locks }: NodeHistory, element: XmlElement): void {
  const { id: resource = "", provider, type = "" } = element.attributes;
  const agentClass = (element.attributes.class ?? "") as AgentClass;
  const agent = provider === undefined ? { class: agentClass, type } : { class: agentClass, provider, type };
  const lockedSince = optionalInteger(element.attributes["shutdown-lock"]);
  if (lockedSince) locks[lockAttribute(resource)] = String(lockedSince);
  for (const { attributes } of childrenOf(element, "lrm_rsc_op")) {
    const record = readOperation(resource, agent, attributes);
    let key = isLastFailureKey(attributes.id ?? "")
      ? lastFailureKey(resource)
      : operationKey(resource, record.operation, record.interval);
    // A CIB can have several records of one operation, such as a finished and a pending one.
    while (key in operations) key = `+${key}`;
    operations[key] = record;
  }
}

const OUTCOME_BY_STATUS: Readonly<Record<number, OperationOutcome>> = {
  [ExecutionStatus.pending]: "pending",
  [ExecutionStatus.done]: "complete",
  [ExecutionStatus.cancelled]: "complete",
  [ExecutionStatus.timedOut]: "timed-out",
};

/** Runs for every record of a large history. For speed, every result has all fields; absent values are undefined. */
function readOperation(resource: ResourceId, agent: AgentName, attributes: Values): OperationRecord {
  const transitionKey = TRANSITION_KEY.exec(attributes["transition-key"] ?? parseTransitionMagic(attributes).key ?? "");
  const interval = optionalInteger(attributes.interval) ?? 0;
  const rc = optionalInteger(attributes["rc-code"]) ?? parseTransitionMagic(attributes).rc ?? 0;
  const status = optionalInteger(attributes["op-status"]) ?? parseTransitionMagic(attributes).status ?? 0;
  const usualRc = interval > 0 && withoutDegraded(rc) === OcfRc.promoted ? OcfRc.promoted : OcfRc.ok;
  return {
    resource,
    agent,
    operation: attributes.operation ?? "",
    interval,
    callId: optionalInteger(attributes["call-id"]) ?? 0,
    outcome: OUTCOME_BY_STATUS[status] ?? "not-run",
    rc,
    expectedRc: transitionKey ? Number(transitionKey[3]) : usualRc,
    exitReason: attributes["exit-reason"] ?? "",
    blocksOnFailure: attributes["blocks-on-failure"] === "true" || undefined,
    isExcused: attributes.excused === "true" || undefined,
    owesStop: attributes["owes-stop"] === "true" || undefined,
    neverStarted: attributes["never-started"] === "true" || undefined,
    isAddressConflict: attributes["address-conflict"] === "true" || undefined,
    lastRcChange: (optionalInteger(attributes["last-rc-change"]) ?? 0) * 1000,
    execMs: optionalInteger(attributes["exec-time"]) ?? 0,
    queueMs: optionalInteger(attributes["queue-time"]) ?? 0,
    migrateSource: attributes.migrate_source,
    migrateTarget: attributes.migrate_target,
    digest: attributes["op-digest"] ?? "",
    restartDigest: attributes["op-restart-digest"],
    restartNames: splitWords(attributes["op-force-restart"]),
    imported: {
      xml: attributes,
      status,
      transitionId: transitionKey ? Number(transitionKey[2]) : undefined,
      transitionOwner: transitionKey?.[4],
      secureDigest: attributes["op-secure-digest"],
      secureNames: splitWords(attributes["op-secure-params"]),
    },
  };
}

/** `ACTION:TRANSITION:TARGET-RC:OWNER`. Older records omit parts and do not match. */
const TRANSITION_KEY = /^(-?\d{1,15}):(-?\d{1,15}):(-?\d{1,15}):(.*)$/;

/** Returns the parts of `transition-magic`, which is `STATUS:RC;KEY`. It repeats attributes that old records lack. */
function parseTransitionMagic(attributes: Values) {
  const [, status, rc, key] = /^(-?\d+):(-?\d+);(.*)$/.exec(attributes["transition-magic"] ?? "") ?? [];
  return { status: optionalInteger(status), rc: optionalInteger(rc), key };
}

function splitWords(text: string | undefined): readonly string[] | undefined {
  return text?.split(/\s+/).filter((word) => word !== "");
}

/** Reads `<ticket_state>` elements and the `granted-ticket-NAME` attributes that older versions used. */
export function readTickets(section: XmlElement | undefined): Readonly<Record<string, TicketState>> {
  const tickets: Record<string, TicketState> = {};
  const legacy = readPairs(childrenOf(section, "instance_attributes"));
  for (const [name, ticketAttributes] of Object.entries(legacyTickets(legacy)))
    tickets[name] = parseTicket(ticketAttributes);
  for (const { attributes } of childrenOf(section, "ticket_state")) {
    const { id, ...ticketAttributes } = attributes;
    if (id !== undefined && id !== "__proto__") tickets[id] = parseTicket(ticketAttributes);
  }
  return tickets;
}

function legacyTickets(values: Values): Readonly<Record<string, Record<string, string>>> {
  const tickets: Record<string, Record<string, string>> = {};
  for (const [attribute, value] of Object.entries(values)) {
    const [, field = "", name = ""] =
      /^(.*?)-ticket-(.+)$/.exec(attribute) ?? /^(last-granted|standby)-(.+)$/.exec(attribute) ?? [];
    if (!name || name === "__proto__") continue;
    tickets[name] ??= {};
    (tickets[name] as Record<string, string>)[field] = value;
  }
  return tickets;
}
