import { backendId } from "../../core/cib/health/backend-states.js";
import { providerReport } from "../../core/cib/health/provider-reports.js";
import { nameInStatement } from "../../core/cib/setups/resource-names.js";
import { at } from "../../core/model/collections.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import { type ClusterView, type InstanceView, instanceViews, type ResourceView } from "../../core/scheduler/current.js";
import { isImpaired, isOutOfSight } from "../../core/services/assessment.js";
import { adviseOnFaults, describeFaults, FAULT_TEXTS } from "../../core/services/fault-texts.js";
import { type ClusterFault, type Fault, listNames } from "../../core/services/faults.js";
import { passiveResources } from "../../core/services/passive-resources.js";
import { isUnreachable, mayRunElsewhere } from "../cluster/membership.js";
import { usesAvailabilityMode } from "../cluster/two-node.js";
import { type Assessment, essentialServices } from "../health/assessment.js";
import { serverName } from "../health/backends.js";
import { describeResult } from "../health/checks.js";
import { type FaultOf, faultsOfBackend, listFaults } from "../health/faults.js";
import type { StatusModel } from "../model.js";
import { failureBans, retriedFailures } from "../resources/history.js";
import { failureAdvice } from "./findings.js";
import {
  about,
  advise,
  clusterWarning,
  concerning,
  type HealthProblem,
  nodeProblem,
  repeatable,
  resourceProblem,
  resourceWarning,
  withExplainAdvice,
} from "./problem.js";

/** Says why a resource is stopped. It runs the scheduler again, so the callers that need no advice omit it. */
export type Explainer = (resource: ResourceId) => string | undefined;

const MAX_EXPLAINED = 3;

/** Returns the problems of resources, backends and checks. One is critical if an essential service needs its subject and is not up. */
export function serviceProblems(model: StatusModel, services: Assessment, explain?: Explainer): HealthProblem[] {
  const impaired = essentialServices(services).filter(isImpaired);
  const needed = new Set(impaired.flatMap(({ parts }) => parts.map(({ id }) => id)));
  const faults = impaired.flatMap((service) => service.faults);
  const reported = new Set<ResourceId>();
  /** Notes which primitives have a critical problem, so that their services need no problem of their own. */
  const isCritical = (instances: readonly InstanceView[]) => {
    const ids = instances.map(({ historyId }) => primitiveId(historyId)).filter((id) => needed.has(id));
    for (const id of ids) reported.add(id);
    return ids.length > 0;
  };
  const flagged = (label: string, applies: (instance: InstanceView) => boolean) =>
    model.view.resources
      .flatMap(instanceViews)
      .filter(applies)
      .map((each) => {
        const facts = [label, ...each.on.map(({ node }) => node)];
        const problem = repeatable(
          resourceProblem(`${label}: ${each.id}`, each.historyId, isCritical([each])),
          each.id,
          facts,
        );
        const advice = failureAdvice(model, [each.historyId]);
        return advice === undefined
          ? withExplainAdvice(model.view.input.configuration, problem)
          : advise(problem, advice);
      });
  const problems = [
    ...flagged("failed resource", (each) => each.on.some(({ failed }) => failed) || isBeingRetried(model, each)),
    ...flagged("blocked resource", ({ blocked }) => blocked),
    ...stoppedResources(model, services, isCritical, explain),
    ...backendProblems(model, faults),
  ];
  const unexplained = impaired.filter(({ state, nodes, faults: [first] }) =>
    state === "unknown" ? nodes.length > 0 : first && !hasOwnProblem(first) && !reported.has(first.resource),
  );
  const checks = checkProblems(model);
  const checkBehind = ({ faults: [first] }: Assessment[number]) =>
    checks.find(({ subject }) => first?.kind === "check" && subject?.id === first.resource);
  const stated = new Set(unexplained.map(checkBehind));
  return [
    ...unexplained.map((service) => {
      const { id, state, cause, nextStep = "" } = service;
      const [first] = service.faults;
      const failed =
        first?.kind === "address-probe" || first?.kind === "undelivered"
          ? []
          : service.faults.map(({ resource }) => resource);
      // The problem of the check has all its nodes, and its output.
      const check = checkBehind(service);
      const name = nameInStatement(model.view.input.configuration, id);
      const problem = resourceProblem(`service ${state}: ${name} (${check?.text ?? cause})`, id, true);
      return advise(
        repeatable(problem, id, [state, first?.kind, check?.pattern?.key ?? first?.node]),
        check?.advice ?? failureAdvice(model, failed) ?? nextStep,
      );
    }),
    ...problems,
    ...optionalProbeProblems(model, services),
    ...about(
      "checks",
      checks.filter((check) => !stated.has(check)),
    ),
    ...serverProblems(model),
    ...providerProblems(model, faults),
  ];
}

function hasOwnProblem(fault: Fault): boolean {
  return "backend" in fault || fault.kind === "expired-certificate";
}

function isBeingRetried(model: StatusModel, { on, historyId }: InstanceView): boolean {
  return on.some(
    ({ node, pending }) =>
      pending === "Starting" && retriedFailures(model, node).some(({ resource }) => resource === historyId),
  );
}

function stoppedResources(
  model: StatusModel,
  services: Assessment,
  isCritical: (missing: readonly InstanceView[]) => boolean,
  explain: Explainer | undefined,
): HealthProblem[] {
  const { stopped: passive } = passiveResources(model.state, model.now);
  const banned = new Set(failureBans(model).flatMap(({ resource, isConflict }) => (isConflict ? [] : resource)));
  const stopped = model.view.resources.flatMap((resource) => {
    const missing = missingInstances(resource, passive);
    return missing.length > 0 ? { id: resource.id, missing } : [];
  });
  const isPartial = mayRunElsewhere(model) || (model.view.nodes.some(isUnreachable) && services.some(isOutOfSight));
  const label = isPartial ? "not running in this partition" : "stopped resource";
  // The lack of quorum is their common cause, and has the advice.
  if (stopped[0] && !model.state.quorate && !usesAvailabilityMode(model)) {
    const text = `${label}: ${listNames(stopped.map(({ id }) => id))}`;
    const problem = resourceProblem(text, stopped[0].id, isCritical(stopped.flatMap(({ missing }) => missing)));
    return [
      concerning(
        stopped.map(({ id }) => id),
        problem,
      ),
    ];
  }
  return stopped.map(({ id, missing }, index) => {
    const failed = missing.map(({ historyId }) => historyId).filter((each) => banned.has(each));
    const facts = [label, failed.length > 0];
    const problem = repeatable(resourceProblem(`${label}: ${id}`, id, isCritical(missing)), id, facts);
    const advice =
      failureAdvice(model, failed) ?? (problem.critical && index < MAX_EXPLAINED ? explain?.(id) : undefined);
    return advice === undefined ? withExplainAdvice(model.view.input.configuration, problem) : advise(problem, advice);
  });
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

/** Returns one problem, with its cure, for each group of faults of one kind that have the same key. */
function problemsOf<Kind extends ClusterFault["kind"]>(
  { view }: StatusModel,
  kind: Kind,
  keyOf: (fault: FaultOf<Kind>) => string,
  describe: (first: FaultOf<Kind>, nodes: string) => HealthProblem,
): HealthProblem[] {
  const groups = [...Map.groupBy(listFaults(view, kind), keyOf).values()];
  return groups.map((faults) =>
    withCure(describe(at(faults, 0), faults.map(({ node }) => node).join(" ")), view, faults),
  );
}

function withCure(problem: HealthProblem, { input }: ClusterView, faults: readonly ClusterFault[]): HealthProblem {
  const first = at(faults, 0);
  // The servers in one problem may be down for different reasons.
  const alike = first.kind === "server-down" ? faults : [first];
  const reasons = listNames(alike.flatMap((each) => ("reason" in each ? describeResult(each) : [])));
  const cure = adviseOnFaults(input.configuration, faults);
  const resources = [...new Set(faults.map(({ resource }) => resource))];
  const located = { ...concerning(resources, problem), nodes: faults.map(({ node }) => node) };
  return advise(located, reasons ? `${reasons}; ${cure}` : cure);
}

/**
 * Returns a problem for each backend that has no server up, or only backup servers. It is critical if it is among
 * `noticed`, the faults that clients notice.
 */
function backendProblems(model: StatusModel, noticed: readonly Fault[]): HealthProblem[] {
  return (["empty-backend", "backup-only"] as const).flatMap((kind) =>
    problemsOf(model, kind, backendId, (fault, nodes) => {
      const critical = noticed.some((each) => each.kind === kind && backendId(each) === backendId(fault));
      return nodeProblem(`${FAULT_TEXTS[kind].title}: ${backendId(fault)} on ${nodes}`, fault.node, critical);
    }),
  );
}

/** Returns one problem for each proxy. Omits the servers of a backend that has a problem of its own. */
function serverProblems({ view }: StatusModel): HealthProblem[] {
  const down = listFaults(view, "server-down").filter(
    (server) => !faultsOfBackend(view, server).some(({ kind, node }) => kind !== "server-down" && node === server.node),
  );
  return [...Map.groupBy(down, ({ resource }) => resource).values()].map((faults) =>
    withCure(clusterWarning(`${FAULT_TEXTS["server-down"].title}: ${listNames(faults.map(serverName))}`), view, faults),
  );
}

/**
 * Returns a problem for each optional service whose address probe fails. The failed probe of an essential service is
 * reported as its outage.
 */
function optionalProbeProblems({ view }: StatusModel, services: Assessment): HealthProblem[] {
  return services.flatMap(({ id, kind, state, cause, nextStep = "", faults: [first] }) =>
    kind === "optional" && first?.kind === "address-probe"
      ? advise(
          resourceProblem(`service ${state}: ${nameInStatement(view.input.configuration, id)} (${cause})`, id),
          nextStep,
        )
      : [],
  );
}

/** Returns the warnings about providers. `noticed` are the faults that clients notice, which are reported as outages. */
function providerProblems(model: StatusModel, noticed: readonly Fault[]): HealthProblem[] {
  const { view } = model;
  const resourceOf = ({ resource }: Pick<ClusterFault, "resource">) => resource;
  const isOverdue = ({ node, resource }: ClusterFault) =>
    providerReport(view.settings.nodesByName.get(node), resource)?.isOverdue;
  const stalled = listFaults(view, "undelivered").filter(
    (fault) =>
      isOverdue(fault) && !noticed.some(({ kind, resource }) => kind === fault.kind && resource === fault.resource),
  );
  return [
    ...(["no-provider", "contested"] as const).flatMap((kind) =>
      problemsOf(model, kind, resourceOf, ({ resource }, nodes) =>
        resourceWarning(FAULT_TEXTS[kind].title, resource, nodes),
      ),
    ),
    ...stalled.map((fault) =>
      advise(resourceWarning("move waits for the provider", fault.resource, fault.node), describeFaults([fault])),
    ),
  ];
}

function checkProblems(model: StatusModel): HealthProblem[] {
  const checkId = ({ resource }: Pick<ClusterFault, "resource">) => resource;
  return (["check", "several-primaries"] as const).flatMap((kind) =>
    problemsOf(model, kind, checkId, ({ resource }, nodes) =>
      resourceWarning(FAULT_TEXTS[kind].title, resource, nodes),
    ),
  );
}
