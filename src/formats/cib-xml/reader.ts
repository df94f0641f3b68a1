/**
 * Parses a Pacemaker CIB into a configuration and a cluster status.
 *
 * Every schema from pacemaker-1.0 on is accepted and is first upgraded to the current one (upgrade.ts). Invalid input
 * never throws and never yields a partial configuration: the result lists the problems instead.
 */

import type { Configuration, Values } from "../../core/cib/configuration.js";
import { bundleRefusal } from "../../core/cib/validation/unsupported.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { parseTime } from "../../core/model/iso8601.js";
import type { NodeName } from "../../core/model/names.js";
import type { NodeStateInput, ScheduleInput, TicketState } from "../../core/scheduler/input.js";
import type { Problem, Report } from "../common/problem.js";
import type { Places } from "../common/source-map.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import { readXml } from "../xml/reader.js";
import { referenced, SetReader } from "./attribute-sets.js";
import { AttributeReader } from "./attribute-values.js";
import { ConfigurationReader, nameOf } from "./configuration.js";
import { configurationElement } from "./printer.js";
import { CibProblems } from "./problems.js";
import { checkedIds } from "./schema.js";
import { notePlaces } from "./source-positions.js";
import { type Histories, historyCollector, readNodeStates, readTickets } from "./status.js";
import { upgraded } from "./upgrade.js";
import { learnNotes } from "./xml-notes.js";

export interface CibDocument {
  /** If there are errors, the other fields are empty. `problemKind` is `data` if the text is not XML or not a CIB. */
  readonly problems: readonly Problem[];
  readonly problemKind?: "data" | "configuration";
  /** Parts that were ignored, as Pacemaker ignores them. */
  readonly warnings: readonly Problem[];
  /** The attributes of `<cib>`, such as `validate-with`, `epoch` and `crm_feature_set`. */
  readonly attributes: Values;
  readonly configuration: Configuration;
  /** Cluster nodes in document order, without Pacemaker Remote nodes. */
  readonly nodes: ScheduleInput["nodes"];
  readonly states: readonly NodeStateInput[];
  readonly tickets: Readonly<Record<string, TicketState>>;
  readonly quorate: boolean;
  readonly dc?: NodeName;
  readonly haveWatchdog: boolean;
  /** The time at which a saved scheduler input was recorded, in milliseconds since the Unix epoch. */
  readonly executionDate?: number;
}

export interface CibReading {
  /** Receives the source position of each configuration path. */
  readonly places?: Places;
  /** Whether to record XML notes (default: true). They are needed only to print the configuration as XML again. */
  readonly notes?: boolean;
  /** If given, bundles are reported here and skipped. Otherwise a CIB that contains one is refused. */
  readonly reportBundle?: Report;
}

export function readCib(
  text: string,
  fileName: string,
  { places, notes = true, reportBundle }: CibReading = {},
): CibDocument {
  const problems = new CibProblems(text, fileName);
  const histories: Histories = new Map();
  const root = readRoot(text, histories, problems);
  if (!root) return { ...NOTHING, problems: problems.list, problemKind: "data" };
  const cib = upgraded(root);
  const section = childOf(cib, "configuration");
  if (places && section) notePlaces(section, places, problems);
  const bundles = childrenOf(childOf(section, "resources"), "bundle");
  for (const bundle of bundles) {
    const message = bundleRefusal(bundle.attributes.id ?? "");
    if (reportBundle) reportBundle(problems.place(bundle), message);
    else problems.mistake(bundle, message);
  }
  // Notes preserve whatever the model omits, so they would write a skipped bundle back.
  const document = readDocument(cib, histories, problems, notes && bundles.length === 0);
  const { list, warnings } = problems;
  if (list.length > 0) return { ...NOTHING, problems: list, problemKind: "configuration", warnings };
  return { ...document, problems: [], warnings };
}

/** `now` is the time at which rules are evaluated, in milliseconds since the Unix epoch. */
export function schedulingOf(document: CibDocument, now: number): ScheduleInput {
  const { attributes, configuration, nodes, states, tickets, quorate, dc, haveWatchdog } = document;
  return {
    configuration,
    nodes,
    states,
    tickets,
    wishes: [],
    quorate,
    hadQuorum: parseBoolean(attributes["no-quorum-panic"] ?? "") ?? false,
    haveWatchdog,
    ...(dc === undefined ? {} : { dc }),
    now,
  };
}

const NOTHING: CibDocument = {
  problems: [],
  warnings: [],
  attributes: {},
  configuration: {
    properties: {},
    nodes: {},
    resources: [],
    constraints: [],
    fencingTopology: [],
    rscDefaults: {},
    opDefaults: {},
  },
  nodes: [],
  states: [],
  tickets: {},
  quorate: false,
  haveWatchdog: false,
};

function readRoot(text: string, histories: Histories, problems: CibProblems): XmlElement | undefined {
  const result = readXml(text, { consume: historyCollector(histories) });
  if (result.kind === "error") {
    problems.mistakeAt(result.offset, result.message);
    return undefined;
  }
  if (result.root.tag === "cib") return result.root;
  problems.mistake(result.root, `<${result.root.tag}> is no CIB: <cib> is expected`);
  return undefined;
}

/** Converts a `<configuration>` element that was built in memory. Errors are not reported, so validate the result. */
export function configurationOf(section: XmlElement): Configuration {
  return readSection(section, new CibProblems("", "")).configuration;
}

function readSection(section: XmlElement | undefined, problems: CibProblems) {
  const read = new AttributeReader(problems);
  const byId = section ? checkedIds(section, problems) : new Map<string, XmlElement>();
  const sets = new SetReader(problems, read, byId);
  return { byId, configuration: new ConfigurationReader(problems, read, sets, byId).configuration(section) };
}

function readDocument(cib: XmlElement, histories: Histories, problems: CibProblems, notes: boolean): CibDocument {
  const section = childOf(cib, "configuration");
  if (!section) problems.mistake(cib, "a CIB without <configuration>");
  const { byId, configuration } = readSection(section, problems);
  const status = childOf(cib, "status");
  const nodes = childrenOf(childOf(section, "nodes"), "node");
  const nameOfId = new Map(nodes.map((node) => [node.attributes.id ?? "", nameOf(node)]));
  const states = readNodeStates(status, nameOfId, histories);
  const xmlNotes =
    notes && section
      ? learnNotes(section, configurationElement(configuration, {}), (from) => referenced(from, byId))
      : [];
  const dc = dcOf(cib, nameOfId, states);
  const executionDate = readDate(cib.attributes["execution-date"]);
  return {
    ...NOTHING,
    attributes: cib.attributes,
    configuration: xmlNotes.length > 0 ? { ...configuration, xmlNotes } : configuration,
    nodes: nodes
      .filter((node) => ["member", "normal", undefined].includes(node.attributes.type))
      .map((node) => ({ name: nameOf(node), id: node.attributes.id ?? "" })),
    states,
    tickets: readTickets(childOf(status, "tickets")),
    quorate: parseBoolean(cib.attributes["have-quorum"] ?? "") ?? false,
    haveWatchdog: parseBoolean(propertyOf(configuration, "have-watchdog") ?? "") ?? false,
    ...(dc === undefined ? {} : { dc }),
    ...(executionDate === undefined ? {} : { executionDate }),
  };
}

function dcOf(
  cib: XmlElement,
  nameOfId: ReadonlyMap<string, NodeName>,
  states: readonly NodeStateInput[],
): NodeName | undefined {
  const id = cib.attributes["dc-uuid"];
  if (id === undefined) return undefined;
  return nameOfId.get(id) ?? states.find((state) => state.id === id)?.name;
}

function propertyOf(configuration: Configuration, name: string): string | undefined {
  const sets = configuration.propertySets?.map((set) => set.values) ?? [configuration.properties];
  return sets.find((values) => values[name] !== undefined)?.[name];
}

function readDate(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  return /^\d{1,12}$/.test(text) ? Number(text) * 1000 : parseTime(text);
}
