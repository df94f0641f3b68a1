/**
 * Attribute dampening, as in attrd_updater(8) `--delay`.
 *
 * An attribute that is measured on every node, such as ping connectivity, changes on all nodes when the network
 * changes, but not at the same moment. Delaying the change lets the other nodes report before the scheduler runs.
 * Otherwise resources would move away from whichever node noticed first.
 *
 * The first change of an attribute, on any node, starts the timer. When it expires, each node's latest value is
 * applied. A change that is reverted before then is dropped. Delayed values exist only on the DC and are lost on a view
 * change; agents send them again at their next monitor.
 */

import type { Values } from "../../cib/configuration.js";
import { attributeError } from "../../cib/validation/limits.js";
import { isValidDuration, MAX_DURATION_DAYS } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import { changeStatus } from "../replication/broadcast.js";
import { requestRevalidation } from "./revalidation.js";
import type { DampenedAttribute, DampenedValue, DcState, StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

export interface AttributeChange {
  readonly node: NodeName;
  readonly set: Values;
  readonly remove: readonly string[];
}

/** Returns an error message if the change is invalid. Delayed values count towards the node's limits. */
export function attributeChangeError(
  context: StepContext,
  change: AttributeChange & { readonly delayMs?: number },
): string | undefined {
  const { node, set, remove, delayMs = 0 } = change;
  if (!isValidDuration(delayMs)) return `the delay must be between 0 and ${MAX_DURATION_DAYS} days`;
  const delayed = Object.entries(context.dc.controller.dampenedAttributes).flatMap(([name, { values }]) =>
    values[node] === undefined ? [] : [[name, values[node]]],
  );
  return attributeError(
    { ...context.state.status.nodes[node]?.attributes, ...Object.fromEntries(delayed) },
    set,
    remove,
  );
}

/** Delays a change. Setting an attribute to its current value cancels the node's delayed change of it. */
export function dampenChange(context: StepContext, change: AttributeChange, delayMs: number): void {
  const currentAttributes = context.state.status.nodes[change.node]?.attributes ?? {};
  const dampened = { ...context.dc.controller.dampenedAttributes };
  for (const [name, value] of changedValues(change)) {
    const delayed = dampened[name] ?? { until: context.now.mono + delayMs, values: {} };
    if (value === currentAttributes[name]) dropDampenedValue(dampened, change.node, name);
    else dampened[name] = { ...delayed, values: { ...delayed.values, [change.node]: value } };
  }
  setControllerState(context, { dampenedAttributes: dampened });
}

/** Drops the delayed values that an immediate change supersedes. */
export function cancelDampening(context: StepContext, change: AttributeChange): void {
  const dampened = { ...context.dc.controller.dampenedAttributes };
  for (const [name] of changedValues(change)) dropDampenedValue(dampened, change.node, name);
  setControllerState(context, { dampenedAttributes: dampened });
}

/** Returns the monotonic time at which the next dampened change is due, or Infinity. */
export function dampeningDeadline({ phase, controller: { dampenedAttributes } }: DcState): number {
  return phase === "ready"
    ? Math.min(...Object.values(dampenedAttributes).map(({ until }) => until))
    : Number.POSITIVE_INFINITY;
}

/** Applies the delayed changes whose timer has expired. */
export function applyDampenedChanges(context: StepContext): void {
  const entries = Object.entries(context.dc.controller.dampenedAttributes);
  const due = entries.filter(([, { until }]) => until <= context.now.mono);
  if (due.length === 0) return;
  setControllerState(context, {
    dampenedAttributes: Object.fromEntries(entries.filter(([, { until }]) => until > context.now.mono)),
  });
  // One change per node: applying a change copies all attributes of its node.
  const changes = sortedKeys(context.state.nodeIds).flatMap((node) => {
    const nodeValues = due.flatMap(([name, { values }]) =>
      Object.hasOwn(values, node) ? [{ name, value: values[node] }] : [],
    );
    const set = Object.fromEntries(
      nodeValues.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]])),
    );
    const remove = nodeValues.flatMap(({ name, value }) => (value === undefined ? name : []));
    return nodeValues.length === 0 ? [] : [{ kind: "attributes" as const, node, set, remove }];
  });
  changeStatus(context, changes, { kind: "nothing" });
  const nodes = changes.map(({ node }) => node);
  if (nodes.length > 0)
    requestRevalidation(context, cause("attributes", [nodes], `attributes changed on ${nodes.join(", ")}`));
}

function changedValues({ set, remove }: AttributeChange): readonly (readonly [string, DampenedValue])[] {
  return [...Object.entries(set), ...remove.map((name) => [name, undefined] as const)];
}

function dropDampenedValue(dampened: Record<string, DampenedAttribute>, node: NodeName, name: string): void {
  const delayed = dampened[name];
  if (!delayed) return;
  const { [node]: _dropped, ...values } = delayed.values;
  if (Object.keys(values).length === 0) delete dampened[name];
  else dampened[name] = { ...delayed, values };
}
