/** Parses the status section of a CIB (Pacemaker Explained, "Status"): node states, operation history and tickets. */
import type { AgentClass, Values } from "../../core/cib/configuration.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { append } from "../../core/model/collections.js";
import type { NodeName } from "../../core/model/names.js";
import type { NodeStateInput, OperationHistory, ResourceHistory, TicketState } from "../../core/scheduler/input.js";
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
      join: (["down", "pending", "member", "banned"] as const).find((word) => word === join),
      expected: (["down", "member"] as const).find((word) => word === expected),
    }),
    attributes: transientValues(element, "instance_attributes"),
    utilization: transientValues(element, "utilization"),
    histories: histories.get(childOf(childOf(element, "lrm"), "lrm_resources")) ?? [],
  };
}

/** The value is a boolean or, in newer CIBs, the Unix time since which it has been true (0 for false). */
function parseFlagOrTime(text: string | undefined): boolean | number | undefined {
  const number = optionalInteger(text);
  return number !== undefined && number !== 1 ? number : parseBoolean(text ?? "");
}

/** Transient attributes last until the node restarts. */
function transientValues(state: XmlElement, tag: "instance_attributes" | "utilization"): Values {
  return readPairs(childrenOf(state, "transient_attributes").flatMap((all) => childrenOf(all, tag)));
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

/** Runs for every record of a large history, so it builds one object of one shape: absent values are undefined. */
function readOperation({ attributes: from }: XmlElement): OperationHistory {
  const key = TRANSITION_KEY.exec(from["transition-key"] ?? readMagic(from).key ?? "");
  const { id = "" } = from;
  return {
    id,
    key: from.operation_key ?? id,
    operation: from.operation ?? "",
    interval: optionalInteger(from.interval) ?? 0,
    callId: optionalInteger(from["call-id"]) ?? 0,
    rc: optionalInteger(from["rc-code"]) ?? readMagic(from).rc ?? 0,
    status: optionalInteger(from["op-status"]) ?? readMagic(from).status ?? 0,
    exitReason: from["exit-reason"] ?? "",
    actionId: key ? Number(key[1]) : undefined,
    transitionId: key ? Number(key[2]) : undefined,
    expectedRc: key ? Number(key[3]) : undefined,
    transitionOwner: key?.[4],
    lastRcChange: optionalInteger(from["last-rc-change"]),
    lastRun: optionalInteger(from["last-run"]),
    execMs: optionalInteger(from["exec-time"]),
    queueMs: optionalInteger(from["queue-time"]),
    migrateSource: from.migrate_source,
    migrateTarget: from.migrate_target,
    digest: from["op-digest"],
    restartDigest: from["op-restart-digest"],
    restartNames: splitWords(from["op-force-restart"]),
    secureDigest: from["op-secure-digest"],
    secureNames: splitWords(from["op-secure-params"]),
    featureSet: from.crm_feature_set,
    onNode: from.on_node,
  };
}

/** `ACTION:TRANSITION:TARGET-RC:OWNER`. Older records omit parts and do not match. */
const TRANSITION_KEY = /^(-?\d{1,15}):(-?\d{1,15}):(-?\d{1,15}):(.*)$/;

/** `transition-magic` is `STATUS:RC;KEY`. It repeats attributes that old records lack. */
function readMagic(attributes: Values) {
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
  for (const [name, parts] of Object.entries(legacyTickets(legacy))) tickets[name] = ticketState(parts);
  for (const { attributes } of childrenOf(section, "ticket_state")) {
    const { id, ...parts } = attributes;
    if (id !== undefined && id !== "__proto__") tickets[id] = ticketState(parts);
  }
  return tickets;
}

function legacyTickets(values: Values): Readonly<Record<string, Record<string, string>>> {
  const tickets: Record<string, Record<string, string>> = {};
  for (const [attribute, value] of Object.entries(values)) {
    const [, part = "", name = ""] =
      /^(.*?)-ticket-(.+)$/.exec(attribute) ?? /^(last-granted|standby)-(.+)$/.exec(attribute) ?? [];
    if (!name || name === "__proto__") continue;
    tickets[name] ??= {};
    (tickets[name] as Record<string, string>)[part] = value;
  }
  return tickets;
}

function ticketState({ granted, standby, "last-granted": lastGranted, ...attributes }: Values): TicketState {
  return {
    granted: parseBoolean(granted ?? "") ?? false,
    standby: parseBoolean(standby ?? "") ?? false,
    ...defined({ lastGranted: optionalInteger(lastGranted) }),
    attributes,
  };
}
