/**
 * Quorate rule: a planned stop of a clone instance waits for the MASTER command of `ocf:quorate:notify` on another node.
 * That command may ask a provider to deliver an address elsewhere, and until then clients still reach the old node's proxy.
 *
 * `orderStopsAfterNotifyScripts` in clones.ts applies the rule.
 * It reads only the present plan, because the old node is no longer known when a move is scheduled again halfway.
 *
 * Never: this rule delays a recovery, or a start or promotion on another node.
 */
import { isHelperAgent, traitsOf } from "../../../cib/agent-traits.js";
import type { Millis } from "../../../model/duration.js";
import type { Model } from "../compile/model.js";
import { needsTicket } from "../compile/tickets.js";
import { activityOn, instanceAt } from "../diff/lookup.js";
import type { LifeCycleStep, Plan, StepCause } from "../diff/plan.js";

/** The longest time for which a script that hangs delays a standby or a shutdown. */
const SCRIPT_WAIT_MS: Millis = 60_000;

const PLANNED_CAUSES: readonly StepCause["kind"][] = ["placement", "requested", "parameters-changed"];

/**
 * Returns how long the step must wait for its notify script, or undefined if no stop depends on that. The agent's own
 * wait is shorter, because the next change of role on that node cannot begin meanwhile.
 */
export function scriptWaitMs(model: Model, plan: Plan, step: LifeCycleStep): Millis | undefined {
  if (!runsMasterCommand(model, step)) return undefined;
  const isAwaited = plan.steps.flat().some((other) => other.node !== step.node && isPlannedCloneStop(model, other));
  return isAwaited ? SCRIPT_WAIT_MS : undefined;
}

export function runsMasterCommand(model: Model, { instance, operation }: LifeCycleStep): boolean {
  return operation === "promote" && traitsOf(instanceAt(model, instance).resource.agent).role === "notifier";
}

/** Returns whether the step stops a sound instance that may serve clients while another node runs the same. */
export function isPlannedCloneStop(model: Model, step: LifeCycleStep): boolean {
  if (step.operation !== "stop" || step.implied || step.blocked || !PLANNED_CAUSES.includes(step.cause.kind))
    return false;
  const instance = instanceAt(model, step.instance);
  const activity = activityOn(instance, step.node);
  if (!instance.resource.clone || isHelperAgent(instance.resource.agent) || needsTicket(model, instance)) return false;
  return activity !== undefined && !activity.failure && activity.pending !== "stop";
}
