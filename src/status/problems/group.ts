/** Merges problems into the lines of a screen, and puts them into the words of texts.ts. */

import { whyCommand } from "../../core/cib/setups/resource-names.js";
import { at } from "../../core/model/collections.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import type { Subject } from "../../core/model/subject.js";
import { rootId } from "../../core/resources/scheduler/resolve/settings.js";
import { type Assessment, assessmentOf } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import { groupRepetitions, likewise, withoutTimesAndPids } from "../repetitions.js";
import { listProblems } from "./list.js";
import { type Explainer, isCritical, type LineFacts, type Problem } from "./problem.js";
import { PROBLEM_TEXTS, rowOf, type Topic } from "./texts.js";
import { describeWithheldRetry } from "./withheld-retries.js";

/** A line of the status. */
export interface ProblemLine {
  readonly problems: readonly Problem[];
  readonly topic: Topic;
  readonly critical: boolean;
  readonly text: string;
  readonly advice?: string;
  readonly subject?: Extract<Subject, { kind: "node" | "resource" }>;
  /** Lines with the same pattern say the same about different resources. */
  readonly pattern?: string;
}

/** A line of `crm why`. It states problems in the words of their programs, once for all their nodes. */
export interface Finding {
  /** The first of `problems`. */
  readonly problem: Problem;
  readonly problems: readonly Problem[];
  /** A primitive, or `WHOLE_NODE`. */
  readonly resource: ResourceId;
  readonly nodes: readonly NodeName[];
  /** For example `db failed to start on lb1, lb2: no such file`. */
  readonly text: string;
}

const KINDS = Object.keys(PROBLEM_TEXTS);
const MAX_EXPLAINED = 3;

/** Returns the lines of the status, critical ones first. */
export function findProblems(model: StatusModel, services = assessmentOf(model), explain?: Explainer): ProblemLine[] {
  return new ProblemWriter(model, listProblems(model, services), services, explain).lines();
}

/** Writes problems. The words of one can quote others, so it needs the whole list. */
export class ProblemWriter {
  private failures: readonly Finding[] | undefined;
  private explained = 0;

  constructor(
    private readonly model: StatusModel,
    readonly problems: readonly Problem[],
    private readonly services: Assessment = [],
    private readonly explainer?: Explainer,
  ) {}

  /** Returns the lines for these problems, critical ones first. By default, those are the problems of the status. */
  lines(problems = this.problems.filter(({ isDetail }) => !isDetail)): ProblemLine[] {
    const ordered = problems.toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
    const groups = Map.groupBy(ordered, (problem) => {
      const key = rowOf(problem).key?.(problem, this.model);
      return key === undefined ? problem : `${problem.kind} ${key}`;
    });
    const lines = [...groups.values()].map((group) => this.line(group));
    return lines.sort((a, b) => Number(b.critical) - Number(a.critical));
  }

  /** Returns the words for one problem, without the others of its line. */
  title(problem: Problem): string {
    const { title, text } = rowOf(problem);
    return (title ?? text)(problem, this.factsOf([problem]));
  }

  /** Returns the findings for those of the problems that have one. */
  findings(problems: readonly Problem[]): Finding[] {
    const reports = problems.flatMap((problem) => {
      const [statement, reason = ""] = rowOf(problem).finding?.(problem, this.factsOf([problem])) ?? [];
      return statement ? { problem, resource: primitiveId(problem.resources?.[0] ?? ""), statement, reason } : [];
    });
    // A start that was refused for lack of readiness quotes the readiness test.
    const operations = reports.filter(({ problem }) => "record" in problem);
    const isQuoted = ({ problem, reason }: (typeof reports)[number]) =>
      problem.kind === "readiness" &&
      operations.some((each) => each.problem.node === problem.node && each.reason === reason);
    const groups = Map.groupBy(
      reports.filter((report) => !isQuoted(report)),
      ({ resource, statement, reason }) => `${resource} ${statement} ${withoutTimesAndPids(reason)}`,
    );
    return [...groups.values()].map((group) => {
      const { problem, resource, statement, reason } = at(group, 0);
      const problems = group.map((each) => each.problem);
      const nodes = nodesOf(problems).sort();
      // The statement about an undelivered alert already names the nodes.
      const where = problem.kind === "undelivered" ? "" : ` on ${nodes.join(", ")}`;
      return { problem, problems, resource, nodes, text: `${statement}${where}${reason && `: ${reason}`}` };
    });
  }

  private line(problems: readonly Problem[]): ProblemLine {
    const first = at(problems, 0);
    const row = rowOf(first);
    const facts = this.factsOf(problems);
    const critical = problems.some(isCritical);
    const advice = row.advice?.(first, facts);
    const subject = linkOf(first);
    const isRepeatable = first.subject.kind === "resource" && facts.names.length === 1;
    return {
      problems,
      topic: typeof row.topic === "string" ? row.topic : row.topic(first),
      critical,
      text: row.text(first, facts),
      ...(advice && { advice }),
      ...(subject && { subject }),
      ...(isRepeatable && {
        pattern: JSON.stringify([first.kind, critical, facts.nodes, row.pattern?.(first, facts)]),
      }),
    };
  }

  private factsOf(all: readonly Problem[]): LineFacts<Problem> {
    const { model, services } = this;
    const names = [...new Set(all.map(nameOf))];
    return {
      all,
      names,
      name: at(names, 0),
      nodes: nodesOf(all).join(" "),
      model,
      state: model.state,
      configuration: model.view.input.configuration,
      services,
      failureOf: (instances) => this.failureOf(instances),
      checkLine: (check) => this.checkLine(check),
      explain: (resource) => (this.explained++ < MAX_EXPLAINED ? this.explainer?.(resource) : undefined),
    };
  }

  private failureOf(instances: readonly ResourceId[]): string | undefined {
    this.failures ??= this.findings(this.problems.filter(({ kind }) => kind === "failed-action"));
    const ids = instances.map(primitiveId);
    const failure = this.failures.find(({ resource }) => ids.includes(resource));
    if (!failure) return undefined;
    const why = whyCommand(this.model.view.input.configuration, failure.resource);
    return `${failure.text}; ${describeWithheldRetry(this.model, failure.resource) ?? `run \`${why}\``}`;
  }

  private checkLine(check: ResourceId) {
    const problems = this.problems.filter((problem) => problem.kind === "check" && nameOf(problem) === check);
    return problems.length > 0 ? { ...this.line(problems), nodes: nodesOf(problems) } : undefined;
  }
}

function nameOf({ subject }: Problem): string {
  return "id" in subject ? subject.id : "";
}

export function nodesOf(problems: readonly Problem[]): NodeName[] {
  return [...new Set(problems.flatMap(({ node }) => node ?? []))];
}

function linkOf(problem: Problem): ProblemLine["subject"] {
  const { subject, node } = problem;
  const { link } = rowOf(problem);
  if (link) return link === "node" && node !== undefined ? { kind: "node", id: node } : undefined;
  if (problem.kind === "certificate") return problem.service ? { kind: "resource", id: problem.service } : undefined;
  return subject.kind === "node" || subject.kind === "resource" ? subject : undefined;
}

/** Returns the lines for a screen. Of many with the same pattern, the first remains and names the others. */
export function foldRepetitions({ view }: StatusModel, lines: readonly ProblemLine[]): ProblemLine[] {
  const label = (problem: Problem) =>
    problem.kind === "readiness" ? rootId(view.settings, problem.fault.resource) : nameOf(problem);
  return groupRepetitions(lines, (line) => line.pattern ?? line).map((group) => {
    const first = at(group, 0);
    const others = group.slice(1).map(({ problems }) => label(at(problems, 0)));
    return { ...first, problems: group.flatMap(({ problems }) => problems), text: likewise(first.text, others) };
  });
}

/** Returns a problem and its advice as one paragraph. */
export function describeProblem(text: string, advice: string | undefined): string {
  return advice ? `${text}${advice.endsWith(".") ? "." : ";"} ${advice}` : text;
}

/** Returns advice as lines, one for each sentence. */
export function splitAdvice(advice: string | undefined): string[] {
  if (!advice) return [];
  return advice.endsWith(".") ? advice.split(/(?<=\.) (?=[A-Z])/) : [advice];
}
