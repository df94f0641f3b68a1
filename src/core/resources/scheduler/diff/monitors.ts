/** Probes and recurring operations (Pacemaker Explained, "Monitoring Resources for Failure"). */
import { at } from "../../../model/collections.js";
import type { Role } from "../../../model/role.js";
import type { Model } from "../compile/model.js";
import type { ObservedInstance } from "../observe/observation.js";
import type { OperationSettings } from "../resolve/settings.js";
import { activityOn, type StepsByInstance } from "./lookup.js";
import type { LifeCycleStep, MonitorChange, Probe, StepOperation } from "./plan.js";

/**
 * Returns the probes to run on the nodes that can execute operations. A pending probe is planned again so that steps
 * can wait for it.
 */
export function planProbes(model: Model): Probe[] {
  if (!model.settings.options["enable-startup-probes"]) return [];
  const usable = usableNodes(model);
  return model.observation.instances.flatMap(({ index, kind, unprobed, probing }) => {
    if (kind === "orphan" || unprobed.length + probing.length === 0) return [];
    const { undiscovered } = at(model.instances, index);
    return [...unprobed, ...probing]
      .filter((node) => usable.has(node) && !undiscovered.has(node))
      .map((node) => ({ instance: index, node }));
  });
}

/**
 * Returns the recurring operations to start and cancel, so that each node monitors the role that its instances end up
 * in.
 */
export function planMonitors(model: Model, steps: StepsByInstance): MonitorChange[] {
  const usable = usableNodes(model);
  return model.observation.instances.flatMap((instance) => {
    const instanceSteps = at(steps, instance.index);
    if (instanceSteps.length === 0 && isFullyMonitored(model, instance)) return [];
    const isMonitoredEverywhere = instance.resource.recurring.some((each) => appliesTo(each, instance, "Stopped"));
    const involved = [...instance.active, ...instance.monitors, ...instanceSteps].map(({ node }) => node);
    return [...(isMonitoredEverywhere ? usable : new Set(involved))]
      .filter((node) => usable.has(node))
      .flatMap((node) => monitorChangesOn(model, instance, node, instanceSteps));
  });
}

function usableNodes({ observation }: Model): ReadonlySet<number> {
  const healthy = observation.nodes.filter(({ presence, unclean }) => presence === "online" && !unclean);
  return new Set(healthy.map(({ index }) => index));
}

/**
 * Returns whether exactly the configured operations are armed, and all suit the current role. This is a shortcut for
 * the common case.
 */
function isFullyMonitored(model: Model, instance: ObservedInstance): boolean {
  const { active, monitors, resource } = instance;
  const soleActivity = active.length === 1 ? active[0] : undefined;
  if (!soleActivity || resource.maintenance || at(model.observation.nodes, soleActivity.node).maintenance) return false;
  const isArmed = (each: OperationSettings) =>
    appliesTo(each, instance, soleActivity.role) &&
    monitors.some((monitor) => monitor.node === soleActivity.node && !monitor.stale && isSameOperation(each, monitor));
  return monitors.length === resource.recurring.length && resource.recurring.every(isArmed);
}

const ROLE_AFTER: Partial<Record<StepOperation, Role>> = {
  stop: "Stopped",
  start: "Started",
  migrate_from: "Started",
  demote: "Unpromoted",
  promote: "Promoted",
};

function appliesTo({ role: monitored }: OperationSettings, instance: ObservedInstance, role: Role): boolean {
  if (role === "Stopped") return monitored === role && instance.kind === "primitive";
  if (role === "Promoted") return monitored === role;
  return monitored !== "Stopped" && monitored !== "Promoted";
}

function monitorChangesOn(
  model: Model,
  instance: ObservedInstance,
  node: number,
  instanceSteps: readonly LifeCycleStep[],
): MonitorChange[] {
  const steps = instanceSteps.filter((step) => step.node === node && !step.blocked);
  const { recurring, maintenance } = instance.resource;
  const activity = activityOn(instance, node);
  const role = steps.reduce<Role>((before, step) => ROLE_AFTER[step.operation] ?? before, activity?.role ?? "Stopped");
  const isPaused = maintenance || at(model.observation.nodes, node).maintenance;
  const required = isPaused ? [] : recurring.filter((operation) => appliesTo(operation, instance, role));
  // The executor cancels all recurring operations when it stops an instance.
  const isStopping = steps.some(({ operation }) => operation === "stop");
  const armed = isStopping ? [] : instance.monitors.filter((monitor) => monitor.node === node);
  const mayCancelRemoved = isPaused || model.settings.options["stop-orphan-actions"];
  // An unmanaged resource that was stopped manually keeps its monitors, which will notice when it is started again.
  const kept = !isPaused && !instance.resource.managed && role === "Stopped" ? recurring : required;
  const obsolete = armed
    .filter((monitor) => !kept.some((each) => isSameOperation(each, monitor)))
    .filter((monitor) => mayCancelRemoved || recurring.some((each) => isSameOperation(each, monitor)));
  // Without a step, a failed instance or one with a pending operation has no role that a monitor could expect.
  const isSettled = !activity?.failure && !activity?.pending && !instance.blocked && !instance.migration;
  const missing = required.filter(
    (each) =>
      steps.length > 0 || (isSettled && !armed.some((monitor) => !monitor.stale && isSameOperation(each, monitor))),
  );
  const target = { instance: instance.index, node };
  return [
    ...missing.map(({ name, interval }) => ({ change: "start" as const, ...target, operation: name, interval })),
    ...obsolete.map(({ operation, interval }) => ({ change: "cancel" as const, ...target, operation, interval })),
  ];
}

function isSameOperation(
  { name, interval }: OperationSettings,
  monitor: { operation: string; interval: number },
): boolean {
  return name === monitor.operation && interval === monitor.interval;
}
