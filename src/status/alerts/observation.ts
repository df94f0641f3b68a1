/** The status in the form that the alerts follow (core/alerts/verdict-tracker.ts). */

import type { Observation, ObservedProblem } from "../../core/alerts/verdict-news.js";
import type { JournalEntry } from "../../core/journal/entry.js";
import { truncate } from "../../core/journal/truncation.js";
import type { Millis } from "../../core/model/duration.js";
import { isImpaired, isOutOfSight } from "../../core/services/assessment.js";
import { isUnreachable } from "../cluster/membership.js";
import { assessmentOf } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import { buildOverview, type Overview } from "../overview/overview.js";
import { findProblems } from "../problems/list.js";
import { foldRepetitions, type HealthProblem, splitAdvice } from "../problems/problem.js";
import { findFailovers } from "./failovers.js";
import { listServices, type NamedService } from "./services.js";
import { findWork, isStartingAlone, type Work } from "./work.js";

/** How long a problem must last. A service gets more time while it starts, since the cluster is about to cure that. */
const CRITICAL_MS: Millis = 5000;
const WARNING_MS: Millis = 10_000;
const STARTING_MS: Millis = 15_000;
/** These two bound the size of a journal entry. */
const MAX_PROBLEMS = 200;
const MAX_TITLE_LENGTH = 200;

/** Returns what the alerts need of the status, or undefined while a daemon that has just started looks for its peers. */
export function observeVerdict(model: StatusModel, journal: readonly JournalEntry[]): Observation | undefined {
  if (isStartingAlone(model, journal)) return undefined;
  const overview = buildOverview(model);
  const services = listServices(model, assessmentOf(model));
  const work = findWork(model, journal);
  const outages = services.flatMap(observeService);
  const impaired = services.flatMap(({ assessed }) => assessed.filter(isImpaired));
  const isStarting = impaired.length > 0 && impaired.every(({ state }) => state === "starting");
  // A service that is down stands for the critical problems of its parts, which change as the cluster tries to recover.
  const isDown = services.some(({ assessed }) =>
    assessed.every((each) => isImpaired(each) && each.state !== "degraded"),
  );
  const isPartOfOutage = ({ critical, topic }: HealthProblem) => critical && topic === "services" && isDown;
  const others = foldRepetitions(findProblems(model))
    .filter((problem) => problem.origin !== "alerts" && !isPartOfOutage(problem))
    .map((problem) => observeProblem(problem, work));
  const redundancy = observeRedundancy(overview, work);
  const warnings = [...others, ...redundancy].map((each) =>
    isStarting && each.level === "warning" ? { ...each, delayMs: STARTING_MS } : each,
  );
  const isCutOff = impaired.length > 0 && impaired.every(isOutOfSight);
  return {
    problems: [...outages, ...warnings, ...observeDisabled(overview)]
      .slice(0, MAX_PROBLEMS)
      .map((each) => ({ ...each, title: truncate(each.title, MAX_TITLE_LENGTH) })),
    failovers: findFailovers(journal, services, work, model.now),
    services: services.map(({ name, resources, assessed }) => ({ name, resources, isUp: !assessed.some(isImpaired) })),
    isHealthy: overview.verdict.level === "ok",
    lines: describeVerdict(overview),
    cutOffFrom: isCutOff ? model.view.nodes.filter(isUnreachable).map(({ name }) => name) : [],
  };
}

function observeService({ name, assessed }: NamedService): ObservedProblem[] {
  const worst = assessed.find(isImpaired);
  if (!worst) return [];
  const state = assessed.every(isImpaired) ? worst.state : "degraded";
  const statement = state === "unknown" ? `the state of ${name} is unknown` : `${name} is ${state}`;
  // An outage that shows when a split ends is news, because the message from the split then says that it has ended.
  const condition = state === "degraded" ? "degraded" : isOutOfSight(worst) ? "out of sight" : "down";
  return [
    {
      group: `service ${name} ${condition}`,
      level: worst.kind === "optional" ? "warning" : "critical",
      title: `${statement}: ${worst.cause}`,
      service: name,
      delayMs: state === "starting" ? STARTING_MS : CRITICAL_MS,
      isPlanned: false,
    },
  ];
}

function observeProblem(problem: HealthProblem, work: Work): ObservedProblem {
  const { topic = "cluster", critical, text, subject, origin } = problem;
  const level = critical ? "critical" : "warning";
  const nodes = problem.nodes ?? (subject?.kind === "node" ? [subject.id] : []);
  const isOnIdleNodes = nodes.length > 0 && nodes.every((node) => work.nodes.has(node));
  return {
    group: [level, topic, ...(subject ? [subject.id] : [])].join(" "),
    level,
    title: text,
    delayMs: critical ? CRITICAL_MS : WARNING_MS,
    isPlanned: !critical && (origin === "work" || isOnIdleNodes),
  };
}

/** The verdict can be a warning without any problem, for example if a constraint leaves a service one node. */
function observeRedundancy({ verdict: { redundancy } }: Overview, work: Work): ObservedProblem[] {
  if (redundancy.tone !== "warning") return [];
  const isPlanned = work.restrictsFailover;
  return [{ group: "redundancy", level: "warning", title: redundancy.text, delayMs: WARNING_MS, isPlanned }];
}

/** A service that an administrator has stopped is no problem for the status, but its clients are not served. */
function observeDisabled({ services }: Overview): ObservedProblem[] {
  return services
    .filter(({ state }) => state.text === "disabled")
    .map(({ name }) => ({
      group: `service ${name} disabled`,
      level: "notice",
      title: `${name} is disabled: an administrator has stopped it`,
      service: name,
      delayMs: WARNING_MS,
      isPlanned: false,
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
