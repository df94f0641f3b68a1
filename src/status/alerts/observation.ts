/** The status in the form that the alerts follow (core/alerts/verdict-tracker.ts). */

import type { Observation, ObservedProblem } from "../../core/alerts/verdict-news.js";
import { isImpaired, isOutOfSight } from "../../core/health/forecast/assessment.js";
import { isFatalLoss } from "../../core/health/forecast/node-loss.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import { truncate } from "../../core/journal/truncation.js";
import { type Effect, isCriticalEffect } from "../../core/journal/verdict-message.js";
import type { Millis } from "../../core/model/duration.js";
import { isUnreachable } from "../cluster/membership.js";
import { assessmentOf, essentialServices, worstLoss } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import { buildOverview, type Overview } from "../overview/overview.js";
import { foldRepetitions, ProblemWriter, splitAdvice } from "../problems/group.js";
import { listProblems, primitivesWith } from "../problems/list.js";
import { isCritical, type Problem, problemId } from "../problems/problem.js";
import { effectOf } from "../problems/service-problems.js";
import type { Topic } from "../problems/texts.js";
import { findFailovers } from "./failovers.js";
import { isFirstStart } from "./first-start.js";
import { listServices, type NamedService } from "./services.js";
import { findWork, isStartingAlone, type Work } from "./work.js";

/** How long a problem must last. A service gets more time while it starts, since the cluster is about to cure that. */
const CRITICAL_MS: Millis = 5000;
const WARNING_MS: Millis = 10_000;
const STARTING_MS: Millis = 15_000;
/** These two bound the size of a journal entry. */
const MAX_PROBLEMS = 500;
const MAX_TITLE_LENGTH = 200;

/** Returns what the alerts need of the status, or undefined while a daemon that has just started looks for its peers. */
export function observeVerdict(model: StatusModel, journal: readonly JournalEntry[]): Observation | undefined {
  if (isStartingAlone(model, journal)) return undefined;
  const overview = buildOverview(model);
  const services = listServices(model, assessmentOf(model));
  const work = findWork(model, journal);
  const impaired = services.flatMap(({ assessed }) => assessed.filter(isImpaired));
  const isStarting = impaired.length > 0 && impaired.every(({ state }) => state === "starting");
  const others = [...observeProblems(model, services, work), ...observeRedundancy(overview, services, work)];
  const problems = [
    ...services.flatMap((service) => observeService(service, model, journal)),
    ...others.map((each) => (isStarting && each.level === "warning" ? { ...each, delayMs: STARTING_MS } : each)),
    ...observeDisabled(overview),
  ];
  const isCutOff = impaired.length > 0 && impaired.every(isOutOfSight);
  return {
    problems: withinLimits(problems),
    failovers: findFailovers(journal, services, work, model.now),
    services: services.map(({ name, resources, assessed }) => ({ name, resources, isUp: !assessed.some(isImpaired) })),
    isHealthy: overview.verdict.level === "ok",
    lines: describeVerdict(overview),
    cutOffFrom: isCutOff ? model.view.nodes.filter(isUnreachable).map(({ name }) => name) : [],
  };
}

/** If there are too many problems, each kind keeps its first ones, so that a thousand servers hide no lost node. */
function withinLimits(problems: readonly ObservedProblem[]): ObservedProblem[] {
  const ranked = [...Map.groupBy(problems, ({ group }) => group).values()].flatMap((alike) => [...alike.entries()]);
  const kept = new Set(
    ranked
      .sort(([a], [b]) => a - b)
      .slice(0, MAX_PROBLEMS)
      .map(([, problem]) => problem),
  );
  const shorten = (text: string) => truncate(text, MAX_TITLE_LENGTH);
  return problems.flatMap((each) =>
    kept.has(each) ? { ...each, title: shorten(each.title), line: shorten(each.line) } : [],
  );
}

/** Returns an unplanned problem with the level and the delay of its effect. */
function observed(group: string, id: string, effect: Effect, title: string): ObservedProblem {
  const [level, delayMs] = isCriticalEffect(effect)
    ? (["critical", CRITICAL_MS] as const)
    : (["warning", WARNING_MS] as const);
  return { id, group, effect, level, title, line: title, delayMs, isPlanned: false };
}

/** The addresses of a set-up count as one service here. */
function observeService(
  service: NamedService,
  model: StatusModel,
  journal: readonly JournalEntry[],
): ObservedProblem | [] {
  const { name, assessed } = service;
  const worst = assessed.find(isImpaired);
  if (!worst) return [];
  const state = assessed.every(isImpaired) ? worst.state : "degraded";
  const statement = state === "unknown" ? `the state of ${name} is unknown` : `${name} is ${state}`;
  // An outage that shows when a split ends is news, because the message from the split then says that it has ended.
  const kind = state !== "degraded" && isOutOfSight(worst) ? "service-out-of-sight" : "service-state";
  const [fault] = worst.faults;
  const group = `${kind}; ${fault?.kind} ${fault?.resource}`;
  const problem = observed(group, `${kind}; ${name}`, effectOf({ ...worst, state }), `${statement}: ${worst.cause}`);
  const delayMs = state === "starting" ? STARTING_MS : CRITICAL_MS;
  return { ...problem, service: name, delayMs, isPlanned: isFirstStart(service, model, journal) };
}

/** A failing alert cannot report itself. */
function observeProblems(model: StatusModel, services: readonly NamedService[], work: Work): ObservedProblem[] {
  const writer = new ProblemWriter(model, listProblems(model), assessmentOf(model));
  // A service that is down stands for the critical problems of its parts, which change as the cluster tries to recover.
  const down = services.filter(({ assessed }) =>
    assessed.every((each) => isImpaired(each) && each.state !== "degraded"),
  );
  const ofDown = new Set(down.flatMap(({ resources }) => resources));
  const isCovered = (problem: Problem, topic: Topic) => {
    if (problem.kind === "service") return true;
    if (!isCritical(problem)) return problem.isDetail === true;
    return topic === "services" && primitivesWith(model, problem)?.some((id) => ofDown.has(id)) === true;
  };
  const details = writer.lines(writer.problems.filter(({ isDetail }) => isDetail));
  return [...foldRepetitions(model, writer.lines()), ...details].flatMap(({ problems, topic, text }) =>
    problems
      .filter(({ kind }) => kind !== "failing-alert")
      .map((problem) => {
        const { kind, effect, node, isPlanned = node !== undefined && work.nodes.has(node) } = problem;
        return {
          ...observed(kind, problemId(problem), effect, writer.title(problem)),
          line: text,
          isPlanned: isPlanned && !isCritical(problem),
          isCovered: isCovered(problem, topic),
        };
      }),
  );
}

/** The verdict can be a warning without any problem, for example if a constraint leaves a service one node. */
function observeRedundancy({ verdict }: Overview, services: readonly NamedService[], work: Work): ObservedProblem[] {
  const { tone, text: line } = verdict.redundancy;
  if (tone !== "warning") return [];
  return services.flatMap(({ name, assessed }) => {
    const loss = worstLoss(essentialServices(assessed).flatMap(({ losses }) => losses));
    if (loss?.outcome !== "fails" && loss?.outcome !== "impaired") return [];
    const outcome = isFatalLoss(loss) ? `not survive losing ${loss.node}` : `survive losing ${loss.node} only in part`;
    const title = services.length > 1 ? `${name} would ${outcome}` : line;
    const problem = observed("redundancy", `redundancy; ${name}`, isFatalLoss(loss) ? "defect" : "risk", title);
    return { ...problem, line, isPlanned: work.restrictsFailover };
  });
}

/** A service that an administrator has stopped is no problem for the status, but its clients are not served. */
function observeDisabled({ services }: Overview): ObservedProblem[] {
  return services
    .filter(({ state }) => state.text === "disabled")
    .map(({ name }) => ({
      ...observed("disabled", `disabled; ${name}`, "risk", `${name} is disabled: an administrator has stopped it`),
      level: "notice",
      service: name,
    }));
}

function describeVerdict({ verdict: { level, service, redundancy, problems }, self }: Overview): string[] {
  return [
    `Status on ${self}: ${level === "ok" ? "healthy" : level.toUpperCase()}`,
    service.text,
    ...(service.state === "none" || service.state === "down" ? [] : [redundancy.text]),
    ...problems.flatMap(({ text, advice }) => [`- ${text}`, ...splitAdvice(advice).map((each) => `  ${each}`)]),
  ];
}
