/**
 * Examines the resources that depend on a ticket: whether they are stopped, whether the site would stop them on losing
 * the ticket, and how long that could take. docs/internals/tickets.md explains each term of the sum.
 */

import { mayBeUnit } from "../../cib/agent-traits.js";
import type { Configuration, TicketConstraint } from "../../cib/configuration.js";
import { withoutDegraded } from "../../cib/operations/operation-result.js";
import { append, reachable, sum } from "../../model/collections.js";
import { type Millis, parseDuration } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { INFINITY } from "../../model/score.js";
import { fenceDevices, longestFencingMs } from "../fencing/device.js";
import { findTopologyLevels } from "../fencing/topology.js";
import { watchdogTimeout } from "../fencing/watchdog.js";
import { compileColocations } from "../scheduler/compile/colocations.js";
import { type CompileContext, groupIn, isActiveOn } from "../scheduler/compile/context.js";
import { compileLocations } from "../scheduler/compile/locations.js";
import { orderLinks } from "../scheduler/compile/order-links.js";
import { dependentsOf } from "../scheduler/compile/tickets.js";
import { hasLeftCleanly } from "../scheduler/input.js";
import type { Activity, ObservedInstance } from "../scheduler/observe/observation.js";
import { describeGap, nodeFencing } from "../scheduler/protection.js";
import { type PrimitiveSettings, primitivesIn } from "../scheduler/resolve/settings.js";
import type { Selector } from "../scheduler/solve/problem.js";
import type { Dependents } from "./state.js";

/** Detecting the loss of the DC, forming a view, and the grace period of a crashed daemon (restart-grace.ts). */
const REACTION_TOKENS = 4;
/** The fixed part of that grace period, and a second for the scheduler. */
const REACTION_MS: Millis = 4000;
/** The longest delay by which two nodes avoid fencing each other (fencing/race.ts). */
const RACE_STEPS = 2;
const RACE_STEP_MS: Millis = 2000;

export interface SiteTiming {
  readonly tokenMs: Millis;
  /** The longest timeout of any node's watchdog device; 0 if there is none. */
  readonly watchdogMs: Millis;
}

export interface DependentsReport {
  /** The longest time from the end of the lease until the resources are stopped or their nodes fenced. */
  readonly stopMs: Millis;
  /** A setting under which the site would never be sure to stop, and the remedy. */
  readonly misconfiguration: string | undefined;
  /** A temporary state in which the site would not stop, such as maintenance. */
  readonly suspension: string | undefined;
  /** A node on which a resource has to stop, but for which no fence device or watchdog counts at present, and why. */
  readonly fencingGap: string | undefined;
  readonly obstacle: Dependents["obstacle"];
  readonly activity: Dependents["activity"];
  /** The nodes on which a dependent may be using the ticket. */
  readonly activeOn: readonly NodeName[];
  /** The nodes on which a dependent, or a resource that has to stop before it, has failed to stop. */
  readonly failedStopOn: readonly NodeName[];
  /** The nodes that must be fenced. With `hasDependents`, a resource that has to stop may be active there. */
  readonly unclean: readonly { readonly node: NodeName; readonly hasDependents: boolean }[];
}

export function examineDependents(context: CompileContext, ticket: string, timing: SiteTiming): DependentsReport {
  const { constraints, uses, order, affected } = findDependents(context, ticket);
  const resources = [...affected];
  const instances = resources.flatMap(({ id }) => context.observation.instancesOf.get(id) ?? []);
  const reactionMs = REACTION_TOKENS * timing.tokenMs + REACTION_MS;
  const inFlightMs = longest(resources.map(inFlightOperationMs));
  const inUse = (isPromoted: (activity: Activity) => boolean) =>
    uses.flatMap(({ instances, promotedOnly }) =>
      instances.flatMap(({ active }) => active).filter((activity) => !promotedOnly || isPromoted(activity)),
    );
  // Waiting for the recovery from any failure is cheap. A reset is not, so `activeOn` is stricter.
  const isActive = inUse(({ role, failure }) => role === "Promoted" || failure !== undefined).length > 0;
  const failedStops = instances
    .flatMap(({ active }) => active)
    .filter(({ failure }) => failure?.record.operation === "stop");
  const nameOf = ({ node }: { readonly node: number }) => context.observation.nodes[node]?.name ?? [];
  return {
    stopMs:
      reactionMs + inFlightMs + stopChainMs(context, resources, order.before) + fencingMs(context, constraints, timing),
    misconfiguration:
      findClusterProblem(context, constraints) ??
      firstDefined(resources, (resource) => order.problems.get(resource) ?? findResourceProblem(resource)),
    suspension: findSuspension(context, instances),
    fencingGap: findFencingGap(context, instances),
    obstacle: constraints.length > 0 && isInStandby(context) ? "all its online nodes are in standby" : undefined,
    activity: isActive ? "active" : confirmStopped(context, uses),
    activeOn: inUse(mayBePromoted).flatMap(nameOf),
    failedStopOn: failedStops.flatMap(nameOf),
    unclean: context.observation.nodes
      .filter(({ unclean }) => unclean)
      .map(({ name, index }) => ({ node: name, hasDependents: instances.some((each) => isActiveOn(each, index)) })),
  };
}

/**
 * Returns the constraints on a ticket, the instances that depend on it, and their stop order. `affected` has the
 * dependents, and the primitives that stop before them.
 */
function findDependents(context: CompileContext, ticket: string) {
  const constraints = context.input.configuration.constraints.flatMap((constraint) =>
    constraint.kind === "ticket" && constraint.ticket === ticket ? constraint : [],
  );
  const uses = constraints.flatMap((constraint) => dependentsOf(context, constraint));
  const order = stopOrder(context);
  const direct = uses.flatMap(({ instances }) => instances.map(({ resource }) => resource));
  const affected = reachable(direct, (resource) => order.before.get(resource) ?? []);
  return { constraints, uses, order, affected };
}

/** Returns the primitives that a colocation stops when the ticket is lost, but that no other site waits for. */
export function findUnprotected(context: CompileContext, ticket: string): readonly ResourceId[] {
  const { uses, affected } = findDependents(context, ticket);
  const onlyDemoted = new Set(uses.flatMap(({ instances, promotedOnly }) => (promotedOnly ? instances : [])));
  const instancesOf = ({ variables }: Selector) =>
    variables.flatMap((index) => context.observation.instances[index] ?? []);
  const needsTicket = (primary: Selector) =>
    instancesOf(primary).some(
      (each) => affected.has(each.resource) && (primary.role === "promoted" || !onlyDemoted.has(each)),
    );
  const followers = compileColocations({ ...context, policies: [] })
    .filter(({ score, primary }) => score >= INFINITY && needsTicket(primary))
    .flatMap(({ dependent }) => instancesOf(dependent));
  return [...new Set(followers.flatMap(({ resource }) => (affected.has(resource) ? [] : resource.id)))];
}

function isInStandby({ observation }: CompileContext): boolean {
  const online = observation.nodes.filter(({ presence }) => presence === "online");
  return online.length > 0 && online.every(({ standby }) => standby);
}

function longest(durations: readonly Millis[]): Millis {
  return durations.reduce((a, b) => Math.max(a, b), 0);
}

function firstDefined<T>(items: readonly T[], find: (item: T) => string | undefined): string | undefined {
  return items.map(find).find((found) => found !== undefined);
}

// --- How long a stop takes ---

type Predecessors = ReadonlyMap<PrimitiveSettings, readonly PrimitiveSettings[]>;

/**
 * Returns a map from each primitive to those that must be demoted or stopped before it, and a problem for each
 * primitive that would have to wait for a start or a promotion.
 */
function stopOrder(context: CompileContext): { before: Predecessors; problems: Map<PrimitiveSettings, string> } {
  const before = new Map<PrimitiveSettings, PrimitiveSettings[]>();
  const problems = new Map<PrimitiveSettings, string>();
  for (const group of context.settings.resources.flatMap((resource) => groupIn(resource) ?? [])) {
    for (const [index, member] of group.members.entries()) {
      const next = group.members[index + 1];
      if (next) append(before, member, next);
    }
  }
  const constraints = context.input.configuration.constraints.flatMap((constraint) =>
    constraint.kind === "order" || constraint.kind === "order-set" ? constraint : [],
  );
  for (const { first, then } of orderLinks(context, constraints)) {
    if (then.action !== "stop" && then.action !== "demote") continue;
    const earlier = first.resources.flatMap(primitivesIn);
    const waitsForActivation = first.action === "start" || first.action === "promote";
    for (const resource of then.resources.flatMap(primitivesIn)) {
      for (const other of earlier) append(before, resource, other);
      if (!waitsForActivation) continue;
      const problem = `${resource.id} cannot ${then.action} before the ${first.action} of ${earlier[0]?.id}`;
      problems.set(resource, `${problem}: remove that order constraint`);
    }
  }
  return { before, problems };
}

/** Returns the longest path through the stop order, or the sum of all stops if they may not run in parallel. */
function stopChainMs(context: CompileContext, resources: readonly PrimitiveSettings[], before: Predecessors): Millis {
  const { settings, input } = context;
  const isSerialized =
    settings.options["batch-limit"] > 0 ||
    input.configuration.constraints.some((each) => "orderKind" in each && each.orderKind === "Serialize");
  const ownMs = (resource: PrimitiveSettings) => {
    const { clone } = resource;
    const isSequential = clone && (isSerialized || clone.ordered);
    return deactivationMs(resource) * (isSequential ? clone.cloneMax : 1);
  };
  const sumMs = sum(resources.map(ownMs));
  if (isSerialized) return sumMs;
  const chains = new Map<PrimitiveSettings, Millis>();
  const chainMs = (resource: PrimitiveSettings): Millis => {
    const known = chains.get(resource);
    if (known !== undefined) return known;
    // Orders on different actions can form a cycle between resources.
    chains.set(resource, sumMs);
    const result = ownMs(resource) + longest((before.get(resource) ?? []).map(chainMs));
    chains.set(resource, result);
    return result;
  };
  return Math.min(sumMs, longest(resources.map(chainMs)));
}

function deactivationMs(resource: PrimitiveSettings): Millis {
  const notificationsMs = resource.clone?.notify ? 2 * operationMs(resource, "notify") : 0;
  const actions = resource.clone?.promotable ? ["demote", "stop"] : ["stop"];
  return sum(actions.map((action) => operationMs(resource, action) + notificationsMs));
}

/**
 * Returns the longest time for which a running operation can delay a stop. A stop waits for the operation that is
 * running, and for both halves of a migration.
 */
function inFlightOperationMs(resource: PrimitiveSettings): Millis {
  return longest([
    operationMs(resource, "start"),
    operationMs(resource, "monitor"),
    resource.clone?.promotable ? operationMs(resource, "promote") : 0,
    resource.allowMigrate ? operationMs(resource, "migrate_to") + operationMs(resource, "migrate_from") : 0,
    ...["reload", "reload-agent"].map((name) =>
      resource.operation(name, 0).configured ? operationMs(resource, name) : 0,
    ),
    ...resource.recurring.map(({ timeout }) => timeout),
  ]);
}

function operationMs(resource: PrimitiveSettings, name: string): Millis {
  const { timeout, meta } = resource.operation(name, 0);
  return timeout + (parseDuration(meta["start-delay"] ?? "0") ?? 0);
}

/**
 * Returns the longest time that fencing can take at this site. In a round of fencing, every device of a node's topology
 * may time out.
 */
function fencingMs(
  { input, settings }: CompileContext,
  constraints: readonly TicketConstraint[],
  { tokenMs, watchdogMs }: SiteTiming,
): Millis {
  const { configuration } = input;
  const devicesMs = longest(settings.nodes.map(({ name }) => deviceFencingMs(configuration, name)));
  const raceMs = input.twoNode ? RACE_STEPS * (tokenMs + RACE_STEP_MS) : 0;
  const delayMs = settings.options["priority-fencing-delay"] + raceMs;
  // With loss-policy=fence, the DC is fenced after the other nodes.
  const parallelRounds = constraints.some(({ lossPolicy }) => lossPolicy === "fence") ? 2 : 1;
  const rounds = settings.options["concurrent-fencing"] ? parallelRounds : settings.nodes.length;
  return rounds * (delayMs + devicesMs + watchdogTimeout(configuration, watchdogMs, tokenMs));
}

function deviceFencingMs(configuration: Configuration, node: string): Millis {
  const devices = fenceDevices(configuration);
  const timeOf = (id: string) =>
    longest(devices.flatMap((device) => (device.id === id ? longestFencingMs(device, configuration, node) : [])));
  const levels = findTopologyLevels(configuration, node);
  if (!levels) return longest(devices.map((device) => longestFencingMs(device, configuration, node)));
  return sum(levels.flatMap((level) => level.devices.map(timeOf)));
}

// --- Whether the site would stop ---

function findClusterProblem(
  { input, settings }: CompileContext,
  constraints: readonly TicketConstraint[],
): string | undefined {
  const { options, hasFenceDevice } = settings;
  const policy = options["no-quorum-policy"];
  const frozen = constraints.find(({ lossPolicy }) => lossPolicy === "freeze");
  if (frozen) return `${frozen.id} has loss-policy=freeze: use stop, demote or fence`;
  if (policy === "ignore" || policy === "freeze") return `no-quorum-policy is ${policy}: use stop, demote or suicide`;
  if (options["two-node-mode"] === "availability" || settings.primitives.some(({ availability }) => availability))
    return "two-node-mode is availability: use consistency";
  // The fence devices may be configured after the ticket, together with the resources.
  if (constraints.length === 0) return undefined;
  if (!options["stonith-enabled"] || !hasFenceDevice)
    return "a node that fails to stop a resource cannot be fenced: enable fencing, and add a fence device or a watchdog";
  if (input.twoNode && fenceDevices(input.configuration).length === 0)
    return "watchdog fencing does not work with two_node: add a fence device, or replace two_node with a witness";
  const disabled = (["startup-fencing", "enable-startup-probes"] as const).find((name) => !options[name]);
  return disabled && `${disabled} is false, so an active resource could go unnoticed: set it to true`;
}

function findResourceProblem(resource: PrimitiveSettings): string | undefined {
  const { id, multipleActive, recurring } = resource;
  const { onFail } = resource.operation("stop", 0);
  if (onFail !== "fence") return `the stop of ${id} has on-fail=${onFail}: use on-fail=fence`;
  const unbounded = ["start", "stop"].find((name) => resource.operation(name, 0).meta.timeout === undefined);
  if (unbounded && mayBeUnit(resource.agent))
    return `the ${unbounded} of ${id} may last as long as its unit allows: set a timeout for that operation`;
  const others = ["start", "promote", "demote", "monitor", "migrate_to", "migrate_from"];
  const operations = [...others.map((name) => resource.operation(name, 0)), ...recurring];
  const blocking = operations.find((operation) => operation.onFail === "block");
  if (blocking) return `the ${blocking.name} of ${id} has on-fail=block: choose another value`;
  return multipleActive === "block" ? `${id} has multiple-active=block: choose another value` : undefined;
}

function findSuspension(
  { input, settings, observation }: CompileContext,
  instances: readonly ObservedInstance[],
): string | undefined {
  if (settings.options["maintenance-mode"]) return "maintenance-mode is on";
  return firstDefined(instances, ({ resource: { id, managed, maintenance }, active, unprobed, probing, blocked }) => {
    if (!managed) return `${id} is ${maintenance ? "in maintenance" : "unmanaged"}`;
    const hosts = [...active.map(({ node }) => node), ...unprobed, ...probing].map((node) => observation.nodes[node]);
    const host = hosts.find((node) => node?.maintenance);
    if (host) return `${id} may be active on ${host.name}, which is in maintenance`;
    const departed = hosts.find((node) => node && hasLeftCleanly(input, node.name));
    if (departed) return `${id} was left running on ${departed.name}`;
    return blocked ? `${id} is blocked by a failure` : undefined;
  });
}

function findFencingGap(context: CompileContext, instances: readonly ObservedInstance[]): string | undefined {
  const hosts = context.observation.nodes.filter(({ index }) => instances.some((each) => isActiveOn(each, index)));
  return firstDefined(hosts, ({ name }) => {
    const fencing = nodeFencing(context, name);
    return fencing.kind === "nothing" ? `${name} cannot be fenced (${describeGap(fencing.cause)})` : undefined;
  });
}

// --- Whether they have stopped ---

/**
 * Returns whether the instance is, or may be, promoted. A failure leaves the role in doubt, except that of a start, or
 * of a monitor of the unpromoted role.
 */
function mayBePromoted({ role, failure }: Activity): boolean {
  if (role === "Promoted") return true;
  if (!failure) return false;
  const { operation, interval, rc, expectedRc } = failure.record;
  const involvesPromoted = [withoutDegraded(rc), expectedRc].some(
    (each) => each === OcfRc.promoted || each === OcfRc.failedPromoted,
  );
  return involvesPromoted || (operation !== "start" && interval === 0);
}

/**
 * Returns `stopped` if the dependents are certainly stopped, or `unknown` while a probe is missing or a node is unclean
 * or awaited. Call it only for dependents that are not known to be active.
 */
function confirmStopped(context: CompileContext, uses: ReturnType<typeof dependentsOf>): "unknown" | "stopped" {
  if (context.observation.nodes.some(({ unclean, presence }) => unclean || presence === "awaited")) return "unknown";
  // A deleted resource has lost its constraints, so it may have been a dependent.
  const hasOrphan = context.observation.instances.some(({ kind }) => kind === "orphan");
  if (hasOrphan && context.settings.options["stop-orphan-resources"]) return "unknown";
  const instances = uses.flatMap((use) => use.instances);
  if (instances.some(({ probing }) => probing.length > 0)) return "unknown";
  if (instances.every(({ unprobed }) => unprobed.length === 0)) return "stopped";
  const locations = compileLocations(context);
  const needsProbe = ({ unprobed, resource }: ObservedInstance) =>
    unprobed.some((node) => !locations.get(resource)?.undiscovered.has(node));
  return instances.some(needsProbe) ? "unknown" : "stopped";
}
