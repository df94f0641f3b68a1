/**
 * The cluster's health: a list of problems, and the one-line summary and exit code of `crm_mon -s`.
 *
 * A problem is critical if a service is down, or if the cluster cannot recover anything. Whether a problem of a resource
 * affects a service is for the assessment to say (core/services/assessment.ts).
 */

import type { LocationConstraint } from "../../core/cib/configuration.js";
import { expiryTime } from "../../core/cib/constraints/constraint-expiry.js";
import { WHOLE_NODE } from "../../core/cib/health/readiness.js";
import { confirmedOffNodes } from "../../core/cib/membership/membership-config.js";
import { isDegraded } from "../../core/cib/operations/operation-result.js";
import { clearCommand, whyCommand } from "../../core/cib/setups/resource-names.js";
import { countedMembership, describeMissingVotes, isKeptApart } from "../../core/client/missing-votes.js";
import { currentFencing } from "../../core/fencing/summary.js";
import { at } from "../../core/model/collections.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { printable } from "../../core/model/printable.js";
import { shellQuote } from "../../core/model/shell.js";
import type { Mismatch } from "../../core/protocol/client-api.js";
import { nonVotersOf } from "../../core/quorum/quorum.js";
import { instanceViews } from "../../core/scheduler/current.js";
import { primitivesIn } from "../../core/scheduler/resolve/settings.js";
import { findUnknownExpectations } from "../../core/services/backend-advice.js";
import { adviseRenewal, describeExpiry, listExpiringCertificates } from "../../core/services/certificates.js";
import { alertWarnings } from "../cluster/alerts.js";
import { clockSkews } from "../cluster/clocks.js";
import { etcdProblems } from "../cluster/etcd.js";
import { assessClusterFencing } from "../cluster/fencing-readiness.js";
import { failedLinks, witnessWarning } from "../cluster/membership.js";
import { distinctMismatches } from "../cluster/mismatches.js";
import { ticketWarnings } from "../cluster/ticket-warnings.js";
import { missingTickets, ticketViews } from "../cluster/tickets.js";
import { twoNodeWarnings, usesAvailabilityMode } from "../cluster/two-node.js";
import { unmergedWarnings } from "../cluster/unmerged-revisions.js";
import { DEFAULT_DISPLAY } from "../display-options.js";
import { type Assessment, assessmentOf, describeRedundancy, essentialServices } from "../health/assessment.js";
import { describeReadinessProblem, type NodeReadinessProblem, readinessProblems } from "../health/readiness.js";
import { restartWarnings } from "../health/restart-warnings.js";
import { slowNodeWarnings } from "../health/slow-nodes.js";
import { differenceWarnings, standbyDifferences } from "../health/standbys.js";
import { stopProblems } from "../health/stops.js";
import { awaitedNodes, type StatusModel } from "../model.js";
import type { Verdict } from "../overview/schema.js";
import { activeCliConstraints } from "../resources/constraints.js";
import { fileProblems } from "../resources/files.js";
import { type FailureBan, failedActions, failureBans } from "../resources/history.js";
import { describeLeftRunning, protectionWarnings, resourcesLeftRunning } from "../resources/protection.js";
import { findUnloaded } from "../resources/unloaded-files.js";
import { keyRotationWarnings } from "../text/key-rotation.js";
import { pluralize } from "../text/lines.js";
import { timingCommand } from "../text/stall-lines.js";
import { failureAdvice } from "./findings.js";
import {
  about,
  advise,
  causedByWork,
  clusterWarning,
  concerning,
  detailedByWhy,
  type HealthProblem,
  nodeProblem,
  repeatable,
  resourceProblem,
  resourceWarning,
  type Topic,
  withExplainAdvice,
} from "./problem.js";
import { type Explainer, serviceProblems } from "./service-problems.js";

export interface Health {
  /** 0 is OK, 1 WARN, 2 CRIT. */
  readonly exitCode: 0 | 1 | 2;
  readonly text: string;
}

const MISMATCH_TOPICS: Partial<Record<Mismatch["setting"], Topic>> = {
  token: "token timeout",
  key: "key",
  "key-file": "key",
  file: "quorate.yaml",
  firewall: "links",
};

export function checkHealth(model: StatusModel, services = assessmentOf(model)): Health {
  const problems = findProblems(model, services);
  const redundancy = describeRedundancy(model, services);
  const level = healthLevel(problems, redundancy);
  if (level === "ok") return { exitCode: 0, text: `CLUSTER OK: ${healthySummary(model)}` };
  // If there are problems, one of them is usually why a failover would not work.
  const text = printable(problems.map((problem) => problem.text).join(", ") || redundancy.text);
  return level === "critical"
    ? { exitCode: 2, text: `CLUSTER CRIT: ${text}` }
    : { exitCode: 1, text: `CLUSTER WARN: ${text}` };
}

export function healthLevel(problems: readonly HealthProblem[], redundancy: Verdict["redundancy"]): Verdict["level"] {
  if (problems.some(({ critical }) => critical)) return "critical";
  return problems.length > 0 || redundancy.tone === "warning" ? "warning" : "ok";
}

/** Returns all problems, critical ones first. */
export function findProblems(model: StatusModel, services = assessmentOf(model), explain?: Explainer): HealthProblem[] {
  const current = serviceProblems(model, services, explain).map(detailedByWhy);
  const problems = [
    ...about("services", [...current, ...recoveryWarnings(model, reportedPrimitives(model, current))]),
    ...about("files", certificateProblems(model, services)),
  ];
  const having = (critical: boolean) => problems.filter((problem) => problem.critical === critical);
  return [...criticalProblems(model, having(true)), ...findWarnings(model, having(false))];
}

function criticalProblems(model: StatusModel, resourceProblems: readonly HealthProblem[]): HealthProblem[] {
  const { state, view } = model;
  const instances = view.resources.flatMap(instanceViews);
  const { schedulerError } = state.status;
  const unclean = view.nodes.filter((node) => node.unclean !== undefined);
  const multiplyActive = instances.filter(
    // A device that was started on a lost node is started again at once. It only monitors, so that does no harm.
    ({ on, agent }) => agent.class !== "stonith" && on.length > 1 && on.every(({ pending }) => pending === undefined),
  );
  return [
    ...(state.quorate || usesAvailabilityMode(model) ? [] : [quorumProblem(model, true)]),
    ...(schedulerError === undefined
      ? []
      : [{ critical: true, text: `scheduler failed: ${schedulerError}`, advice: "run `crm configure verify`" }]),
    ...about(
      "nodes",
      unclean.map(({ name }) =>
        !state.quorate && isKeptApart(state, name)
          ? nodeProblem(`unclean node: ${name}`, name, true)
          : advise(
              nodeProblem(`unclean node: ${name}`, name, true),
              `if fencing does not succeed, power it off and run \`crm node clearstate ${shellQuote(name)}\``,
            ),
      ),
    ),
    ...leftRunningProblems(model).filter(({ critical }) => critical),
    ...about(
      "services",
      multiplyActive.map(({ id, historyId, on }) =>
        detailedByWhy(
          withExplainAdvice(
            model.view.input.configuration,
            resourceProblem(`active on ${on.length} nodes: ${id}`, historyId, true),
          ),
        ),
      ),
    ),
    ...resourceProblems,
    ...vacantTickets(model),
  ];
}

function quorumProblem({ state, view }: StatusModel, critical: boolean): HealthProblem {
  const advice = describeMissingVotes(state).join(" ");
  return detailedByWhy({
    topic: "nodes",
    critical,
    text: `no quorum (${state.quorumNote})`,
    nodes: view.nodes.filter(({ online }) => !online).map(({ name }) => name),
    ...(advice && { advice }),
  });
}

function forcedQuorumWarnings({ state }: StatusModel): HealthProblem[] {
  const nodes = confirmedOffNodes(state.membership);
  if (nodes.length === 0 || !state.quorate) return [];
  const bootAdvice = `boot a missing node only when it can reach ${state.self}, or services may run twice`;
  const needsForce = nonVotersOf(countedMembership(state)).some((node) => nodes.includes(node));
  const removalAdvice =
    "forced quorum ends with a reboot, so remove nodes that will not return with `crm cluster remove`";
  return [
    advise(
      clusterWarning(`quorum was forced without ${nodes.join(", ")}`),
      needsForce ? `${bootAdvice}; ${removalAdvice}` : bootAdvice,
    ),
  ];
}

function findWarnings(model: StatusModel, resourceWarnings: readonly HealthProblem[]): HealthProblem[] {
  const { state, view } = model;
  const offline = view.nodes.filter((node) => !node.online && node.unclean === undefined);
  return [
    ...(!state.quorate && usesAvailabilityMode(model) ? [quorumProblem(model, false)] : []),
    ...(state.dc === undefined
      ? [advise(clusterWarning("No DC"), "if the election does not end, run `crm cluster health`")]
      : []),
    ...forcedQuorumWarnings(model),
    ...about(
      "nodes",
      offline.map(({ name, pending }) => {
        const cause = currentFencing(state.status, name)?.cause;
        const text = `${pending ? "pending" : "offline"} node: ${name}${cause ? ` (fenced: ${cause})` : ""}`;
        // The mismatch, or the lack of quorum, has the advice.
        if (isKeptApart(state, name) || isAwaitedByFile(name, model)) return nodeProblem(text, name);
        if (!state.quorate && !usesAvailabilityMode(model))
          return nodeProblem(pending || cause ? text : text + departureNote(name, model), name);
        return advise(
          nodeProblem(text, name),
          pending ? "if it does not join, run `crm cluster health`" : offlineAdvice(name, model),
        );
      }),
    ),
    ...about("nodes", stopProblems(model)),
    ...leftRunningProblems(model).filter(({ critical }) => !critical),
    ...distinctMismatches(state).flatMap(({ node, message, setting }) =>
      about(MISMATCH_TOPICS[setting] ?? "nodes", [
        // The file is edited on one node after another, and then applied.
        setting === "file" ? causedByWork(nodeProblem(message, node)) : nodeProblem(message, node),
      ]),
    ),
    ...about(
      "nodes",
      (state.faults ?? []).map(({ node, message }) => nodeProblem(message, node)),
    ),
    ...about(
      "clocks",
      clockSkews(state).map(({ node, text }) => nodeProblem(text, node)),
    ),
    ...about("etcd", etcdProblems(state).map(clusterWarning)),
    ...about(
      "links",
      failedLinks(state).map(({ link, peer }) =>
        advise(nodeProblem(`failed link: ${link} to ${peer}`, peer), "check the cable, switch and firewall"),
      ),
    ),
    ...resourceWarnings,
    ...about("services", restartWarnings(model)),
    ...about(
      "services",
      findUnknownExpectations(state).map(({ proxy, text, advice }) =>
        concerning([proxy], advise(clusterWarning(text), advice)),
      ),
    ),
    ...readinessWarnings(model),
    ...alertWarnings(model).map((problem) => concerning([], problem)),
    ...ticketProblems(model),
    ...about("files", managedFileProblems(model)),
    ...about("token timeout", slowNodeWarnings(model)),
    ...about(
      "token timeout",
      state.stalls.map(({ node, lateMs, tokenMs, suggestedTokenMs }) =>
        advise(
          nodeProblem(`stalled node: ${node} (${lateMs} ms, token timeout ${tokenMs} ms)`, node),
          `reduce its load, or run \`${timingCommand(suggestedTokenMs)}\``,
        ),
      ),
    ),
    ...about(
      "key",
      keyRotationWarnings(state).map((text) => causedByWork(concerning([], clusterWarning(text)))),
    ),
  ];
}

/** Returns whether this node has already reported that it waits for `name` before it loads its quorate.yaml. */
function isAwaitedByFile(name: NodeName, { state }: StatusModel): boolean {
  const hasReport = state.mismatches?.some(({ node, setting }) => node === state.self && setting === "file");
  return hasReport === true && awaitedNodes(state).includes(name);
}

function departureNote(node: NodeName, { state }: StatusModel): string {
  const nodeState = state.status.nodes[node]?.state;
  if (nodeState === "left") return " (its daemon was stopped)";
  return nodeState === "lost" ? " (lost without a shutdown)" : "";
}

function offlineAdvice(node: NodeName, { state }: StatusModel): string {
  const start = "run `crm cluster start` on it";
  if (awaitedNodes(state).includes(node)) return `the new cluster is waiting for it: ${start}`;
  if (state.status.nodes[node]?.state === "left") return `its daemon was stopped: ${start}`;
  return `check its power and network, and ${start}`;
}

function leftRunningProblems({ view }: StatusModel): HealthProblem[] {
  return resourcesLeftRunning(view).map((each) =>
    concerning(each.resources, nodeProblem(describeLeftRunning(each), each.node, each.isWaiting)),
  );
}

/** Returns one problem for these bans, which must have the same resource and kind. */
function describeBans(model: StatusModel, bans: readonly FailureBan[]): HealthProblem {
  const { resource, isConflict } = at(bans, 0);
  const nodes = bans.map((ban) => ban.node).join(" ");
  const failure = failureAdvice(model, [resource]);
  const problem = isConflict
    ? advise(
        resourceWarning("address conflict", resource, nodes),
        "remove the address from the other host that answers for it; the cluster tries again by itself. " +
          `If that is a router with proxy ARP, run \`crm resource param ${shellQuote(primitiveId(resource))} set conflict_wait 0\``,
      )
    : advise(
        resourceWarning("banned resource", resource, nodes),
        failure ?? `it has failed there; run \`${whyCommand(model.view.input.configuration, primitiveId(resource))}\``,
      );
  return failure === undefined ? problem : detailedByWhy(problem);
}

/** Returns the primitives that these problems report as failed or stopped. */
function reportedPrimitives({ view }: StatusModel, problems: readonly HealthProblem[]): Set<ResourceId> {
  const resources = problems.flatMap(({ subject, topic }) =>
    subject?.kind === "resource" && topic !== "checks"
      ? (view.settings.resourcesById.get(primitiveId(subject.id)) ?? [])
      : [],
  );
  return new Set(resources.flatMap(primitivesIn).map(({ id }) => id));
}

/** Reports past failures, unless their primitive is `reported` already, and settings that restrict recovery. */
function recoveryWarnings(model: StatusModel, reported: ReadonlySet<ResourceId>): HealthProblem[] {
  const bans = failureBans(model).filter(
    ({ resource, isConflict }) => isConflict || !reported.has(primitiveId(resource)),
  );
  const bansByResource = Map.groupBy(bans, ({ resource, isConflict }) => `${resource} ${isConflict}`);
  const isNews = (resource: ResourceId, node: NodeName) =>
    !reported.has(primitiveId(resource)) && !bans.some((ban) => ban.resource === resource && ban.node === node);
  // An address conflict is a problem only while it lasts, and its ban reports that.
  const actions = failedActions(model, DEFAULT_DISPLAY).filter(({ record }) => !record.isAddressConflict);
  // The problem of an invalid file quotes the monitor.
  const invalid = findUnloaded(model.state).filter(({ error }) => error !== undefined);
  const isQuoted = (resource: ResourceId, node: NodeName) =>
    invalid.some((each) => each.node === node && each.proxy === primitiveId(resource));
  const degraded = actions.filter(({ node, record }) => isDegraded(record) && !isQuoted(record.resource, node));
  const failures = actions.filter(({ node, record }) => !isDegraded(record) && isNews(record.resource, node));
  const failed = failures.map(({ record }) => record.resource);
  const cliConstraints = activeCliConstraints(model).filter(isPermanent);
  return [
    ...(failures.length > 0
      ? [
          advise(
            detailedByWhy(concerning(failed, clusterWarning(pluralize(failures.length, "failed resource action")))),
            failureAdvice(model, failed) ?? "see `crm history events`",
          ),
        ]
      : []),
    ...degraded.map(({ node, record: { resource, exitReason } }) =>
      advise(
        detailedByWhy(resourceWarning("degraded resource", resource, node)),
        exitReason || `see the agent's log on ${node}`,
      ),
    ),
    ...(model.view.settings.options["maintenance-mode"]
      ? [
          advise(
            causedByWork(clusterWarning("maintenance mode: resources are not recovered")),
            "to end it, run `crm maintenance off`",
          ),
        ]
      : []),
    ...[...bansByResource.values()].map((each) => describeBans(model, each)),
    ...cliConstraints.map(({ resource, node, score }) =>
      advise(
        causedByWork(resourceWarning(score < 0 ? "ban constraint" : "pinned resource", resource, `${node}`)),
        `to end that, run \`${clearCommand(model.view.input.configuration, resource)}\``,
      ),
    ),
  ];
}

/** Reports a standby, fencing or a witness that might not work when needed. */
function readinessWarnings(model: StatusModel): HealthProblem[] {
  const fencing = assessClusterFencing(model);
  const witness = witnessWarning(model.state);
  const fenced = model.view.settings.primitives.filter(
    ({ isExclusive, requires }) => isExclusive && requires !== "lease",
  );
  const fencingWarning = (text: string) =>
    concerning(
      fenced.map(({ id }) => id),
      clusterWarning(text),
    );
  return [
    ...about(
      "readiness",
      readinessProblems(model.view).map((each) => readinessWarning(model, each)),
    ),
    ...about("standbys", differenceWarnings(model.view, standbyDifferences(model.view))),
    ...about(
      "fencing",
      fencing === undefined || fencing.style === "good" ? [] : [fencingWarning(`fencing: ${fencing.text}`)],
    ),
    ...about("fencing", protectionWarnings(model.view).map(fencingWarning)),
    ...unmergedWarnings(model).map(clusterWarning),
    ...twoNodeWarnings(model).map(clusterWarning),
    ...(witness === undefined ? [] : [clusterWarning(`witness: ${witness}`)]),
  ];
}

function readinessWarning({ view }: StatusModel, problem: NodeReadinessProblem): HealthProblem {
  const { node, resource, service, state } = problem;
  const warning = detailedByWhy(nodeProblem(describeReadinessProblem(view, problem), node));
  return service === WHOLE_NODE
    ? warning
    : repeatable(concerning([resource], warning), service, ["readiness", node, state]);
}

/**
 * Returns a critical problem for each missing ticket that no site is known to hold. A site is passive only while
 * another one is active. That is known only for an automatic ticket.
 */
function vacantTickets({ state }: StatusModel): HealthProblem[] {
  return missingTickets(state)
    .filter(({ granted, arbitration }) => !granted && arbitration && arbitration.holder === undefined)
    .map(({ name }) =>
      concerning(ticketDependents(state, name), { critical: true, text: `no site is known to hold ticket ${name}` }),
    );
}

function ticketProblems({ state, now }: StatusModel): HealthProblem[] {
  return ticketViews(state).flatMap((ticket) =>
    ticketWarnings(state, ticket, now).map((text) =>
      concerning(ticketDependents(state, ticket.name), clusterWarning(`ticket ${ticket.name}: ${text}`)),
    ),
  );
}

function ticketDependents({ revision }: StatusModel["state"], name: string): ResourceId[] {
  return revision.configuration.constraints.flatMap((each) =>
    each.kind === "ticket" && each.ticket === name
      ? (each.resource ?? each.sets?.flatMap(({ members }) => members) ?? [])
      : [],
  );
}

/** Returns the problems of managed files, except those of `certificateProblems`. */
function managedFileProblems({ state, now }: StatusModel): HealthProblem[] {
  return fileProblems(state, now)
    .filter(({ kind }) => kind !== "expiring" && kind !== "expired")
    .map(({ kind, node, resources, text, remedy }) => {
      const problem = advise(
        concerning(resources, node === undefined ? clusterWarning(text) : nodeProblem(text, node)),
        remedy,
      );
      // If an edit keeps a node from taking over, its readiness test reports that.
      return kind === "drifted" || kind === "unloaded" ? causedByWork(problem) : problem;
    });
}

/** An expired certificate is critical, because clients refuse it, unless only optional services have it. */
function certificateProblems({ state, now }: StatusModel, services: Assessment): HealthProblem[] {
  const essential = essentialServices(services).map(({ id }) => id);
  return listExpiringCertificates(state, services, now).map((certificate) => {
    const hasExpired = certificate.expiresAt < now;
    const service = certificate.services.find((id) => essential.includes(id)) ?? certificate.services[0];
    const isOptional = services.some(({ id, kind }) => id === service && kind === "optional");
    const critical = hasExpired && !isOptional;
    const text = describeExpiry(certificate, hasExpired);
    const problem = service === undefined ? { critical, text } : resourceProblem(text, service, critical);
    return advise(concerning(certificate.services, problem), adviseRenewal(certificate));
  });
}

/** Returns whether the constraint never expires. A constraint with an expiry time needs no warning. */
function isPermanent(constraint: LocationConstraint): boolean {
  return expiryTime(constraint) === undefined;
}

function healthySummary({ state, view }: StatusModel): string {
  const standby = view.nodes.filter((node) => node.standby).length;
  const maintenance = view.nodes.filter((node) => node.maintenance).length;
  const online = view.nodes.filter((node) => node.online && !node.standby && !node.maintenance).length;
  return [
    `${pluralize(online, "node")} online`,
    ...(standby > 0 ? [pluralize(standby, "standby node")] : []),
    ...(maintenance > 0 ? [pluralize(maintenance, "maintenance node")] : []),
    `${pluralize(view.resources.flatMap(instanceViews).length, "resource instance")} configured`,
    ...missingTickets(state).map(({ name }) => `passive for ticket ${name}`),
  ].join(", ");
}
