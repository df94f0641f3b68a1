import { type ConfiguredCheck, isNeededBy, listChecks } from "../../cib/health/checks.js";
import { awaitsOwnCheck, clientFaults, type NodeFault } from "../../cib/health/node-faults.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import { operationKey } from "../../cib/status.js";
import { at } from "../../model/collections.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { ClusterView } from "../../resources/scheduler/current.js";
import { needsUnfencing } from "../../resources/scheduler/diff/fencing.js";
import type { Activity, ObservedInstance } from "../../resources/scheduler/observe/observation.js";
import type { ServicePart } from "../../resources/scheduler/services.js";
import type { ExpiringCertificate } from "./certificates.js";

/** The ways in which a primitive does not run, from the most to the least telling. */
export const ABSENCES = ["failed", "migrating", "unobserved", "unprobed", "unpromoted", "stopped"] as const;

export type Fault =
  /**
   * `node` is absent if the primitive runs on no node. `unobserved`: it was left running when the daemon stopped.
   * `unprobed`: its probe waits for the unfencing of the node, which may never succeed.
   */
  | { readonly kind: (typeof ABSENCES)[number]; readonly resource: ResourceId; readonly node?: NodeName }
  /** The primitive runs, but its own check has no result yet. `restarting`: it has failed before. */
  | { readonly kind: "starting" | "restarting"; readonly resource: ResourceId; readonly node: NodeName }
  /** Clients that verify the certificate refuse it. `resource` is the service. Only `withExpiredCertificates` adds this. */
  | {
      readonly kind: "expired-certificate";
      readonly resource: ResourceId;
      readonly node?: undefined;
      readonly effect: "serves-some";
      readonly certificate: ExpiringCertificate;
    }
  | LocatedFault;

export type LocatedFault = NodeFault & { readonly node: NodeName };

export function isAbsence({ kind }: Fault): boolean {
  return ABSENCES.some((each) => each === kind);
}

/** Returns whether the node serves no client at all. */
export function isFatal(fault: Fault): boolean {
  return !("effect" in fault) || fault.effect === "serves-nobody";
}

/** Returns the faults of these primitives on a node. `node` is an index in `view.settings.nodes`. */
export function faultsOn(view: ClusterView, parts: readonly ServicePart[], node: number): Fault[] {
  const facts = at(view.settings.nodes, node);
  const found = clientFaults(view.input.configuration, facts, parts).map((fault) => ({ ...fault, node: facts.name }));
  const whileRunning = (id: ResourceId) => found.filter(({ kind, resource }) => kind !== "check" && resource === id);
  return [
    ...parts.flatMap(
      (part) => absenceOf(view, part, node) ?? startingFault(view, part.id, node) ?? whileRunning(part.id),
    ),
    ...found.filter(({ kind }) => kind === "check"),
  ];
}

/** Returns the checks of these primitives, and the checks that their rules read in the role that they need. */
export function checksOf({ input }: Pick<ClusterView, "input">, parts: readonly ServicePart[]): ConfiguredCheck[] {
  return listChecks(input.configuration).filter((check) =>
    parts.some(({ id, mustBePromoted }) => isNeededBy(check, id, mustBePromoted)),
  );
}

/** Returns a fault if the primitive has not passed its own check yet. A CIB file has no results, and so no such fault. */
function startingFault({ input, settings, observation }: ClusterView, id: ResourceId, node: number): Fault | undefined {
  const facts = at(settings.nodes, node);
  if (input.status.imported || !awaitsOwnCheck(input.configuration, facts, id)) return undefined;
  const hasFailed =
    getOwn(facts.conditions.retried, id) ||
    observation.instancesOf.get(id)?.some(({ failCounts }) => failCounts.length > 0);
  return { kind: hasFailed ? "restarting" : "starting", resource: id, node: facts.name };
}

function absenceOf(view: ClusterView, { id, mustBePromoted }: ServicePart, node: number): Fault | undefined {
  const states = (view.observation.instancesOf.get(id) ?? []).flatMap((instance) =>
    isProbeHeld(view, instance, node)
      ? "unprobed"
      : instance.active.flatMap((each) =>
          each.node === node ? activityState(view, instance, each, mustBePromoted) : [],
        ),
  );
  if (states.includes("running")) return undefined;
  const kind = ABSENCES.find((each) => states.includes(each)) ?? "stopped";
  return { kind, resource: id, node: at(view.observation.nodes, node).name };
}

function isProbeHeld(view: ClusterView, instance: ObservedInstance, node: number): boolean {
  return instance.unprobed.includes(node) && needsUnfencing(view, instance, node);
}

function activityState(
  view: ClusterView,
  instance: ObservedInstance,
  { node, role, pending, failure, failureIgnored }: Activity,
  mustBePromoted: boolean,
): (typeof ABSENCES)[number] | "running" {
  const { presence, unclean, fence } = at(view.observation.nodes, node);
  if (failure || (failureIgnored && hasFailingMonitor(view, instance, node))) return "failed";
  // No node can fence the last one of a partition without quorum, so its unmanaged resources keep serving.
  const isSpared = unclean?.kind === "no-quorum" && !fence;
  if ((unclean && !isSpared) || presence === "awaited" || pending === "start" || pending === "stop") return "stopped";
  // Without quorum no lease is renewed, whatever `no-quorum-policy` tells the scheduler.
  if (instance.resource.requires === "lease" && !view.input.quorate) return "stopped";
  if (presence === "offline") return "unobserved";
  const { migration } = instance;
  // A migration serves from the node that is working on it. If neither is, nobody knows where the resource runs.
  if (migration && (migration.state === "failed" || !pending?.startsWith("migrate_"))) return "migrating";
  const isPromoted = role === "Promoted" && pending !== "promote" && pending !== "demote";
  return mustBePromoted && !isPromoted ? "unpromoted" : "running";
}

/**
 * Returns whether the latest result of one of the instance's monitors on this node is a failure. `on-fail=ignore`
 * prevents the recovery, but clients notice the failure for as long as the monitor does.
 */
function hasFailingMonitor(
  { input, observation }: ClusterView,
  { historyId, monitors }: ObservedInstance,
  node: number,
) {
  const operations = input.status.nodes[at(observation.nodes, node).name]?.operations;
  return monitors.some((monitor) => {
    const record = getOwn(operations, operationKey(historyId, monitor.operation, monitor.interval));
    return monitor.node === node && record !== undefined && isFailedOperation(record);
  });
}

/** Drops duplicates, and abbreviates a list of more than three names. */
export function listNames(all: readonly string[], separator = ", "): string {
  const names = [...new Set(all)];
  return names.length <= 3
    ? names.join(separator)
    : `${names.slice(0, 2).join(separator)} and ${names.length - 2} more`;
}
