/**
 * The answer of `crm why`, in the order in which a person asks: does the service work, what broke, what did the
 * program say, what does the cluster do next, and what should I do.
 */

import { listChecks } from "../../../core/cib/health/checks.js";
import { cleanupCommand, nameInCommand } from "../../../core/cib/setups/resource-names.js";
import { addressesOf, setupOf } from "../../../core/cib/setups/setups.js";
import { isImpaired, type ServiceAssessment } from "../../../core/health/forecast/assessment.js";
import { adviseExpectation } from "../../../core/health/forecast/backend-advice.js";
import { adviseOnFaults, FAULT_TEXTS, textOf } from "../../../core/health/forecast/fault-texts.js";
import { isAbsence } from "../../../core/health/forecast/faults.js";
import type { NodeLoss } from "../../../core/health/forecast/node-loss.js";
import { comparedServices } from "../../../core/health/forecast/standbys.js";
import { formatRoundedDuration } from "../../../core/model/duration.js";
import { type NodeName, primitiveId, type ResourceId } from "../../../core/model/names.js";
import { memoize } from "../../../core/model/records.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import {
  explainChecks,
  explainNode,
  explainProtection,
  explainState,
  type Paragraph,
} from "../../../core/resources/scheduler/explain/explain.js";
import type { SchedulerRun } from "../../../core/resources/scheduler/pipeline.js";
import { standbyNotes } from "../../../status/cluster/nodes.js";
import { type Assessment, assessmentOf, assessmentWithoutScheduler } from "../../../status/health/assessment.js";
import { suggestPrimaryCheck } from "../../../status/health/checks.js";
import { listFaults } from "../../../status/health/faults.js";
import type { IncidentScope } from "../../../status/incidents/scope.js";
import { buildStatusModel, type StatusModel } from "../../../status/model.js";
import { buildOverview } from "../../../status/overview/overview.js";
import {
  describeProblem,
  type Finding,
  type ProblemLine,
  ProblemWriter,
  splitAdvice,
} from "../../../status/problems/group.js";
import { affects, listProblems } from "../../../status/problems/list.js";
import { DEMOTE } from "../../../status/problems/phrases.js";
import type { Problem, ProblemKind } from "../../../status/problems/problem.js";
import { rowOf } from "../../../status/problems/texts.js";
import { describeWithheldRetry } from "../../../status/problems/withheld-retries.js";
import { failureBans } from "../../../status/resources/history.js";
import { maintenanceNotes } from "../../../status/resources/maintenance.js";
import { mapConcurrently } from "../../common/concurrency.js";
import { explanationLines, missingVotesLines, scheduleCurrentState } from "../../operations/explanation.js";
import { definitionOf, primitivesIn } from "../../operations/object-names.js";
import { refreshComparisons } from "../../operations/readiness.js";
import type { Session } from "../../operations/session.js";
import { excerptLines, readExcerpts } from "./excerpts.js";
import { type Observation, observeFromNetwork } from "./reachability.js";
import { incidentLines, readJournalIfPermitted, recentIncidents } from "./recent-incidents.js";
import { standbyLines } from "./standby-lines.js";
import { adviseOnStartPeriod } from "./start-period-advice.js";
import { suspectLines } from "./suspect.js";
import { type Answer, type Detail, FULL_DETAIL } from "./why-detail.js";

/** Bounds the time of `crm why` without a name, which reads the logs of one service after another. */
const MAX_SERVICES = 20;
/** Keeps the open requests below the limit of a connection. */
const MAX_PROBES = 10;

/** The state of the service, the placement and the missing votes say more about these than their lines. */
const EXPLAINED_KINDS: readonly ProblemKind[] = [
  "service",
  "failed-resource",
  "blocked-resource",
  "stopped-resource",
  "multiply-active",
  "no-quorum",
];

const writerOf = memoize((model: StatusModel) => new ProblemWriter(model, listProblems(model), assessmentOf(model)));

/** The facts about a resource in the cluster state. */
interface Subject {
  readonly resource: ResourceId;
  /** The other top-level resources of the set-up, if the user has named that. */
  readonly otherParts: readonly ResourceId[];
  readonly node: NodeName | undefined;
  readonly services: readonly ServiceAssessment[];
  /** The primitives and checks of the resource and its services. */
  readonly ids: readonly ResourceId[];
  readonly findings: readonly Finding[];
}

/**
 * Returns the answer of `crm why` for a resource. With `node`, it covers only the problems of that node, and says why
 * the resource is or is not there. With `parts`, it covers these resources of its set-up too.
 */
export async function explainService(
  session: Session,
  current: ClusterState,
  resource: ResourceId,
  node?: NodeName,
  parts: readonly ResourceId[] = [],
): Promise<Answer> {
  const first = buildStatusModel(current, Date.now());
  const seen = servicesOf(assessmentWithoutScheduler(first), ownIds(current, resource, parts));
  const [model, observations, journal] = await Promise.all([
    withFreshComparisons(session, first, seen),
    node ? [] : observeUnlessDown(session, first, seen),
    node ? [] : readJournalIfPermitted(session),
  ]);
  const { state } = model;
  const subject = findSubject(model, resource, node, parts);
  const incidents = recentIncidents(journal, model.now, incidentScope(state, subject));
  const problems = otherProblems(model, subject);
  const absent = model.view.nodes.filter(({ online }) => !online).map(({ name }) => name);
  const ofAbsent = problems.filter((each) => each.subject?.kind === "node" && absent.includes(each.subject.id));
  const others = problems.filter((each) => !ofAbsent.includes(each));
  const answer = await explainSubject(session, model, subject, observations, await scheduleCurrentState(state), others);
  const absentLines = ofAbsent.length > 0 ? ["Absent nodes:", ...ofAbsent.map(problemItem)] : [];
  const absences = state.quorate ? absentLines : missingVotesLines(state);
  return (detail) => [...answer(detail), standbyNotes(model), absences, incidentLines(incidents, model.now, detail)];
}

/**
 * Returns the model after the standbys have been compared again, with its assessment. The answer about an outage does not
 * wait for the comparison.
 */
async function withFreshComparisons(session: Session, model: StatusModel, services: Assessment): Promise<StatusModel> {
  const isCompared = services.some(({ id }) => comparedServices(model.view).has(id));
  if (!session.isLive || !isCompared || services.some(hasOutage)) return model;
  const fresh = buildStatusModel(await refreshComparisons(session), Date.now());
  // The nodes are still trying the addresses, so the simulations cost no time here.
  assessmentOf(fresh);
  return fresh;
}

async function observeUnlessDown(session: Session, model: StatusModel, services: Assessment): Promise<Observation[]> {
  return services.some(hasOutage) ? [] : observeFromNetwork(session, model, services);
}

function incidentScope({ revision }: ClusterState, { ids, services }: Subject): IncidentScope {
  const files = revision.files?.current.filter(({ resources }) => resources.some((id) => ids.includes(id))) ?? [];
  return { ids: [...ids, ...services.map(({ id }) => id)], paths: files.map(({ path }) => path) };
}

/** Returns the problems that affect the subject, and that no other part of the answer states. */
function otherProblems(model: StatusModel, { node, services, ids, findings }: Subject): ProblemLine[] {
  const isStated = (problem: Problem) => {
    const { kind, resources = [] } = problem;
    if (kind === "difference") return services.every(({ nodes }) => nodes.length > 0);
    if (kind === "banned-resource" || kind === "address-conflict")
      return resources.some((id) => failedResources(findings).includes(primitiveId(id)));
    return EXPLAINED_KINDS.includes(kind) || rowOf(problem).finding !== undefined;
  };
  const writer = writerOf(model);
  const problems = writer.problems.filter((each) => !isStated(each) && affects(model, each, services, ids));
  return writer.lines(problems).filter(({ subject }) => !node || subject?.kind !== "node" || subject.id === node);
}

/** Returns the findings about these primitives and checks, optionally on one node only. Those of a whole node concern all. */
function findingsOf(model: StatusModel, ids: readonly ResourceId[], onlyOn: NodeName | undefined): Finding[] {
  const writer = writerOf(model);
  const isShown = ({ node, resources }: Problem) =>
    (!onlyOn || node === onlyOn) && (!resources || resources.some((id) => ids.includes(primitiveId(id))));
  return writer.findings(writer.problems.filter(isShown));
}

function failedResources(findings: readonly Finding[]): ResourceId[] {
  return findings.flatMap(({ problem, resource }) => (problem.kind === "failed-action" ? resource : []));
}

function isAboutServers({ problem: { subject, kind } }: Finding): boolean {
  return kind !== "address-probe" && (subject.kind === "backend" || subject.kind === "server");
}

function isAboutCheck({ problem }: Finding): boolean {
  return rowOf(problem).topic === "checks";
}

function problemItem({ text, advice }: ProblemLine): string {
  return `  * ${describeProblem(text, advice)}`;
}

/** Returns whether the service is impaired by more than a certificate, whose expiry no change or network explains. */
function hasOutage(service: ServiceAssessment): boolean {
  return isImpaired(service) && service.faults[0]?.kind !== "expired-certificate";
}

/** Prints the cluster's problems, explains each service that has one, and tries the others through their addresses. */
export async function explainAllServices(
  session: Session,
  current: ClusterState,
  format: (answer: Answer, name: string) => string[],
): Promise<void> {
  const first = buildStatusModel(current, Date.now());
  const model = await withFreshComparisons(session, first, assessmentWithoutScheduler(first));
  const { state } = model;
  const subjects = listSubjects(model);
  const broken = subjects.filter(hasProblem);
  const impaired = broken.filter(({ services }) => services.some(isImpaired));
  const differing = listFaults(model.view, "difference").map(({ service }) => service);
  const atRisk = subjects.filter(({ resource }) => differing.includes(resource));
  const ordered = [...new Set([...impaired, ...broken, ...atRisk, ...subjects])];
  session.print(
    clusterLines(
      model,
      broken.flatMap(({ ids }) => ids),
    ),
  );
  const incidents = incidentLines(
    recentIncidents(await readJournalIfPermitted(session), model.now),
    model.now,
    FULL_DETAIL,
  );
  if (incidents.length > 0) session.print(["", ...incidents]);
  const run = broken.length > 0 ? await scheduleCurrentState(state) : undefined;
  const examined = await mapConcurrently(ordered.slice(0, MAX_SERVICES), MAX_PROBES, async (subject) => ({
    subject,
    observations: await observeUnlessDown(session, model, subject.services),
  }));
  for (const { subject, observations } of examined) {
    const answer = await explainSubject(session, model, subject, observations, hasProblem(subject) ? run : undefined);
    session.print(["", ...format(answer, subject.resource)]);
  }
  if (ordered.length > MAX_SERVICES)
    session.print(["", `${ordered.length - MAX_SERVICES} more were not examined: run \`crm why NAME\`.`]);
}

/**
 * Returns one subject for each service, including the disabled ones, and for each other resource that has a finding.
 */
function listSubjects(model: StatusModel): Subject[] {
  const assessed = assessmentOf(model).map(({ id }) => findSubject(model, id));
  const listed = buildOverview(model).services.map(({ resource }) => resource);
  const covered = new Set(assessed.flatMap(({ ids }) => ids));
  const others = model.view.settings.resources
    .filter(({ id }) => !primitivesIn(model.state, id).every((primitive) => covered.has(primitive.id)))
    .filter(({ id }) => !assessed.some(({ resource }) => resource === id))
    .map(({ id }) => findSubject(model, id))
    .filter(({ ids, findings }) =>
      ids.some((id) => listed.includes(id) || findings.some(({ resource }) => resource === id)),
    );
  return [...assessed, ...others];
}

function findSubject(
  model: StatusModel,
  resource: ResourceId,
  node?: NodeName,
  setupParts: readonly ResourceId[] = [],
): Subject {
  const { state } = model;
  const otherParts = setupParts.filter((id) => id !== resource);
  const own = ownIds(state, resource, otherParts);
  const services = servicesOf(assessmentOf(model), own);
  const parts = [...own, ...services.flatMap((service) => service.parts.map(({ id }) => id))];
  const checks = listChecks(state.revision.configuration).filter(({ dependents }) =>
    dependents.some((dependent) => parts.includes(dependent.resource)),
  );
  const ids = [...parts, ...checks.map(({ id }) => id)];
  return { resource, otherParts, node, services, ids, findings: findingsOf(model, ids, node) };
}

function ownIds(state: ClusterState, resource: ResourceId, otherParts: readonly ResourceId[]): ResourceId[] {
  const primitives = [resource, ...otherParts].flatMap((id) => primitivesIn(state, id));
  return [primitiveId(resource), ...primitives.map(({ id }) => id)];
}

function servicesOf(assessment: Assessment, primitives: readonly ResourceId[]): Assessment {
  return assessment.filter(({ parts }) => parts.some(({ id }) => primitives.includes(id)));
}

function hasProblem({ services, findings }: Subject): boolean {
  return findings.length > 0 || services.length === 0 || services.some(isImpaired);
}

/**
 * Returns the lines that list the cluster's problems. The problems of the `explained` resources need no advice here.
 */
function clusterLines(model: StatusModel, explained: readonly ResourceId[]): string[] {
  const lines = writerOf(model)
    .lines()
    .flatMap(({ topic, subject, text, advice }) => {
      const isCovered =
        subject?.kind === "resource" ? explained.includes(primitiveId(subject.id)) : explained.length > 0;
      const isExplained = topic === "standbys" || (isCovered && (topic === "services" || topic === "checks"));
      return [`  * ${text}`, ...(isExplained ? [] : splitAdvice(advice).map((sentence) => `      ${sentence}`))];
    });
  const heading = lines.length > 0 ? "The cluster reports:" : "The cluster's own monitors report no problem now.";
  return [heading, ...lines, ...standbyNotes(model)];
}

/**
 * Returns the explanation of one subject: its state, problems, log excerpts, placement and advice. Without `run`, the
 * placement is left out. `others` are listed after its findings.
 */
async function explainSubject(
  session: Session,
  model: StatusModel,
  subject: Subject,
  fromNetwork: readonly Observation[],
  run: SchedulerRun | undefined,
  others: readonly ProblemLine[] = [],
): Promise<Answer> {
  const { state } = model;
  const { node, services, ids, findings } = subject;
  // An outage may have begun since the test.
  const observations = services.some(hasOutage) ? [] : fromNetwork;
  const suspects = observations.flatMap((each) => (each.kind === "problem" && each.suspect) || []);
  const observed = (kind: Observation["kind"]) => [
    ...new Set(observations.flatMap((each) => (each.kind === kind ? each.text : []))),
  ];
  const problems = observed("problem").map((text) => `  * ${text}`);
  const excerpts = await readExcerpts(session, [...findings, ...suspects]);
  const isBroken = services.some(hasOutage) || problems.length > 0 || failedResources(findings).length > 0;
  const recentChange = isBroken
    ? await suspectLines(session, model, ids, incidentScope(state, subject), problemTime(subject))
    : [];
  const paragraphs = run && placement(run, subject);
  // The placement says only whether the resource itself is managed.
  const otherPrimitives = subject.otherParts.flatMap((id) => primitivesIn(state, id)).map(({ id }) => id);
  return (detail) => [
    [
      ...services.flatMap((service) => serviceLines(state, service)),
      ...(problems.length > 0 ? ["But a test from the network FAILS."] : []),
      ...observed("note"),
    ],
    maintenanceNotes(model, findings.length > 0 || !run ? ids : otherPrimitives),
    findingLines(findings, others, model.now, detail),
    problems.length > 0 ? ["Seen from the network:", ...problems] : [],
    excerptLines(excerpts, detail),
    standbyLines(model, services, node, detail.standbys),
    paragraphs ? explanationLines(paragraphs[detail.placement]) : [],
    recentChange,
    detail.advisesBesideSuspect || recentChange.length === 0 ? adviceLines(model, findings) : [],
  ];
}

/** Returns when the newest symptom appeared, or undefined if that is unknown. No later change can be the cause. */
function problemTime({ services, findings }: Subject): number | undefined {
  // A service that is stopped without a failure has no symptom, and its older findings say nothing about the stop.
  const isStopped = services.some(({ faults }) => faults.some(isAbsence));
  const isSymptom = (each: Finding) =>
    each.problem.kind === "failed-action" ||
    (!isStopped && (isAboutCheck(each) || isAboutServers(each) || each.problem.kind === "address-probe"));
  const times = findings.filter(isSymptom).map(({ problem }) => problem.since);
  return times.length > 0 && times.every((time) => time !== undefined) ? Math.max(...times) : undefined;
}

function serviceLines(cluster: ClusterState, { id, state, nodes, cause, losses }: ServiceAssessment): string[] {
  const definition = definitionOf(cluster, id);
  const name = (definition && setupOf(definition)?.name) ?? id;
  const addresses = primitivesIn(cluster, id).flatMap(addressesOf).join(", ");
  const where = nodes.length > 0 ? ` on ${nodes.join(", ")}` : "";
  return [
    `${name}${addresses && ` (${addresses})`} is ${state}${where}${cause ? `: ${cause}` : ""}.`,
    ...losses.flatMap(describeLoss),
  ];
}

/** Returns a sentence if the service is not certain to survive the loss. The section on standbys has the differences. */
function describeLoss(loss: NodeLoss): string | [] {
  switch (loss.outcome) {
    case "fails":
      return `It would not survive losing ${loss.node}: ${loss.reason}.`;
    case "impaired":
      return `It would ${loss.servesNobody ? `not survive losing ${loss.node}` : `survive losing ${loss.node} only in part`}.`;
    case "conditional":
      return `It would survive losing ${loss.node} only if ${loss.reason}.`;
    default:
      return [];
  }
}

function findingLines(
  findings: readonly Finding[],
  others: readonly ProblemLine[],
  now: number,
  detail: Detail,
): string[] {
  if (findings.length + others.length === 0) return [];
  const similar = Map.groupBy(findings, (each) => `${isAboutServers(each) || each.problem.kind} ${each.resource}`);
  const shown = [...similar.values()].flatMap((group) => group.slice(0, detail.similarFindings));
  const lines = shown.map(({ problem: { kind, since }, text }) => {
    if (since === undefined) return `  * ${text}`;
    const age = formatRoundedDuration(Math.max(0, now - since));
    return `  * ${text} (${kind === "failed-action" ? `${age} ago` : `for ${age}`})`;
  });
  const otherLines = others.map((each) =>
    each.critical || detail.advisesOnWarnings ? problemItem(each) : `  * ${each.text}`,
  );
  const omitted = findings.length - lines.length;
  return ["Problems:", ...lines, ...(omitted > 0 ? [`  * and ${omitted} more`] : []), ...otherLines];
}

/**
 * Returns the explanation of the placement for each level of detail. If something is broken, the findings have the checks'
 * results, and the advice has the commands that follow a repair.
 */
function placement(
  run: SchedulerRun,
  { resource, otherParts, node, findings }: Subject,
): Record<Detail["placement"], readonly Paragraph[]> {
  if (node) {
    const all = explainNode(run, resource, node);
    return { all, brief: all, cures: all };
  }
  const own = explainState(run, resource);
  // A stopped address already names the part that it waits for.
  const reasons = own.flatMap(({ points }) => points.map(({ text }) => text));
  const stoppedParts = otherParts
    .flatMap((id) => explainState(run, id))
    .filter(({ staysStopped, points }) => staysStopped && points.some(({ text }) => !reasons.includes(text)));
  const states = [...own, ...stoppedParts];
  const checks = findings.some(isAboutCheck) ? [] : explainChecks(run, resource);
  const hasAdvice = failedResources(findings).length > 0;
  const said = new Set<string>();
  const paragraphs = [...states, ...checks].map(({ heading, points }): Paragraph => {
    const unsaid = points.filter(({ text }) => !said.has(text));
    for (const { text } of points) said.add(text);
    return { heading, points: unsaid.map((point) => (hasAdvice && point.needsRepair ? { text: point.text } : point)) };
  });
  const withReasons = (count: number) =>
    paragraphs.slice(0, states.length).map(({ heading, points }) => ({
      heading,
      points: points.filter(({ command }, index) => index < count || command !== undefined),
    }));
  // Without a finding, only the placement has the cause.
  const cures = withReasons(findings.length > 0 ? 0 : 1).filter(({ points }) => points.length > 0);
  return { all: [...paragraphs, ...explainProtection(run, resource)], brief: withReasons(1), cures };
}

function adviceLines(model: StatusModel, findings: readonly Finding[]): string[] {
  // Waiting does not help a resource that has failed before.
  const failed = failedResources(findings);
  const causes = findings.filter(
    ({ problem, resource }) => problem.kind !== "pending-operation" || !failed.includes(resource),
  );
  const slowStarts = failed.flatMap((resource) => adviseOnStartPeriod(model.state, resource) ?? []);
  const primaries = findings.filter(isAboutCheck).flatMap(({ resource }) => suggestPrimaryCheck(model, resource) ?? []);
  const expectations = expectationAdvice(model, findings);
  const cures = causes.flatMap((each) => [advise(model, each), ...(isAboutServers(each) ? expectations : [])]);
  const steps = new Set([...slowStarts, ...cures, ...primaries].map((step) => `  * ${step}`));
  return steps.size > 0 ? ["What to do:", ...steps] : [];
}

/** Returns, for each proxy, the expectation that would end its worst alarm. It must follow the advice on the repair. */
function expectationAdvice({ view }: StatusModel, findings: readonly Finding[]): string[] {
  const faults = findings.flatMap(({ problem }) =>
    "fault" in problem && "backend" in problem.fault ? problem.fault : [],
  );
  const byProxy = Map.groupBy(faults, ({ resource }) => resource);
  return [...byProxy.values()].map((own) => toSentence(adviseExpectation(view.input.configuration, own)));
}

function advise(model: StatusModel, finding: Finding): string {
  const { problem, resource, nodes } = finding;
  if (problem.kind === "failed-action") return adviseOnFailure(model, resource);
  if (problem.kind === "pending-operation")
    return `Wait for ${resource}. If it hangs, the cluster acts when the operation times out.`;
  const fault = "fault" in problem ? problem.fault : undefined;
  const { configuration } = model.view.input;
  if (fault?.kind === "address-probe") {
    // The first failure of a service explains its others, so they share its advice.
    const related = listFaults(model.view, fault.kind).filter(({ service }) => service === fault.service);
    return toSentence(adviseOnFaults(configuration, related));
  }
  if (fault?.kind === "undelivered") return toSentence(FAULT_TEXTS.undelivered.cure("", fault, configuration));
  const where = ` on ${nodes.join(", ")}`;
  // A disabled server and a degraded monitor are no faults, but have the same cures.
  const similar = FAULT_TEXTS[isAboutServers(finding) ? "server-down" : "readiness"];
  const ownCure =
    problem.kind === "several-primaries" ? DEMOTE : fault && textOf(fault).cure?.(where, fault, configuration);
  const ending = isAboutCheck(finding)
    ? `; to test it now: crm resource check ${shellQuote(nameInCommand(configuration, resource, "all"))}`
    : ".";
  return `${toSentence(ownCure ?? similar.cure(where))} The cluster notices that by itself${ending}`;
}

function toSentence(clause: string): string {
  return `${clause.replace(/^./, (letter) => letter.toUpperCase())}.`;
}

function adviseOnFailure(model: StatusModel, resource: ResourceId): string {
  const bans = failureBans(model).filter((ban) => primitiveId(ban.resource) === resource);
  if (bans.some(({ isConflict }) => isConflict))
    return "Remove the address from the other host that answers for it. The cluster tries again by itself.";
  const withheld = describeWithheldRetry(model, resource);
  if (withheld) return withheld;
  const stop = findFailedStop(model, resource);
  if (stop) {
    const remedy = stop.isDeleted ? "create it again with the right one" : "correct it";
    const correction = stop.neverStarted
      ? `If a parameter is wrong, ${remedy}, and the cluster repeats the stop. `
      : "";
    // The cleanup of the whole service would also forget the failed stop of another part.
    const cleanup = `crm resource cleanup ${shellQuote(resource)}`;
    return `${correction}${resource} may still be running on ${stop.node}. Only after making sure that it is not: ${cleanup}`;
  }
  const purpose = bans.length > 0 ? "try again at once" : "clear the failure";
  return `Repair what made ${resource} fail. Then, to ${purpose}: ${cleanupCommand(model.view.input.configuration, resource)}`;
}

function findFailedStop({ view: { observation } }: StatusModel, resource: ResourceId) {
  const instances = observation.instances.filter((each) => primitiveId(each.resource.id) === resource);
  const activity = instances
    .flatMap(({ active }) => active)
    .find(({ failure }) => failure?.record.operation === "stop");
  if (!activity) return undefined;
  return {
    node: observation.nodes[activity.node]?.name,
    neverStarted: activity.failure?.record.neverStarted,
    isDeleted: instances.every(({ kind }) => kind === "orphan"),
  };
}
