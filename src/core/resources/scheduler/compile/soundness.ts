/**
 * Quorate rule: an address goes to a node that would serve its clients, as far as checks and backends tell. It leaves
 * its holder only for a node that is confirmed to be better. See docs/internals/service-health.md.
 *
 * Never: these rules stop an address, unless a stranger would get its clients. They yield penalties, and may delay a
 * start.
 */

import { isAddressAgent } from "../../../cib/agent-traits.js";
import type { Configuration } from "../../../cib/configuration.js";
import { belongsToProxy } from "../../../cib/health/backend-attributes.js";
import { requiredBackends } from "../../../cib/health/backend-states.js";
import { isConfirmedDifference } from "../../../cib/health/check-evidence.js";
import { type ConfiguredCheck, checksAffecting } from "../../../cib/health/checks.js";
import { lacksAllServers, ratedBackends, servesNobody } from "../../../cib/health/node-faults.js";
import { at } from "../../../model/collections.js";
import type { ResourceId } from "../../../model/names.js";
import { getOwn } from "../../../model/records.js";
import type { NodeSettings } from "../resolve/settings.js";
import { findServices } from "../services.js";
import type { CompileContext } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import type { ServedAddress } from "./model.js";
import { type Penalty, scoreOf, withPenalties } from "./penalties.js";
import { ban, type Preference, termsOn } from "./preference.js";
import { isRequestedMove } from "./readiness.js";
import type { Unsoundness } from "./source.js";

type Weight = Pick<Penalty, "kind" | "factor">;

/** How much of a backend is lost. Backup servers are better than none. */
const LOSS = { up: 0, backup: 0.5, down: 1 } as const;

/** A check or a proxy by which the nodes are compared. */
interface Criterion {
  readonly id: ResourceId;
  readonly problem: "failing-check" | "empty-backend";
  /** Returns the weights of the node's faults, or none for a sound node. */
  weightsOn(node: NodeSettings): Weight[];
  /** Returns whether the node may only seem to be better than the holder, or as good. */
  isUnconfirmed(node: NodeSettings, holder: NodeSettings): boolean;
}

export function withSoundness(
  context: CompileContext,
  instances: readonly CompiledInstance[],
  served: readonly ServedAddress[],
): readonly CompiledInstance[] {
  const { configuration } = context.input;
  const proxiesOf = proxyFinder(context, served);
  return instances.map((instance) => {
    const { kind, resource } = instance.observed;
    if (kind !== "primitive" || !isAddressAgent(resource.agent)) return instance;
    const checks = checksAffecting(configuration, resource.id).filter(({ isCompared }) => isCompared);
    const criteria = [
      ...checks.flatMap((check) => checkCriterion(configuration, check, resource.id) ?? []),
      ...proxiesOf(resource.id).map((proxy) => proxyCriterion(configuration, proxy)),
    ];
    if (criteria.length === 0) return instance;
    const preferences = [
      ...instance.preferences,
      ...checks.flatMap((check) => startDelay(context, instance, check) ?? []),
      ...checks.flatMap((check) => strangerBan(context, resource.id, check) ?? []),
    ];
    return withPenalties({ ...instance, preferences }, findPenalties(context, instance, criteria));
  });
}

/** Returns a ban that keeps a stopped address off the failing nodes while the check starts elsewhere, and may pass. */
function startDelay(
  { input, settings, observation }: CompileContext,
  { observed }: CompiledInstance,
  check: ConfiguredCheck,
): Preference | undefined {
  const { id } = check;
  if (!failsOpen(check, observed.resource.id) || observed.active.length > 0) return undefined;
  const activities = (observation.instancesOf.get(id) ?? []).flatMap(({ active }) => active);
  if (!activities.some(({ node, pending }) => pending === "start" && at(observation.nodes, node).available))
    return undefined;
  const source = { kind: "unsound", id, problem: "failing-check" } as const;
  return ban(source, (node) => servesNobody(input.configuration, at(settings.nodes, node), id));
}

/** Returns a ban for the nodes where another user has the check's port. Failing open would give that user the clients. */
function strangerBan(
  { settings }: CompileContext,
  address: ResourceId,
  check: ConfiguredCheck,
): Preference | undefined {
  const hasStranger = ({ conditions }: NodeSettings) => getOwn(conditions.checks, check.id)?.hasStranger === true;
  if (!failsOpen(check, address) || !settings.nodes.some(hasStranger)) return undefined;
  const source = { kind: "unsound", id: check.id, problem: "failing-check" } as const;
  return ban(source, (node) => hasStranger(at(settings.nodes, node)));
}

function failsOpen({ dependents }: ConfiguredCheck, address: ResourceId): boolean {
  return dependents.some(({ resource, kind }) => resource === address && kind === "fail-open");
}

function findPenalties(
  { settings, observation }: CompileContext,
  instance: CompiledInstance,
  criteria: readonly Criterion[],
): Penalty[] {
  const available = settings.nodes.filter(({ index }) => at(observation.nodes, index).available);
  const holder = available.find(({ index }) => index === instance.current?.node);
  return available.flatMap((node) => {
    const isRequested = termsOn(instance.preferences, node.index, false).some(isRequestedMove);
    return holder && holder !== node && !isRequested
      ? standbyPenalties(criteria, node, holder)
      : ownPenalties(criteria, node);
  });
}

function ownPenalties(criteria: readonly Criterion[], node: NodeSettings): Penalty[] {
  return criteria.flatMap((each) => each.weightsOn(node).map((weight) => toPenalty(each, each.problem, node, weight)));
}

/**
 * Returns the penalties of a node that does not hold the address. A standby gets no credit for an unconfirmed
 * advantage, and no preference draws the address to an equally broken one.
 */
function standbyPenalties(criteria: readonly Criterion[], node: NodeSettings, holder: NodeSettings): Penalty[] {
  const unconfirmed = criteria.filter((each) => each.isUnconfirmed(node, holder));
  const confirmed = criteria.filter((each) => !unconfirmed.includes(each));
  const penalties = [
    ...ownPenalties(confirmed, node),
    ...unconfirmed.flatMap((each) =>
      each.weightsOn(holder).map((weight) => toPenalty(each, "unconfirmed", node, weight)),
    ),
  ];
  if (scoreOf(...penalties) > scoreOf(...ownPenalties(criteria, holder))) return penalties;
  const broken = criteria.find((each) => each.weightsOn(node).some(({ kind }) => kind === "serves-nobody"));
  if (broken) return [...penalties, toPenalty(broken, broken.problem, node, { kind: "no-better" })];
  if (unconfirmed[0]) return [...penalties, toPenalty(unconfirmed[0], "unconfirmed", node, { kind: "unconfirmed" })];
  return penalties;
}

function toPenalty({ id }: Criterion, problem: Unsoundness, node: NodeSettings, weight: Weight): Penalty {
  return { ...weight, node: node.index, source: { kind: "unsound", id, problem } };
}

/**
 * Returns the criterion by which a fail-open or preference check ranks nodes, or undefined for any other check. A check
 * with a weight adds no score, because its rules say what a failure is worth.
 */
function checkCriterion(
  configuration: Configuration,
  check: ConfiguredCheck,
  address: ResourceId,
): Criterion | undefined {
  const kinds = check.dependents.flatMap(({ resource, kind }) => (resource === address ? kind : []));
  if (!kinds.includes("fail-open") && !kinds.includes("preference")) return undefined;
  const failsOn = (node: NodeSettings) => servesNobody(configuration, node, check.id);
  const resultOn = ({ name, conditions }: NodeSettings) => ({
    node: name,
    result: getOwn(conditions.checks, check.id),
  });
  return {
    id: check.id,
    problem: "failing-check",
    weightsOn: (node) => (kinds.includes("fail-open") && failsOn(node) ? [{ kind: "serves-nobody" }] : []),
    isUnconfirmed(node, holder) {
      if (check.isPaused || !failsOn(holder) || failsOn(node)) return false;
      return !isConfirmedDifference(resultOn(node), resultOn(holder));
    },
  };
}

function proxyCriterion(configuration: Configuration, id: ResourceId): Criterion {
  const weightsOn = (node: NodeSettings): Weight[] => {
    if (lacksAllServers(configuration, node, id)) return [{ kind: "serves-nobody" }];
    const backends = backendsOf(configuration, id, node);
    const loss = backends.reduce((sum, { rating }) => sum + LOSS[rating], 0);
    return loss > 0 ? [{ kind: "serves-some", factor: 1 + loss / backends.length }] : [];
  };
  const scoreOn = (node: NodeSettings) => scoreOf(...weightsOn(node));
  return {
    id,
    problem: "empty-backend",
    weightsOn,
    isUnconfirmed(node, holder) {
      if (scoreOn(node) === scoreOn(holder)) return isRecovering(configuration, id, node);
      return scoreOn(node) > scoreOn(holder) && !hasBetterBackend(configuration, id, node, holder);
    },
  };
}

function backendsOf(configuration: Configuration, proxy: ResourceId, node: NodeSettings) {
  return ratedBackends(configuration, node).filter(({ resource }) => resource === proxy);
}

/** Returns whether a backend of the proxy has been in a better state on `node` than on `other` for a while. */
export function hasBetterBackend(
  configuration: Configuration,
  proxy: ResourceId,
  node: NodeSettings,
  other: NodeSettings,
): boolean {
  const settled = backendsOf(configuration, proxy, node).filter(({ isSettled }) => isSettled);
  const theirs = backendsOf(configuration, proxy, other);
  const impaired = theirs.filter(({ rating, isSettled }) => rating !== "up" && isSettled);
  // The nodes may have different backends.
  const hasNoServer = theirs.every(({ rating, isSettled }) => rating === "down" && isSettled);
  return impaired.some((worse) =>
    settled.some(({ id, rating }) => (hasNoServer || id === worse.id) && LOSS[rating] < LOSS[worse.rating]),
  );
}

/** Returns whether a backend had a fault until a moment ago. */
function isRecovering(configuration: Configuration, proxy: ResourceId, node: NodeSettings): boolean {
  const impaired = backendsOf(configuration, proxy, node).filter(({ rating }) => rating !== "up");
  return Object.entries(node.conditions.backends ?? {}).some(
    ([name, trend]) => trend !== "up" && belongsToProxy(name, proxy) && !impaired.some(({ id }) => id === name),
  );
}

/** Returns a function that lists the cloned proxies behind an address. Nothing is known of the standbys of any other. */
function proxyFinder(context: CompileContext, served: readonly ServedAddress[]): (address: ResourceId) => ResourceId[] {
  const { primitives, nodes } = context.settings;
  const backends = nodes.flatMap(({ attributes }) => requiredBackends(context.input.configuration, attributes));
  const proxies = primitives.filter(({ id, clone }) => clone && backends.some(({ resource }) => resource === id));
  if (proxies.length === 0) return () => [];
  const services = findServices(context).map(({ parts }) => parts.map(({ id }) => id));
  return (address) =>
    proxies.flatMap(({ id, clone }) => {
      const isServer = served.some((each) => each.address.resource.id === address && each.clone === clone);
      return isServer || services.some((parts) => parts.includes(address) && parts.includes(id)) ? id : [];
    });
}
