/** Draws the outage against the number of services as SVG, with a panel for each fault. Pure. */
import type { Summary } from "../../series.js";
import { keepalivedWithServices, quorateWithServices } from "../contenders.js";
import { type Outcome, SERVICE_FAULTS, type ServiceFault } from "../outcome.js";
import { summarizeFigure } from "../report.js";

const PANEL_WIDTH = 300;
const HEIGHT = 340;
/** The edges of the plot within its panel. */
const PLOT = { left: 52, right: 284, top: 84, bottom: 284 };
const MAX_GRID_STEPS = 5;
/** The room for a label below its point. */
const LABEL_HEIGHT = 20;

const LINES = [
  { name: "Quorate", contender: quorateWithServices },
  { name: "keepalived", contender: keepalivedWithServices },
];

/** The chart has its own background, because a page's theme can differ from the browser's. Dashes also tell the lines apart. */
const STYLE = `<style>
svg { font: 12px system-ui, sans-serif; color: #1f2328; --paper: #ffffff; }
.Quorate { color: #0969da; }
.keepalived { color: #bc4c00; }
@media (prefers-color-scheme: dark) {
  svg { color: #e6edf3; --paper: #0d1117; }
  .Quorate { color: #58a6ff; }
  .keepalived { color: #f0883e; }
}
rect { fill: var(--paper); }
text, circle { fill: currentColor; }
text { stroke: var(--paper); stroke-width: 3; paint-order: stroke; }
path, polyline { fill: none; stroke: currentColor; }
polyline { stroke-width: 2; }
.keepalived polyline { stroke-dasharray: 6 4; }
.grid { opacity: 0.15; }
.title { font-size: 14px; font-weight: 600; }
</style>`;

/** The outage in ms with a number of services. */
interface Point extends Summary {
  readonly count: number;
}

interface Scale {
  readonly x: (count: number) => number;
  readonly y: (ms: number) => number;
  readonly gridMs: readonly number[];
}

/** Returns an SVG document. `counts` are evenly spaced, in the given order. What was not measured has no point. */
export function drawChart(outcomes: readonly Outcome[], counts: readonly number[]): string {
  const width = PANEL_WIDTH * SERVICE_FAULTS.length;
  const title = "Longest outage of any address, in seconds (median and range)";
  const panels = SERVICE_FAULTS.flatMap((fault, index) => [
    `<g transform="translate(${index * PANEL_WIDTH})" text-anchor="middle">`,
    `<text class="title" x="${(PLOT.left + PLOT.right) / 2}" y="${PLOT.top - 22}">${fault.title}</text>`,
    ...drawPanel(outcomes, fault.scenario, counts),
    "</g>",
  ]);
  const legend = LINES.flatMap(({ name }, index) => [
    `<g class="${name}" transform="translate(${width - 230 + 110 * index} 22)">`,
    `<polyline points="0,0 26,0"/><text x="32" y="4">${name}</text>`,
    "</g>",
  ]);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${HEIGHT}" viewBox="0 0 ${width} ${HEIGHT}" role="img">`,
    `<title>${title}</title>`,
    STYLE,
    '<rect width="100%" height="100%" rx="6"/>',
    `<text class="title" x="16" y="27">${title}</text>`,
    ...legend,
    ...panels,
    "</svg>\n",
  ].join("\n");
}

function drawPanel(outcomes: readonly Outcome[], fault: ServiceFault, counts: readonly number[]): string[] {
  const lines = LINES.map(({ name, contender }) => {
    const points = counts.flatMap((count) => {
      const summary = summarizeFigure(outcomes, [contender(count), fault, "outageMs"]);
      return summary ? { ...summary, count } : [];
    });
    return { name, points };
  });
  const all = lines.flatMap(({ points }) => points);
  const scale = chooseScale(counts, Math.max(100, ...all.map(({ max }) => max)));
  return [
    ...drawAxes(counts, scale),
    ...lines.flatMap(({ name, points }) => [
      `<g class="${name}">`,
      `<polyline points="${points.map(({ count, median }) => `${scale.x(count)},${scale.y(median)}`).join(" ")}"/>`,
      ...points.flatMap((point) => drawPoint(point, all, scale)),
      "</g>",
    ]),
  ];
}

/**
 * Returns the mapping from values to chart coordinates, and the grid lines. The vertical axis starts at zero, and has
 * steps of 1, 2 or 5 times a power of ten.
 */
function chooseScale(counts: readonly number[], maxMs: number): Scale {
  const minStepMs = maxMs / MAX_GRID_STEPS;
  const power = 10 ** Math.floor(Math.log10(minStepMs));
  const stepMs = power * ([1, 2, 5].find((factor) => factor * power >= minStepMs) ?? 10);
  const steps = Math.ceil(maxMs / stepMs);
  return {
    x: (count) => Math.round(PLOT.left + ((counts.indexOf(count) + 0.5) / counts.length) * (PLOT.right - PLOT.left)),
    y: (ms) => Math.round(PLOT.bottom - (ms / (steps * stepMs)) * (PLOT.bottom - PLOT.top)),
    gridMs: Array.from({ length: steps + 1 }, (_, index) => index * stepMs),
  };
}

function drawAxes(counts: readonly number[], { x, y, gridMs }: Scale): string[] {
  return [
    ...gridMs.map((ms) => `<path class="grid" d="M${PLOT.left} ${y(ms)}H${PLOT.right}"/>`),
    ...gridMs.map((ms) => `<text x="${PLOT.left - 8}" y="${y(ms) + 4}" text-anchor="end">${ms / 1000}</text>`),
    ...counts.map((count) => `<text x="${x(count)}" y="${PLOT.bottom + 20}">${count}</text>`),
    `<text x="${(PLOT.left + PLOT.right) / 2}" y="${PLOT.bottom + 40}">Services</text>`,
  ];
}

/**
 * Returns the SVG elements of a point: its range, its median and its label. The lower of two points has its label
 * below, if there is room.
 */
function drawPoint({ count, median, min, max }: Point, all: readonly Point[], { x, y }: Scale): string[] {
  const isLower = all.some((other) => other.count === count && other.median > median);
  const labelY = isLower && y(min) + LABEL_HEIGHT <= PLOT.bottom ? y(min) + 17 : y(max) - 9;
  return [
    `<path d="M${x(count)} ${y(min)}V${y(max)}"/>`,
    `<circle cx="${x(count)}" cy="${y(median)}" r="3.5"/>`,
    `<text x="${x(count)}" y="${labelY}">${(median / 1000).toFixed(2)}</text>`,
  ];
}
