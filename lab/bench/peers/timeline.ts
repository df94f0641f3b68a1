/**
 * Draws service availability as SVG: one bar per scenario and stack, showing the run with the median downtime and its
 * figures. Pure.
 */
import { escapeText } from "../../../src/formats/xml/printer.js";
import type { Window } from "../../measure/outage.js";
import { CONTENDERS } from "./contenders.js";
import type { Metrics, Timeline } from "./outcome.js";
import type { RunResult } from "./report.js";

const LABEL_WIDTH = 170;
const FIGURES_WIDTH = 300;
const BAR_WIDTH = 800;
const MARGIN = 8;
const ROW_HEIGHT = 18;
const MAX_AXIS_TICKS = 12;
const AVAILABLE_COLOR = "#8c8";
const OUTAGE_COLOR = "#c33";
const CONFLICT_COLOR = "#e90";
const LEGEND = [
  [AVAILABLE_COLOR, "available"],
  [OUTAGE_COLOR, "unavailable"],
  [CONFLICT_COLOR, "two nodes answer"],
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
    parts.push(drawText(MARGIN, top, `${scenario}: ${titles.get(scenario)}`, "bold"));
    const scale = BAR_WIDTH / Math.max(...rows.map(({ timeline }) => timeline.durationMs));
    for (const { contender, timeline, metrics } of rows) {
      top += ROW_HEIGHT;
      parts.push(drawText(MARGIN, top, contender), ...drawBar(timeline, top, scale), ...drawFigures(metrics, top));
    }
    top += ROW_HEIGHT;
    parts.push(...drawAxis(top, scale));
    top += 2 * ROW_HEIGHT;
  }
  const size = `width="${LABEL_WIDTH + BAR_WIDTH + FIGURES_WIDTH}" height="${top}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="sans-serif" font-size="12">
<title>Service availability after each fault</title>
<rect width="100%" height="100%" fill="white"/>
${parts.join("\n")}
</svg>
`;
}

function medianTimelines(results: readonly RunResult[]): readonly (RunResult & { timeline: Timeline })[] {
  return CONTENDERS.flatMap(({ name: contender }) => {
    const runs = results.filter((each) => each.contender === contender && each.timeline);
    const sorted = runs.sort((a, b) => (a.metrics.downtime ?? 0) - (b.metrics.downtime ?? 0));
    const median = sorted[(sorted.length - 1) >> 1];
    return median?.timeline ? [{ ...median, timeline: median.timeline }] : [];
  });
}

function drawFigures({ downtime = 0, failed, conflict }: Metrics, top: number): readonly string[] {
  const left = LABEL_WIDTH + BAR_WIDTH + MARGIN;
  return [
    drawText(left, top, `${Math.round(downtime)} ms`, "bold"),
    ...(failed === undefined ? [] : [drawText(left + 70, top, `${failed} failed`)]),
    ...(conflict ? [drawText(left + 150, top, `two for ${Math.ceil(conflict)} ms`)] : []),
  ];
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
  const seconds = BAR_WIDTH / scale / 1000;
  const step = Math.ceil(seconds / MAX_AXIS_TICKS);
  return Array.from({ length: Math.floor(seconds / step) + 1 }, (_, index) => {
    return drawText(LABEL_WIDTH + index * step * 1000 * scale, top, `${index * step} s`);
  });
}

function drawText(x: number, y: number, label: string, weight = "normal"): string {
  return `<text x="${x}" y="${y}" font-weight="${weight}">${escapeText(label)}</text>`;
}
