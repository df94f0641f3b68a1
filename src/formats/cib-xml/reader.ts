/**
 * Parses a Pacemaker CIB into a configuration and a cluster status.
 *
 * Every schema from pacemaker-1.0 on is accepted and is first upgraded to the current one (upgrade.ts). Invalid input
 * never throws and never yields a partial configuration: the result lists the problems instead.
 */

import { type Configuration, EMPTY_CONFIGURATION, type Values } from "../../core/cib/configuration.js";
import type { ImportedCluster } from "../../core/cib/imported-status.js";
import { effectiveValues } from "../../core/cib/options/attribute-sets.js";
import { type ClusterStatus, idleStatus, NEW_NODE_STATUS } from "../../core/cib/status.js";
import { bundleRefusal } from "../../core/cib/validation/unsupported.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { parseTime } from "../../core/model/iso8601.js";
import type { NodeName } from "../../core/model/names.js";
import type { ScheduleInput } from "../../core/resources/scheduler/input.js";
import { defined } from "../common/defined.js";
import type { Problem, ReportProblem } from "../common/problem.js";
import type { SourceMap } from "../common/source-map.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import { readXml } from "../xml/reader.js";
import { ElementReader, resolveIdRef } from "./attribute-values.js";
import { readConfiguration, readNodeName } from "./configuration.js";
import { warnOfIgnoredContent } from "./ignored-content.js";
import { configurationElement } from "./printer.js";
import { CibProblems } from "./problems.js";
import { checkStructure, danglingReferences } from "./schema.js";
import { recordPositions } from "./source-positions.js";
import { type HistoriesByElement, historyCollector, readNodeStatuses, readTickets } from "./status.js";
import { upgradeCib } from "./upgrade.js";
import { computeNotes } from "./xml-notes.js";

export interface CibDocument {
  /** If there are errors, the other fields are empty. `problemKind` is `data` if the text is not XML or not a CIB. */
  readonly problems: readonly Problem[];
  readonly problemKind?: "data" | "configuration";
  /** Problems with elements and attributes that were ignored, as Pacemaker ignores them. */
  readonly warnings: readonly Problem[];
  /** The resources that constraints name, but that do not exist. Each has a warning too. */
  readonly unknownResources: readonly string[];
  /** The attributes of `<cib>`, such as `validate-with`, `epoch` and `crm_feature_set`. */
  readonly attributes: Values;
  readonly configuration: Configuration;
  readonly status: ClusterStatus & { readonly imported: ImportedCluster };
  readonly quorate: boolean;
  readonly dc?: NodeName;
  /** The time at which a saved scheduler input was recorded, in milliseconds since the Unix epoch. */
  readonly executionDate?: number;
}

export interface ReadCibOptions {
  /** Receives the source position of each configuration path. */
  readonly sourceMap?: SourceMap;
  /** Whether to record XML notes (default: true). They are needed only to print the configuration as XML again. */
  readonly notes?: boolean;
  /** If given, bundles are reported here and skipped. Otherwise a CIB that contains one is refused. */
  readonly reportBundle?: ReportProblem;
  /** Whether to leave the legacy properties of an old schema for the caller to translate. */
  readonly keepLegacyProperties?: boolean;
  /**
   * Decides whether an invalid score or part of a rule is an error. By default it is ignored with a warning, as in
   * Pacemaker, which can turn a ban into nothing.
   */
  readonly refusesInRule?: (value: string) => boolean;
}

export function readCib(
  text: string,
  fileName: string,
  { sourceMap, notes = true, reportBundle, keepLegacyProperties, refusesInRule }: ReadCibOptions = {},
): CibDocument {
  const problems = new CibProblems(text, fileName, refusesInRule);
  const histories: HistoriesByElement = new Map();
  const root = readRoot(text, histories, problems);
  if (!root) return { ...EMPTY_DOCUMENT, problems: problems.errors, problemKind: "data" };
  const cib = upgradeCib(root, keepLegacyProperties);
  const section = childOf(cib, "configuration");
  if (sourceMap && section) recordPositions(section, sourceMap, problems);
  const bundles = childrenOf(childOf(section, "resources"), "bundle");
  for (const bundle of bundles) {
    const message = bundleRefusal(bundle.attributes.id ?? "");
    if (reportBundle) reportBundle(problems.position(bundle), message);
    else problems.error(bundle, message);
  }
  // XML notes preserve everything that the model omits, so they would write a skipped bundle back.
  const document = readDocument(cib, histories, problems, notes && bundles.length === 0);
  const { errors, warnings } = problems;
  if (errors.length > 0) return { ...EMPTY_DOCUMENT, problems: errors, problemKind: "configuration", warnings };
  return { ...document, problems: [], warnings };
}

/**
 * Returns the scheduler input for a parsed CIB. `now` is the time at which rules are evaluated, in milliseconds since
 * the Unix epoch.
 */
export function toSchedulerInput({ configuration, status, quorate, dc }: CibDocument, now: number): ScheduleInput {
  const twoNode = status.imported.twoNode && { twoNode: true };
  return { configuration, status, nodeIds: {}, quorate, ...(dc === undefined ? {} : { dc }), ...twoNode, now };
}

export const EMPTY_DOCUMENT: CibDocument = {
  problems: [],
  warnings: [],
  unknownResources: [],
  attributes: {},
  configuration: EMPTY_CONFIGURATION,
  status: { ...idleStatus([]), imported: { nodes: [], haveWatchdog: false, hadQuorum: false } },
  quorate: false,
};

function readRoot(text: string, histories: HistoriesByElement, problems: CibProblems): XmlElement | undefined {
  const result = readXml(text, { consume: historyCollector(histories) });
  if (result.kind === "error") {
    problems.errorAt(result.offset, result.message);
    return undefined;
  }
  if (result.root.tag === "cib") return result.root;
  problems.error(result.root, `not a CIB: the root element is <${result.root.tag}>, not <cib>`);
  return undefined;
}

/** Converts a `<configuration>` element that was built in memory. Errors are not reported, so validate the result. */
export function readConfigurationElement(section: XmlElement): Configuration {
  return readSection(section, new CibProblems("", "")).configuration;
}

function readSection(section: XmlElement | undefined, problems: CibProblems) {
  const reader = new ElementReader(problems, section && checkStructure(section, problems));
  return { byId: reader.byId, configuration: readConfiguration(reader, section) };
}

function readDocument(
  cib: XmlElement,
  histories: HistoriesByElement,
  problems: CibProblems,
  withXmlNotes: boolean,
): CibDocument {
  const section = childOf(cib, "configuration");
  if (!section) problems.error(cib, "the CIB has no <configuration>");
  else warnOfIgnoredContent(section, problems);
  const { byId, configuration } = readSection(section, problems);
  const status = childOf(cib, "status");
  const nodes = childrenOf(childOf(section, "nodes"), "node");
  const nameById = new Map(nodes.map((node) => [node.attributes.id ?? "", readNodeName(node)]));
  const clusterNodes = nodes
    .filter((node) => ["member", "normal", undefined].includes(node.attributes.type))
    .map((node) => ({ name: readNodeName(node), id: node.attributes.id ?? "" }));
  const reported = readNodeStatuses(status, nameById, histories);
  const unseen = clusterNodes.filter(({ name }) => !Object.hasOwn(reported, name));
  const tickets = readTickets(childOf(status, "tickets"));
  const xmlNotes =
    withXmlNotes && section
      ? computeNotes(section, configurationElement(configuration, {}), (element) => resolveIdRef(element, byId))
      : [];
  const dc = findDc(cib, nameById, reported);
  const executionDate = parseEpochMs(cib.attributes["execution-date"]);
  return {
    ...EMPTY_DOCUMENT,
    unknownResources: section ? danglingReferences(section, byId).map(({ name }) => name) : [],
    attributes: cib.attributes,
    configuration: xmlNotes.length > 0 ? { ...configuration, xmlNotes } : configuration,
    status: {
      nodes: { ...reported, ...Object.fromEntries(unseen.map(({ name }) => [name, NEW_NODE_STATUS])) },
      fencing: [],
      oneShotRequests: [],
      ...(Object.keys(tickets).length > 0 && { tickets }),
      imported: {
        nodes: clusterNodes,
        haveWatchdog: parseBoolean(effectiveValues(configuration.properties)["have-watchdog"] ?? "") ?? false,
        hadQuorum: parseBoolean(cib.attributes["no-quorum-panic"] ?? "") ?? false,
        ...(status?.attributes["two-node"] === "true" && { twoNode: true }),
      },
    },
    quorate: parseBoolean(cib.attributes["have-quorum"] ?? "") ?? false,
    ...defined({ dc, executionDate }),
  };
}

function findDc(
  cib: XmlElement,
  nameById: ReadonlyMap<string, NodeName>,
  nodes: ClusterStatus["nodes"],
): NodeName | undefined {
  const id = cib.attributes["dc-uuid"];
  if (id === undefined) return undefined;
  return nameById.get(id) ?? Object.keys(nodes).find((name) => nodes[name]?.imported?.xml?.id === id);
}

function parseEpochMs(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  return /^\d{1,12}$/.test(text) ? Number(text) * 1000 : parseTime(text);
}
