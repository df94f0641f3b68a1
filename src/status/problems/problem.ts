import type { Configuration } from "../../core/cib/configuration.js";
import { whyCommand } from "../../core/cib/setups/resource-names.js";
import { at } from "../../core/model/collections.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import { groupRepetitions, likewise } from "../repetitions.js";
import type { Subject } from "../text/lines.js";

/** The headings of `crm cluster health`. */
export type Topic =
  | "nodes"
  | "links"
  | "clocks"
  | "fencing"
  | "readiness"
  | "standbys"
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
  /** The resources that it concerns, which may be none. If absent, `subject` decides (affected-services.ts). */
  readonly resources?: readonly ResourceId[];
  /** `crm why` says the same in more detail, from the findings or the placement. */
  readonly isDetailedByWhy?: boolean;
  /** Problems with the same `key` say the same about different resources. */
  readonly pattern?: { readonly key: string; readonly resource: ResourceId };
  /** The nodes that have the problem, if `subject` does not name them all. Work on them explains it. */
  readonly nodes?: readonly string[];
  /** `work`: a step of an administrator's work causes it. `alerts`: it is a failing alert. Neither raises an alarm. */
  readonly origin?: "work" | "alerts";
}

/** Returns a problem that `foldRepetitions` may merge with those of other resources that have the same `facts`. */
export function repeatable(problem: HealthProblem, resource: ResourceId, facts: readonly unknown[]): HealthProblem {
  return { ...problem, pattern: { key: JSON.stringify([problem.critical, ...facts]), resource } };
}

/** Returns the problems for a screen. Of many with the same pattern, the first remains and names the others. */
export function foldRepetitions(problems: readonly HealthProblem[]): HealthProblem[] {
  return groupRepetitions(problems, (problem) => problem.pattern?.key ?? problem).map((group) => {
    const first = at(group, 0);
    const others = group.slice(1).flatMap(({ pattern }) => pattern?.resource ?? []);
    return { ...first, text: likewise(first.text, others) };
  });
}

/** Returns `LABEL: RESOURCE on NODES`, which is repeatable for the same label and nodes. */
export function resourceWarning(label: string, resource: ResourceId, nodes: string): HealthProblem {
  const problem = { ...resourceProblem(`${label}: ${resource} on ${nodes}`, resource), nodes: nodes.split(" ") };
  return repeatable(problem, resource, [label, nodes]);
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

export function causedByWork(problem: HealthProblem): HealthProblem {
  return { ...problem, origin: "work" };
}

export function about(topic: Topic, problems: readonly HealthProblem[]): HealthProblem[] {
  return problems.map((problem) => ({ topic, ...problem }));
}

export function concerning(resources: readonly ResourceId[], problem: HealthProblem): HealthProblem {
  return { ...problem, resources };
}

export function detailedByWhy(problem: HealthProblem): HealthProblem {
  return { ...problem, isDetailedByWhy: true };
}

export function withExplainAdvice(configuration: Configuration, problem: HealthProblem): HealthProblem {
  return advise(problem, `\`${whyCommand(configuration, primitiveId(problem.subject?.id ?? ""))}\` says what to do`);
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
