import { listChecks } from "../../../cib/health/checks.js";
import { clientFaults } from "../../../cib/health/node-faults.js";
import { nameInCommand } from "../../../cib/setups/resource-names.js";
import { at } from "../../../model/collections.js";
import type { NodeName, ResourceId } from "../../../model/names.js";
import { publicText } from "../../../model/public-text.js";
import { shellQuote } from "../../../model/shell.js";
import { summarizeProtection } from "../protection-summary.js";
import { primitivesIn } from "../resolve/settings.js";
import { findServices } from "../services.js";
import { describeCheckResult } from "./attribute-setters.js";
import { CHANGE_VERBS, type InstanceChange, instanceChanges, whyChanged, whyPlaced } from "./changes.js";
import { ExplainContext, type ExplainedRun, type ExplanationPoint, withRootCauses } from "./context.js";
import { topLevelId } from "./sources.js";
import { whyLeftAlone } from "./stuck.js";
import { whyHere } from "./why-here.js";
import { evaluateCandidate, whyNot, whyNowhere } from "./why-not.js";

export interface Paragraph {
  readonly heading: string;
  readonly points: readonly ExplanationPoint[];
}

interface StateParagraph extends Paragraph {
  /** The instance is managed and stopped, and the scheduler does not start it. */
  readonly staysStopped: boolean;
}

/** Returns the state of each instance of a resource, what happens to it next, and why. */
export function explainState(run: ExplainedRun, resource: ResourceId): StateParagraph[] {
  const context = new ExplainContext(run, true);
  const instances = instancesNamed(context, resource);
  const inUse = (each: number) => context.observed(each).active.length > 0 || context.placed(each) !== undefined;
  const namesInUse = new Set(instances.filter(inUse).map((each) => context.name(each)));
  const explained = new Set<number>();
  return instances.flatMap((instance) => {
    if (explained.has(instance) || (!inUse(instance) && namesInUse.has(context.name(instance)))) return [];
    // An anonymous clone that runs nowhere gets one paragraph, not one per node.
    const covered = inUse(instance)
      ? [instance]
      : instances.filter((each) => context.name(each) === context.name(instance));
    const points = withRootCauses(
      covered.flatMap((each) => statePoints(context, each)),
      (each) => explained.has(each) && !context.placed(each) === !context.placed(instance),
    );
    for (const each of covered) explained.add(each);
    return [{ heading: stateHeading(context, instance), points, staysStopped: staysStopped(context, instance) }];
  });
}

/** Returns one line for each primitive of a resource, except fence devices. */
export function explainProtection({ model }: ExplainedRun, resource: ResourceId): Paragraph[] {
  const settings = model.settings.resourcesById.get(resource);
  return (settings ? primitivesIn(settings) : [])
    .filter(({ isFenceDevice }) => !isFenceDevice)
    .map((each) => ({ heading: `Protection of ${each.id}: ${summarizeProtection(model, each).text}.`, points: [] }));
}

/**
 * Returns one paragraph for each health check that the resource is, has or depends on, with its result on each online
 * node.
 */
export function explainChecks({ model }: ExplainedRun, resource: ResourceId): Paragraph[] {
  const { input, settings, observation } = model;
  const found = settings.resourcesById.get(resource);
  const service = findServices(model).find(({ id }) => id === resource);
  const ids = [...(found ? primitivesIn(found) : []), ...(service?.parts ?? [])].map(({ id }) => id);
  return listChecks(input.configuration).flatMap(({ id, description, dependents, isTimer }) => {
    const own = dependents.filter((dependent) => ids.includes(dependent.resource));
    if (isTimer || (own.length === 0 && !ids.includes(id))) return [];
    const effect = own.some(({ kind }) => kind !== "preference")
      ? `${resource} avoids the nodes where it fails`
      : `${resource} prefers the nodes where it passes`;
    const online = settings.nodes.filter(({ index }) => observation.nodes[index]?.presence === "online");
    const points = online.flatMap((node) => describeCheckResult(id, node, input.now) ?? []);
    const heading = `Check ${id} (${description})${own.length > 0 ? `: ${effect}` : ""}.`;
    return { heading, points: points.length > 0 ? points : [{ text: publicText`no node has a result` }] };
  });
}

/** Returns why a resource is, or is not, placed on a node. */
export function explainNode(run: ExplainedRun, resource: ResourceId, name: NodeName): Paragraph[] {
  const context = new ExplainContext(run, true);
  const node = run.model.settings.nodesByName.get(name)?.index;
  if (node === undefined) return [];
  const placedOnNode = instancesNamed(context, resource).filter((each) => context.placed(each)?.node === node);
  const paragraphs = placedOnNode.map((instance) => ({
    heading: stateHeading(context, instance),
    points: withRootCauses(statePoints(context, instance), (each) => placedOnNode.includes(each)),
  }));
  return [...paragraphs, ...explainAbsence(context, resource, node)];
}

/** Returns the paragraphs of `explainState`, followed by the reasons against every other node. */
export function explainPlacement(run: ExplainedRun, resource: ResourceId): Paragraph[] {
  const context = new ExplainContext(run, true);
  const absences = run.model.observation.nodes.flatMap(({ index }) => explainAbsence(context, resource, index));
  return [...explainState(run, resource), ...absences];
}

/** Returns what keeps a resource from these nodes, even if a move is requested. */
export function moveObstacles(run: ExplainedRun, resource: ResourceId, nodes: readonly NodeName[]): ExplanationPoint[] {
  const points = nodes.flatMap((node) => explainNode(run, resource, node)).flatMap(({ points }) => points);
  const obstacles = points.filter(({ yieldsToMove }) => !yieldsToMove);
  return obstacles.length > 0 ? obstacles : points;
}

/** Returns the instances that `id` names. It may also name an orphan, or a single instance of a unique clone. */
function instancesNamed({ model }: ExplainContext, id: ResourceId): readonly number[] {
  const configured = model.instancesOf(id);
  if (configured.length > 0) return configured;
  return model.observation.instances.filter(({ historyId }) => historyId === id).map(({ index }) => index);
}

/** Explains the first primitive of a resource that is missing from a node. The rest of a group only follows it. */
function explainAbsence(context: ExplainContext, resource: ResourceId, node: number): Paragraph[] {
  const instances = instancesNamed(context, resource).filter((each) => context.nodesFor(each).includes(node));
  const present = new Set(
    instances.filter((each) => context.placed(each)?.node === node).map((each) => context.observed(each).resource),
  );
  const instance = instances.find((each) => !present.has(context.observed(each).resource));
  if (instance === undefined) return [];
  const name = context.nodeName(node);
  const candidate = { instance, node, promoted: false };
  const { kind } = evaluateCandidate(context, candidate);
  const subject = nameInCommand(context.model.input.configuration, topLevelId(context, instance), "leader");
  const command = `crm resource move ${shellQuote(subject)} ${shellQuote(name)}`;
  const movable = (kind === "tie" || kind === "lower-score") && !context.observed(instance).resource.clone;
  const preference =
    movable && wouldServe(context, instance, node)
      ? [{ text: publicText`${name} is eligible, but not preferred`, command }]
      : [];
  const heading = `${present.size > 0 ? context.name(instance) : resource} is not placed on ${name}:`;
  return [{ heading, points: withRootCauses([...preference, ...whyNot(context, candidate)]) }];
}

/** Returns whether the node could run every part of the instance's services, and passes their checks. */
function wouldServe(context: ExplainContext, instance: number, node: number): boolean {
  const { model } = context;
  const { id } = context.observed(instance).resource;
  const services = findServices(model).map(({ parts }) => parts.map((part) => part.id));
  const ids = [id, ...services.filter((parts) => parts.includes(id)).flat()];
  const canRun = (each: number) =>
    context.nodesFor(each).includes(node) &&
    context.score({ instance: each, node, promoted: false }) !== undefined &&
    !model.termsOf(each, node, false).some(({ source }) => source.kind === "not-ready");
  const parts = ids.map((part) => ({ id: part, mustBePromoted: false }));
  const faults = clientFaults(model.input.configuration, at(model.settings.nodes, node), parts);
  return (
    ids.every((part) => model.instancesOf(part).some(canRun)) &&
    !faults.some(({ effect }) => effect === "serves-nobody")
  );
}

function statePoints(context: ExplainContext, instance: number): readonly ExplanationPoint[] {
  const changes = instanceChanges(context, instance);
  if (changes.length > 0) {
    const changeCauses = (change: InstanceChange) =>
      change.blocked && change.from !== undefined ? whyPlaced(context, change) : [];
    return changes.flatMap((change) => [...whyChanged(context, change), ...changeCauses(change)]);
  }
  if (context.variable(instance).fixed) return whyLeftAlone(context, instance);
  const placed = context.placed(instance);
  if (!placed) return whyNowhere(context, instance, false);
  const { node, promoted } = placed;
  const unpromoted = context.observed(instance).resource.clone?.promotable && !promoted;
  return unpromoted
    ? whyNot(context, { instance, node, promoted: true })
    : whyHere(context, { instance, node, promoted });
}

function staysStopped(context: ExplainContext, instance: number): boolean {
  if (context.observed(instance).active.length > 0 || context.variable(instance).fixed) return false;
  return instanceChanges(context, instance).length === 0;
}

function stateHeading(context: ExplainContext, instance: number): string {
  const { active } = context.observed(instance);
  const plannedChanges = instanceChanges(context, instance).map((change) => describeChange(context, change));
  const settled = active.length > 0 ? "stays there" : "stays stopped";
  const plannedState = plannedChanges.join(", and ") || (context.variable(instance).fixed ? "is left alone" : settled);
  return `${context.name(instance)} ${describeState(context, instance)} and ${plannedState}.`;
}

function describeState(context: ExplainContext, instance: number): string {
  const states = context.observed(instance).active.map(({ node, role, failure, pending }) => {
    const where = `on ${context.nodeName(node)}`;
    if (failure) return `has failed ${where}`;
    if (context.model.observation.nodes[node]?.unclean) return `may be running ${where}`;
    if (pending) return `has a ${pending} in progress ${where}`;
    return `is ${role === "Started" ? "running" : role.toLowerCase()} ${where}`;
  });
  return states.join(", ") || "is not running";
}

function describeChange(context: ExplainContext, { instance, change, from, to, blocked }: InstanceChange): string {
  const node = to ?? from;
  const { active } = context.observed(instance);
  const isObvious = node === undefined || (active.length === 1 && active[0]?.node === node);
  const preposition = change === "move" || change === "migrate" ? "to" : "on";
  const where = isObvious ? "" : ` ${preposition} ${context.nodeName(node)}`;
  const action = `${CHANGE_VERBS[change]}${where}`;
  if (blocked) return `should ${action}, but is blocked`;
  const isRetry = (change === "start" || change === "recover") && keepsFailing(context, instance);
  return isRetry ? `will be tried${where}, but may fail again until it is repaired` : `will ${action}`;
}

/** Returns whether the primitive works nowhere, and has failed repeatedly. A failed start counts as INFINITY. */
function keepsFailing(context: ExplainContext, instance: number): boolean {
  const { id } = context.observed(instance).resource;
  const active = context.model.instancesOf(id).flatMap((each) => context.observed(each).active);
  if (active.some(({ failure, pending }) => !failure && !pending)) return false;
  return context.observed(instance).failCounts.reduce((sum, { count }) => sum + count, 0) > 1;
}
