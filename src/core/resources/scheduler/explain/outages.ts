/** Estimates how long a transition interrupts each service, from the last measured duration of each operation. */

import { type Configuration, primitivesOnlyIn } from "../../../cib/configuration.js";
import { primitiveValues } from "../../../cib/options/attribute-sets.js";
import { addressesOf } from "../../../cib/setups/setups.js";
import { deepEqual } from "../../../model/deep-equal.js";
import type { Millis } from "../../../model/duration.js";
import { type NodeName, primitiveId, type ResourceId } from "../../../model/names.js";
import type { Action } from "../graph.js";
import type { ScheduleInput } from "../input.js";
import { nodeReports } from "../node-reports.js";
import type { PrimitiveSettings } from "../resolve/settings.js";
import { isHelper } from "../services.js";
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

/**
 * Returns the section that `plan` and `crm_simulate --why` print, with a blank line before it. Empty without outages.
 */
export function outageLines(run: ExplainedRun, before?: Configuration): string[] {
  const lines = outages(run, before).map(outageLine);
  return lines.length === 0 ? [] : ["", "Expected downtime:", ...lines];
}

function outageLine({ resource, duration, fencing }: Outage): string {
  if (duration === "indefinite") return `  ${resource}: indefinite`;
  const time =
    duration === "unknown" ? "unknown (no start has been measured)" : `about ${(duration / 1000).toFixed(1)} s`;
  return `  ${resource}: ${time}${fencing.length > 0 ? `, plus the time to fence ${fencing.join(", ")}` : ""}`;
}

/**
 * Returns the outages that the transition is expected to cause. Live migrations, fence devices, checks and clones that
 * keep an instance in service cause no outage. Given the configuration `before` a change, a renamed primitive is back
 * when it has started under its new id.
 */
export function outages(run: ExplainedRun, before = run.model.input.configuration): Outage[] {
  const context = new ExplainContext(run, false);
  const renamed = findRenamed(before, run.model.input.configuration);
  const durations = measuredDurations(run.model.input, renamed);
  const spans = operationSpans(run.graph.actions, durations);
  const returnOf = (id: ResourceId, up: string) => spans.get(durationKey(renamed.get(primitiveId(id)) ?? id, up));
  const services = Map.groupBy(interruptions(context), ({ primitive: { clone, group, id }, up }) =>
    returnOf(id, up) ? ((clone ?? group)?.id ?? id) : id,
  );
  return [...services].map(([resource, parts]) => {
    const begin = Math.min(
      ...parts.map(({ primitive, down }) => spans.get(durationKey(primitive.id, down))?.begin ?? 0),
    );
    const end = Math.max(...parts.map(({ primitive, up }) => returnOf(primitive.id, up)?.end ?? Infinity));
    const measured = parts.every(({ primitive, up }) => durations.has(durationKey(primitive.id, up)));
    const duration = end === Infinity ? "indefinite" : measured ? Math.max(0, end - begin) : "unknown";
    return { resource, duration, fencing: [...new Set(parts.flatMap(({ fencing }) => fencing))] };
  });
}

/** Maps each deleted primitive to a new one with the same agent, and the same parameters or a common address. */
export function findRenamed(before: Configuration, after: Configuration): Map<ResourceId, ResourceId> {
  const added = new Set(primitivesOnlyIn(after, before));
  const renamed = new Map<ResourceId, ResourceId>();
  for (const old of primitivesOnlyIn(before, after)) {
    const { params } = primitiveValues(old, before);
    const successor = [...added]
      .filter(({ agent }) => deepEqual(agent, old.agent))
      .find(
        (each) =>
          deepEqual(primitiveValues(each, after).params, params) ||
          addressesOf(each).some((address) => addressesOf(old).includes(address)),
      );
    if (!successor) continue;
    added.delete(successor);
    renamed.set(old.id, successor.id);
  }
  return renamed;
}

function interruptions(context: ExplainContext): Interruption[] {
  const { instancesOf, instances } = context.model.observation;
  const orphans = instances.filter(({ resource }) => !instancesOf.has(resource.id)).map((orphan) => [orphan]);
  return [...instancesOf.values(), ...orphans].flatMap((siblings) => {
    const primitive = siblings[0]?.resource;
    const active = siblings.flatMap(({ index, active }) => active.map(({ node, role }) => ({ index, node, role })));
    if (!primitive || isHelper(primitive) || active.length === 0) return [];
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

/** Returns the key of an operation's measured duration. The instances of a clone share their measurements. */
function durationKey(resource: ResourceId, operation: string): string {
  return `${primitiveId(resource)} ${operation}`;
}

/**
 * Returns the longest successful run of each operation in the history of any node. Simulated records have no duration.
 */
function measuredDurations(input: ScheduleInput, renamed: ReadonlyMap<ResourceId, ResourceId>): Map<string, Millis> {
  const durations = new Map<string, Millis>();
  for (const { resource, operations } of [...nodeReports(input).values()].flatMap(({ histories }) => histories)) {
    for (const { operation, rc, execMs } of operations) {
      if (rc !== 0 || execMs <= 0) continue;
      for (const id of [resource, renamed.get(primitiveId(resource)) ?? resource]) {
        const key = durationKey(id, operation);
        durations.set(key, Math.max(execMs, durations.get(key) ?? 0));
      }
    }
  }
  return durations;
}

/** Returns when each operation first runs, if every action begins as soon as its predecessors have ended. */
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
