/** The path of one instance through the OCF life cycle, from its observed state to its placement. */

import { hasResumableStop } from "../../../addresses/handover/resumable-stop.js";
import { traitsOf } from "../../../cib/agent-traits.js";
import { at } from "../../../model/collections.js";
import { awaitsItsTurn } from "../compile/changed-proxies.js";
import type { Model } from "../compile/model.js";
import type { Activity, ObservedInstance } from "../observe/observation.js";
import type { NodeAndRole } from "../solve/problem.js";
import { isStopImplied, needsUnfencing } from "./fencing.js";
import { activityOn } from "./lookup.js";
import type { LifeCycleStep, StepCause, StepOperation } from "./plan.js";

/** The demands that other instances make on an instance, beyond its placement. */
export interface RestartDemands {
  /** The instance must stop and start again, even if it stays on its node. */
  readonly restart?: StepCause;
  /** The instance must be demoted and promoted again, even if it stays promoted. */
  readonly repromote?: StepCause;
  /** If it moves, it must stop and start instead of migrating. */
  readonly noMigration?: true;
}

interface InstanceGoal {
  readonly model: Model;
  readonly instance: ObservedInstance;
  readonly target: NodeAndRole | undefined;
  readonly demands: RestartDemands;
}

const PLACEMENT: StepCause = { kind: "placement" };
const UNFINISHED_MIGRATION: StepCause = { kind: "unfinished-migration" };

/** Returns the steps of one instance in execution order. None of them is marked as blocked yet. */
export function lifeCycleSteps(goal: InstanceGoal): LifeCycleStep[] {
  const { model, instance } = goal;
  const { fixed, restoreOn, duplicateOn } = at(model.instances, instance.index);
  if (restoreOn !== undefined) return [buildStep(goal, "start", restoreOn, { kind: "lost-address" })];
  if (duplicateOn !== undefined) return [buildStep(goal, "stop", duplicateOn, { kind: "multiple-active" })];
  // A migration is cleaned up without a fence device too, or its source could never shut down.
  if (fixed && fixed.kind !== "draining" && fixed.kind !== "no-fence-device") return [];
  const dangling = instance.danglingSources.map((node) => buildStep(goal, "stop", node, { kind: "migration-cleanup" }));
  return fixed ? dangling : [...dangling, ...(migrationSteps(goal) ?? ordinarySteps(goal))];
}

function buildStep(
  { model, instance }: InstanceGoal,
  operation: StepOperation,
  node: number,
  cause: StepCause,
): LifeCycleStep {
  const implied = (operation === "stop" || operation === "demote") && isStopImplied(model, instance, node);
  return { instance: instance.index, node, operation, cause, ...(implied ? { implied } : {}) };
}

/**
 * Returns the steps of a live migration, or undefined if the instance stays or cannot migrate (Pacemaker Explained,
 * "Migrating Resources").
 */
function migrationSteps(goal: InstanceGoal): LifeCycleStep[] | undefined {
  const { model, instance, target, demands } = goal;
  const { active, migration } = instance;
  const [source] = active;
  if (!instance.resource.allowMigrate || !source || !target || source.node === target.node) return undefined;
  if (demands.noMigration || at(model.instances, instance.index).restart) return undefined;
  if (!active.every((activity) => isFitToMigrate(model, activity))) return undefined;
  const resumes = migration?.state === "partial" && migration.target === target.node && active.length === 2;
  if (!resumes && (migration || active.length > 1 || instance.danglingSources.length > 0)) return undefined;
  const cause = resumes ? UNFINISHED_MIGRATION : PLACEMENT;
  return [
    ...(resumes ? [] : [buildStep(goal, "migrate_to", source.node, cause)]),
    buildStep(goal, "migrate_from", target.node, cause),
    buildStep(goal, "stop", source.node, cause),
  ];
}

/**
 * Returns whether the instance's state on a node allows a live migration. Quorate rule: a changed definition rules out
 * a migration, which would record it as applied without applying it.
 */
export function isFitToMigrate(model: Model, { node, role, failure, pending, drift, agent }: Activity): boolean {
  const { presence, unclean } = at(model.observation.nodes, node);
  const isSteady = pending === undefined || pending.startsWith("migrate_");
  // Both ends of a handover must have the same addresses.
  const isChanged = drift === "restart" || (drift === "reload" && traitsOf(agent).reloadsAddresses);
  if (at(model.settings.nodes, node).conditions.isExecutorHung) return false;
  return presence === "online" && !unclean && role === "Started" && !failure && isSteady && !isChanged;
}

function ordinarySteps(goal: InstanceGoal): LifeCycleStep[] {
  const { instance, target } = goal;
  const onTarget = activityOn(instance, target?.node);
  const restart = restartCause(goal, onTarget);
  const kept = restart ? undefined : onTarget;
  const cause: StepCause = restart ?? (kept ? { kind: "multiple-active" } : PLACEMENT);
  const leaving = instance.active.filter((activity) => activity !== kept);
  const steps = [
    ...leaving.filter(({ role }) => role === "Promoted").map(({ node }) => buildStep(goal, "demote", node, cause)),
    ...leaving.map(({ node }) => buildStep(goal, "stop", node, cause)),
  ];
  if (!target) return steps;
  if (kept) return [...steps, ...stepsInPlace(goal, kept, target)];
  steps.push(buildStep(goal, "start", target.node, cause));
  if (target.promoted) steps.push(buildStep(goal, "promote", target.node, cause));
  return steps;
}

/** Returns whether the instance is a proxy that is stopping on the node, and that a start would keep. */
function isStopResumable(model: Model, instance: ObservedInstance, node: number): boolean {
  return hasResumableStop(at(model.settings.nodes, node).attributes, instance.resource.id);
}

/** Returns why the instance must stop everywhere, including the node on which it is placed. */
function restartCause(
  { model, instance, target, demands }: InstanceGoal,
  onTarget: Activity | undefined,
): StepCause | undefined {
  const { restart } = at(model.instances, instance.index);
  const failed = (onTarget && !restart && !instance.migration ? [onTarget] : instance.active).find(
    ({ failure }) => failure && failure.recovery !== "demote",
  );
  if (failed) return { kind: "failure", node: failed.node };
  if (instance.migration) return UNFINISHED_MIGRATION;
  if (restart) return { kind: restart };
  if (!onTarget) return undefined;
  // A promotion elsewhere, or a resource that needs the promotion here, must have steps to wait for.
  if (onTarget.pending === "stop" && (onTarget.role === "Promoted" || target?.promoted)) return PLACEMENT;
  if (onTarget.pending === "stop" && isAwaitedByDeletedOrder(model, instance)) return PLACEMENT;
  if (onTarget.drift === "restart" && !awaitsItsTurn(instance, onTarget)) return { kind: "parameters-changed" };
  const { node } = onTarget;
  if (!instance.resource.isFenceDevice && needsUnfencing(model, instance, node)) return { kind: "unfencing", node };
  return demands.restart;
}

/** Returns whether an order that has been deleted makes another stop wait for that of the instance. */
function isAwaitedByDeletedOrder({ orders }: Model, { index }: ObservedInstance): boolean {
  return orders.some(({ source, first }) => source.kind === "deleted-order" && first.instances.includes(index));
}

/**
 * Returns the steps of an instance that stays on its node. A pending start or promote is planned again so that other
 * steps can wait for it. A start also ends a resumable stop. After any other pending stop, the next transition decides.
 */
function stepsInPlace(
  goal: InstanceGoal,
  { node, role, pending, failure, drift }: Activity,
  target: NodeAndRole,
): LifeCycleStep[] {
  if (pending === "stop")
    return isStopResumable(goal.model, goal.instance, node) ? [buildStep(goal, "start", node, PLACEMENT)] : [];
  const steps: LifeCycleStep[] = [];
  const add = (operation: StepOperation, cause: StepCause) => steps.push(buildStep(goal, operation, node, cause));
  const repromote: StepCause | undefined = failure ? { kind: "failure", node } : goal.demands.repromote;
  const isPromoted = role === "Promoted";
  if (drift === "reload" && pending !== "start") add("reload", { kind: "parameters-changed" });
  if (pending === "start") add("start", PLACEMENT);
  if (isPromoted && (repromote || !target.promoted)) add("demote", repromote ?? PLACEMENT);
  if (target.promoted && (repromote || !isPromoted || pending === "promote")) add("promote", repromote ?? PLACEMENT);
  return steps;
}
