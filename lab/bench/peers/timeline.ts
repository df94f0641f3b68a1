/**
 * Draws service availability as SVG: one bar per scenario and stack, showing the run with the median downtime. Pure.
 */
import { escapeText } from "../../../src/formats/xml/printer.js";
import type { Window } from "../../measure/outage.js";
import type { Timeline } from "./outcome.js";
import type { RunResult } from "./report.js";

const LABEL = 160;
const WIDTH = 800;
const ROW = 18;
const MARKS = 5;
const SERVED = "#8c8";
const DOWN = "#c33";
const CONFLICT = "#e90";
const LEGEND = [
  [SERVED, "available"],
  [DOWN, "unavailable"],
  [CONFLICT, "address on two nodes"],
] as const;

export function timelineSvg(all: readonly RunResult[], titles: ReadonlyMap<string, string>): string {
  const parts: string[] = LEGEND.flatMap(([color, label], index) => {
    const x = LABEL + index * ROW * 10;
    return [box(x, ROW, ROW, color), text(x + ROW * 1.5, ROW, label)];
  });
  let top = 3 * ROW;
  for (const scenario of [...new Set(all.map((each) => each.scenario))].sort()) {
    const rows = medianTimelines(all.filter((each) => each.scenario === scenario));
    if (rows.length === 0) continue;
    parts.push(text(0, top, `${scenario}: ${titles.get(scenario)}`, "bold"));
    const scale = WIDTH / Math.max(...rows.map(({ timeline }) => timeline.durationMs));
    for (const { contender, timeline } of rows) {
      top += ROW;
      parts.push(text(0, top, contender), ...bar(timeline, top, scale));
    }
    top += ROW;
    parts.push(...axis(top, scale));
    top += 2 * ROW;
  }
  const size = `width="${LABEL + WIDTH + 2 * ROW}" height="${top}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="sans-serif" font-size="12">
<title>Service availability after each fault</title>
<rect width="100%" height="100%" fill="white"/>
${parts.join("\n")}
</svg>
`;
}

function medianTimelines(results: readonly RunResult[]): readonly { contender: string; timeline: Timeline }[] {
  return [...new Set(results.map(({ contender }) => contender))].flatMap((contender) => {
    const runs = results.filter((each) => each.contender === contender && each.timeline);
    const sorted = runs.sort((a, b) => (a.metrics.downtime ?? 0) - (b.metrics.downtime ?? 0));
    const timeline = sorted[(sorted.length - 1) >> 1]?.timeline;
    return timeline ? [{ contender, timeline }] : [];
  });
}

/** Periods with two holders are a stripe at the bottom of the bar, because the service may still be available. */
function bar({ durationMs, outages, conflicts }: Timeline, top: number, scale: number): readonly string[] {
  const piece = ({ fromMs, toMs }: Window, color: string, height?: number) =>
    box(LABEL + fromMs * scale, top, (toMs - fromMs) * scale, color, height);
  return [
    piece({ fromMs: 0, toMs: durationMs }, SERVED),
    ...outages.map((window) => piece(window, DOWN)),
    ...conflicts.map((window) => piece(window, CONFLICT, 5)),
  ];
}

/** Draws a rectangle aligned with the text baseline `line`. */
function box(x: number, line: number, width: number, color: string, height = 13): string {
  const size = `width="${Math.max(1, width).toFixed(1)}" height="${height}"`;
  return `<rect x="${x.toFixed(1)}" y="${line + 2 - height}" ${size} fill="${color}"/>`;
}

function axis(top: number, scale: number): readonly string[] {
  return Array.from({ length: MARKS + 1 }, (_, index) => {
    const x = (WIDTH / MARKS) * index;
    return text(LABEL + x, top, `${(x / scale / 1000).toFixed(1)} s`);
  });
}

function text(x: number, y: number, label: string, weight = "normal"): string {
  return `<text x="${x}" y="${y}" font-weight="${weight}">${escapeText(label)}</text>`;
}
