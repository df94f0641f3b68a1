/** The top of the live screen: the verdict, what the cluster is doing about it, and the problems. */
import type { Label, Overview } from "../status/overview/overview.js";
import { describeTraffic } from "../status/resources/traffic.js";
import { formatTime } from "../status/text/date.js";
import type { Connection, LiveModel } from "./model.js";
import { progressTexts } from "./progress.js";
import { formatAge, justify, type Line, labelSpan, type Span, span, wrap } from "./text.js";

const LABEL_WIDTH = 11;

const BADGES = {
  ok: span(" HEALTHY ", "badge-good"),
  warning: span(" WARNING ", "badge-warning"),
  critical: span(" CRITICAL ", "badge-bad"),
} as const;

/** Takes at most a third of the rows, but always has the title line. */
export function headerLines(model: LiveModel, now: number): Line[] {
  const { connection, cluster, columns, rows } = model;
  const maxLines = Math.max(1, Math.floor(rows / 3));
  if (connection.kind === "lost") return disconnectedLines(model, connection, now).slice(0, maxLines);
  if (!cluster) return [[span("Connecting to the local cluster daemon...")]];
  const { verdict } = cluster.overview;
  const traffic = describeTraffic(model.traffic);
  const sentence = (name: string, label: Label) =>
    rows < 20 ? [[fieldName(name), labelSpan(label)]] : field(name, labelSpan(label), columns).slice(0, 2);
  const lines = [
    titleLine([BADGES[verdict.level], ...identity(cluster.overview)], columns, now),
    ...sentence("Service", { ...verdict.service, text: [verdict.service.text, traffic].filter(Boolean).join(" · ") }),
    ...sentence("Failover", verdict.redundancy),
  ];
  const progress = progressTexts({ ...cluster.status, now }, cluster.successors).map((text) =>
    span(`› ${text}`, "key"),
  );
  const room = maxLines - lines.length;
  lines.push(...list("Now", progress, Math.min(room, Math.max(2, room - verdict.problems.length)), columns));
  lines.push(...list("Problems", verdict.problems.map(problemSpan), Math.min(6, maxLines - lines.length), columns));
  return lines.slice(0, maxLines);
}

export function problemSpan({ text, critical, advice }: Overview["verdict"]["problems"][number]): Span {
  return labelSpan({ text: advice ? `${text}; ${advice}` : text, tone: critical ? "bad" : "warning" });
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

/** The ticking clock shows that the screen is not frozen. */
function titleLine(title: Line, columns: number, now: number): Line {
  return justify(title, columns < 60 ? [] : [span(` ${formatTime(now)}`, "quiet")], columns);
}

function fieldName(name: string): Span {
  return span(` ${name}`.padEnd(LABEL_WIDTH), "quiet");
}

function field(name: string, value: Span, columns: number): Line[] {
  return wrap([fieldName(name), value], columns, LABEL_WIDTH + 2);
}

/** Shows one entry per line. The last line counts those that do not fit. */
function list(name: string, entries: readonly Span[], maxLines: number, columns: number): Line[] {
  const shown = entries.slice(0, Math.max(0, maxLines));
  const more = entries.length > shown.length ? [span(` +${entries.length - shown.length} more (w)`, "heading")] : [];
  return shown.map((entry, index) =>
    justify([fieldName(index === 0 ? name : ""), entry], index === shown.length - 1 ? more : [], columns),
  );
}

function disconnectedLines(
  { cluster, columns }: LiveModel,
  { since, why }: Extract<Connection, { kind: "lost" }>,
  now: number,
): Line[] {
  const title = [span(" DISCONNECTED ", "badge-bad"), span(` for ${formatAge(now - since)}, retrying`, "heading")];
  const stale = cluster ? `: the data below is STALE, from ${formatTime(since)}` : "";
  return [
    titleLine(title, columns, now),
    ...field("Service", span(`? Unknown${stale}`, "warning"), columns),
    ...field("Reason", labelSpan({ text: why, tone: "bad" }), columns),
  ];
}
