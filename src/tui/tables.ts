/** Turns the overview and the incidents into the tables of the live screen. */

import { primitiveId } from "../core/model/names.js";
import { formatScore } from "../core/model/score.js";
import type { CurrentTraffic } from "../core/protocol/traffic.js";
import { instanceViews } from "../core/resources/scheduler/current.js";
import type { DisplayOptions } from "../status/display-options.js";
import { filterResources, isNodeShown } from "../status/filter.js";
import { describeResult } from "../status/health/checks.js";
import type { Incident } from "../status/incidents/incidents.js";
import type { StatusModel } from "../status/model.js";
import type {
  BackendRow,
  CheckRow,
  FileRow,
  Label,
  NodeRow,
  Overview,
  ResourceRow,
  ServerRow,
  ServiceRow,
} from "../status/overview/overview.js";
import { abbreviateAddresses } from "../status/overview/service-rows.js";
import { describeTraffic, serverSessions } from "../status/resources/traffic.js";
import { buildTable, type Column, type Item, OPTIONAL, type Table } from "./table.js";
import { type Line, labelSpan, type Style, span } from "./text.js";

export interface TableFilter {
  readonly display: DisplayOptions;
  /** Matched against all text of a row, ignoring case. */
  readonly filter: string;
  readonly onlyProblems: boolean;
  /** The height of the terminal. */
  readonly rows: number;
  readonly traffic: readonly CurrentTraffic[];
}

const SERVICE_COLUMNS: readonly Column[] = [
  { title: "SERVICE", rank: 0, min: 12 },
  { title: "ADDRESS", rank: 2, min: 15 },
  { title: "STATE", rank: 0 },
  { title: "ON", rank: 1, min: 8 },
  { title: "IF THAT NODE FAILS", rank: 3, min: 18 },
];

const NODE_COLUMNS: readonly Column[] = [
  { title: "NODE", rank: 0, min: 12 },
  { title: "ADDRESS", rank: 3, min: 15 },
  { title: "STATE", rank: 0, min: 12 },
  { title: "ROLE", rank: 1 },
  { title: "TRAFFIC", rank: OPTIONAL },
  { title: "LINKS", rank: 2 },
  { title: "FENCING", rank: 4, min: 12 },
  { title: "RUNS", rank: OPTIONAL, min: 11 },
];

const RESOURCE_COLUMNS: readonly Column[] = [
  { title: "RESOURCE", rank: 0, min: 14 },
  { title: "ADDRESS", rank: 2, min: 15 },
  { title: "STATE", rank: 0, min: 13 },
  { title: "NODE", rank: 1, min: 8 },
  { title: "SINCE", rank: 5 },
  { title: "FAILS", rank: 4 },
  { title: "STANDBY", rank: 3, min: 9 },
  { title: "AGENT", rank: OPTIONAL + 1 },
  { title: "LAST FAILURE", rank: OPTIONAL, min: 20 },
];

const CHECK_COLUMNS: readonly Column[] = [
  { title: "CHECK", rank: 0, min: 12 },
  { title: "NODE", rank: 0, min: 8 },
  { title: "STATE", rank: 0, min: 10 },
  { title: "SINCE", rank: 2 },
  { title: "RESULT", rank: 1, min: 20 },
];

const BACKEND_COLUMNS: readonly Column[] = [
  { title: "BACKEND", rank: 0, min: 12 },
  { title: "SERVER", rank: 0, min: 12 },
  { title: "STATE", rank: 0, min: 12 },
  { title: "WEIGHT", rank: 2 },
  { title: "SESSIONS", rank: 1 },
  { title: "PROXY", rank: 3, min: 12 },
];

const FILE_COLUMNS: readonly Column[] = [
  { title: "FILE", rank: 0, min: 20 },
  { title: "STATE", rank: 0, min: 12 },
  { title: "CERTIFICATE", rank: 1 },
  { title: "VERSION", rank: 2 },
  { title: "SINCE", rank: 3 },
  { title: "USED BY", rank: OPTIONAL },
];

/** Shorter terminals list a check or a managed file only if it needs attention or matches the filter. */
const MIN_ROWS_FOR_DETAILS = 30;
/** In a longer list, resources with problems come first, because the rest may be off the screen. */
const MAX_UNSORTED_RESOURCES = 15;
/** Long names in one table must not push the columns of the others off the screen. */
const MAX_SHARED_WIDTH = 16;

export function buildTables(
  status: StatusModel,
  overview: Overview,
  incidents: readonly Incident[],
  options: TableFilter,
): Table[] {
  const query = options.filter.toLowerCase();
  const keep = (items: readonly Item[]) =>
    items.filter((item) => (item.hasProblem || !options.onlyProblems) && (!query || searchText(item).includes(query)));
  const nodes = overview.nodes.filter(({ name }) => isNodeShown(name, status, options.display));
  const resources = shownResources(status, overview, options.display);
  const isProxyShown = ({ resource }: BackendRow | ServerRow) => resources.some(({ id }) => id === resource);
  const servers = overview.servers.filter(isProxyShown);
  const serverless = overview.backends.filter(
    (backend) => isProxyShown(backend) && !servers.some(({ resource }) => resource === backend.resource),
  );
  const backendItems = serverless.flatMap((backend) => backendItem(backend, resources));
  const checks = overview.checks.filter(({ node }) => nodes.some(({ name }) => name === node));
  const isWorthRow = (item: Item) => item.hasProblem || query !== "" || options.rows >= MIN_ROWS_FOR_DETAILS;
  const tables = [
    buildTable("services", SERVICE_COLUMNS, keep(serviceItems(overview.services, resources))),
    buildTable("nodes", NODE_COLUMNS, keep(nodes.map((node) => nodeItem(node, overview, options.traffic)))),
    buildTable("resources", RESOURCE_COLUMNS, keep(resourceItems(resources, query !== "" || options.onlyProblems))),
    buildTable(
      "checks",
      CHECK_COLUMNS,
      keep(checks.flatMap((check) => checkItem(check, resources)).filter(isWorthRow)),
    ),
    buildTable(
      "backends",
      BACKEND_COLUMNS,
      keep([...servers.map((server) => serverItem(server, options.traffic)), ...backendItems]),
    ),
  ];
  const files = overview.files.map(fileItem).filter(isWorthRow);
  return [
    ...alignFirstColumns(tables),
    buildTable("files", FILE_COLUMNS, keep(files)),
    buildTable("incidents", [], keep(incidents.map(incidentItem))),
  ];
}

/** Gives the first two columns the same width in all tables, so that the states line up. */
function alignFirstColumns(tables: readonly Table[]): Table[] {
  const shared = [0, 1].map((index) =>
    Math.min(MAX_SHARED_WIDTH, Math.max(...tables.map(({ widths }) => widths[index] ?? 0))),
  );
  return tables.map((table) => ({
    ...table,
    widths: table.widths.map((width, index) => width && Math.max(width, shared[index] ?? 0)),
  }));
}

function searchText({ cells, target }: Item): string {
  const parents =
    target.kind === "resource" ? [target.resource.service, target.resource.group, target.resource.clone] : [];
  const texts = cells.flatMap((cell) => (typeof cell === "number" ? [] : cell.map(({ text }) => text)));
  return [...texts, ...parents].join(" ").toLowerCase();
}

function cell(text: string | undefined, style?: Style): Line {
  return text ? [span(text, style)] : [];
}

/** Returns a cell for a secondary column, which is coloured only if it needs attention. */
function noteCell(label: Label | undefined): Line {
  return cell(label?.text, label && isProblem(label) ? label.tone : undefined);
}

function isProblem(label: Label | undefined): boolean {
  return label?.tone === "bad" || label?.tone === "warning";
}

function serviceItems(services: readonly ServiceRow[], resources: readonly ResourceRow[]): Item[] {
  const byId = new Map(resources.map((row) => [row.id, row]));
  return services.flatMap((service) => {
    const resource = byId.get(service.name)?.kind === "service" ? byId.get(service.name) : byId.get(service.resource);
    return resource ? serviceItem(service, resource) : [];
  });
}

function serviceItem(service: ServiceRow, resource: ResourceRow): Item {
  const { name, state, nodes, failover } = service;
  return {
    key: `service ${name}`,
    target: { kind: "resource", resource },
    hasProblem: [state, failover].some(isProblem),
    cells: [
      cell(name, "heading"),
      cell(abbreviateAddresses(service)),
      [labelSpan(state)],
      nodes.length > 0 ? cell(nodes.join(" ")) : cell("-", "quiet"),
      failover ? noteCell(failover) : cell("-", "quiet"),
    ],
  };
}

function nodeItem(node: NodeRow, { self }: Overview, traffic: readonly CurrentTraffic[]): Item {
  const { name, addresses, state, dc, holds, links, fencing, resources } = node;
  return {
    key: `node ${name}`,
    target: { kind: "node", node },
    hasProblem: [state, links, fencing].some(isProblem),
    cells: [
      cell(name, "heading"),
      cell(addresses[0]),
      [labelSpan(state)],
      [...cell(holds.length > 0 ? `holder${dc ? " " : ""}` : "", "good"), ...cell(dc ? "DC" : "")],
      cell(describeTraffic(traffic.filter((each) => each.node === name))),
      name === self ? cell("local", "quiet") : noteCell(links),
      noteCell(fencing),
      cell(resources.length > 5 ? `${resources.length} resources` : resources.join(" ")),
    ],
  };
}

function shownResources(status: StatusModel, { resources }: Overview, display: DisplayOptions): readonly ResourceRow[] {
  if (display.onlyNode === undefined && display.onlyResource === undefined) return resources;
  const instances = filterResources(status, display).flatMap(instanceViews);
  const ids = new Set(instances.map(({ historyId }) => primitiveId(historyId)));
  const parents = new Set(resources.filter(({ id }) => ids.has(id)).flatMap(({ service, group }) => [service, group]));
  return resources.filter(({ id }) => ids.has(id) || parents.has(id));
}

/** Returns the id of the row under which this one is shown. */
function parentOf(row: ResourceRow | undefined): string | undefined {
  return row?.service ?? row?.group;
}

/** Returns the items of the resource table. A filtered list is flat, because the parent of a row may be hidden. */
function resourceItems(resources: readonly ResourceRow[], isFlat: boolean): Item[] {
  const severities = new Map<string, number>();
  for (const row of resources)
    severities.set(parentOf(row) ?? row.id, Math.max(severity(row), severities.get(parentOf(row) ?? row.id) ?? 0));
  const rank = (row: ResourceRow) => severities.get(parentOf(row) ?? row.id) ?? 0;
  const rows = resources.length > MAX_UNSORTED_RESOURCES ? resources.toSorted((a, b) => rank(b) - rank(a)) : resources;
  return rows.map((row, index) => {
    const branch = parentOf(rows[index + 1]) === parentOf(row) ? "├ " : "└ ";
    return resourceItem(row, parentOf(row) === undefined || isFlat ? "" : branch);
  });
}

function severity({ state, failures, standby }: ResourceRow): number {
  if (isProblem(state)) return state.tone === "bad" ? 4 : 3;
  if (failures > 0) return 2;
  return isProblem(standby) ? 1 : 0;
}

function resourceItem(resource: ResourceRow, branch: string): Item {
  const { id, address, state, nodes, promoted, since, failures, standby, agent, lastFailure } = resource;
  const names = [...promoted.map((node) => `${node}*`), ...nodes.filter((node) => !promoted.includes(node))];
  return {
    key: `resource ${id}`,
    target: { kind: "resource", resource },
    hasProblem: severity(resource) > 0,
    cells: [
      [span(branch, "quiet"), span(id, "heading")],
      cell(address),
      [labelSpan(state)],
      names.length > 0 ? cell(names.join(" ")) : cell("-", "quiet"),
      since ?? cell("-", "quiet"),
      failures > 0 ? cell(formatScore(failures).replace("INFINITY", "INF"), "warning") : cell("0", "quiet"),
      standby ? cell(standby.text, standby.tone) : cell("-", "quiet"),
      cell(agent || resource.kind, "quiet"),
      cell(lastFailure?.text, "warning"),
    ],
  };
}

/**
 * Returns the table item for a check's result. A result stands for its resource, whose details have the results in
 * full.
 */
function checkItem(check: CheckRow, resources: readonly ResourceRow[]): Item[] {
  const { id, node, status, since } = check;
  const resource = resources.find((row) => row.id === id);
  if (!resource) return [];
  const cells = [cell(id, "heading"), cell(node), [labelSpan(status)], since, cell(describeResult(check))];
  return [{ key: `check ${id} ${node}`, target: { kind: "resource", resource }, hasProblem: isProblem(status), cells }];
}

function serverItem(server: ServerRow, traffic: readonly CurrentTraffic[]): Item {
  const nodes = server.reports.map(({ node }) => node).join(" ");
  return {
    key: `server ${server.resource} ${server.backend} ${server.server}`,
    target: { kind: "server", server },
    hasProblem: isProblem(server.status),
    cells: [
      cell(server.backend, "heading"),
      cell(server.server),
      [
        labelSpan(server.status),
        ...(server.reason && server.state === "ready" ? cell(` ${server.reason}`, "quiet") : []),
      ],
      cell(server.weight?.toString()),
      cell(serverSessions(server, traffic)?.toString()),
      cell(nodes ? `${server.resource} on ${nodes}` : server.resource, "quiet"),
    ],
  };
}

/** Returns the table item for a backend whose servers are not reported. It stands for the backend's proxy. */
function backendItem({ resource: id, name, nodes, state }: BackendRow, resources: readonly ResourceRow[]): Item[] {
  const resource = resources.find((row) => row.id === id);
  if (!resource) return [];
  const proxy = cell(`${id} on ${nodes.join(" ")}`, "quiet");
  const cells = [cell(name, "heading"), cell("all", "quiet"), [labelSpan(state)], [], [], proxy];
  const key = `backend ${id} ${name} ${nodes[0]}`;
  return [{ key, target: { kind: "resource", resource }, hasProblem: isProblem(state), cells }];
}

function fileItem(file: FileRow): Item {
  const { path, state, certificate, version, time, resources } = file;
  return {
    key: `file ${path}`,
    target: { kind: "file", file },
    hasProblem: [state, certificate].some(isProblem),
    cells: [
      cell(path, "heading"),
      [labelSpan(state)],
      noteCell(certificate),
      cell(String(version)),
      time,
      cell(resources.join(" ")),
    ],
  };
}

function incidentItem(incident: Incident): Item {
  return {
    key: `incident ${incident.id}`,
    target: { kind: "incident", incident },
    hasProblem: incident.severity !== "info",
    cells: [cell(incident.summary)],
  };
}
