/**
 * Draws service availability as SVG: one bar per scenario and stack, showing the run with the median downtime. Pure.
 */
import { escapeText } from "../../../src/formats/xml/printer.js";
import type { Window } from "../../measure/outage.js";
import type { Timeline } from "./outcome.js";
import type { RunResult } from "./report.js";

const LABEL_WIDTH = 160;
const BAR_WIDTH = 800;
const ROW_HEIGHT = 18;
const AXIS_TICKS = 5;
const AVAILABLE_COLOR = "#8c8";
const OUTAGE_COLOR = "#c33";
const CONFLICT_COLOR = "#e90";
const LEGEND = [
  [AVAILABLE_COLOR, "available"],
  [OUTAGE_COLOR, "unavailable"],
  [CONFLICT_COLOR, "address on two nodes"],
] as const;

export function timelineSvg(allResults: readonly RunResult[], titles: ReadonlyMap<string, string>): string {
  const parts: string[] = LEGEND.flatMap(([color, label], index) => {
    const x = LABEL_WIDTH + index * ROW_HEIGHT * 10;
    return [drawBox(x, ROW_HEIGHT, ROW_HEIGHT, color), drawText(x + ROW_HEIGHT * 1.5, ROW_HEIGHT, label)];
  });
  let top = 3 * ROW_HEIGHT;
  for (const scenario of [...new Set(allResults.map((each) => each.scenario))].sort()) {
    const rows = medianTimelines(allResults.filter((each) => each.scenario === scenario));
    if (rows.length === 0) continue;
    parts.push(drawText(0, top, `${scenario}: ${titles.get(scenario)}`, "bold"));
    const scale = BAR_WIDTH / Math.max(...rows.map(({ timeline }) => timeline.durationMs));
    for (const { contender, timeline } of rows) {
      top += ROW_HEIGHT;
      parts.push(drawText(0, top, contender), ...drawBar(timeline, top, scale));
    }
    top += ROW_HEIGHT;
    parts.push(...drawAxis(top, scale));
    top += 2 * ROW_HEIGHT;
  }
  const size = `width="${LABEL_WIDTH + BAR_WIDTH + 2 * ROW_HEIGHT}" height="${top}"`;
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
function drawBar({ durationMs, outages, conflicts }: Timeline, top: number, scale: number): readonly string[] {
  const segment = ({ fromMs, toMs }: Window, color: string, height?: number) =>
    drawBox(LABEL_WIDTH + fromMs * scale, top, (toMs - fromMs) * scale, color, height);
  return [
    segment({ fromMs: 0, toMs: durationMs }, AVAILABLE_COLOR),
    ...outages.map((window) => segment(window, OUTAGE_COLOR)),
    ...conflicts.map((window) => segment(window, CONFLICT_COLOR, 5)),
  ];
}

/** Draws a rectangle aligned with the text baseline `line`. */
function drawBox(x: number, line: number, width: number, color: string, height = 13): string {
  const size = `width="${Math.max(1, width).toFixed(1)}" height="${height}"`;
  return `<rect x="${x.toFixed(1)}" y="${line + 2 - height}" ${size} fill="${color}"/>`;
}

function drawAxis(top: number, scale: number): readonly string[] {
  return Array.from({ length: AXIS_TICKS + 1 }, (_, index) => {
    const x = (BAR_WIDTH / AXIS_TICKS) * index;
    return drawText(LABEL_WIDTH + x, top, `${(x / scale / 1000).toFixed(1)} s`);
  });
}

function drawText(x: number, y: number, label: string, weight = "normal"): string {
  return `<text x="${x}" y="${y}" font-weight="${weight}">${escapeText(label)}</text>`;
}
