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
import type { DcState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { changeStatus } from "../replication/broadcast.js";
import { reconsider } from "./revalidation.js";
import type { Dampened, Value } from "./state.js";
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
  const held = Object.entries(context.dc.dampenedAttributes).flatMap(([name, { says }]) =>
    says[node] === undefined ? [] : [[name, says[node]]],
  );
  return attributeError({ ...context.state.status.nodes[node]?.attributes, ...Object.fromEntries(held) }, set, remove);
}

/** Delays a change. Setting an attribute to its current value cancels the node's delayed change of it. */
export function holdBack(context: StepContext, change: AttributeChange, delayMs: number): void {
  const before = context.state.status.nodes[change.node]?.attributes ?? {};
  const dampened = { ...context.dc.dampenedAttributes };
  for (const [name, value] of words(change)) {
    const held = dampened[name] ?? { until: context.now.mono + delayMs, says: {} };
    if (value === before[name]) letGo(dampened, change.node, name);
    else dampened[name] = { ...held, says: { ...held.says, [change.node]: value } };
  }
  setControllerState(context, { dampenedAttributes: dampened });
}

/** Drops the delayed values that an immediate change supersedes. */
export function overtakeHeld(context: StepContext, change: AttributeChange): void {
  const dampened = { ...context.dc.dampenedAttributes };
  for (const [name] of words(change)) letGo(dampened, change.node, name);
  setControllerState(context, { dampenedAttributes: dampened });
}

export function dampeningDeadline({ phase, dampenedAttributes }: DcState): number {
  return phase === "ready"
    ? Math.min(...Object.values(dampenedAttributes).map(({ until }) => until))
    : Number.POSITIVE_INFINITY;
}

/** Applies the delayed changes whose timer has expired. */
export function dampeningTime(context: StepContext): void {
  const all = Object.entries(context.dc.dampenedAttributes);
  const due = all.filter(([, { until }]) => until <= context.now.mono);
  if (due.length === 0) return;
  setControllerState(context, {
    dampenedAttributes: Object.fromEntries(all.filter(([, { until }]) => until > context.now.mono)),
  });
  // One change per node: applying a change copies all attributes of its node.
  const changes = sortedKeys(context.state.nodeIds).flatMap((node) => {
    const own = due.flatMap(([name, { says }]) => (Object.hasOwn(says, node) ? [{ name, value: says[node] }] : []));
    const set = Object.fromEntries(own.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]])));
    const remove = own.flatMap(({ name, value }) => (value === undefined ? name : []));
    return own.length === 0 ? [] : [{ kind: "attributes" as const, node, set, remove }];
  });
  changeStatus(context, changes, { kind: "nothing" });
  const nodes = changes.map(({ node }) => node);
  if (nodes.length > 0) reconsider(context, cause("attributes", [nodes], `attributes of ${nodes.join(" ")}`));
}

function words({ set, remove }: AttributeChange): readonly (readonly [string, Value])[] {
  return [...Object.entries(set), ...remove.map((name) => [name, undefined] as const)];
}

function letGo(dampened: Record<string, Dampened>, node: NodeName, name: string): void {
  const held = dampened[name];
  if (!held) return;
  const { [node]: _said, ...says } = held.says;
  if (Object.keys(says).length === 0) delete dampened[name];
  else dampened[name] = { ...held, says };
}
