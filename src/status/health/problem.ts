import { primitiveId } from "../../core/model/names.js";
import type { Subject } from "../text/lines.js";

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

export interface HealthProblem {
  /** Absent for a problem of the cluster as a whole. */
  readonly topic?: Topic;
  readonly critical: boolean;
  readonly text: string;
  readonly subject?: Subject;
  /** The cause and the next step, unless `text` has them: a clause, or complete sentences. `crm_mon -s` omits it. */
  readonly advice?: string;
}

export function advise(problem: HealthProblem, advice: string): HealthProblem {
  return { ...problem, advice };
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

export function about(topic: Topic, problems: readonly HealthProblem[]): HealthProblem[] {
  return problems.map((problem) => ({ topic, ...problem }));
}

export function withExplainAdvice(problem: HealthProblem): HealthProblem {
  return advise(problem, `\`crm why ${primitiveId(problem.subject?.id ?? "")}\` says what to do`);
}

export function clusterWarning(text: string): HealthProblem {
  return { critical: false, text };
}

export function nodeProblem(text: string, id: string, critical = false): HealthProblem {
  return { critical, text, subject: { kind: "node", id } };
}

export function resourceProblem(text: string, id: string, critical = false): HealthProblem {
  return { critical, text, subject: { kind: "resource", id } };
}
