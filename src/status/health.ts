/**
 * The cluster's health: a list of problems, and the one-line summary and exit code of `crm_mon -s`.
 *
 * Unlike Pacemaker's `crm_mon -s`, this also reports failed and stopped resources, proxies without a live backend,
 * unclean nodes, disabled or untested fencing, and constraints that prevent failover. A problem is critical if a
 * service is down or would not be recovered.
 */

import { isAddressConflict } from "../core/cib/address-agents.js";
import type { LocationConstraint } from "../core/cib/configuration.js";
import { expiryTime } from "../core/cib/constraint-expiry.js";
import { isDegraded } from "../core/cib/operation-result.js";
import { currentFencing } from "../core/fencing/summary.js";
import { type NodeName, primitiveId, type ResourceId } from "../core/model/names.js";
import { printable } from "../core/model/printable.js";
import { describeMissingVotes } from "../core/quorum/missing-votes.js";
import { type InstanceView, instanceViews, type ResourceView } from "../core/scheduler/current.js";
import { nodeBackends } from "./backends.js";
import { clockSkews } from "./clocks.js";
import { activeCliConstraints } from "./constraints.js";
import { DEFAULT_DISPLAY } from "./display-options.js";
import { etcdProblems } from "./etcd.js";
import { assessClusterFencing } from "./fencing-readiness.js";
import { fileProblems } from "./files.js";
import { type FailureBan, failedActions, failureBans } from "./history.js";
import { failedLinks, mayRunElsewhere, witnessWarning } from "./membership.js";
import type { StatusModel } from "./model.js";
import { passiveResources } from "./passive-resources.js";
import { describeLeftRunning, protectionWarnings, resourcesLeftRunning } from "./protection.js";
import { describeTakeoverProblem, takeoverProblems } from "./readiness.js";
import { pluralize, type Subject } from "./text/lines.js";
import { timingCommand } from "./text/stall-lines.js";
import { ticketWarnings } from "./ticket-warnings.js";
import { missingTickets, ticketViews } from "./tickets.js";
import { twoNodeWarnings, usesAvailabilityMode } from "./two-node.js";

export interface Health {
  /** 0 is OK, 1 WARN, 2 CRIT. */
  readonly exitCode: 0 | 1 | 2;
  readonly text: string;
}

export interface HealthProblem {
  readonly critical: boolean;
  readonly text: string;
  readonly subject?: Subject;
  /** The cause and the next step, unless `text` has them. `crm_mon -s` omits it. */
  readonly advice?: string;
}

function advise(problem: HealthProblem, advice: string): HealthProblem {
  return { ...problem, advice };
}

function withExplainAdvice(problem: HealthProblem): HealthProblem {
  return advise(problem, `\`crm why ${primitiveId(problem.subject?.id ?? "")}\` says what to do`);
}

export function checkHealth(model: StatusModel): Health {
  const problems = findProblems(model);
  if (problems.length === 0) return { exitCode: 0, text: `CLUSTER OK: ${healthySummary(model)}` };
  const text = printable(problems.map((problem) => problem.text).join(", "));
  return problems.some(({ critical }) => critical)
    ? { exitCode: 2, text: `CLUSTER CRIT: ${text}` }
    : { exitCode: 1, text: `CLUSTER WARN: ${text}` };
}

/** Says why a resource is stopped. It runs the scheduler, which the callers that need no advice do not load. */
type Explainer = (resource: ResourceId) => string | undefined;

const MAX_EXPLAINED = 3;

/** Returns all problems, critical ones first. */
export function findProblems(model: StatusModel, explain?: Explainer): HealthProblem[] {
  return [...criticalProblems(model, explain), ...findWarnings(model)];
}

function criticalProblems(model: StatusModel, explain: Explainer | undefined): HealthProblem[] {
  const { state, view } = model;
  const instances = view.resources.flatMap(instanceViews);
  const { schedulerError } = state.status;
  const unclean = view.nodes.filter((node) => node.unclean !== undefined);
  const failed = instances.filter(({ on }) => on.some((location) => location.failed));
  const blocked = instances.filter((instance) => instance.blocked);
  const multiplyActive = instances.filter(
    ({ on }) => on.length > 1 && on.every(({ pending }) => pending === undefined),
  );
  return [
    ...(state.quorate || usesAvailabilityMode(model)
      ? []
      : [{ critical: true, text: `no quorum (${describeMissingVotes(state)})` }]),
    ...(schedulerError === undefined
      ? []
      : [{ critical: true, text: `scheduler failed: ${schedulerError}`, advice: "run `crm configure verify`" }]),
    ...unclean.map(({ name }) =>
      advise(
        nodeProblem(`unclean node: ${name}`, name, true),
        `if fencing does not succeed, power it off and run \`crm node clearstate ${name}\``,
      ),
    ),
    ...leftRunningProblems(model).filter(({ critical }) => critical),
    ...failed.map(({ id, historyId }) => withExplainAdvice(resourceProblem(`failed resource: ${id}`, historyId, true))),
    ...multiplyActive.map(({ id, historyId, on }) =>
      withExplainAdvice(resourceProblem(`active on ${on.length} nodes: ${id}`, historyId, true)),
    ),
    ...blocked.map(({ id, historyId }) =>
      withExplainAdvice(resourceProblem(`blocked resource: ${id}`, historyId, true)),
    ),
    ...stoppedResources(model, explain).filter(({ critical }) => critical),
    ...downBackends(model),
    ...vacantTickets(model),
    ...managedFileProblems(model).filter(({ critical }) => critical),
  ];
}

function findWarnings(model: StatusModel): HealthProblem[] {
  const { state, view } = model;
  const offline = view.nodes.filter((node) => !node.online && node.unclean === undefined);
  return [
    ...(!state.quorate && usesAvailabilityMode(model)
      ? [clusterWarning(`no quorum (${describeMissingVotes(state)})`)]
      : []),
    ...(state.dc === undefined
      ? [advise(clusterWarning("No DC"), "if the election does not end, run `crm cluster health`")]
      : []),
    ...offline.map(({ name, pending }) => {
      const cause = currentFencing(state.status, name)?.cause;
      const text = `${pending ? "pending" : "offline"} node: ${name}${cause ? ` (fenced: ${cause})` : ""}`;
      // Without quorum, that problem has the advice.
      if (!state.quorate && !usesAvailabilityMode(model)) return nodeProblem(text, name);
      return advise(
        nodeProblem(text, name),
        pending ? "if it does not join, run `crm cluster health`" : offlineAdvice(name, model),
      );
    }),
    ...leftRunningProblems(model).filter(({ critical }) => !critical),
    ...(state.mismatches ?? []).map(({ node, message }) => nodeProblem(message, node)),
    ...(state.faults ?? []).map(({ node, message }) => nodeProblem(message, node)),
    ...clockSkews(state).map(({ node, text }) => nodeProblem(text, node)),
    ...etcdProblems(state).map(clusterWarning),
    ...failedLinks(state).map(({ link, peer }) =>
      advise(nodeProblem(`failed link: ${link} to ${peer}`, peer), "check the cable, switch and firewall"),
    ),
    ...stoppedResources(model).filter(({ critical }) => !critical),
    ...recoveryWarnings(model),
    ...readinessWarnings(model),
    ...ticketProblems(model),
    ...managedFileProblems(model).filter(({ critical }) => !critical),
    ...state.stalls.map(({ node, lateMs, tokenMs, suggestedTokenMs }) =>
      advise(
        nodeProblem(`stalled node: ${node} (${lateMs} ms, token timeout ${tokenMs} ms)`, node),
        `reduce its load, or run \`${timingCommand(suggestedTokenMs)}\``,
      ),
    ),
  ];
}

function offlineAdvice(node: NodeName, { state }: StatusModel): string {
  const start = "run `crm cluster start` on it";
  if (state.status.nodes[node]?.state === "left") return `its daemon was stopped: ${start}`;
  return `check its power and network, and ${start}`;
}

function leftRunningProblems({ view }: StatusModel): HealthProblem[] {
  return resourcesLeftRunning(view).map((each) => nodeProblem(describeLeftRunning(each), each.node, each.isWaiting));
}

/** A stopped fence device is only a warning, because it can still be used for fencing. */
function stoppedResources(model: StatusModel, explain?: Explainer): HealthProblem[] {
  const { stopped: passive } = passiveResources(model);
  const isFenceDevice = (resource: ResourceView) =>
    instanceViews(resource).every(({ agent }) => agent.class === "stonith");
  const label = mayRunElsewhere(model) ? "not running in this partition" : "stopped resource";
  return model.view.resources
    .filter((resource) => isUnexpectedlyStopped(resource, passive))
    .map((resource) => resourceProblem(`${label}: ${resource.id}`, resource.id, !isFenceDevice(resource)))
    .map((problem, index) => {
      if (!model.state.quorate && !usesAvailabilityMode(model)) return problem;
      const advice = index < MAX_EXPLAINED ? explain?.(problem.subject?.id ?? "") : undefined;
      return advice === undefined ? withExplainAdvice(problem) : advise(problem, advice);
    });
}

/** Reports proxy backends in which every server is down. */
function downBackends(model: StatusModel): HealthProblem[] {
  const nodesByBackend = new Map<string, NodeName[]>();
  for (const { name } of model.view.nodes) {
    const allServersDown = nodeBackends(name, model).filter(({ up, down }) => up === 0 && down > 0);
    for (const { backend } of allServersDown)
      nodesByBackend.set(backend, [...(nodesByBackend.get(backend) ?? []), name]);
  }
  return [...nodesByBackend].map(([backend, nodes]) =>
    advise(
      nodeProblem(`no server up: ${backend} on ${nodes.join(" ")}`, nodes[0] ?? "", true),
      "`crm backend list` shows which servers to repair or enable",
    ),
  );
}

function describeBan({ resource, node, isConflict }: FailureBan): HealthProblem {
  return isConflict
    ? advise(
        resourceProblem(`address conflict: ${resource} on ${node}`, resource),
        "remove the address from the other host that answers for it; the cluster tries again by itself",
      )
    : advise(
        resourceProblem(`banned resource: ${resource} on ${node}`, resource),
        `it has failed there; after the repair, run \`crm resource cleanup ${primitiveId(resource)} ${node}\``,
      );
}

/** Reports past failures and settings that restrict recovery. */
function recoveryWarnings(model: StatusModel): HealthProblem[] {
  // An address conflict is a problem only while it lasts, and its ban reports that.
  const actions = failedActions(model, DEFAULT_DISPLAY).filter(({ record }) => !isAddressConflict(record));
  const degraded = actions.filter(({ record }) => isDegraded(record));
  const failureCount = actions.length - degraded.length;
  const cliConstraints = activeCliConstraints(model).filter(isPermanent);
  return [
    ...(failureCount > 0
      ? [
          advise(
            clusterWarning(pluralize(failureCount, "failed resource action")),
            "see `crm history events`, and run `crm resource cleanup` after the repair",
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
    ...failureBans(model).map(describeBan),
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
    ...takeoverProblems(model.view).map((problem) => nodeProblem(describeTakeoverProblem(problem), problem.node)),
    ...(fencing === undefined || fencing.style === "good" ? [] : [clusterWarning(`fencing: ${fencing.text}`)]),
    ...protectionWarnings(model.view).map(clusterWarning),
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
function isUnexpectedlyStopped(resource: ResourceView, passive: ReadonlySet<string>): boolean {
  const isMissing = ({ on, disabled, historyId }: InstanceView) =>
    on.length === 0 && !disabled && !passive.has(primitiveId(historyId));
  const instances = instanceViews(resource);
  return resource.kind === "clone" ? instances.every(isMissing) : instances.some(isMissing);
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
