/**
 * Quorate rule: an address goes to a node that would serve its clients, as far as checks and backends tell. It leaves
 * its holder only for a node that is confirmed to be better. See docs/internals/checks.md.
 *
 * Never: these rules stop an address. They yield only penalties.
 */

import { isAddressAgent } from "../../cib/agent-traits.js";
import { backendsIn, belongsToProxy, hasNoServerUp, isEmptyBackend } from "../../cib/health/backend-attributes.js";
import { isConfirmedDifference } from "../../cib/health/check-evidence.js";
import { type ConfiguredCheck, failsOn, listChecks } from "../../cib/health/checks.js";
import { at } from "../../model/collections.js";
import type { ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { INFINITY, type Score } from "../../model/score.js";
import type { NodeSettings } from "../resolve/settings.js";
import { findServices } from "../services.js";
import type { CompileContext } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import type { ServedAddress } from "./model.js";
import { termsOn } from "./preference.js";
import { isRequestedMove } from "./readiness.js";
import type { Term, Unsoundness } from "./source.js";

/** The node serves no client. Outweighs all other penalties, which only say that it might not. */
const OUTAGE = -1000 * INFINITY;
/** These outweigh preferences, but not the failure of the holder's proxy (served-addresses.ts). */
const EMPTY_BACKEND = -2 * INFINITY;
const UNCONFIRMED = -3 * INFINITY;
const NO_BETTER = -4 * INFINITY;

/** A check or a proxy by which the nodes are compared. */
interface Criterion {
  readonly id: ResourceId;
  readonly problem: "failing-check" | "empty-backend";
  /** 0 on a sound node, and otherwise negative. */
  scoreOn(node: NodeSettings): Score;
  /** Whether the node may only seem to be better than the holder, or as good. */
  isUnconfirmed(node: NodeSettings, holder: NodeSettings): boolean;
}

export function withSoundness(
  context: CompileContext,
  instances: readonly CompiledInstance[],
  served: readonly ServedAddress[],
): readonly CompiledInstance[] {
  const checks = listChecks(context.input.configuration).filter(({ isCompared }) => isCompared);
  const proxiesOf = proxyFinder(context, served);
  return instances.map((instance) => {
    const { kind, resource } = instance.observed;
    if (kind !== "primitive" || !isAddressAgent(resource.agent)) return instance;
    const criteria = [
      ...checks.flatMap((check) => checkCriterion(check, resource.id) ?? []),
      ...proxiesOf(resource.id).map(proxyCriterion),
    ];
    return criteria.length > 0 ? withPenalties(context, instance, criteria) : instance;
  });
}

function withPenalties(
  { settings, observation }: CompileContext,
  instance: CompiledInstance,
  criteria: readonly Criterion[],
): CompiledInstance {
  const available = settings.nodes.filter(({ index }) => at(observation.nodes, index).available);
  const holder = available.find(({ index }) => index === instance.current?.node);
  const penalties = new Map(instance.penalties);
  for (const node of available) {
    const isRequested = termsOn(instance.preferences, node.index, false).some(isRequestedMove);
    const terms =
      holder && holder !== node && !isRequested ? termsOfStandby(criteria, node, holder) : ownTerms(criteria, node);
    const earlier = penalties.get(node.index);
    if (earlier) terms.push(earlier);
    const [worst] = terms.sort((a, b) => a.score - b.score);
    if (worst) penalties.set(node.index, { source: worst.source, score: total(terms) });
  }
  return { ...instance, penalties };
}

function ownTerms(criteria: readonly Criterion[], node: NodeSettings): Term[] {
  return criteria.map((each) => toTerm(each, each.problem, each.scoreOn(node))).filter(({ score }) => score < 0);
}

/** A standby gets no credit for an unconfirmed advantage, and no preference draws the address to an equally broken one. */
function termsOfStandby(criteria: readonly Criterion[], node: NodeSettings, holder: NodeSettings): Term[] {
  const unconfirmed = criteria.filter((each) => each.isUnconfirmed(node, holder));
  const confirmed = criteria.filter((each) => !unconfirmed.includes(each));
  const terms = [
    ...ownTerms(confirmed, node),
    ...unconfirmed.map((each) => toTerm(each, "unconfirmed", each.scoreOn(holder))),
  ];
  if (total(terms) > total(ownTerms(criteria, holder))) return terms;
  const broken = criteria.find((each) => each.scoreOn(node) <= OUTAGE);
  if (broken) return [...terms, toTerm(broken, broken.problem, NO_BETTER)];
  return unconfirmed[0] ? [...terms, toTerm(unconfirmed[0], "unconfirmed", UNCONFIRMED)] : terms;
}

function toTerm({ id }: Criterion, problem: Unsoundness, score: Score): Term {
  return { source: { kind: "unsound", id, problem }, score };
}

function total(terms: readonly Term[]): Score {
  return terms.reduce((sum, { score }) => sum + score, 0);
}

/** A check with a weight adds no score, because its rules say what a failure is worth. */
function checkCriterion(check: ConfiguredCheck, address: ResourceId): Criterion | undefined {
  const kinds = check.dependents.flatMap(({ resource, kind }) => (resource === address ? kind : []));
  if (kinds.every((kind) => kind === "required")) return undefined;
  const resultOn = ({ name, conditions }: NodeSettings) => ({
    node: name,
    result: getOwn(conditions.checks, check.id),
  });
  return {
    id: check.id,
    problem: "failing-check",
    scoreOn: (node) => (kinds.includes("fail-open") && failsOn(check, node) ? OUTAGE : 0),
    isUnconfirmed(node, holder) {
      if (check.isPaused || !failsOn(check, holder) || failsOn(check, node)) return false;
      return !isConfirmedDifference(resultOn(node), resultOn(holder));
    },
  };
}

function proxyCriterion(id: ResourceId): Criterion {
  const scoreOn = (node: NodeSettings) => {
    const backends = backendsOf(id, node);
    if (hasNoServerUp(backends, id)) return OUTAGE;
    const empty = backends.filter(isEmptyBackend).length;
    return empty === 0 ? 0 : Math.round(EMPTY_BACKEND * (1 + empty / backends.length));
  };
  return {
    id,
    problem: "empty-backend",
    scoreOn,
    isUnconfirmed(node, holder) {
      if (scoreOn(node) === scoreOn(holder)) return isRecovering(id, node);
      return scoreOn(node) > scoreOn(holder) && !hasBetterBackend(id, node, holder);
    },
  };
}

function backendsOf(proxy: ResourceId, { attributes }: NodeSettings) {
  return backendsIn(attributes).filter(({ backend }) => belongsToProxy(backend, proxy));
}

/** Whether the proxy has had servers on `node` for a while, in a backend that has had none on `other`. */
export function hasBetterBackend(proxy: ResourceId, node: NodeSettings, other: NodeSettings): boolean {
  const working = backendsOf(proxy, node).filter(
    ({ backend, up }) => up > 0 && getOwn(node.conditions.backends, backend) === "up",
  );
  const all = backendsOf(proxy, other);
  const down = all.filter((each) => isEmptyBackend(each) && getOwn(other.conditions.backends, each.backend) === "down");
  // The nodes may have different backends.
  if (down.length > 0 && down.length === all.length) return working.length > 0;
  return working.some(({ backend }) => down.some((each) => each.backend === backend));
}

/** Whether a backend was empty until a moment ago. */
function isRecovering(proxy: ResourceId, node: NodeSettings): boolean {
  const empty = backendsOf(proxy, node).filter(isEmptyBackend);
  return Object.entries(node.conditions.backends ?? {}).some(
    ([name, trend]) => trend !== "up" && belongsToProxy(name, proxy) && !empty.some(({ backend }) => backend === name),
  );
}

/** Returns a function that lists the cloned proxies behind an address. Nothing is known of the standbys of any other. */
function proxyFinder(context: CompileContext, served: readonly ServedAddress[]): (address: ResourceId) => ResourceId[] {
  const { primitives, nodes } = context.settings;
  const proxies = primitives.filter(({ id, clone }) => clone && nodes.some((node) => backendsOf(id, node).length > 0));
  if (proxies.length === 0) return () => [];
  const services = findServices(context).map(({ parts }) => parts.map(({ id }) => id));
  return (address) =>
    proxies.flatMap(({ id, clone }) => {
      const isServer = served.some((each) => each.address.resource.id === address && each.clone === clone);
      return isServer || services.some((parts) => parts.includes(address) && parts.includes(id)) ? id : [];
    });
}
