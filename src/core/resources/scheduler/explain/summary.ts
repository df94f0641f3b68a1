/** The summary of a transition: as data for the journal, and as the text under "Transition Summary". */
import type { ResourceId } from "../../../model/names.js";
import { publicText } from "../../../model/public-text.js";
import { shellQuote } from "../../../model/shell.js";
import { causeCode } from "../../../model/trace.js";
import { isAbandoned } from "../diff/fencing.js";
import { instanceLabel } from "../diff/lookup.js";
import type { Fencing } from "../diff/plan.js";
import { type ExplainedLine, MAX_EXPLAINED_LINES } from "../graph.js";
import { type InstanceChange, instanceChanges, whyChanged } from "./changes.js";
import { ExplainContext, type ExplainedRun, type ExplanationPoint, fullText, withRootCauses } from "./context.js";
import { isStuck, whyLeftAlone } from "./stuck.js";
import { whyNowhere } from "./why-not.js";

/** Limits the size of a journal entry. `crm why` gives all reasons. */
const MAX_REASONS = 6;

/** How often a report may solve again to explain resources that have no node. */
const MAX_SOLVER_RUNS = 4;

/** Returns the transition's changes, without blocked ones. Only the first `MAX_EXPLAINED_LINES` lines have reasons. */
export function summarize(run: ExplainedRun): ExplainedLine[] {
  const context = new ExplainContext(run, false);

  const lines = run.plan.fencing.map(
    ({ node, action, reason }): ExplainedLine => ({
      change: action === "on" ? "unfence" : "fence",
      subject: context.nodeName(node),
      because: [reason],
      publicBecause: [reason],
      causes: [{ code: fencingCode(run, node, action), text: reason }],
    }),
  );
  for (const each of allChanges(context)) {
    // Nothing executes or confirms an abandoned stop, so it would be listed again in every transition.
    if (each.blocked || (each.change === "stop" && each.steps.every((step) => isAbandoned(run.model, step)))) continue;
    const reasons = lines.length < MAX_EXPLAINED_LINES ? reasonsFor(context, each) : [];
    lines.push({
      change: each.change,
      subject: each.label,
      ...(each.from === undefined ? {} : { from: context.nodeName(each.from) }),
      ...(each.to === undefined ? {} : { to: context.nodeName(each.to) }),
      ...(each.fault && { fault: each.fault }),
      because: reasons.map(fullText),
      publicBecause: reasons.map(({ text }) => text),
      causes: reasons.map((point) => ({ code: point.code ?? "other", text: fullText(point) })),
    });
  }
  return lines;
}

/**
 * Returns one line per fencing action and change. With `why`, each change is followed by indented `because:` lines, and
 * the resources that are stuck, or that should run but have no node, are listed too.
 */
export function transitionSummary(run: ExplainedRun, { why = false } = {}): string[] {
  const context = new ExplainContext(run, false, 0, why);

  const changes = allChanges(context);
  const unchanged = why ? [...stuckInstances(context), ...unplacedResources(context)] : [];
  const width = [...changes, ...unchanged].reduce((widest, { label }) => Math.max(widest, label.length), 0);
  const heading = (change: string, label: string, where: string) =>
    `  * ${change.replace(/^./, (letter) => letter.toUpperCase()).padEnd(10)} ${label.padEnd(width)}     ( ${where} )`;
  const because = (reasons: readonly ExplanationPoint[]) => reasons.map((each) => `      because: ${fullText(each)}`);
  return [
    ...run.plan.fencing.map((fencing) => fencingLine(context, fencing)),
    ...changes.flatMap((each) => [
      heading(each.change, each.label, formatRoute(context, each)) + (each.blocked ? "  blocked" : ""),
      ...(why ? because(reasonsFor(context, each)) : []),
    ]),
    ...unchanged.flatMap(({ label, state, reasons }) => [heading("leave", label, state), ...because(reasons)]),
  ];
}

/** A "Leave" line. `state` is `Stopped`, or a state for each node, as in `FAILED lb1`. */
interface UnchangedResource {
  readonly label: string;
  readonly state: string;
  readonly reasons: readonly ExplanationPoint[];
}

function stuckInstances({ run }: ExplainContext): UnchangedResource[] {
  const context = new ExplainContext(run, true);
  const { model, plan } = run;
  const stuck = model.observation.instances.filter(({ index }) => isStuck(context, index));
  return stuck.map(({ index, active, resource }) => {
    const states = active.map(({ node, role, failure }) => {
      const state = failure ? "FAILED" : model.observation.nodes[node]?.unclean ? "UNCLEAN" : role;
      return `${state} ${context.nodeName(node)}`;
    });
    const reasons = truncateReasons(withRootCauses(whyLeftAlone(context, index)), resource.id);
    return { label: instanceLabel(model, plan, index), state: states.join(", "), reasons };
  });
}

/**
 * Returns the enabled, managed primitives that neither run nor will start. Contradictory constraints are named here.
 */
function unplacedResources({ run }: ExplainContext): UnchangedResource[] {
  const context = new ExplainContext(run, true, MAX_SOLVER_RUNS);
  const unplaced = [...run.model.observation.instancesOf].filter(
    ([, instances]) =>
      instances.length > 0 &&
      instances.every(
        ({ index, active, resource }) =>
          resource.managed && resource.targetRole !== "Stopped" && active.length === 0 && !context.placed(index),
      ),
  );
  const explained = new Set<number>();
  return unplaced.map(([label, instances]) => {
    const points = withRootCauses(
      instances.flatMap(({ index }) => whyNowhere(context, index, false)),
      (each) => explained.has(each),
    );
    for (const { index } of instances) explained.add(index);
    return { label, state: "Stopped", reasons: truncateReasons(points, label) };
  });
}

interface LabeledChange extends InstanceChange {
  readonly label: string;
  /** The change itself, or the stop and the start that make up the move of an anonymous clone instance. */
  readonly parts: readonly InstanceChange[];
}

function allChanges(context: ExplainContext): LabeledChange[] {
  const { model, plan } = context.run;
  const entries = plan.steps.flatMap((steps, instance) => {
    if (steps.length === 0) return [];
    const label = instanceLabel(model, plan, instance);
    return instanceChanges(context, instance).map((change): LabeledChange => ({ ...change, label, parts: [change] }));
  });
  const byLabel = (change: string) =>
    new Map(entries.filter((each) => each.change === change && !each.blocked).map((each) => [each.label, each]));
  const starts = byLabel("start");
  const stops = byLabel("stop");
  return entries.flatMap((entry): LabeledChange[] => {
    const start = starts.get(entry.label);
    const stop = stops.get(entry.label);
    if (start && entry === stop) return [{ ...entry, change: "move", to: start.to, parts: [entry, start] }];
    return stop && entry === start ? [] : [entry];
  });
}

function reasonsFor(context: ExplainContext, change: LabeledChange): readonly ExplanationPoint[] {
  const hasOwnLine = (instance: number) => context.steps(instance).some(({ blocked }) => change.blocked || !blocked);
  const points = change.parts.flatMap((part) => whyChanged(context, part));
  return truncateReasons(withRootCauses(points, hasOwnLine), context.observed(change.instance).resource.id);
}

function truncateReasons(reasons: readonly ExplanationPoint[], id: ResourceId): readonly ExplanationPoint[] {
  if (reasons.length <= MAX_REASONS) return reasons;
  return [
    ...reasons.slice(0, MAX_REASONS - 1),
    {
      code: "more",
      text: publicText`${reasons.length - MAX_REASONS + 1} more reasons apply (crm why ${shellQuote(id)})`,
    },
  ];
}

function fencingCode({ model }: ExplainedRun, node: number, action: Fencing["action"]): string {
  const { unclean, unfence } = model.observation.nodes[node] ?? {};
  if (action === "on" || !unclean) return causeCode("unfencing", unfence?.cause);
  const { kind, ...details } = unclean;
  return causeCode(kind, ...Object.values(details).map(String));
}

function fencingLine(context: ExplainContext, { node, action, reason }: Fencing): string {
  return `  * Fence (${action}) ${context.nodeName(node)} '${reason}'`;
}

/**
 * Returns the nodes of a change, as in `lb1 -> lb2`. A promotable clone also has roles, as in `Unpromoted -> Promoted
 * lb1`.
 */
function formatRoute(context: ExplainContext, { instance, change, from, to, steps }: InstanceChange): string {
  const path = (parts: readonly (string | undefined)[]) => [...new Set(parts)].filter(Boolean).join(" -> ");
  const nodes = path([from, to].map((node) => (node === undefined ? undefined : context.nodeName(node))));
  const { resource, active } = context.observed(instance);
  if (!resource.clone?.promotable || change === "start" || change === "reload") return nodes;
  const before = from === undefined ? "Stopped" : (active.find(({ node }) => node === from)?.role ?? "Unpromoted");
  const after = steps.some(({ operation }) => operation === "promote") ? "Promoted" : "Unpromoted";
  return `${path([before, to === undefined ? undefined : after])} ${nodes}`;
}
