/** Classifies the steps of an instance as one change, such as a move, and gives the reasons for them. */

import { at } from "../../../model/collections.js";
import type { Name } from "../../../model/names.js";
import { type PublicText, publicText } from "../../../model/public-text.js";
import { getOwn } from "../../../model/records.js";
import { shellQuote } from "../../../model/shell.js";
import { causeCode } from "../../../model/trace.js";
import { hasEnabledDevice } from "../../fencing/plan.js";
import type { InstanceOrder } from "../compile/model.js";
import { effectiveMultipleActive } from "../compile/policy.js";
import type { Blocker, LifeCycleStep, StepOperation } from "../diff/plan.js";
import { recoveredFault } from "../diff/service-faults.js";
import type { ChangeKind, ServiceFault } from "../graph.js";
import { sameValue } from "../solve/network.js";
import { type ExplainContext, type ExplanationPoint, formatList } from "./context.js";
import {
  describeFailure,
  describeNode,
  describeRestriction,
  describeSource,
  removalCommand,
  sourceId,
} from "./sources.js";
import { whyHere } from "./why-here.js";
import { whyNot, whyNowhere } from "./why-not.js";

export interface InstanceChange {
  readonly instance: number;
  readonly change: Exclude<ChangeKind, "fence" | "unfence" | "leave">;
  readonly from: number | undefined;
  readonly to: number | undefined;
  readonly steps: readonly LifeCycleStep[];
  /** Set if the change is a recovery. */
  readonly fault?: ServiceFault | undefined;
  /** The steps are needed, but cannot run in this transition. */
  readonly blocked: boolean;
}

/** Returns the changes to an instance, followed by those that are blocked. Empty if the instance needs none. */
export function instanceChanges(context: ExplainContext, instance: number): InstanceChange[] {
  return [false, true].flatMap((blocked) => {
    const steps = context.steps(instance).filter((step) => (step.blocked !== undefined) === blocked);
    if (steps.length === 0) return [];
    const main = { instance, steps, blocked, ...classifyChange(context, steps) };
    const otherStops = steps.filter(({ operation, node }) => operation === "stop" && node !== main.from);
    const stops = otherStops.map((step) => ({ instance, steps: [step], blocked, ...classifyChange(context, [step]) }));
    return [main, ...stops];
  });
}

/**
 * Returns the kind of change that the steps make, its nodes, and any fault behind it. A move away from a failed check
 * is a recovery, like one away from a failed operation.
 */
function classifyChange({ model }: ExplainContext, steps: readonly LifeCycleStep[]) {
  const { change, from, to } = classifySteps(steps);
  const leaving = change === "migrate" ? [] : steps.filter(({ node }) => node === from);
  const fault = leaving.map((step) => recoveredFault(model, step)).find(Boolean);
  return { change: change === "move" && fault?.kind === "check" ? "recover" : change, from, to, fault } as const;
}

function classifySteps(steps: readonly LifeCycleStep[]): Pick<InstanceChange, "change" | "from" | "to"> {
  const nodeOf = (operation: StepOperation) =>
    (
      steps.find((step) => step.operation === operation && !step.implied) ??
      steps.find((step) => step.operation === operation)
    )?.node;
  const [stop, start, promote, target] = (["stop", "start", "promote", "migrate_from"] as const).map(nodeOf);
  const failed = steps.some(({ cause }) => cause.kind === "failure");
  if (target !== undefined) return { change: "migrate", from: nodeOf("migrate_to") ?? stop, to: target };
  if (stop !== undefined && start !== undefined) {
    const inPlace = steps.some(({ operation, node }) => operation === "stop" && node === start);
    return { change: failed ? "recover" : inPlace ? "restart" : "move", from: inPlace ? start : stop, to: start };
  }
  if (stop !== undefined) return { change: "stop", from: stop, to: undefined };
  if (start !== undefined) return { change: promote === undefined ? "start" : "promote", from: undefined, to: start };
  const change = promote !== undefined ? "promote" : nodeOf("demote") !== undefined ? "demote" : "reload";
  return { change, from: steps[0]?.node, to: steps[0]?.node };
}

/** Returns why a change is made or, if it is blocked, why it cannot be made. */
export function whyChanged(context: ExplainContext, change: InstanceChange): ExplanationPoint[] {
  const { instance, steps } = change;
  if (change.blocked)
    return steps.flatMap(({ blocked }) => (blocked ? describeBlocker(context, instance, blocked) : []));
  const { active } = context.observed(instance);
  if (change.change === "start" && active.some(({ node, pending }) => node === change.to && pending === "start")) {
    const text = publicText`an earlier start of ${context.name(instance)} has not finished`;
    return [{ code: causeCode("start-pending"), text }];
  }
  // An order does not explain a step that the new placement needs anyway.
  const current = context.variable(instance).current;
  const placed = context.placed(instance);
  const stays = sameValue(current, placed);
  const isExtra = ({ operation }: LifeCycleStep) => stays || (operation === "stop" && current?.node === placed?.node);
  const causes = steps.flatMap((step) =>
    step.cause.kind !== "order" || isExtra(step) ? describeCause(context, step) : [],
  );
  if (stays && causes.length > 0) return causes;
  return [...describeFailedCheck(context, change), ...causes, ...whyPlaced(context, change)];
}

function describeFailedCheck(context: ExplainContext, { fault, from }: InstanceChange): ExplanationPoint[] {
  if (fault?.kind !== "check" || from === undefined) return [];
  const { name, conditions } = at(context.model.settings.nodes, from);
  const result = getOwn(conditions.checks, fault.id);
  if (!result) return [];
  const text = publicText`check ${fault.id} fails on ${name} (${result.reason})`;
  return [{ code: causeCode("check-failed", fault.id, name), text }];
}

/**
 * Returns why the placement differs from the current state: first why the instance leaves, then why it goes where it
 * goes.
 */
export function whyPlaced(
  context: ExplainContext,
  { instance, from, to, steps }: InstanceChange,
): readonly ExplanationPoint[] {
  const placed = context.placed(instance);
  if (!placed) return whyNowhere(context, instance, false);
  const wasPromoted = context.observed(instance).active.some(({ role }) => role === "Promoted");
  const leaves = from !== undefined && from !== placed.node;
  const demoted = wasPromoted && !placed.promoted && !leaves;
  const promoted = !wasPromoted && steps.some(({ operation }) => operation === "promote");
  return [
    ...(leaves ? whyNot(context, { instance, node: from, promoted: placed.promoted }) : []),
    ...(demoted ? whyNot(context, { instance, node: placed.node, promoted: true }) : []),
    ...(promoted || (to !== undefined && to !== from)
      ? whyHere(context, { instance, node: placed.node, promoted: placed.promoted })
      : []),
  ];
}

/** The verb phrase for each change. It completes "will ..." and "should ...". */
export const CHANGE_VERBS = {
  start: "start",
  stop: "stop",
  move: "move",
  migrate: "migrate",
  restart: "restart",
  recover: "be recovered",
  reload: "be reloaded",
  promote: "be promoted",
  demote: "be demoted",
} as const satisfies Record<InstanceChange["change"], string>;

function describeCause(context: ExplainContext, { instance, node, cause }: LifeCycleStep): ExplanationPoint[] {
  const name = context.name(instance);
  const { resource } = context.observed(instance);
  const because = (text: PublicText) => [{ code: causeCode(cause.kind), text }];
  switch (cause.kind) {
    case "placement":
      return [];
    case "failure":
      return [describeFailure(context, instance, cause.node)];
    case "multiple-active": {
      const policy = effectiveMultipleActive(context.model.settings, resource);
      return [describeRestriction(context, instance, { kind: "multiple-active", policy })];
    }
    case "lost-address":
      return because(publicText`${name} was lost during maintenance, and returns to its last holder`);
    case "parameters-changed":
      return because(publicText`the parameters of ${name} have changed`);
    case "requested":
      return [{ code: causeCode("restart-requested"), text: publicText`an administrator asked to restart ${name}` }];
    case "unfinished-migration":
      return because(publicText`an earlier live migration of ${name} did not finish`);
    case "migration-cleanup":
      return because(
        publicText`${name} has migrated away from ${context.nodeName(node)}, and only the cleanup stop there remains`,
      );
    case "unfencing":
      return because(
        publicText`${name} requires unfencing, and ${context.nodeName(cause.node)} must be unfenced again`,
      );
    case "order": {
      const [other] = instanceChanges(context, cause.instance);
      const outcome = other
        ? publicText`${other.blocked ? "must" : "will"} ${CHANGE_VERBS[other.change]}`
        : publicText`is stopped`;
      return [describeOrder(context, instance, cause.order, cause.instance, outcome)];
    }
  }
}

function describeOrder(
  context: ExplainContext,
  instance: number,
  order: number,
  other: number,
  outcome: PublicText,
): ExplanationPoint {
  const { source } = at(context.model.orders, order);
  const name = context.name(instance);
  const link =
    source.kind === "group"
      ? publicText`${name} is in group ${source.id} ${other < instance ? "after" : "before"}`
      : publicText`${describeSource(source)} makes ${name} depend on`;
  return {
    code: causeCode("ordered-after", context.name(other), sourceId(source)),
    text: publicText`${link} ${context.name(other)}, which ${outcome}`,
    next: followUpOn(context, other),
  };
}

function followUpOn(context: ExplainContext, instance: number): ExplanationPoint["next"] {
  return { instance, points: () => whyInState(context, instance) };
}

function whyInState(context: ExplainContext, instance: number): readonly ExplanationPoint[] {
  const changes = instanceChanges(context, instance);
  if (changes.length > 0) return changes.flatMap((change) => whyChanged(context, change));
  return context.placed(instance) && !context.variable(instance).fixed ? [] : whyNowhere(context, instance, false);
}

function describeBlocker(context: ExplainContext, instance: number, blocker: Blocker): ExplanationPoint[] {
  const { orders } = context.model;
  const name = context.name(instance);
  switch (blocker.kind) {
    case "unfenced":
      return [describeUnfenced(context, name, context.nodeName(blocker.node))];
    case "unreachable": {
      const presence = context.model.observation.nodes[blocker.node]?.presence;
      const text = publicText`${name} may be active on ${context.nodeName(blocker.node)}, which cannot run operations now`;
      return [{ text }, ...(presence && presence !== "online" ? [describeNode(context, blocker.node, presence)] : [])];
    }
    case "lease": {
      const { status, now } = context.model.input;
      const seconds = Math.ceil(((status.leases?.until ?? now) - now) / 1000);
      const text = publicText`${context.nodeName(blocker.node)} may hold ${name} until its lease expires`;
      return [{ text: seconds > 0 ? publicText`${text} in ${seconds} s` : text }];
    }
    case "policy":
      return [describeRestriction(context, instance, blocker.source)];
    case "occupied": {
      const other = context.name(blocker.instance);
      const text =
        other === name
          ? publicText`another instance of ${name} must stop or be demoted first, and is blocked`
          : publicText`${other} must make room for ${name} first, and is blocked`;
      return [{ text, next: followUpOn(context, blocker.instance) }];
    }
    case "order":
      return [describeWait(context, instance, at(orders, blocker.order), blocker.instance)];
    case "colocation": {
      const text = publicText`${name} has a mandatory colocation with ${context.name(blocker.instance)}, which is blocked`;
      return [{ text, next: followUpOn(context, blocker.instance) }];
    }
    case "cycle": {
      const sources = blocker.orders.flatMap((order) => orders[order]?.source ?? []);
      const command = sources.map((source) => removalCommand(context, source)).findLast(Boolean);
      return [{ text: publicText`there is an ordering cycle in ${formatList(sources.map(describeSource))}`, command }];
    }
  }
}

function describeWait(
  context: ExplainContext,
  instance: number,
  { first, source }: InstanceOrder,
  other = first.instances[0],
): ExplanationPoint {
  const rule = publicText`${describeSource(source)} makes ${context.name(instance)} wait for`;
  if (other === undefined) return { text: publicText`${rule} a resource without instances` };
  // A group member also waits for the later members, which must stop before it can start.
  const verb = CHANGE_VERBS[first.instances.includes(other) ? first.action : "stop"];
  return { text: publicText`${rule} ${context.name(other)}, which will not ${verb}`, next: followUpOn(context, other) };
}

function describeUnfenced({ model }: ExplainContext, name: Name, node: Name): ExplanationPoint {
  const text = publicText`${name} may be active on ${node}, which is unclean and cannot be fenced`;
  const command = `crm node clearstate ${shellQuote(node)}  # only after making sure that ${node} is powered off`;
  if (!model.settings.options["stonith-enabled"])
    return { text: publicText`${text} (stonith-enabled is false)`, command };
  if (!model.input.quorate) return { text: publicText`${text} without quorum`, command };
  if (model.input.dc === node) return { text: publicText`${text} while it is the DC` };
  const hasDevice = hasEnabledDevice(model.input.configuration, node);
  return { text: publicText`${text} ${hasDevice ? "now" : "without a fence device"}`, command };
}
