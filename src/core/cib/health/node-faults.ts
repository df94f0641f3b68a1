/**
 * The faults of a node: the one interpretation of its checks, backends, readiness tests and address probes. Placement,
 * handover, the assessment, the history, the status and `crm why` all read this. See docs/internals/service-health.md.
 *
 * It looks at one node only. Whether another node is better is for placement to say.
 */

import type { ResourceId } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import { getOwn, memoize } from "../../model/records.js";
import type { Configuration, Values } from "../configuration.js";
import { type BackendTrend, type EstimatedTime, isUnusedBackend, publishedServerChange } from "./backend-attributes.js";
import { type Backend, backendId, expectationOf, requiredBackends } from "./backend-states.js";
import { checksAffecting, findCheck, isNeededBy, listChecks } from "./checks.js";
import type { Difference } from "./comparisons.js";
import type { NodeConditions } from "./conditions.js";
import { isBlockedOnly, isFoundByHolder, isUnreachable, type ProbeDoubt, type ProbeFailure } from "./probe-results.js";
import { isFailing, type Owner } from "./provider-reports.js";
import { type ReadinessProblem, readinessProblem, resourcesWithProblems, WHOLE_NODE } from "./readiness.js";
import { serversIn } from "./server-attributes.js";

interface FaultBase {
  /** A primitive, or `WHOLE_NODE`. */
  readonly resource: ResourceId;
  /** The effect of the fault on this node for the services that need `resource`. */
  readonly effect: "serves-nobody" | "serves-some" | "cannot-start" | "warning";
  /** When it began, in milliseconds since 1970, if that is known. */
  readonly since?: number;
}

/** Plain data, so that a thread can send it. */
export type NodeFault = FaultBase &
  (
    | /** `resource` is the check, or the primitive that has it. `reason` is public, and `output` is not. */
    { readonly kind: "check"; readonly reason: string; readonly output?: string }
    | { readonly kind: "empty-backend"; readonly backend: string }
    | { readonly kind: "backup-only"; readonly backend: string }
    | {
        readonly kind: "server-down";
        readonly backend: string;
        readonly server: string;
        readonly reason: string;
        readonly isUnresolved: boolean;
      }
    /** It moves nothing by itself, because a firewall may treat a node differently from a client. */
    | ({ readonly kind: "address-probe"; readonly service: ResourceId; readonly doubt?: ProbeDoubt } & ProbeFailure)
    | { readonly kind: "readiness"; readonly reason: string; readonly state: ReadinessProblem["state"] }
    /** The node would serve less than the holder. */
    | { readonly kind: "difference"; readonly service: ResourceId; readonly difference: Difference }
    /** The node's leases keep lapsing. `resource` is `WHOLE_NODE`. */
    | { readonly kind: "slow-holder" }
    /** The node has the address, but the provider delivers it to `owner`. `failure` is why its calls fail. It moves nothing. */
    | { readonly kind: "undelivered"; readonly owner?: Owner; readonly failure?: string; readonly isBlind?: boolean }
    /** The node's calls of the provider fail. */
    | { readonly kind: "no-provider"; readonly reason: string; readonly isRefused: boolean }
    /** The node has had to take the address back repeatedly. */
    | { readonly kind: "contested" }
  );

/** A fault of a backend, or of one of its servers. */
export type BackendFault = Extract<NodeFault, { readonly backend: string }>;

/** The known facts about one node. Both `NodeStatus` and the scheduler's `NodeSettings` have this shape. */
export interface NodeFacts {
  readonly attributes: Values;
  readonly conditions?: NodeConditions | undefined;
}

const SLOW_HOLDER: NodeFault = { kind: "slow-holder", resource: WHOLE_NODE, effect: "warning" };

const cache = new WeakMap<NodeFacts, { readonly configuration: Configuration; readonly faults: NodeFault[] }>();

/** Returns the faults of a node, ordered by kind. It does not matter whether the node holds an address. */
export function nodeFaults(configuration: Configuration, node: NodeFacts): readonly NodeFault[] {
  const cached = cache.get(node);
  if (cached?.configuration === configuration) return cached.faults;
  const faults = [
    ...checkFaults(configuration, node),
    ...backendFaults(configuration, node),
    ...serverFaults(configuration, node),
    ...readinessFaults(node),
    ...probeFaults(node),
    ...differenceFaults(node),
    ...providerFaults(node),
    ...(node.conditions?.slowness === "lapsing" ? [SLOW_HOLDER] : []),
  ];
  cache.set(node, { configuration, faults });
  return faults;
}

const byResource = memoize((faults: readonly NodeFault[]) => Map.groupBy(faults, ({ resource }) => resource));

/**
 * Returns the faults of one resource on a node. They are indexed, because a node whose server has died has a fault for
 * each service, and each service asks for its own.
 */
function faultsOf(configuration: Configuration, node: NodeFacts, resource: ResourceId): readonly NodeFault[] {
  return byResource(nodeFaults(configuration, node)).get(resource) ?? [];
}

/** Returns the faults of one kind that a primitive or check has on a node. */
export function faultsOfKind<Kind extends NodeFault["kind"]>(
  configuration: Configuration,
  node: NodeFacts,
  kind: Kind,
  resource: ResourceId,
): (NodeFault & { readonly kind: Kind })[] {
  return faultsOf(configuration, node, resource).filter(
    (fault): fault is NodeFault & { kind: Kind } => fault.kind === kind,
  );
}

/** Returns whether the primitive or check has a fault of its own with which the node would serve no client. */
export function servesNobody(configuration: Configuration, node: NodeFacts, resource: ResourceId): boolean {
  return faultsOf(configuration, node, resource).some(
    (fault) => !isAboutPath(fault) && fault.effect === "serves-nobody",
  );
}

/** Returns whether the fault lies between the clients and the node, so that the node's own service may be sound. */
function isAboutPath({ kind }: NodeFault): boolean {
  return kind === "address-probe" || kind === "undelivered";
}

/** Returns whether the proxy has no server for any client. */
export function lacksAllServers(configuration: Configuration, node: NodeFacts, proxy: ResourceId): boolean {
  return faultsOfKind(configuration, node, "empty-backend", proxy).some(({ effect }) => effect === "serves-nobody");
}

export function isSlowHolder(configuration: Configuration, node: NodeFacts): boolean {
  return faultsOfKind(configuration, node, "slow-holder", WHOLE_NODE).length > 0;
}

/** A backend by which nodes are compared. */
interface RatedBackend extends Backend {
  /** The trend that it will have if nothing changes. */
  readonly rating: Exclude<BackendTrend, "changing">;
  /** It has had this rating for so long that the other proxies would have noticed a shared failure. */
  readonly isSettled: boolean;
}

/** Returns the required backends that serve or have a fault. */
export function ratedBackends(configuration: Configuration, node: NodeFacts): RatedBackend[] {
  const backends = requiredBackends(configuration, node.attributes);
  if (backends.length === 0) return [];
  const ratings = new Map<string, RatedBackend["rating"]>();
  for (const fault of nodeFaults(configuration, node)) {
    if (fault.kind === "empty-backend") ratings.set(backendId(fault), "down");
    if (fault.kind === "backup-only") ratings.set(backendId(fault), "backup");
  }
  return backends.flatMap((backend) => {
    if (backend.state === "disabled" && !ratings.has(backend.id)) return [];
    const rating = ratings.get(backend.id) ?? "up";
    return { ...backend, rating, isSettled: getOwn(node.conditions?.backends, backend.id) === rating };
  });
}

/**
 * Returns the proxy's estimate of when it lost its last server or regained its first, if that has happened between two
 * versions of a node's status. An old time that is published again, for example after a rejoin, does not count.
 */
export function newServerChange(
  configuration: Configuration,
  before: NodeFacts,
  after: NodeFacts,
  proxy: ResourceId,
): EstimatedTime | undefined {
  const change = publishedServerChange(before.attributes, after.attributes, proxy);
  const lacksServers = (node: NodeFacts) => lacksAllServers(configuration, node, proxy);
  return change && lacksServers(before) !== lacksServers(after) ? change : undefined;
}

/** Returns the fault that is expected to make a start of the primitive fail, if there is one. */
export function obstacleToStart(configuration: Configuration, node: NodeFacts, resource: ResourceId) {
  return faultsOfKind(configuration, node, "readiness", resource).find(({ effect }) => effect === "cannot-start");
}

/** Returns the faults that clients of these primitives would notice: their own, and those of the checks that they need. */
export function clientFaults(
  configuration: Configuration,
  node: NodeFacts,
  parts: readonly { readonly id: ResourceId; readonly mustBePromoted: boolean }[],
): NodeFault[] {
  const all = nodeFaults(configuration, node);
  if (all.length === 0) return [];
  const ids = new Set(parts.flatMap(({ id }) => [id, ...checksAffecting(configuration, id).map((check) => check.id)]));
  const related = [...ids].flatMap((id) => faultsOf(configuration, node, id));
  return related
    .sort((a, b) => all.indexOf(a) - all.indexOf(b))
    .filter((fault) => {
      const { kind, resource, effect } = fault;
      if (isAboutPath(fault)) return false;
      if (effect !== "serves-nobody" && effect !== "serves-some") return false;
      const check = kind === "check" ? findCheck(configuration, resource) : undefined;
      return parts.some(({ id, mustBePromoted }) => (check ? isNeededBy(check, id, mustBePromoted) : id === resource));
    });
}

/** Returns what the address probe has found about a service. The functions above, on which actions depend, omit that. */
export function probeFaultsOf(configuration: Configuration, node: NodeFacts, service: ResourceId) {
  return nodeFaults(configuration, node)
    .filter((fault) => fault.kind === "address-probe")
    .filter((fault) => fault.service === service);
}

/** Returns whether the primitive has a check of its own without a result. That is no fault yet. */
export function awaitsOwnCheck(configuration: Configuration, { conditions }: NodeFacts, id: ResourceId): boolean {
  return findCheck(configuration, id)?.owner === "resource" && !getOwn(conditions?.checks, id);
}

function checkFaults(configuration: Configuration, { attributes, conditions }: NodeFacts): NodeFault[] {
  return listChecks(configuration).flatMap(({ id, attribute = "", isTimer, isReversed, isCompared }) => {
    if (isTimer || isReversed) return [];
    const fault = { kind: "check", resource: id, effect: "serves-nobody" } as const;
    const result = getOwn(conditions?.checks, id);
    // A CIB file has the attributes, but no results.
    if (!result)
      return isCompared && getOwn(attributes, attribute) === "0" ? { ...fault, reason: `${attribute} is 0` } : [];
    const { state, reason, since, output } = result;
    return state === "failing" ? { ...fault, reason, since, ...(output && { output }) } : [];
  });
}

function backendFaults(configuration: Configuration, { attributes }: NodeFacts): NodeFault[] {
  const backends = requiredBackends(configuration, attributes);
  // An unused backend is required if it has a stored expectation, but its servers replace none that clients need.
  const serving = new Set(backends.filter(({ up, isUnused }) => up > 0 && !isUnused).map(({ resource }) => resource));
  const failing = new Set(backends.filter(({ state }) => state === "empty").map(({ resource }) => resource));
  return backends.flatMap(({ resource, backend, state, expectation }): NodeFault | [] => {
    if (state === "up") return [];
    if (state === "backup-only") {
      // A backup may be a maintenance page or a working database, so it never counts as serving nobody.
      const isReplaced = expectation === "one" && !reliesOnUncheckedServers(attributes, resource, backend);
      const effect = isReplaced ? "warning" : "serves-some";
      return { kind: "backup-only", resource, backend, effect };
    }
    // A disabled backend is deliberate. It is a fault only if nothing else explains why the proxy has no server.
    if (state === "disabled" && (serving.has(resource) || failing.has(resource))) return [];
    const effect = serving.has(resource) ? "serves-some" : "serves-nobody";
    return { kind: "empty-backend", resource, backend, effect };
  });
}

/** Returns whether no server in use has passed a health check. A maintenance page usually has none. */
function reliesOnUncheckedServers(attributes: Values, proxy: ResourceId, backend: string): boolean {
  const healths = serversIn(attributes)
    .filter((each) => each.proxy === proxy && each.backend === backend && each.report.state === "ready")
    .map(({ report }) => report.health);
  return healths.includes("unchecked") && !healths.includes("up");
}

/**
 * Returns a warning for each backend server that is down from this node. A server is not at fault if an administrator
 * has taken it out of service, or if its backend meets its expectation.
 */
function serverFaults(configuration: Configuration, { attributes }: NodeFacts): NodeFault[] {
  const empty = new Set(requiredBackends(configuration, attributes).flatMap(({ id, up }) => (up === 0 ? id : [])));
  return serversIn(attributes).flatMap(({ proxy: resource, backend, server, report, isUnresolved }): NodeFault | [] => {
    if (report.state !== "ready" || report.health !== "down") return [];
    const id = backendId({ resource, backend });
    const expectation = expectationOf(configuration, resource, backend, isUnusedBackend(attributes, id));
    if (expectation !== "all" && !empty.has(id)) return [];
    const reason = isUnresolved ? "DNS has no address for it" : (report.reason ?? "the health check fails");
    return { kind: "server-down", resource, effect: "warning", reason, backend, server, isUnresolved };
  });
}

function readinessFaults({ conditions }: NodeFacts): NodeFault[] {
  return resourcesWithProblems(conditions).flatMap((resource) => {
    const problem = readinessProblem(conditions, resource);
    if (!problem) return [];
    const { state, reason, since } = problem;
    const effect = state === "warning" ? "warning" : "cannot-start";
    return { kind: "readiness", resource, effect, reason, since: since * 1000, state };
  });
}

function probeFaults({ conditions }: NodeFacts): NodeFault[] {
  return Object.entries(conditions?.probes ?? {}).flatMap(([service, result]) => {
    const effect = isUnreachable(result) ? "serves-nobody" : "serves-some";
    const doubt = isBlockedOnly(result) ? getOwn(conditions?.probeDoubts, service) : undefined;
    return result.failures.flatMap((failure) => {
      // That is the fault `undelivered`.
      if (getOwn(conditions?.providers, failure.resource)?.delivery === "waiting") return [];
      const isCurrent = result.isProbed || isFoundByHolder(failure);
      const reason = isCurrent
        ? failure.reason
        : publicText`${failure.reason}; this is the last known result, because no other node can try the port`;
      return { ...failure, kind: "address-probe", service, effect, reason, ...(doubt && { doubt }) };
    });
  });
}

/** Returns the confirmed differences of a standby. Those of a holder that is to be left explain its probe's failure. */
function differenceFaults({ conditions }: NodeFacts): NodeFault[] {
  return Object.entries(conditions?.comparisons ?? {}).flatMap(([service, { differences, leavesFor }]) =>
    differences.flatMap((difference): NodeFault | [] => {
      const { resource, since, isConfirmed } = difference;
      if (!isConfirmed || leavesFor) return [];
      return { kind: "difference", resource, effect: "warning", since, service, difference };
    }),
  );
}

function providerFaults({ conditions }: NodeFacts): NodeFault[] {
  return Object.entries(conditions?.providers ?? {}).flatMap(([resource, report]) => {
    const { access, delivery, sighting, isBlind, isContested } = report;
    const faults: NodeFault[] = [];
    if (delivery === "waiting")
      faults.push({
        kind: "undelivered",
        resource,
        effect: "serves-nobody",
        ...(isBlind ? { isBlind } : sighting && { owner: sighting.owner }),
        ...(isFailing(access) && { failure: access.reason }),
      });
    if (isFailing(access)) {
      const isRefused = access.kind === "refused";
      faults.push({ kind: "no-provider", resource, effect: "warning", reason: access.reason, isRefused });
    }
    if (isContested) faults.push({ kind: "contested", resource, effect: "warning" });
    return faults;
  });
}
