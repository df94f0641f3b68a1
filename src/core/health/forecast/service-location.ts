/** Finds the nodes that provide a service, or the faults that keep all of them from it. */

import { at } from "../../model/collections.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { ClusterView } from "../../resources/scheduler/current.js";
import type { ObservedNode } from "../../resources/scheduler/observe/observation.js";
import type { Service } from "../../resources/scheduler/services.js";
import { unmonitoredNodes } from "../../resources/scheduler/suspension.js";
import { ABSENCES, type Fault, faultsOn, isAbsence, isFatal } from "./faults.js";

export interface ServiceLocation {
  /** The nodes that serve clients. */
  readonly nodes: readonly NodeName[];
  /** Why the service is not up. The problems of standbys are not among these. */
  readonly faults: readonly Fault[];
}

interface NodeFaults {
  readonly node: ObservedNode;
  readonly faults: readonly Fault[];
}

/**
 * Returns the nodes that provide the service, and its faults. Clients reach the nodes that run all parts, so only the
 * faults of those nodes count.
 */
export function locateService(service: Service, view: ClusterView): ServiceLocation {
  const all = view.observation.nodes.map((node) => ({ node, faults: faultsOn(view, service.parts, node.index) }));
  const reached = all.filter(({ faults }) => !faults.some(isAbsence));
  if (reached.length === 0) return { nodes: [], faults: explainAbsence(service, all) };
  const serving = reached.filter(({ faults }) => !faults.some(isFatal));
  return { nodes: serving.map(({ node }) => node.name), faults: reached.flatMap(({ faults }) => faults) };
}

/** Returns the nodes on which the primitive runs, except those where it has failed, is stopping or is not monitored. */
export function nodesSeenRunning(view: ClusterView, id: ResourceId): NodeName[] {
  const unmonitored = unmonitoredNodes(view, id);
  return view.observation.nodes
    .filter(({ index }) => !faultsOn(view, [{ id, mustBePromoted: false }], index).some(isAbsence))
    .flatMap(({ name }) => (unmonitored.includes(name) ? [] : name));
}

/** Returns why no node runs all parts of the service. */
function explainAbsence({ parts }: Service, all: readonly NodeFaults[]): Fault[] {
  const missing = parts.flatMap(({ id }) => absenceEverywhere(id, all) ?? []);
  if (missing.length > 0) return [...missing, ...checksFailingEverywhere(all)];
  // The parts run on different nodes. Clients arrive where the first one runs.
  const entry = all.find((node) => !absenceOn(node, at(parts, 0).id));
  return entry?.faults.filter(isAbsence) ?? [];
}

function absenceOn({ faults }: NodeFaults, id: ResourceId): Fault | undefined {
  return faults.find((fault) => fault.resource === id && isAbsence(fault));
}

/** Returns the most telling reason why the primitive runs on no node. Undefined if it runs on one. */
function absenceEverywhere(id: ResourceId, all: readonly NodeFaults[]): Fault | undefined {
  const kinds = all.map((node) => absenceOn(node, id)?.kind);
  if (kinds.includes(undefined)) return undefined;
  return { kind: ABSENCES.find((kind) => kinds.includes(kind)) ?? "stopped", resource: id };
}

/** Returns the failing checks, if every available node has one. */
function checksFailingEverywhere(all: readonly NodeFaults[]): Fault[] {
  const available = all.filter(({ node }) => node.available);
  const failing = available.map(({ faults }) => faults.filter(({ kind }) => kind === "check"));
  return failing.every((faults) => faults.length > 0) ? failing.flat() : [];
}
