/**
 * The outcome of a transition: its state-changing actions, each as a label such as `start vip n1` or `fence reboot n2`.
 * Labels omit instance numbers, which are arbitrary for anonymous clones.
 */
import type { Action, TransitionGraph } from "../../../src/core/resources/scheduler/graph.js";

const CHANGES = ["start", "stop", "promote", "demote", "migrate_to", "migrate_from", "reload", "reload-agent", "fence"];

/** Returns undefined for operations that change no state, such as monitors and notifications. */
export function outcomeLabel(operation = "", subject = "", node = ""): string | undefined {
  return CHANGES.includes(operation) ? `${operation} ${subject.replace(/:\d+$/, "")} ${node}` : undefined;
}

export function actionLabel(action: Action): string | undefined {
  if (action.kind === "fence") return outcomeLabel("fence", action.action, action.node);
  return action.kind === "resource" ? outcomeLabel(action.operation, action.resource, action.node) : undefined;
}

export function graphOutcome(graph: TransitionGraph): string[] {
  return graph.actions.flatMap((action) => actionLabel(action) ?? []);
}

/** Reads the outcome from the output of `crm_simulate -S`. */
export function printedOutcome(output: string): string[] {
  const fencing = [...output.matchAll(/\* Fencing (\S+) \((\w+)\)/g)];
  const operations = [...output.matchAll(/\* Resource action: (\S+) +(\S+) on (\S+)/g)];
  return [
    ...fencing.flatMap(([, node, action]) => outcomeLabel("fence", action, node) ?? []),
    ...operations.flatMap(([, resource, operation, node]) => outcomeLabel(operation, resource, node) ?? []),
  ];
}

/** Lists the actions that only Pacemaker takes (`-`) and those that only Quorate takes (`+`). */
export function outcomeDifference(theirs: readonly string[], ours: readonly string[]): string[] {
  const extra = [...ours];
  const missing: string[] = [];
  for (const action of theirs) {
    if (extra.includes(action)) extra.splice(extra.indexOf(action), 1);
    else missing.push(action);
  }
  return [...missing.map((action) => `-${action}`), ...extra.map((action) => `+${action}`)];
}
