/** Collects, for each instance, its policy and every preference that does not involve another instance. */

import { isStateless, traitsOf } from "../../../cib/agent-traits.js";
import { checksAffecting } from "../../../cib/health/checks.js";
import { compareHolders } from "../../../cib/health/two-node.js";
import { effectiveValues } from "../../../cib/options/attribute-sets.js";
import { at } from "../../../model/collections.js";
import { addScores, INFINITY, parseScore, type Score } from "../../../model/score.js";
import { hasGlobalCallIds } from "../input.js";
import type { Activity, FailureBan, ObservedInstance } from "../observe/observation.js";
import { primitivesIn } from "../resolve/settings.js";
import { type CompileContext, isActiveOn, isPromoted, leadsGroup, needsPromotion, topLevelOf } from "./context.js";
import { assignmentCallId, describeHolder, findNodeState, lastStartCallId } from "./history.js";
import { compileLocations, NO_LOCATIONS } from "./locations.js";
import type { InstancePolicy } from "./model.js";
import type { Penalty } from "./penalties.js";
import { belongsTo, findFixedReason, multipleActivePolicy, waitsForFenceDevice } from "./policy.js";
import { ban, type Preference, preferNode, promotionBan } from "./preference.js";
import { requestedRestarts } from "./restart-requests.js";
import type { Source } from "./source.js";
import type { TicketRestriction, TicketRestrictions } from "./tickets.js";

interface StartRestriction {
  readonly bans: readonly Preference[];
  readonly startBlocked?: Source;
}

const UNRESTRICTED: StartRestriction = { bans: [] };

export interface CompiledInstance extends InstancePolicy {
  readonly observed: ObservedInstance;
  /** Where the instance counts as running for placement. */
  readonly current: Activity | undefined;
  readonly stickiness: Score;
  readonly preferences: readonly Preference[];
  /** Unlike a preference, a penalty never rules a node out. */
  readonly penalties?: readonly Penalty[];
}

export function compileInstances(context: CompileContext, tickets: TicketRestrictions): CompiledInstance[] {
  const locations = compileLocations(context);
  const usesHealth = context.settings.nodes.some(({ health }) => health !== 0);
  return context.observation.instances.map((observed) => {
    const ownLocations = locations.get(observed.resource) ?? NO_LOCATIONS;
    const restrictions = tickets.get(observed) ?? [];
    const quorum = quorumRestriction(context, observed);
    const fixed = findFixedReason(context, observed) ?? restrictions.find(({ effect }) => effect === "freeze")?.source;
    const waitsForDevice = !fixed && waitsForFenceDevice(context, observed);
    const device = waitsForDevice ? keptWhereActive(observed, { kind: "no-fence-device" }) : UNRESTRICTED;
    const moves = requestedMoves(context, observed);
    const current = currentActivity(context, observed);
    const stickiness = current && moves.length === 0 ? effectiveStickiness(context, observed) : 0;

    const preferences = stateBans(context, observed).concat(
      duplicateBans(context, observed, current),
      quorum.bans,
      device.bans,
      restrictions.map(ticketBan),
      ownLocations.preferences,
      moves,
    );
    if (stickiness > 0) preferences.push(preferNode({ kind: "stickiness" }, current?.node, stickiness));
    if (usesHealth) preferences.push(nodeHealth(context, observed));
    if (observed.resource.clone?.promotable) preferences.push(promotionScore(context, observed));
    return {
      fixed,
      startBlocked: quorum.startBlocked ?? device.startBlocked,
      restart: findRestartReason(context, observed),
      undiscovered: ownLocations.undiscovered,
      observed,
      current,
      stickiness,
      preferences,
    };
  });
}

/** Returns why the instance must restart even if it stays where it is. */
function findRestartReason(context: CompileContext, instance: ObservedInstance): InstancePolicy["restart"] {
  if (multipleActivePolicy(context, instance) === "stop_start") return "multiple-active";
  return requestedRestarts(context).get(instance);
}

/** Picks one of several nodes: the target of a partial migration, or a healthy node where the cluster last started it. */
function currentActivity(context: CompileContext, instance: ObservedInstance): Activity | undefined {
  const { active, migration } = instance;
  if (active.length < 2) return active[0];
  if (migration?.state === "partial") return active.find(({ node }) => node === migration.target);
  const staying = active.filter(({ pending }) => pending !== "stop");
  const usable = staying.filter(({ node }) => context.observation.nodes[node]?.available);
  const healthy = usable.filter(({ failure }) => !failure);
  const isOrdered = hasGlobalCallIds(context.input) && !instance.resource.availability;
  const startedAt = ({ node }: Activity) =>
    isOrdered ? assignmentCallId(context, instance, node, "Started") : lastStartCallId(context, instance, node);
  const started = healthy.filter((each) => startedAt(each) >= 0);
  if (isOrdered) started.sort((a, b) => startedAt(b) - startedAt(a));
  // Infinite stickiness would outweigh the penalty of two-node.ts, so both must choose the same holder.
  if (instance.resource.availability) {
    const holder = ({ node }: Activity) => describeHolder(context, instance, node);
    started.sort((a, b) => compareHolders(holder(a), holder(b)));
  }
  return started[0] ?? healthy[0] ?? usable[0] ?? staying[0] ?? active[0];
}

/**
 * Returns the bans that end a duplicate start or promotion. Quorate rule: if two holders are found, the one that the
 * cluster started or promoted last serves the clients, so the other gives way whatever the constraints prefer. They
 * apply again once it has stopped or been demoted.
 */
function duplicateBans(
  context: CompileContext,
  instance: ObservedInstance,
  current: Activity | undefined,
): Preference[] {
  const { resource, active } = instance;
  if (!current || resource.availability || !hasGlobalCallIds(context.input)) return [];
  const source: Source = { kind: "multiple-active", policy: "stop_unexpected" };
  if (isSupersededPromotion(context, instance, current)) return [promotionBan(source)];
  if (multipleActivePolicy(context, instance) !== "stop_unexpected" || !context.settings.recoversBeforeFencing)
    return [];
  const startedAt = (node: number) => assignmentCallId(context, instance, node, "Started");
  if (current.failure || !context.observation.nodes[current.node]?.available) return [];
  const stale = active.map(({ node }) => node).filter((node) => startedAt(node) < startedAt(current.node));
  return stale.length > 0 ? [ban(source, (node) => stale.includes(node))] : [];
}

/** Returns whether `promoted-max` healthy instances were promoted after this one. */
function isSupersededPromotion(context: CompileContext, instance: ObservedInstance, own: Activity): boolean {
  const { id, clone } = instance.resource;
  if (own.role !== "Promoted" || !clone?.promotedMax) return false;
  const promotedAt = (each: ObservedInstance, node: number) => assignmentCallId(context, each, node, "Promoted");
  const ownCallId = promotedAt(instance, own.node);
  const later = (context.observation.instancesOf.get(id) ?? []).filter((other) =>
    other.active.some(
      ({ node, role, failure, pending }) =>
        role === "Promoted" &&
        !failure &&
        !pending &&
        context.observation.nodes[node]?.available &&
        promotedAt(other, node) > ownCallId,
    ),
  );
  return later.length >= clone.promotedMax;
}

/**
 * Returns the instance's stickiness, or 0 if `multiple-active` restarts it anyway. Quorate rule: negative stickiness
 * counts as 0, because it would move the resource in every transition.
 */
function effectiveStickiness(context: CompileContext, instance: ObservedInstance): Score {
  const restartsAnyway = multipleActivePolicy(context, instance) === "stop_start";
  return restartsAnyway ? 0 : Math.max(0, instance.resource.stickiness);
}

/**
 * Returns the bans that follow from the instance's state and options, such as `target-role` (Pacemaker Explained,
 * "Resource Meta-Attributes"; Pacemaker Explained, "Cluster Options").
 */
function stateBans(context: CompileContext, instance: ObservedInstance): Preference[] {
  const { lockedTo } = instance;
  const role = instance.resource.targetRole;
  const bans: Preference[] = [];
  if (instance.kind === "orphan") bans.push(ban({ kind: "orphan" }));
  if (role === "Stopped") bans.push(ban({ kind: "target-role", role }));
  if (role === "Unpromoted") bans.push(promotionBan({ kind: "target-role", role }));
  if (context.settings.options["stop-all-resources"]) bans.push(ban({ kind: "stop-all-resources" }));
  if (lockedTo !== undefined) bans.push(ban({ kind: "shutdown-lock", node: lockedTo }, (node) => node !== lockedTo));
  if (multipleActivePolicy(context, instance) === "stop_only")
    bans.push(ban({ kind: "multiple-active", policy: "stop_only" }));
  for (const failure of instance.bans) bans.push(failureBan(failure));
  for (const { node, failure } of instance.active) {
    // Quorate rule: while an instance is restarted after a failed promote, another instance is promoted instead.
    if (failure?.record.operation !== "promote" || failure.recovery === "demote") continue;
    bans.push(promotionBan({ kind: "failure", node }));
  }
  return bans;
}

/** Returns the preference that enforces a failure's ban (Pacemaker Explained, "Failure Response"). */
function failureBan(failure: FailureBan): Preference {
  const source: Source =
    failure.kind === "threshold"
      ? { kind: "fail-count", count: failure.count, threshold: failure.threshold }
      : { kind: "failure", node: failure.node };
  return ban(source, (node) => failure.everywhere || node === failure.node);
}

function ticketBan({ source, effect }: TicketRestriction): Preference {
  return effect === "demote" ? promotionBan(source) : ban(source);
}

/**
 * Returns the preferences for the requests to move the instance. Quorate rule: a requested move acts as a location
 * constraint and suspends stickiness until it is done.
 */
function requestedMoves({ input, settings }: CompileContext, instance: ObservedInstance): Preference[] {
  const moves: Preference[] = [];
  for (const request of input.status.oneShotRequests) {
    if (request.kind !== "move" || !belongsTo(instance, request.resource)) continue;
    const source: Source = { kind: "move", resource: request.resource };
    if (request.to !== undefined) moves.push(preferNode(source, settings.nodesByName.get(request.to)?.index, INFINITY));
    if (request.from === undefined) continue;
    // A primary that moves away leaves a replica behind.
    const promotion = needsPromotion(topLevelOf(instance.resource));
    moves.push({ ...preferNode(source, settings.nodesByName.get(request.from)?.index, -INFINITY), promotion });
  }
  return moves;
}

/**
 * Returns the preference that applies each node's health score. Like any location score, it counts once for a group.
 *
 * See Pacemaker Explained, "Node Health Strategy";
 * Pacemaker Explained, "Exempting a Resource from Health Restrictions".
 */
function nodeHealth({ settings }: CompileContext, { resource }: ObservedInstance): Preference {
  const leads = leadsGroup(resource);
  const scoreOn = (node: number) => {
    const health = settings.nodes[node]?.health ?? 0;
    if (health === 0 || (health < 0 && resource.allowUnhealthyNodes)) return undefined;
    return leads || health <= -INFINITY ? health : undefined;
  };
  return { source: { kind: "health" }, promotion: false, scoreOn };
}

/**
 * Returns the score from `crm_attribute --promotion` (Pacemaker Explained, "Determining Which Instance is Promoted"). A
 * group is promoted as a whole, so its first member carries the sum.
 */
function promotionScore({ settings }: CompileContext, { resource, historyId }: ObservedInstance): Preference {
  // `:1` for an instance that its node knows by number.
  const suffix = historyId.slice(resource.id.length);
  const members = leadsGroup(resource) ? primitivesIn(resource.group?.colocated ? resource.group : resource) : [];
  const scoreOn = (node: number) => {
    const attributes = settings.nodes[node]?.attributes ?? {};
    const scores = members.flatMap(
      ({ id }) => parseScore(attributes[`master-${id}${suffix}`] ?? attributes[`master-${id}`] ?? "") ?? [],
    );
    return scores.length > 0 ? scores.reduce(addScores) : undefined;
  };
  return { source: { kind: "promotion-score" }, promotion: true, scoreOn };
}

/** Returns the restrictions that let an instance go on running or stop, but neither start nor be promoted. */
function keptWhereActive(instance: ObservedInstance, source: Source): StartRestriction {
  const noNewPromotion = isPromoted(instance) ? [] : [promotionBan(source)];
  return { bans: [ban(source, (node) => !isActiveOn(instance, node)), ...noNewPromotion], startBlocked: source };
}

/**
 * Returns the restrictions while the stopping nodes still give quorum. Quorate rule: nothing starts or is promoted only to
 * be stopped for lack of quorum. What runs keeps running, because another node may yet join. A node with an armed watchdog
 * is emptied at once, or it would be reset in the middle of a slow stop.
 */
function departureRestriction({ input, settings }: CompileContext, instance: ObservedInstance): StartRestriction {
  const source: Source = { kind: "losing-quorum" };
  const { requires } = instance.resource;
  const policy = settings.options["no-quorum-policy"];
  const outlastsQuorum =
    requires === "nothing" || (requires !== "lease" && (policy === "ignore" || policy === "freeze"));
  const restriction = outlastsQuorum ? UNRESTRICTED : keptWhereActive(instance, source);
  const isArmed = (node: number) => Boolean(input.status.nodes[at(settings.nodes, node).name]?.watchdogMs);
  return { ...restriction, bans: [...restriction.bans, ban(source, isArmed)] };
}

/** Returns the restrictions that `no-quorum-policy` puts on an instance (Pacemaker Explained, "Cluster Options"). */
function quorumRestriction(context: CompileContext, instance: ObservedInstance): StartRestriction {
  const { requires, clone } = instance.resource;
  if (context.input.quorate && context.input.losesQuorum) return departureRestriction(context, instance);
  if (context.input.quorate || requires === "nothing") return UNRESTRICTED;
  const policy = context.settings.options["no-quorum-policy"];
  const source: Source = { kind: "no-quorum", policy };
  const isInactiveOn = (node: number) => !isActiveOn(instance, node);
  const noNewPromotion = isPromoted(instance) ? [] : [promotionBan(source)];
  const keepOnly = keptWhereActive(instance, source);

  if (informsWitness(context, instance)) return keepOnly;
  if (policy === "demote" && clone?.promotable)
    return { bans: [ban(source, isInactiveOn), promotionBan(source)], startBlocked: source };
  if (policy !== "ignore" && policy !== "freeze")
    return checksRemainingResource(context, instance) ? keepOnly : { bans: [ban(source)], startBlocked: source };
  // Quorate rule: only a majority can grant a lease, whatever the policy.
  if (requires === "lease") return keepOnly;
  if (policy === "ignore") return UNRESTRICTED;
  if (!ownedByPartition(context, instance)) return keepOnly;
  // Quorate rule: the majority assumes that a node which never had quorum runs nothing, and will not fence it.
  const neverQuorate = (node: number) => isInactiveOn(node) && !findNodeState(context, node)?.wasQuorate;
  return { bans: [ban(source, neverQuorate), ...noNewPromotion] };
}

/**
 * Returns whether the instance is needed for the fitness report to the witness. Quorate rule: cloned checks and proxies
 * keep running without quorum, because only they can tell the witness whether this partition could serve an address. An
 * explicit `requires` or `no-quorum-policy` wins.
 */
function informsWitness({ input, settings }: CompileContext, { kind, resource }: ObservedInstance): boolean {
  const { role, requires } = traitsOf(resource.agent);
  if (!input.hasWitness || kind !== "anonymous" || requires !== "quorum" || role === "notifier") return false;
  const isDefaultPolicy =
    settings.options["no-quorum-policy"] === "stop" &&
    !effectiveValues(input.configuration.properties)["no-quorum-policy"];
  return isDefaultPolicy && !resource.meta.requires && settings.primitives.some((each) => each.requires === "lease");
}

/**
 * Returns whether the instance is the check of a resource that runs without quorum. Quorate rule: such a check keeps
 * running. Otherwise its rule would stop the resource, or the status would miss a failure. An explicit `requires` wins.
 */
function checksRemainingResource({ input, settings }: CompileContext, { resource }: ObservedInstance): boolean {
  if (!isStateless(resource.agent) || resource.meta.requires) return false;
  return settings.primitives
    .filter(({ requires, managed }) => requires === "nothing" || (!managed && requires !== "lease"))
    .some(({ id }) => checksAffecting(input.configuration, id).some((check) => check.id === resource.id));
}

/**
 * Returns whether the cluster started the instance, and it is active only on online nodes. Quorate rule: an instance
 * that only a probe found may also be active in the other partition.
 */
function ownedByPartition(context: CompileContext, instance: ObservedInstance): boolean {
  return (
    instance.active.every(({ node }) => context.observation.nodes[node]?.presence === "online") &&
    instance.active.some(({ node }) => lastStartCallId(context, instance, node) >= 0)
  );
}
