/**
 * The cluster's health: a list of problems, and the one-line summary and exit code of `crm_mon -s`.
 *
 * A problem is critical if a service is down, or if the cluster cannot recover anything. Whether a problem of a resource
 * affects a service is for the assessment to say (core/services/assessment.ts).
 */

import type { LocationConstraint } from "../../core/cib/configuration.js";
import { expiryTime } from "../../core/cib/constraints/constraint-expiry.js";
import { confirmedOffNodes } from "../../core/cib/membership/membership-config.js";
import { isDegraded } from "../../core/cib/operations/operation-result.js";
import { currentFencing } from "../../core/fencing/summary.js";
import { at, groupBy } from "../../core/model/collections.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { printable } from "../../core/model/printable.js";
import type { Mismatch } from "../../core/protocol/client-api.js";
import { describeMissingVotes, isKeptApart } from "../../core/quorum/missing-votes.js";
import { type InstanceView, instanceViews, type ResourceView } from "../../core/scheduler/current.js";
import { primitivesIn } from "../../core/scheduler/resolve/settings.js";
import { isImpaired } from "../../core/services/assessment.js";
import { type Fault, listNames } from "../../core/services/faults.js";
import { passiveResources } from "../../core/services/passive-resources.js";
import { alertWarnings } from "../cluster/alerts.js";
import { clockSkews } from "../cluster/clocks.js";
import { etcdProblems } from "../cluster/etcd.js";
import { assessClusterFencing } from "../cluster/fencing-readiness.js";
import { failedLinks, mayRunElsewhere, witnessWarning } from "../cluster/membership.js";
import { distinctMismatches } from "../cluster/mismatches.js";
import { ticketWarnings } from "../cluster/ticket-warnings.js";
import { missingTickets, ticketViews } from "../cluster/tickets.js";
import { twoNodeWarnings, usesAvailabilityMode } from "../cluster/two-node.js";
import { unmergedWarnings } from "../cluster/unmerged-revisions.js";
import { DEFAULT_DISPLAY } from "../display-options.js";
import { awaitedNodes, type StatusModel } from "../model.js";
import type { CheckRow, Verdict } from "../overview/schema.js";
import { activeCliConstraints } from "../resources/constraints.js";
import { fileProblems } from "../resources/files.js";
import { type FailureBan, failedActions, failureBans } from "../resources/history.js";
import { describeLeftRunning, protectionWarnings, resourcesLeftRunning } from "../resources/protection.js";
import { keyRotationWarnings } from "../text/key-rotation.js";
import { pluralize, type Subject } from "../text/lines.js";
import { timingCommand } from "../text/stall-lines.js";
import { type Assessment, assessmentOf, describeRedundancy, essentialServices } from "./assessment.js";
import { backendServers, nodeBackends, serverName } from "./backends.js";
import { checkRows, describeResult } from "./checks.js";
import { failureAdvice } from "./findings.js";
import { describeReadinessProblem, readinessProblems } from "./readiness.js";

export interface Health {
  /** 0 is OK, 1 WARN, 2 CRIT. */
  readonly exitCode: 0 | 1 | 2;
  readonly text: string;
}

/** The headings of `crm cluster health`. */
export type Topic =
  | "nodes"
  | "links"
  | "clocks"
  | "fencing"
  | "readiness"
  | "services"
  | "checks"
  | "files"
  | "etcd"
  | "token timeout"
  | "key"
  | "quorate.yaml";

const MISMATCH_TOPICS: Partial<Record<Mismatch["setting"], Topic>> = {
  token: "token timeout",
  key: "key",
  "key-file": "key",
  file: "quorate.yaml",
  firewall: "links",
};

export interface HealthProblem {
  /** Absent for a problem of the cluster as a whole. */
  readonly topic?: Topic;
  readonly critical: boolean;
  readonly text: string;
  readonly subject?: Subject;
  /** The cause and the next step, unless `text` has them. `crm_mon -s` omits it. */
  readonly advice?: string;
}

function advise(problem: HealthProblem, advice: string): HealthProblem {
  return { ...problem, advice };
}

function about(topic: Topic, problems: readonly HealthProblem[]): HealthProblem[] {
  return problems.map((problem) => ({ topic, ...problem }));
}

function withExplainAdvice(problem: HealthProblem): HealthProblem {
  return advise(problem, `\`crm why ${primitiveId(problem.subject?.id ?? "")}\` says what to do`);
}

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

/** Says why a resource is stopped. It runs the scheduler again, so the callers that need no advice omit it. */
export type Explainer = (resource: ResourceId) => string | undefined;

const MAX_EXPLAINED = 3;

/** Returns all problems, critical ones first. */
export function findProblems(model: StatusModel, services = assessmentOf(model), explain?: Explainer): HealthProblem[] {
  const current = serviceProblems(model, services, explain);
  const problems = about("services", [...current, ...recoveryWarnings(model, reportedPrimitives(model, current))]);
  const having = (critical: boolean) => problems.filter((problem) => problem.critical === critical);
  return [...criticalProblems(model, having(true)), ...findWarnings(model, having(false))];
}

function criticalProblems(model: StatusModel, resourceProblems: readonly HealthProblem[]): HealthProblem[] {
  const { state, view } = model;
  const instances = view.resources.flatMap(instanceViews);
  const { schedulerError } = state.status;
  const unclean = view.nodes.filter((node) => node.unclean !== undefined);
  const multiplyActive = instances.filter(
    ({ on }) => on.length > 1 && on.every(({ pending }) => pending === undefined),
  );
  return [
    ...(state.quorate || usesAvailabilityMode(model)
      ? []
      : about("nodes", [{ critical: true, text: `no quorum (${describeMissingVotes(state)})` }])),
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
              `if fencing does not succeed, power it off and run \`crm node clearstate ${name}\``,
            ),
      ),
    ),
    ...leftRunningProblems(model).filter(({ critical }) => critical),
    ...about(
      "services",
      multiplyActive.map(({ id, historyId, on }) =>
        withExplainAdvice(resourceProblem(`active on ${on.length} nodes: ${id}`, historyId, true)),
      ),
    ),
    ...resourceProblems,
    ...vacantTickets(model),
    ...about(
      "files",
      managedFileProblems(model).filter(({ critical }) => critical),
    ),
  ];
}

function forcedQuorumWarnings({ state }: StatusModel): HealthProblem[] {
  const nodes = confirmedOffNodes(state.membership);
  if (nodes.length === 0 || !state.quorate) return [];
  return [
    advise(
      clusterWarning(`quorum was forced without ${nodes.join(", ")}`),
      `boot a missing node only when it can reach ${state.self}, or services may run twice`,
    ),
  ];
}

function findWarnings(model: StatusModel, resourceWarnings: readonly HealthProblem[]): HealthProblem[] {
  const { state, view } = model;
  const offline = view.nodes.filter((node) => !node.online && node.unclean === undefined);
  return [
    ...(!state.quorate && usesAvailabilityMode(model)
      ? about("nodes", [clusterWarning(`no quorum (${describeMissingVotes(state)})`)])
      : []),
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
    ...leftRunningProblems(model).filter(({ critical }) => !critical),
    ...distinctMismatches(state).flatMap(({ node, message, setting }) =>
      about(MISMATCH_TOPICS[setting] ?? "nodes", [nodeProblem(message, node)]),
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
    ...readinessWarnings(model),
    ...alertWarnings(model),
    ...ticketProblems(model),
    ...about(
      "files",
      managedFileProblems(model).filter(({ critical }) => !critical),
    ),
    ...about(
      "token timeout",
      state.stalls.map(({ node, lateMs, tokenMs, suggestedTokenMs }) =>
        advise(
          nodeProblem(`stalled node: ${node} (${lateMs} ms, token timeout ${tokenMs} ms)`, node),
          `reduce its load, or run \`${timingCommand(suggestedTokenMs)}\``,
        ),
      ),
    ),
    ...about("key", keyRotationWarnings(state).map(clusterWarning)),
  ];
}

/** A node that is to load its quorate.yaml reports what that waits for. */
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
  return resourcesLeftRunning(view).map((each) => nodeProblem(describeLeftRunning(each), each.node, each.isWaiting));
}

/** The problems of resources, backends and checks. One is critical if an essential service needs its subject and is not up. */
function serviceProblems(model: StatusModel, services: Assessment, explain?: Explainer): HealthProblem[] {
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
        const problem = resourceProblem(`${label}: ${each.id}`, each.historyId, isCritical([each]));
        const advice = failureAdvice(model, [each.historyId]);
        return advice === undefined ? withExplainAdvice(problem) : advise(problem, advice);
      });
  const problems = [
    ...flagged("failed resource", ({ on }) => on.some(({ failed }) => failed)),
    ...flagged("blocked resource", ({ blocked }) => blocked),
    ...stoppedResources(model, isCritical, explain),
    ...downBackends(model, faults),
  ];
  const unexplained = impaired.filter(
    ({ state, faults: [first] }) =>
      state !== "unknown" && first && !("backend" in first) && !reported.has(first.resource),
  );
  const checks = checkWarnings(model);
  const checkBehind = ({ faults: [first] }: Assessment[number]) =>
    checks.find(({ subject }) => first?.kind === "check" && subject?.id === first.resource);
  const stated = new Set(unexplained.map(checkBehind));
  return [
    ...unexplained.map((service) => {
      const { id, state, cause, nextStep = "" } = service;
      // The problem of the check has all its nodes, and its output.
      const check = checkBehind(service);
      return advise(
        resourceProblem(`service ${state}: ${id} (${check?.text ?? cause})`, id, true),
        check?.advice ??
          failureAdvice(
            model,
            service.faults.map(({ resource }) => resource),
          ) ??
          nextStep,
      );
    }),
    ...problems,
    ...about(
      "checks",
      checks.filter((check) => !stated.has(check)),
    ),
    ...serverWarnings(model),
  ];
}

function stoppedResources(
  model: StatusModel,
  isCritical: (missing: readonly InstanceView[]) => boolean,
  explain: Explainer | undefined,
): HealthProblem[] {
  const { stopped: passive } = passiveResources(model.state, model.now);
  const banned = new Set(failureBans(model).flatMap(({ resource, isConflict }) => (isConflict ? [] : resource)));
  const stopped = model.view.resources.flatMap((resource) => {
    const missing = missingInstances(resource, passive);
    return missing.length > 0 ? { id: resource.id, missing } : [];
  });
  const label = mayRunElsewhere(model) ? "not running in this partition" : "stopped resource";
  // The lack of quorum is their common cause, and has the advice.
  if (stopped[0] && !model.state.quorate && !usesAvailabilityMode(model)) {
    const text = `${label}: ${listNames(stopped.map(({ id }) => id))}`;
    return [resourceProblem(text, stopped[0].id, isCritical(stopped.flatMap(({ missing }) => missing)))];
  }
  return stopped.map(({ id, missing }, index) => {
    const problem = resourceProblem(`${label}: ${id}`, id, isCritical(missing));
    const failed = missing.map(({ historyId }) => historyId).filter((each) => banned.has(each));
    const advice =
      failureAdvice(model, failed) ?? (problem.critical && index < MAX_EXPLAINED ? explain?.(id) : undefined);
    return advice === undefined ? withExplainAdvice(problem) : advise(problem, advice);
  });
}

/** Reports proxy backends in which every server is down. */
function downBackends(model: StatusModel, faults: readonly Fault[]): HealthProblem[] {
  const down = model.view.nodes.flatMap(({ name: node }) =>
    nodeBackends(node, model).flatMap(({ backend, up, down }) => (up === 0 && down > 0 ? { backend, node } : [])),
  );
  return [...groupBy(down, ({ backend }) => backend)].map(([backend, reports]) => {
    const nodes = reports.map(({ node }) => node);
    const proxy = model.view.settings.primitives.find(({ id }) => backend.startsWith(`${id}.`));
    const critical = faults.some((fault) => "backend" in fault && `${fault.resource}.${fault.backend}` === backend);
    return advise(
      nodeProblem(`no server up: ${backend} on ${nodes.join(" ")}`, nodes[0] ?? "", critical),
      `\`crm why ${proxy?.id ?? backend}\` shows which servers to repair or enable`,
    );
  });
}

/** A server that an administrator has taken out of service is not a problem. `downBackends` covers a whole backend. */
function serverWarnings(model: StatusModel): HealthProblem[] {
  const hasNoServer = (name: string, node: NodeName) =>
    nodeBackends(node, model).some(({ backend, up, down }) => backend === name && up === 0 && down > 0);
  const down = backendServers(model)
    .filter(({ state, health }) => state === "ready" && (health === "down" || health === "partial"))
    .filter(({ resource, backend, reports }) =>
      reports.some(({ node, health }) => health === "down" && !hasNoServer(`${resource}.${backend}`, node)),
    );
  const advice = `the health check fails: repair the server, or run \`crm backend disable\`; \`crm why ${down[0]?.resource}\` has the result`;
  return down.length > 0 ? [advise(clusterWarning(`server down: ${listNames(down.map(serverName))}`), advice)] : [];
}

function checkWarnings(model: StatusModel): HealthProblem[] {
  const rows = checkRows(model).filter(({ status }) => status.tone === "bad" || status.tone === "warning");
  return [...groupBy(rows, ({ id }) => id)].map(([id, results]) => {
    const first = results[0] as CheckRow;
    const nodes = results.map(({ node }) => node).join(" ");
    if (first.state === "passing")
      return advise(
        resourceProblem(`check passes on several nodes: ${id} on ${nodes}`, id),
        "only one should be the primary",
      );
    return advise(
      resourceProblem(`failing check: ${id} on ${nodes}`, id),
      `${describeResult(first)}; run \`crm why ${id}\``,
    );
  });
}

/** The bans have the same resource and kind. */
function describeBans(model: StatusModel, bans: readonly FailureBan[]): HealthProblem {
  const { resource, isConflict } = at(bans, 0);
  const nodes = bans.map((ban) => ban.node).join(" ");
  return isConflict
    ? advise(
        resourceProblem(`address conflict: ${resource} on ${nodes}`, resource),
        "remove the address from the other host that answers for it; the cluster tries again by itself. " +
          `If that is a router with proxy ARP, run \`crm resource param ${primitiveId(resource)} set conflict_wait 0\``,
      )
    : advise(
        resourceProblem(`banned resource: ${resource} on ${nodes}`, resource),
        failureAdvice(model, [resource]) ?? `it has failed there; run \`crm why ${primitiveId(resource)}\``,
      );
}

/** The primitives that these problems report as failed or stopped. */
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
  const bansByResource = groupBy(bans, ({ resource, isConflict }) => `${resource} ${isConflict}`);
  const isNews = (resource: ResourceId, node: NodeName) =>
    !reported.has(primitiveId(resource)) && !bans.some((ban) => ban.resource === resource && ban.node === node);
  // An address conflict is a problem only while it lasts, and its ban reports that.
  const actions = failedActions(model, DEFAULT_DISPLAY).filter(({ record }) => !record.isAddressConflict);
  const degraded = actions.filter(({ record }) => isDegraded(record));
  const failures = actions.filter(({ node, record }) => !isDegraded(record) && isNews(record.resource, node));
  const cliConstraints = activeCliConstraints(model).filter(isPermanent);
  return [
    ...(failures.length > 0
      ? [
          advise(
            clusterWarning(pluralize(failures.length, "failed resource action")),
            failureAdvice(
              model,
              failures.map(({ record }) => record.resource),
            ) ?? "see `crm history events`",
          ),
        ]
      : []),
    ...degraded.map(({ node, record: { resource, exitReason } }) =>
      advise(
        resourceProblem(`degraded resource: ${resource} on ${node}`, resource),
        exitReason || `see the agent's log on ${node}`,
      ),
    ),
    ...(model.view.settings.options["maintenance-mode"]
      ? [
          advise(
            clusterWarning("maintenance mode: resources are not recovered"),
            "to end it, run `crm maintenance off`",
          ),
        ]
      : []),
    ...[...bansByResource.values()].map((each) => describeBans(model, each)),
    ...cliConstraints.map(({ resource, node, score }) =>
      advise(
        resourceProblem(`${score < 0 ? "ban constraint" : "pinned resource"}: ${resource} on ${node}`, resource),
        `to end that, run \`crm resource clear ${resource}\``,
      ),
    ),
  ];
}

/** Reports a standby, fencing or a witness that might not work when needed. */
function readinessWarnings(model: StatusModel): HealthProblem[] {
  const fencing = assessClusterFencing(model);
  const witness = witnessWarning(model.state);
  return [
    ...about(
      "readiness",
      readinessProblems(model.view).map((problem) => nodeProblem(describeReadinessProblem(problem), problem.node)),
    ),
    ...about(
      "fencing",
      fencing === undefined || fencing.style === "good" ? [] : [clusterWarning(`fencing: ${fencing.text}`)],
    ),
    ...about("fencing", protectionWarnings(model.view).map(clusterWarning)),
    ...unmergedWarnings(model).map(clusterWarning),
    ...twoNodeWarnings(model).map(clusterWarning),
    ...(witness === undefined ? [] : [clusterWarning(`witness: ${witness}`)]),
  ];
}

/** A site is passive only while another one is active. That is known only for an automatic ticket. */
function vacantTickets({ state }: StatusModel): HealthProblem[] {
  return missingTickets(state)
    .filter(({ granted, arbitration }) => !granted && arbitration && arbitration.holder === undefined)
    .map(({ name }) => ({ critical: true, text: `no site is known to hold ticket ${name}` }));
}

function ticketProblems({ state, now }: StatusModel): HealthProblem[] {
  return ticketViews(state).flatMap((ticket) =>
    ticketWarnings(state, ticket, now).map((text) => clusterWarning(`ticket ${ticket.name}: ${text}`)),
  );
}

/** An expired certificate is critical, because clients refuse it. */
function managedFileProblems({ state, now }: StatusModel): HealthProblem[] {
  return fileProblems(state, now).map(({ kind, node, text, remedy }) =>
    advise(node === undefined ? { critical: kind === "expired", text } : nodeProblem(text, node), remedy),
  );
}

function clusterWarning(text: string): HealthProblem {
  return { critical: false, text };
}

function nodeProblem(text: string, id: string, critical = false): HealthProblem {
  return { critical, text, subject: { kind: "node", id } };
}

function resourceProblem(text: string, id: string, critical = false): HealthProblem {
  return { critical, text, subject: { kind: "resource", id } };
}

/** A constraint with an expiry time needs no warning. */
function isPermanent(constraint: LocationConstraint): boolean {
  return expiryTime(constraint) === undefined;
}

/** A clone counts as stopped only if none of its instances is active. */
function missingInstances(resource: ResourceView, passive: ReadonlySet<string>): readonly InstanceView[] {
  const isMissing = ({ on, disabled, historyId }: InstanceView) =>
    on.length === 0 && !disabled && !passive.has(primitiveId(historyId));
  const instances = instanceViews(resource);
  return resource.kind === "clone" && !instances.every(isMissing) ? [] : instances.filter(isMissing);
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
