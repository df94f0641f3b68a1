/** Estimates how long a transition interrupts each service, from the last measured duration of each operation. */

import { groupBy } from "../../model/collections.js";
import type { Millis } from "../../model/duration.js";
import { type NodeName, primitiveId, type ResourceId } from "../../model/names.js";
import type { Action } from "../graph.js";
import type { ScheduleInput } from "../input.js";
import { nodeReports } from "../node-reports.js";
import type { PrimitiveSettings } from "../resolve/settings.js";
import { ExplainContext, type ExplainedRun } from "./context.js";

export interface Outage {
  /** A top-level resource, or a primitive if the outage is indefinite. */
  readonly resource: ResourceId;
  /** `indefinite`: this transition does not bring it back. `unknown`: its start or promotion was never measured. */
  readonly duration: Millis | "unknown" | "indefinite";
  /** Nodes that must be fenced first. That time is not part of `duration`. */
  readonly fencing: readonly NodeName[];
}

/** A primitive loses its last running or promoted instance through `down`. `up` restores it. */
interface Interruption {
  readonly primitive: PrimitiveSettings;
  readonly down: "stop" | "demote";
  readonly up: "start" | "promote";
  readonly fencing: readonly NodeName[];
}

interface TimeSpan {
  readonly begin: Millis;
  readonly end: Millis;
}

/** The section that `plan` and `crm_simulate --why` print, with a blank line before it. Empty without outages. */
export function outageLines(run: ExplainedRun): string[] {
  const lines = outages(run).map(outageLine);
  return lines.length === 0 ? [] : ["", "Expected downtime:", ...lines];
}

function outageLine({ resource, duration, fencing }: Outage): string {
  if (duration === "indefinite") return `  ${resource}: indefinite`;
  const time =
    duration === "unknown" ? "unknown (no start has been measured)" : `about ${(duration / 1000).toFixed(1)} s`;
  return `  ${resource}: ${time}${fencing.length > 0 ? `, plus the time to fence ${fencing.join(", ")}` : ""}`;
}

/** Live migrations, fence devices and clones that keep an instance in service cause no outage. */
export function outages(run: ExplainedRun): Outage[] {
  const context = new ExplainContext(run, false);
  const durations = measuredDurations(run.model.input);
  const spans = operationSpans(run.graph.actions, durations);
  const services = groupBy(interruptions(context), ({ primitive: { clone, group, id }, up }) =>
    spans.has(durationKey(id, up)) ? ((clone ?? group)?.id ?? id) : id,
  );
  return [...services].map(([resource, parts]) => {
    const begin = Math.min(
      ...parts.map(({ primitive, down }) => spans.get(durationKey(primitive.id, down))?.begin ?? 0),
    );
    const end = Math.max(
      ...parts.map(({ primitive, up }) => spans.get(durationKey(primitive.id, up))?.end ?? Infinity),
    );
    const measured = parts.every(({ primitive, up }) => durations.has(durationKey(primitive.id, up)));
    const duration = end === Infinity ? "indefinite" : measured ? Math.max(0, end - begin) : "unknown";
    return { resource, duration, fencing: [...new Set(parts.flatMap(({ fencing }) => fencing))] };
  });
}

function interruptions(context: ExplainContext): Interruption[] {
  const { instancesOf, instances } = context.model.observation;
  const orphans = instances.filter(({ resource }) => !instancesOf.has(resource.id)).map((orphan) => [orphan]);
  return [...instancesOf.values(), ...orphans].flatMap((siblings) => {
    const primitive = siblings[0]?.resource;
    const active = siblings.flatMap(({ index, active }) => active.map(({ node, role }) => ({ index, node, role })));
    if (!primitive || primitive.isFenceDevice || active.length === 0) return [];
    const promoted = active.filter(({ role }) => role === "Promoted");
    const [serving, down, up] =
      promoted.length > 0 ? ([promoted, "demote", "promote"] as const) : ([active, "stop", "start"] as const);
    const interrupted = serving.every(({ index, node }) => {
      const steps = context.steps(index).filter(({ blocked }) => !blocked);
      const ends = steps.some((step) => step.node === node && (step.operation === down || step.operation === "stop"));
      return ends && !steps.some(({ operation }) => operation === "migrate_from");
    });
    const fenced = context.run.plan.fencing.filter(
      ({ node, action }) => action !== "on" && serving.some((each) => each.node === node),
    );
    return interrupted ? [{ primitive, down, up, fencing: fenced.map(({ node }) => context.nodeName(node)) }] : [];
  });
}

/** The instances of a clone share their measurements. */
function durationKey(resource: ResourceId, operation: string): string {
  return `${primitiveId(resource)} ${operation}`;
}

/** The longest successful run of each operation in the history of any node. Simulated records have no duration. */
function measuredDurations(input: ScheduleInput): Map<string, Millis> {
  const durations = new Map<string, Millis>();
  for (const { resource, operations } of [...nodeReports(input).values()].flatMap(({ histories }) => histories)) {
    for (const { operation, rc, execMs } of operations) {
      const key = durationKey(resource, operation);
      if (rc === 0 && execMs > 0) durations.set(key, Math.max(execMs, durations.get(key) ?? 0));
    }
  }
  return durations;
}

/** When each operation first runs, if every action begins as soon as its predecessors have ended. */
function operationSpans(actions: readonly Action[], durations: ReadonlyMap<string, Millis>): Map<string, TimeSpan> {
  const states = new Map(
    actions.map((action) => [action.id, { action, begin: 0, waiting: action.after.length, next: [] as number[] }]),
  );
  for (const { id, after } of actions) for (const earlier of after) states.get(earlier)?.next.push(id);
  const ready = [...states.values()].filter(({ waiting }) => waiting === 0);
  const spans = new Map<string, TimeSpan>();
  for (const { action, begin, next } of ready) {
    const key = action.kind === "resource" ? durationKey(action.resource, action.operation) : "";
    const end = begin + (durations.get(key) ?? 0);
    if (end < (spans.get(key)?.end ?? Infinity)) spans.set(key, { begin, end });
    for (const successor of next.flatMap((id) => states.get(id) ?? [])) {
      successor.begin = Math.max(successor.begin, end);
      if (--successor.waiting === 0) ready.push(successor);
    }
  }
  return spans;
}
