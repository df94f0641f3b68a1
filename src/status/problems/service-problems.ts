/** Lists the problems of the services: the parts that do not run, the faults of nodes (health/faults.ts), and certificates. */

import { backendId } from "../../core/cib/health/backend-states.js";
import type { Difference } from "../../core/cib/health/comparisons.js";
import { providerReport } from "../../core/cib/health/provider-reports.js";
import { WHOLE_NODE } from "../../core/cib/health/readiness.js";
import { isImpaired } from "../../core/health/forecast/assessment.js";
import { listExpiringCertificates } from "../../core/health/forecast/certificates.js";
import type { Fault, LocatedFault } from "../../core/health/forecast/faults.js";
import { passiveResources } from "../../core/health/forecast/passive-resources.js";
import { comparisonOf } from "../../core/health/forecast/standbys.js";
import type { Effect } from "../../core/journal/verdict-message.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import type { Subject } from "../../core/model/subject.js";
import {
  type ClusterView,
  type InstanceView,
  instanceViews,
  type ResourceView,
} from "../../core/resources/scheduler/current.js";
import { type Assessment, essentialServices } from "../health/assessment.js";
import { serverName } from "../health/backends.js";
import { clusterFaults, competingPrimaries, type FaultOf, faultsOfBackend } from "../health/faults.js";
import type { StatusModel } from "../model.js";
import { retriedFailures } from "../resources/history.js";
import { isCritical, ofNode, ofResource, type Problem, type ProblemOf } from "./problem.js";

type PartProblem = ProblemOf<"failed-resource" | "blocked-resource" | "stopped-resource">;

/** A problem is critical if an essential service is not up because of its subject. */
export function serviceProblems(model: StatusModel, services: Assessment): Problem[] {
  const impaired = essentialServices(services).filter(isImpaired);
  const parts = partProblems(model, new Set(impaired.flatMap((service) => service.parts.map(({ id }) => id))));
  const explained = new Set(
    parts.filter(isCritical).flatMap(({ instances }) => instances.map(({ historyId }) => primitiveId(historyId))),
  );
  const states = services.filter(isImpaired).map((service) => stateProblem(service, explained));
  const quotedChecks = states.flatMap(({ isDetail, service }) =>
    !isDetail && service.faults[0]?.kind === "check" ? service.faults[0].resource : [],
  );
  const noticed = new Set(impaired.flatMap(({ faults }) => faults.map(faultKey)));
  return [
    ...multiplyActive(model),
    ...states,
    ...parts,
    ...clusterFaults(model.view).map((fault) =>
      faultProblem(model.view, fault, noticed.has(faultKey(fault)), quotedChecks),
    ),
    ...competingPrimaries(model.view).map(
      ({ resource, node, since }): Problem => ({
        ...ofResource(resource, node),
        kind: "several-primaries",
        effect: "defect",
        since,
      }),
    ),
    ...certificateProblems(model, services),
  ];
}

/** The status leaves out the state of a service if the problem of a part, such as those in `explained`, says more. */
function stateProblem(service: Assessment[number], explained: ReadonlySet<ResourceId>): ProblemOf<"service"> {
  const { id, kind, state, nodes } = service;
  const [first] = service.faults;
  const problem = { ...ofResource(id), kind: "service", effect: effectOf(service), service } as const;
  if (kind === "optional") return { ...problem, isDetail: first?.kind !== "address-probe" };
  const isExplained =
    !first || "backend" in first || first.kind === "expired-certificate" || explained.has(first.resource);
  return { ...problem, isDetail: state === "unknown" ? nodes.length === 0 : isExplained };
}

/** Returns the effect of a service that is not up. That of an optional service is never critical. */
export function effectOf({ kind, state }: Assessment[number]): Effect {
  if (kind === "optional") return state === "degraded" ? "risk" : "defect";
  return state === "degraded" ? "degraded" : "outage";
}

function multiplyActive({ view }: StatusModel): Problem[] {
  // A device that was started on a lost node is started again at once. It only monitors, so that does no harm.
  const isActiveTwice = ({ on, agent }: InstanceView) =>
    agent.class !== "stonith" && on.length > 1 && on.every(({ pending }) => pending === undefined);
  return view.resources
    .flatMap(instanceViews)
    .filter(isActiveTwice)
    .map((each) => ({ ...ofResource(each.historyId), kind: "multiply-active", effect: "outage", instances: [each] }));
}

/** `needed` has the primitives of the essential services that are not up. */
function partProblems(model: StatusModel, needed: ReadonlySet<ResourceId>): PartProblem[] {
  const problems: PartProblem[] = [];
  const add = (kind: PartProblem["kind"], id: ResourceId, instances: readonly InstanceView[]) => {
    const effect = instances.some(({ historyId }) => needed.has(primitiveId(historyId))) ? "outage" : "defect";
    problems.push({ ...ofResource(id, instances[0]?.on[0]?.node), kind, effect, instances, isPlanned: false });
  };
  const { stopped: passive } = passiveResources(model.state, model.now);
  for (const resource of model.view.resources) {
    for (const instance of instanceViews(resource)) {
      if (hasFailed(model, instance)) add("failed-resource", instance.historyId, [instance]);
      if (instance.blocked) add("blocked-resource", instance.historyId, [instance]);
    }
    const missing = missingInstances(resource, passive);
    if (missing.length > 0) add("stopped-resource", resource.id, missing);
  }
  return problems;
}

/** An instance counts as failed until its retry has succeeded. */
function hasFailed(model: StatusModel, { on, historyId }: InstanceView): boolean {
  return on.some(
    ({ node, pending, failed }) =>
      failed || (pending === "Starting" && retriedFailures(model, node).some(({ resource }) => resource === historyId)),
  );
}

/**
 * Returns the instances of a resource that should run but do not. A clone counts as stopped only if none of its
 * instances is active.
 */
function missingInstances(resource: ResourceView, passive: ReadonlySet<string>): readonly InstanceView[] {
  const isMissing = ({ on, disabled, historyId }: InstanceView) =>
    on.length === 0 && !disabled && !passive.has(primitiveId(historyId));
  const instances = instanceViews(resource);
  return resource.kind === "clone" && !instances.every(isMissing) ? [] : instances.filter(isMissing);
}

/** Returns a text that is equal for the same fault on different nodes. */
function faultKey(fault: Fault): string {
  return `${fault.kind} ${"backend" in fault ? backendId(fault) : fault.resource}`;
}

/** `isNoticed`: the fault impairs an essential service. The state of a service quotes the `quotedChecks`. */
function faultProblem(
  view: ClusterView,
  fault: LocatedFault,
  isNoticed: boolean,
  quotedChecks: readonly ResourceId[],
): Problem {
  const { resource, node, since } = fault;
  const effect: Effect = fault.effect === "warning" || fault.effect === "serves-some" ? "risk" : "defect";
  const problem = { ...(resource === WHOLE_NODE ? ofNode(node) : ofResource(resource, node)), effect, since };
  switch (fault.kind) {
    case "check":
      return { ...problem, kind: fault.kind, fault, isDetail: quotedChecks.includes(resource) };
    case "empty-backend":
    case "backup-only": {
      const ofBackend = { ...problem, subject: { kind: "backend", id: fault.backend } as const, scope: resource };
      return { ...ofBackend, kind: fault.kind, fault, effect: isNoticed ? "degraded" : effect };
    }
    case "server-down": {
      const isDetail = faultsOfBackend(view, fault).some((each) => each.kind !== fault.kind && each.node === node);
      const subject = { kind: "server", id: serverName(fault) } as const;
      return { ...problem, kind: fault.kind, fault, subject, scope: resource, isDetail };
    }
    case "address-probe": {
      const ofPort = { ...problem, subject: probedSubject(fault), scope: resource, isDetail: true };
      return { ...ofPort, kind: fault.kind, fault, effect: isNoticed ? "degraded" : effect };
    }
    case "readiness":
      return { ...problem, kind: fault.kind, fault, since: undefined };
    case "difference":
      return differenceProblem(view, fault.service, node, fault.difference);
    case "undelivered": {
      const isOverdue = providerReport(view.settings.nodesByName.get(node), resource)?.isOverdue;
      return { ...problem, kind: fault.kind, fault, isDetail: isNoticed || !isOverdue };
    }
    default:
      return { ...problem, kind: fault.kind, fault };
  }
}

function probedSubject({ resource, port, protocol = "tcp", backendName }: FaultOf<"address-probe">): Subject {
  if (backendName !== undefined) return { kind: "backend", id: backendName };
  return port === undefined ? { kind: "resource", id: resource } : { kind: "port", protocol, port };
}

/** A difference is worse if the standby would serve nobody, or has become the holder. */
export function differenceProblem(
  view: ClusterView,
  service: ResourceId,
  node: NodeName,
  difference: Difference,
): Problem {
  const { servesNobody, isInherited, differences = [] } = comparisonOf(view, service, node) ?? {};
  // The last port counts only once it is confirmed, so that one message has both the port and the worse effect.
  const effect = isInherited || (servesNobody && differences.every((each) => each.isConfirmed)) ? "defect" : "risk";
  const { subject, since } = difference;
  return { kind: "difference", subject, scope: service, node, effect, since, resources: [service], difference };
}

/** An expired certificate is critical, because clients refuse it, unless only optional services have it. */
function certificateProblems({ state, now }: StatusModel, services: Assessment): Problem[] {
  const essential = essentialServices(services).map(({ id }) => id);
  return listExpiringCertificates(state, services, now).map((certificate) => {
    const { source, expiresAt, services: resources } = certificate;
    const service = resources.find((id) => essential.includes(id)) ?? resources[0];
    const isOptional = services.some(({ id, kind }) => id === service && kind === "optional");
    const effect = expiresAt >= now ? "risk" : isOptional ? "defect" : "degraded";
    const subject = { kind: "certificate", id: source.kind === "file" ? source.path : source.site } as const;
    return { kind: "certificate", subject, effect, resources, certificate, service };
  });
}
