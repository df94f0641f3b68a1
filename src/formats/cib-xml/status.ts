/** Parses the status section of a CIB (Pacemaker Explained, "Status"): node states, operation history and tickets. */

import type { AgentClass, Values } from "../../core/cib/configuration.js";
import { parseTicket, type TicketState } from "../../core/cib/tickets.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { append } from "../../core/model/collections.js";
import type { NodeName } from "../../core/model/names.js";
import type { NodeStateInput, OperationHistory, ResourceHistory } from "../../core/scheduler/input.js";
import { defined } from "../common/defined.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import type { ElementConsumer } from "../xml/reader.js";
import { optionalInteger } from "./attribute-values.js";

/** Resource histories by the `<lrm_resources>` element that contained them. */
export type HistoriesByElement = Map<XmlElement | undefined, ResourceHistory[]>;

/** Converts histories during parsing. They are most of a CIB, and their elements are not needed again. */
export function historyCollector(histories: HistoriesByElement): ElementConsumer {
  return (element, ancestors) => {
    if (element.tag !== "lrm_resource" || ancestors[1]?.tag !== "status") return false;
    append(histories, ancestors.at(-1), readResourceHistory(element));
    return true;
  };
}

export function readNodeStates(
  status: XmlElement | undefined,
  nameById: ReadonlyMap<string, NodeName>,
  histories: HistoriesByElement,
): readonly NodeStateInput[] {
  return childrenOf(status, "node_state").map((state) => readNodeState(state, nameById, histories));
}

function readNodeState(
  element: XmlElement,
  nameById: ReadonlyMap<string, NodeName>,
  histories: HistoriesByElement,
): NodeStateInput {
  const { id = "", uname, in_ccm, crmd, join, expected } = element.attributes;
  return {
    name: uname || nameById.get(id) || id,
    id: id || (uname ?? ""),
    ...defined({
      remote: parseBoolean(element.attributes.remote_node ?? "") || undefined,
      inCluster: parseFlagOrTime(in_ccm),
      peerOnline: crmd === "online" ? true : crmd === "offline" ? false : parseFlagOrTime(crmd),
      join: (["down", "pending", "member", "banned"] as const).find((candidate) => candidate === join),
      expected: (["down", "member"] as const).find((candidate) => candidate === expected),
    }),
    attributes: transientValues(element, "instance_attributes"),
    utilization: transientValues(element, "utilization"),
    histories: histories.get(childOf(childOf(element, "lrm"), "lrm_resources")) ?? [],
  };
}

/** The value is a boolean or, in newer CIBs, the Unix time in seconds since which it has been true (0 for false). */
function parseFlagOrTime(text: string | undefined): boolean | number | undefined {
  const number = optionalInteger(text);
  return number !== undefined && number !== 1 ? number : parseBoolean(text ?? "");
}

/** Transient attributes last until the node restarts. */
function transientValues(state: XmlElement, tag: "instance_attributes" | "utilization"): Values {
  return readPairs(childrenOf(state, "transient_attributes").flatMap((container) => childrenOf(container, tag)));
}

/** If a name occurs more than once, the first value wins. */
function readPairs(sets: readonly XmlElement[]): Values {
  const values: Record<string, string> = {};
  for (const pair of sets.flatMap((set) => childrenOf(set, "nvpair"))) {
    const { name, value = "" } = pair.attributes;
    if (name !== undefined && name !== "__proto__") values[name] ??= value;
  }
  return values;
}

function readResourceHistory(element: XmlElement): ResourceHistory {
  const { id = "", provider, type = "" } = element.attributes;
  const agentClass = (element.attributes.class ?? "") as AgentClass;
  return {
    resource: id,
    agent: provider === undefined ? { class: agentClass, type } : { class: agentClass, provider, type },
    shutdownLock: optionalInteger(element.attributes["shutdown-lock"]),
    operations: childrenOf(element, "lrm_rsc_op").map(readOperation),
  };
}

/** Runs for every record of a large history. For speed, every result has all fields; absent values are undefined. */
function readOperation({ attributes }: XmlElement): OperationHistory {
  const transitionKey = TRANSITION_KEY.exec(attributes["transition-key"] ?? parseTransitionMagic(attributes).key ?? "");
  const { id = "" } = attributes;
  return {
    id,
    key: attributes.operation_key ?? id,
    operation: attributes.operation ?? "",
    interval: optionalInteger(attributes.interval) ?? 0,
    callId: optionalInteger(attributes["call-id"]) ?? 0,
    rc: optionalInteger(attributes["rc-code"]) ?? parseTransitionMagic(attributes).rc ?? 0,
    status: optionalInteger(attributes["op-status"]) ?? parseTransitionMagic(attributes).status ?? 0,
    exitReason: attributes["exit-reason"] ?? "",
    actionId: transitionKey ? Number(transitionKey[1]) : undefined,
    transitionId: transitionKey ? Number(transitionKey[2]) : undefined,
    expectedRc: transitionKey ? Number(transitionKey[3]) : undefined,
    transitionOwner: transitionKey?.[4],
    lastRcChange: optionalInteger(attributes["last-rc-change"]),
    lastRun: optionalInteger(attributes["last-run"]),
    execMs: optionalInteger(attributes["exec-time"]),
    queueMs: optionalInteger(attributes["queue-time"]),
    migrateSource: attributes.migrate_source,
    migrateTarget: attributes.migrate_target,
    digest: attributes["op-digest"],
    restartDigest: attributes["op-restart-digest"],
    restartNames: splitWords(attributes["op-force-restart"]),
    secureDigest: attributes["op-secure-digest"],
    secureNames: splitWords(attributes["op-secure-params"]),
    featureSet: attributes.crm_feature_set,
    onNode: attributes.on_node,
  };
}

/** `ACTION:TRANSITION:TARGET-RC:OWNER`. Older records omit parts and do not match. */
const TRANSITION_KEY = /^(-?\d{1,15}):(-?\d{1,15}):(-?\d{1,15}):(.*)$/;

/** `transition-magic` is `STATUS:RC;KEY`. It repeats attributes that old records lack. */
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
