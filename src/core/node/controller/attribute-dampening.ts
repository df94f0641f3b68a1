/**
 * Dampening: attributes that are measured on every node (how many hosts answer a ping) change on all of them when the network changes, but
 * not at the same moment. A change that comes with a delay is held back, so that the others can be said, too, before anything is decided;
 * else a service would flee from the node that noticed first.
 *
 * In: changes with a delay, the time.   Out: what is held, and one change of the status with all that was said of an attribute meanwhile.
 * The first change of an attribute, on whichever node, decides for how long; each node's last word counts; what was taken back never was.
 * Only the DC holds them, and they are lost with the view: agents say the same again at their next monitor. Source: attrd_updater(8), --delay.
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

/** Why a change must be refused. Values that are held back count towards the node's limits. */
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

/** What is so already is no change, and ends one that is held. */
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

/** It counts at once: what was held of it is overtaken. */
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
