/** The top of the live screen: the verdict, what the cluster is doing about it, and the problems. */

import type { Label, Overview } from "../status/overview/overview.js";
import { describeProblem } from "../status/problems/group.js";
import { describeTraffic } from "../status/resources/traffic.js";
import { formatTime } from "../status/text/date.js";
import type { Connection, LiveModel } from "./model.js";
import { progressTexts } from "./progress.js";
import { essentialRows } from "./tables-view.js";
import { formatAge, justify, type Line, labelSpan, type Span, span, wrap } from "./text.js";

const LABEL_WIDTH = 11;
const MAX_PROGRESS_ROWS = 4;

const BADGES = {
  ok: span(" HEALTHY ", "badge-good"),
  warning: span(" WARNING ", "badge-warning"),
  critical: span(" CRITICAL ", "badge-bad"),
} as const;

/**
 * Returns the header for a frame that has `height` rows above its footer. It leaves room for the services and the nodes.
 * The problems take their rows first, then the progress, and then the two sentences of the verdict.
 */
export function headerLines(model: LiveModel, height: number, now: number): Line[] {
  const { connection, cluster, columns } = model;
  const half = Math.floor(height / 2);
  if (connection.kind === "lost") return disconnectedLines(model, connection, cluster ? half : height, now);
  if (!cluster) return [[span("Connecting to the local cluster daemon...")]];
  const { verdict } = cluster.overview;
  const third = Math.floor(height / 3);
  const spare = height - 1 - essentialRows(model);
  // A page or a list that scrolls in any case need not leave the header empty.
  const room = model.page || spare < 0 ? third : spare;
  const problems = list("Problems", verdict.problems.map(problemSpan), Math.max(room, third), columns);
  const steps = progressTexts({ ...cluster.status, now }, cluster.successors).map((text) => span(`› ${text}`, "key"));
  const progress = list("Now", steps, Math.min(MAX_PROGRESS_ROWS, room - problems.length), columns);
  return [
    titleLine([BADGES[verdict.level], ...identity(cluster.overview)], columns, now),
    ...verdictLines(verdict, model, room - problems.length - progress.length),
    ...progress,
    ...problems,
  ];
}

function verdictLines(
  { service, redundancy }: Overview["verdict"],
  { traffic, columns }: LiveModel,
  maxLines: number,
): Line[] {
  const sentence = (name: string, label: Label) =>
    maxLines < 4 ? [[fieldName(name), labelSpan(label)]] : field(name, labelSpan(label), columns).slice(0, 2);
  const text = [service.text, describeTraffic(traffic)].filter(Boolean).join(" · ");
  return [...sentence("Service", { ...service, text }), ...sentence("Failover", redundancy)].slice(
    0,
    Math.max(0, maxLines),
  );
}

export function problemSpan({ text, critical, advice }: Overview["verdict"]["problems"][number]): Span {
  return labelSpan({ text: describeProblem(text, advice), tone: critical ? "bad" : "warning" });
}

function identity({ cluster, self, dc, quorate, quorum }: Overview): Line {
  const separator = span(" · ", "quiet");
  return [
    span(` ${cluster}`, "heading"),
    separator,
    quorate ? span(`quorum ${quorum}`) : span(`NO QUORUM: ${quorum}`, "bad"),
    separator,
    dc === undefined ? span("no DC", "bad") : span(`DC ${dc}`),
    span(` · seen from ${self}`, "quiet"),
  ];
}

/** Returns the title, with the time if there is room. The ticking clock shows that the screen is not frozen. */
function titleLine(title: Line, columns: number, now: number): Line {
  return justify(title, columns < 60 ? [] : [span(` ${formatTime(now)}`, "quiet")], columns);
}

function fieldName(name: string): Span {
  return span(` ${name}`.padEnd(LABEL_WIDTH), "quiet");
}

function field(name: string, value: Span, columns: number): Line[] {
  return wrap([fieldName(name), value], columns, LABEL_WIDTH + 2);
}

/** Wraps as many whole entries as fit, and counts the others. The first one is shortened if it does not fit. */
function list(name: string, entries: readonly Span[], maxLines: number, columns: number): Line[] {
  const lines: Line[] = [];
  if (maxLines <= 0) return lines;
  for (const [index, entry] of entries.entries()) {
    const wrapped = field(index === 0 ? name : "", entry, columns);
    const room = maxLines - lines.length - (index < entries.length - 1 ? 1 : 0);
    if (wrapped.length > room && (index > 0 || room === 0))
      return [...lines, [fieldName(index === 0 ? name : ""), span(`+${entries.length - index} more (w)`, "heading")]];
    lines.push(...withoutMiddle(wrapped, room));
  }
  return lines;
}

/** Returns at most `maxLines` lines of a message. Its subject is at the start, and its cure at the end. */
function withoutMiddle(lines: readonly Line[], maxLines: number): readonly Line[] {
  if (lines.length <= maxLines) return lines;
  const headLength = Math.max(1, Math.floor(maxLines / 2));
  const head = lines
    .slice(0, headLength)
    .map((line, index) => (index === headLength - 1 ? [...line, span(" …")] : line));
  return [...head, ...lines.slice(lines.length - (maxLines - headLength))];
}

function disconnectedLines(
  { cluster, columns }: LiveModel,
  { since, why }: Extract<Connection, { kind: "lost" }>,
  maxLines: number,
  now: number,
): Line[] {
  const title = [span(" DISCONNECTED ", "badge-bad"), span(` for ${formatAge(now - since)}, retrying`, "heading")];
  const stale = cluster ? `: the data below is STALE, from ${formatTime(since)}` : "";
  const lines = [titleLine(title, columns, now), ...field("Service", span(`? Unknown${stale}`, "warning"), columns)];
  return [...lines, ...list("Reason", [labelSpan({ text: why, tone: "bad" })], maxLines - lines.length, columns)];
}
