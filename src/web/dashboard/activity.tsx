/** The last hour as a chart of the request rate with outages and incidents, and the availability of each service. */
import { useEffect, useRef } from "preact/hooks";
import Plot from "uplot";
import { formatElapsed } from "../../core/model/duration.js";
import { TRAFFIC_HISTORY_MS, TRAFFIC_STEP_MS } from "../../core/protocol/traffic.js";
import type { Incident } from "../../status/incidents/incident.js";
import { describeTraffic } from "../../status/resources/traffic.js";
import type { NamedAvailability } from "../schemas.js";
import type { TrafficDocument } from "../traffic.js";
import { formatShortTime } from "./format.js";
import { Section } from "./widgets.js";

const HEIGHT = 170;
const SERIES_COLOURS = ["accent", "good", "fencing", "warning", "muted"];
/** A young cluster gets a shorter axis, so that its traffic is not squeezed into the right edge. */
const MIN_SPAN_MS = 300_000;
const MAX_SERVICES = 4;

interface Props {
  readonly traffic: TrafficDocument | undefined;
  readonly incidents: readonly Incident[];
  readonly availability: readonly NamedAvailability[];
}

export function Activity({ traffic, incidents, availability }: Props) {
  if (!traffic || (availability.length === 0 && traffic.histories.length === 0)) return null;
  const worst = availability.toSorted((a, b) => b.outageMs - a.outageMs);
  const items = worst.map((each) => <li key={each.service}>{describeAvailability(each)}</li>);
  return (
    <Section title="Last hour" tools={<strong>{describeTraffic(traffic.proxies)}</strong>}>
      <Chart traffic={traffic} incidents={incidents} />
      <div class="availability">
        <ul>{items.slice(0, MAX_SERVICES)}</ul>
        <details hidden={items.length <= MAX_SERVICES}>
          <summary>{items.length - MAX_SERVICES} more</summary>
          <ul>{items.slice(MAX_SERVICES)}</ul>
        </details>
      </div>
    </Section>
  );
}

/**
 * Returns a line with a service's availability and outage time. The percentage is rounded down, so that an outage is
 * never shown as 100 %.
 */
function describeAvailability({ name, since, spanMs, outageMs, isExact, unknownSince }: NamedAvailability): string {
  const percent = Math.floor(100_000 * (1 - outageMs / Math.max(1, spanMs))) / 1000;
  const outage = outageMs > 0 ? `no service for ${isExact ? "" : "up to "}${formatElapsed(outageMs)}` : "no outage";
  if (unknownSince) return `${name}: unknown since ${formatShortTime(unknownSince)}`;
  return `${name}: ${isExact ? "" : "at least "}${percent} % available since ${formatShortTime(since)}, ${outage}`;
}

function Chart({ traffic, incidents }: { traffic: TrafficDocument; incidents: readonly Incident[] }) {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<Plot>(undefined);
  const shown = useRef({ incidents, now: traffic.time });
  shown.current = { incidents, now: traffic.time };
  const nodes = [...new Set(traffic.histories.map(({ node }) => node))].sort();
  useEffect(() => {
    const element = container.current;
    if (!element) return undefined;
    const chart = new Plot(chartOptions(element, nodes, shown), [[]], element);
    plot.current = chart;
    const observer = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height: HEIGHT }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      chart.destroy();
    };
  }, [nodes.join()]);
  useEffect(() => plot.current?.setData(chartData(traffic, nodes, incidents)), [traffic, incidents]);
  const label = "Requests per second by node. Outages are shaded, and incidents are marked with a line.";
  return <div ref={container} class="chart" role="img" aria-label={label} />;
}

/** Returns a time axis in seconds, and a series for each node. A node without figures for a step has a gap there. */
function chartData({ time, histories }: TrafficDocument, nodes: readonly string[], incidents: readonly Incident[]) {
  const oldest = Math.min(
    time,
    incidents.at(-1)?.time ?? time,
    ...histories.flatMap(({ samples }) => samples[0]?.time ?? []),
  );
  const spanMs = Math.min(TRAFFIC_HISTORY_MS, Math.max(MIN_SPAN_MS, time - oldest));
  const count = Math.ceil(spanMs / TRAFFIC_STEP_MS) + 2;
  const first = (Math.floor(time / TRAFFIC_STEP_MS) + 2 - count) * TRAFFIC_STEP_MS;
  const series = nodes.map((name) => {
    const rates = new Array<number | null>(count).fill(null);
    for (const sample of histories.flatMap(({ node, samples }) => (node === name ? samples : []))) {
      const index = (sample.time - first) / TRAFFIC_STEP_MS;
      if (index >= 0 && index < count) rates[index] = (rates[index] ?? 0) + sample.rate;
    }
    return rates;
  });
  const times = Array.from({ length: count }, (_, index) => (first + index * TRAFFIC_STEP_MS) / 1000);
  return [times, ...series] as Plot.AlignedData;
}

type Shown = { readonly current: { readonly incidents: readonly Incident[]; readonly now: number } };

function chartOptions(element: HTMLElement, nodes: readonly string[], shown: Shown): Plot.Options {
  // A canvas cannot use CSS variables, and their values depend on the theme.
  const colour = (name: string) => () => {
    element.style.outlineColor = `var(--${name})`;
    return getComputedStyle(element).outlineColor;
  };
  const axis = { stroke: colour("muted"), grid: { stroke: colour("line"), width: 1 }, ticks: { show: false } };
  const clock = (seconds: number) => formatShortTime(seconds * 1000);
  return {
    width: element.clientWidth,
    height: HEIGHT,
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (_, __, max) => [0, Math.max(1, 1.1 * (max ?? 0))] } },
    axes: [
      { ...axis, size: 28, space: 50, values: (_, ticks) => ticks.map((tick) => clock(tick).replace(/:00$/, "")) },
      { ...axis, show: nodes.length > 0 },
    ],
    series: [
      { label: "Requests per second at", value: (_, seconds) => (seconds ? clock(seconds) : "--") },
      ...nodes.map((label, index): Plot.Series => {
        const stroke = colour(SERIES_COLOURS[index % SERIES_COLOURS.length] ?? "");
        return { label, stroke, width: 2, points: { show: false }, value: (_, rate) => rate?.toFixed(1) ?? "--" };
      }),
    ],
    legend: { show: nodes.length > 0 },
    hooks: { drawAxes: [(chart) => drawIncidents(chart, shown.current, (name) => colour(name)())] },
  };
}

function drawIncidents(chart: Plot, { incidents, now }: Shown["current"], colour: (name: string) => string): void {
  const { ctx: canvas, bbox } = chart;
  const x = (time: number) => Math.max(bbox.left, chart.valToPos(time / 1000, "x", true));
  canvas.save();
  for (const { time, severity, outage, durationMs = 0 } of incidents) {
    const end = outage ? outage.start + (outage.totalMs ?? now - outage.start) : time + durationMs;
    if (severity === "info" || x(end) <= bbox.left) continue;
    canvas.fillStyle = colour(severity === "critical" ? "bad" : "warning");
    canvas.globalAlpha = 0.18;
    if (outage && outage.state !== "unknown")
      canvas.fillRect(x(outage.start), bbox.top, x(end) - x(outage.start), bbox.height);
    canvas.globalAlpha = 1;
    if (x(time) > bbox.left) canvas.fillRect(x(time), bbox.top, 1.5 * devicePixelRatio, bbox.height);
  }
  canvas.restore();
}
