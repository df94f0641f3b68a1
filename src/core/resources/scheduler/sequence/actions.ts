/** Turns the entries of a plan into the actions that the DC sends to nodes. */

import { DEFAULT_DRAIN_TIMEOUT_MS } from "../../../addresses/handover/settings.js";
import { isProviderAddress, traitsOf, waitsForDrain } from "../../../cib/agent-traits.js";
import type { Values } from "../../../cib/configuration.js";
import { nameInCommand } from "../../../cib/setups/resource-names.js";
import { at } from "../../../model/collections.js";
import { type Millis, parseDuration } from "../../../model/duration.js";
import { type ExitCode, OcfRc } from "../../../model/ocf.js";
import type { Model } from "../compile/model.js";
import { needsTicket } from "../compile/tickets.js";
import { activityOn, instanceAt, instanceLabel, isActivation } from "../diff/lookup.js";
import type { Fencing, LifeCycleStep, MonitorChange, Plan, Probe } from "../diff/plan.js";
import { hasHandover, recoveredFault, serviceFault } from "../diff/service-faults.js";
import type { FenceAction, ResourceAction } from "../graph.js";
import { operationDigest } from "../resolve/digest.js";
import { type AgentCall, agentEnvironment } from "./agent-environment.js";
import type { ActionDraft } from "./graph-builder.js";
import { scriptWaitMs } from "./notify-scripts.js";

interface InstanceCall
  extends Pick<AgentCall, "expectedRc" | "migration" | "notification" | "isRecovery" | "scriptWaitMs"> {
  readonly instance: number;
  readonly node: number;
  readonly operation: string;
  readonly interval?: Millis;
  /** Added to the timeout of the operation. */
  readonly extraMs?: Millis;
}

export function resourceAction(model: Model, plan: Plan, call: InstanceCall): ActionDraft<ResourceAction> {
  const { interval = 0, expectedRc = OcfRc.ok } = call;
  const { resource: primitive, historyId } = instanceAt(model, call.instance);
  const node = at(model.settings.nodes, call.node);
  const configured = primitive.operation(call.operation, interval);
  const operation = call.extraMs ? { ...configured, timeout: configured.timeout + call.extraMs } : configured;
  const instanceNumber = plan.numbers[call.instance] ?? (primitive.clone && 0);
  const isProxy = traitsOf(primitive.agent).role === "proxy";
  const name = isProxy ? nameInCommand(model.input.configuration, primitive.id, "server") : undefined;
  return {
    kind: "resource",
    node: node.name,
    instance: instanceLabel(model, plan, call.instance),
    resource: historyId,
    agent: primitive.agent,
    operation: call.operation,
    interval,
    timeoutMs: operation.timeout,
    expectedRc,
    params: agentEnvironment({ ...call, primitive, operation, node, instanceNumber, nameInCommand: name }),
    digest: operationDigest(operation, node),
  };
}

/**
 * Returns the action that carries out a step. An implied step becomes a barrier, so that orderings still pass through
 * it.
 */
export function stepAction(
  model: Model,
  plan: Plan,
  step: LifeCycleStep,
  notification: Values | undefined,
): ActionDraft {
  const { instance, node } = step;
  if (step.implied)
    return { kind: "pseudo", task: `implied ${step.operation} of ${instanceLabel(model, plan, instance)}` };
  const operation = step.operation === "reload" ? "reload-agent" : step.operation;
  const migration = operation.startsWith("migrate_") ? findMigration(model, plan, instance) : undefined;
  const waitMs = scriptWaitMs(model, plan, step);
  const action = {
    ...resourceAction(model, plan, {
      instance,
      node,
      operation,
      migration,
      notification,
      isRecovery: hasHandover(instanceAt(model, instance).resource.agent) && recoveredFault(model, step) !== undefined,
      scriptWaitMs: waitMs,
      extraMs: waitMs ?? drainTimeMs(model, step),
    }),
    ...lockTakenBy(model, step),
    ...successorOf(model, plan, step),
  };
  // After a change of the agent, the one that started the instance must stop it.
  const running = isActivation(step.operation) ? undefined : activityOn(instanceAt(model, instance), node);
  return running ? { ...action, agent: running.agent } : action;
}

/** Returns the target of the migration that the step ends, if its source can serve until a provider has switched. */
function successorOf(model: Model, plan: Plan, step: LifeCycleStep): Pick<ResourceAction, "successor"> {
  const { instance, node, operation, cause } = step;
  const { resource, active } = instanceAt(model, instance);
  if (operation !== "stop" || !isProviderAddress(resource.agent) || serviceFault(model, instance, node)) return {};
  const steps = at(plan.steps, instance);
  const arrival = steps.find((each) => each.operation === "migrate_from");
  const stays = cause.kind === "migration-cleanup" && !steps.some((each) => each.operation === "stop" && each !== step);
  const target = arrival?.node ?? (stays ? active[0]?.node : undefined);
  // A target that shuts down waits for this stop, and a shutdown cannot wait for the provider.
  if (target === undefined || at(model.observation.nodes, target).shutdown) return {};
  return { successor: at(model.settings.nodes, target).name };
}

/** Returns the `shutdown-lock` that a stop takes, if any (Pacemaker Explained, "Cluster Options"). */
function lockTakenBy(model: Model, { instance, node, operation }: LifeCycleStep): Pick<ResourceAction, "shutdownLock"> {
  if (operation !== "stop" || instanceAt(model, instance).lockedTo !== node) return {};
  return { shutdownLock: Number(at(model.settings.nodes, node).attributes.shutdown) };
}

/**
 * Returns the source and target of the instance's planned migration. The steps of a migration end with `migrate_from`
 * on the target and `stop` on the source.
 */
function findMigration(model: Model, plan: Plan, instance: number): AgentCall["migration"] {
  const nodes = at(plan.steps, instance)
    .slice(-2)
    .map(({ node }) => at(model.settings.nodes, node).name);
  return { target: at(nodes, 0), source: at(nodes, 1) };
}

/**
 * Returns the action for a probe. A probe expects what the plan assumed, so that any other result aborts the
 * transition.
 */
export function probeAction(model: Model, plan: Plan, { instance, node }: Probe): ActionDraft {
  const expectedRc = expectedRcForRole(activityOn(instanceAt(model, instance), node)?.role ?? "Stopped");
  return resourceAction(model, plan, { instance, node, operation: "monitor", expectedRc });
}

export function monitorAction(model: Model, plan: Plan, monitor: MonitorChange): ActionDraft {
  if (monitor.change === "cancel") return { ...resourceAction(model, plan, monitor), operation: "cancel" };
  const { role } = instanceAt(model, monitor.instance).resource.operation(monitor.operation, monitor.interval);
  return resourceAction(model, plan, { ...monitor, expectedRc: expectedRcForRole(role) });
}

function expectedRcForRole(role: string | undefined): ExitCode {
  if (role === "Stopped") return OcfRc.notRunning;
  return role === "Promoted" ? OcfRc.promoted : OcfRc.ok;
}

export function fenceAction(model: Model, fencing: Fencing): ActionDraft<FenceAction> {
  const { name, unfence } = at(model.observation.nodes, fencing.node);
  const digests = fencing.action === "on" && unfence ? { digests: unfence.digests } : {};
  return { kind: "fence", ...fencing, node: name, ...digests };
}

/**
 * Returns the time to add to the step's timeout. It is 0 for a recovery, and where another node may be waiting for the
 * stop.
 *
 * Quorate rule: the stop of a server waits for the connections that its node still drains after an address has moved
 * away (docs/internals/handover.md). The address's `drain_timeout` is the only deadline, so the stop gets that much
 * time in addition to its own timeout.
 */
function drainTimeMs(model: Model, step: LifeCycleStep): Millis {
  const instance = instanceAt(model, step.instance);
  if (step.operation !== "stop" || !waitsForDrain(instance.resource.agent)) return 0;
  if (
    recoveredFault(model, step) ||
    activityOn(instance, step.node)?.failure ||
    !model.input.quorate ||
    needsTicket(model, instance)
  )
    return 0;
  const node = at(model.settings.nodes, step.node);
  const timeouts = model.settings.primitives
    .filter(({ agent }) => traitsOf(agent).drain === "holds")
    .map((address) => parseDuration(address.parametersOn(node).drain_timeout ?? "") ?? DEFAULT_DRAIN_TIMEOUT_MS);
  return Math.max(0, ...timeouts);
}
