/** The pages that replace the tables: details of the selection, the classic status, all problems, help and output. */
import { formatScore } from "../core/model/score.js";
import { DEFAULT_DISPLAY, withSections } from "../status/display-options.js";
import { describeNodeLoss } from "../status/overview/node-loss.js";
import type { FileRow, NodeRow, ResourceRow, ServerRow } from "../status/overview/overview.js";
import { formatDate } from "../status/text/date.js";
import { statusText } from "../status/text/status-text.js";
import { problemSpan } from "./header.js";
import { timelineLines } from "./incident-lines.js";
import { type ClusterData, findItem, type LiveModel, type Page } from "./model.js";
import { progressTexts } from "./progress.js";
import { type Line, labelSpan, type Span, span, wrap } from "./text.js";

/** The key bindings listed on the help screen. */
const KEY_BINDINGS: readonly (readonly [key: string, description: string])[] = [
  ["Up Down  j k", "select a row, or scroll (also PgUp, PgDn, Home, End)"],
  ["Tab", "go to the next table"],
  ["Enter", "show details: why a resource is here, an incident's timeline"],
  ["a", "choose an action (asks for confirmation)"],
  ["/", "filter the rows as you type"],
  ["p", "show only rows with problems"],
  ["w", "list all problems and warnings in full"],
  ["J", "show or hide the incidents"],
  ["Esc", "go back, or clear the filters"],
  ["v", "switch between the tables and the text of crm_mon -1, where:"],
  ["  n  r", "group by node, show inactive resources"],
  ["  f  o  t", "show fail counts, operations, operation timing"],
  ["  A  L  c  m", "show node attributes, bans, tickets, more fencing history"],
  ["  D  R  b", "show the summary, more detail, counts per agent"],
  ["q  Ctrl-C", "quit"],
  ["Symbols", "● good  ▲ warning  ✗ bad  ○ inactive  lb1* promoted"],
];

const NAME_WIDTH = 14;
const TAB_STOP = 8;

/** Returns the page's title, and its lines wrapped to `width`. */
export function pageContent(page: Page, model: LiveModel, width: number, now: number): [string, Line[]] {
  const [title, lines] = unwrappedContent(page, model, width, now);
  return [title, lines.flatMap((line) => wrap(expandTabs(line), width, hangingIndent(line)))];
}

function unwrappedContent(page: Page, model: LiveModel, width: number, now: number): [string, readonly Line[]] {
  const { cluster } = model;
  const output = (page.output ?? []).map((text) => [span(text)]);
  if (page.kind === "help")
    return ["KEYS", KEY_BINDINGS.map(([key, text]) => [span(key.padEnd(16), "key"), span(text)])];
  if (page.kind === "output") return [page.id, output];
  if (!cluster) return ["", []];
  if (page.kind === "status") return ["STATUS", statusText(cluster.status, model.display)];
  if (page.kind === "problems") return ["PROBLEMS", problemLines(cluster, now)];
  const target = findItem(model, page.id)?.target;
  switch (target?.kind) {
    case "node":
      return [`NODE ${target.node.name}`, nodeLines(target.node, cluster)];
    case "resource": {
      const { id, kind } = target.resource;
      return [
        `${kind === "service" ? "SERVICE" : "RESOURCE"} ${id}`,
        [...resourceLines(target.resource), [], ...output],
      ];
    }
    case "server":
      return [`SERVER ${target.server.backend}/${target.server.server}`, serverLines(target.server)];
    case "file":
      return [`FILE ${target.file.path}`, fileLines(target.file)];
    case "incident":
      return [`INCIDENT ${target.incident.id}`, timelineLines(target.incident, width, now)];
    default:
      return [page.id, [[span("This row no longer exists, or no longer matches the filter.")]]];
  }
}

function hangingIndent([first, ...rest]: Line): number {
  const text = first?.text ?? "";
  return rest.length > 0 && text.endsWith("  ") ? text.length : (/^[ *]*/.exec(text)?.[0].length ?? 0) + 2;
}

function expandTabs(line: Line): Line {
  let column = 0;
  return line.map(({ text, style }) => {
    const parts = text.split(/(\t)/).map((part) => {
      const expanded = part === "\t" ? " ".repeat(TAB_STOP - (column % TAB_STOP)) : part;
      column += expanded.length;
      return expanded;
    });
    return span(parts.join(""), style);
  });
}

/** Omits the facts that have no value. */
function facts(...entries: readonly (readonly [string, string | Span | undefined])[]): Line[] {
  return entries.flatMap(([name, value]) =>
    value ? [[span(name.padEnd(NAME_WIDTH), "quiet"), typeof value === "string" ? span(value) : value]] : [],
  );
}

function problemLines({ overview: { verdict }, status, successors }: ClusterData, now: number): Line[] {
  return [
    [labelSpan(verdict.service)],
    [labelSpan(verdict.redundancy)],
    ...progressTexts({ ...status, now }, successors).map((text) => [span(`› ${text}`, "key")]),
    ...verdict.problems.map((problem) => [problemSpan(problem)]),
  ];
}

function resourceLines(resource: ResourceRow): Line[] {
  const { state, since, standby, lastFailure } = resource;
  return facts(
    ["State", labelSpan(state)],
    ["Node", resource.nodes.join(" ")],
    ["Promoted", resource.promoted.join(" ")],
    ["Since", since === undefined ? undefined : formatDate(since)],
    ["Address", resource.address],
    ["Agent", resource.agent],
    ["Part of", [...new Set([resource.service, resource.group, resource.clone])].filter(Boolean).join(", ")],
    ["Standby", standby && labelSpan({ ...standby, text: [standby.text, standby.reason].filter(Boolean).join(": ") })],
    ["Failures", formatScore(resource.failures)],
    ["Last failure", lastFailure && span(`${lastFailure.text} (${formatDate(lastFailure.time)})`, "warning")],
  );
}

function nodeLines(node: NodeRow, { overview, status }: ClusterData): Line[] {
  const links = overview.links.filter(({ to }) => to === node.name);
  const sections = new Set(["attributes", "failcounts", "failures"] as const);
  const display = withSections({ ...DEFAULT_DISPLAY, sections }, ["fencing-failed", "fencing-succeeded"]);
  return [
    ...facts(
      ["State", labelSpan(node.state)],
      ["Comment", node.standbyComment],
      ["Addresses", node.addresses.join(" ")],
      ["Votes", `${node.votes}${node.dc ? ", DC" : ""}`],
      ["Fencing", node.fencing && labelSpan(node.fencing)],
      ...links.map(({ link, from, address, up, since }) => {
        const text = `${up ? "up" : "DOWN"} from ${from} to ${address} since ${formatDate(since)}`;
        return [`Link ${link}`, labelSpan({ text, tone: up ? "good" : "bad" })] as const;
      }),
      ["Runs", node.resources.join(" ") || "nothing"],
      ...describeNodeLoss(node.name, status).map(
        (each, index) => [index ? "" : "If it fails", labelSpan(each)] as const,
      ),
    ),
    [],
    ...statusText(status, { ...display, fencingLevel: 3, onlyNode: node.name }),
  ];
}

function serverLines({ status, reason, resource, weight, sessions, pendingOn, reports }: ServerRow): Line[] {
  return facts(
    ["State", labelSpan(status)],
    ["Reason", reason],
    ["Proxy", resource],
    ["Weight", weight?.toString()],
    ["Sessions", sessions?.toString()],
    ["Pending on", pendingOn.join(" ")],
    ...reports.map(
      (each) =>
        [
          `On ${each.node} `,
          `${each.state}, ${each.health}${each.reason ? ` (${each.reason})` : ""}, weight ${each.weight}`,
        ] as const,
    ),
  );
}

function fileLines({ state, certificate, version, time, resources }: FileRow): Line[] {
  return facts(
    ["State", labelSpan(state)],
    ["Certificate", certificate && labelSpan(certificate)],
    ["Version", `${version}, since ${formatDate(time)}`],
    ["Used by", resources.join(" ")],
  );
}
