/**
 * The rules of the manual, applied to a configuration as it is written.
 *
 * The product implements the same rules. This second implementation is deliberate: a check that asked the product would
 * share its bugs. This module therefore imports only types. Sets of options with a rule are ignored.
 */
import type {
  Condition,
  Configuration,
  OperationConfig,
  Options,
  Primitive,
  Resource,
  Rule,
  Values,
} from "../../src/core/cib/configuration.js";
import type { MembershipConfig } from "../../src/core/cib/membership/membership-config.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";

/** A primitive with the values that it inherits. */
interface WrittenPrimitive {
  readonly id: ResourceId;
  /** As in `ocf:quorate:vip`. */
  readonly agent: string;
  /** The ids of its clone and its group, followed by its own. */
  readonly path: readonly ResourceId[];
  readonly params: Values;
  readonly meta: Values;
  readonly operations: readonly OperationConfig[];
  /** With the default applied. */
  readonly requires: string;
  readonly isFenceDevice: boolean;
  readonly isCloned: boolean;
  readonly isPromotable: boolean;
}

export const PROVIDER_VIP = "ocf:quorate:provider-vip";

/** The defaults of `requires`, from docs/reference/options.md. Any other agent needs fencing. */
const LEASED_BY_DEFAULT = ["vip", "routed-vip", "provider-vip"].map((type) => `ocf:quorate:${type}`);
const QUORUM_BY_DEFAULT = ["haproxy", "nginx", "httpd", "lvs", "ping", "check", "notify", "route"].map(
  (type) => `ocf:quorate:${type}`,
);

const knownPrimitives = new WeakMap<Configuration, readonly WrittenPrimitive[]>();
const knownProviderAddresses = new WeakMap<Configuration, ReadonlyMap<string, ResourceId>>();

export function valuesOf(options: Options = []): Values {
  const sets = options.filter(({ rule }) => !rule).toSorted((a, b) => a.score - b.score);
  return Object.assign({}, ...sets.map(({ values }) => values));
}

export function isTrue(value: string | undefined, byDefault = false): boolean {
  return value === undefined ? byDefault : /^(true|yes|on|y|1)$/i.test(value);
}

/**
 * Returns all primitives, in configuration order. A value comes from the primitive, its template, its group, its clone
 * or `rsc_defaults`.
 */
export function writtenPrimitives(configuration: Configuration): readonly WrittenPrimitive[] {
  const visit = (resource: Resource, parents: readonly Resource[]): readonly WrittenPrimitive[] => {
    if (resource.kind === "primitive") return [readPrimitive(configuration, resource, parents)];
    const children = resource.kind === "clone" ? [resource.child] : resource.members;
    return children.flatMap((child) => visit(child, [...parents, resource]));
  };
  const primitives = knownPrimitives.get(configuration) ?? configuration.resources.flatMap((each) => visit(each, []));
  knownPrimitives.set(configuration, primitives);
  return primitives;
}

function readPrimitive(configuration: Configuration, own: Primitive, parents: readonly Resource[]): WrittenPrimitive {
  const layers = [...parents, configuration.templates?.find(({ id }) => id === own.template), own];
  const meta: Values = Object.assign(
    valuesOf(configuration.rscDefaults),
    ...layers.map((each) => valuesOf(each?.meta)),
  );
  const agent = [own.agent.class, own.agent.provider, own.agent.type].filter(Boolean).join(":");
  const hasLease = LEASED_BY_DEFAULT.includes(agent);
  const byDefault = hasLease ? "lease" : QUORUM_BY_DEFAULT.includes(agent) ? "quorum" : "fencing";
  const requires = meta.requires?.toLowerCase() ?? byDefault;
  const clone = parents.find(({ kind }) => kind === "clone");
  return {
    id: own.id,
    agent,
    path: [...parents, own].map(({ id }) => id),
    params: Object.assign({}, ...layers.map((each) => valuesOf(each?.params))),
    meta,
    operations: layers.flatMap((each) => (each && "operations" in each ? each.operations : [])),
    requires: requires === "lease" && !hasLease ? "fencing" : requires,
    isFenceDevice: own.agent.class === "stonith",
    isCloned: clone !== undefined,
    isPromotable: isTrue(valuesOf(clone?.meta).promotable),
  };
}

/** Returns the resource of each address that a provider moves. IPv6 addresses must be written in their shortest form. */
export function providerAddressesOf(configuration: Configuration): ReadonlyMap<string, ResourceId> {
  const known = knownProviderAddresses.get(configuration);
  if (known) return known;
  const addresses = new Map<string, ResourceId>();
  for (const { id, agent, params } of writtenPrimitives(configuration))
    if (agent === PROVIDER_VIP) for (const address of (params.ip ?? "").split(/[ ,]+/)) addresses.set(address, id);
  knownProviderAddresses.set(configuration, addresses);
  return addresses;
}

/** Returns the values of `on-fail` that are written for an operation, in any role and at any interval. */
export function onFailPolicies(configuration: Configuration, resource: ResourceId, operation: string): string[] {
  const operations = writtenPrimitives(configuration).find(({ id }) => id === resource)?.operations ?? [];
  const written = operations.filter(({ name }) => name === operation).map(({ options }) => options);
  return [...written, valuesOf(configuration.opDefaults)].flatMap((options) => options["on-fail"] ?? []);
}

/** Returns the primitives at or below the resource with this id. */
export function primitivesBelow(configuration: Configuration, id: ResourceId): readonly WrittenPrimitive[] {
  return writtenPrimitives(configuration).filter(({ path }) => path.includes(id));
}

export function isFencingEnabled({ properties }: Configuration): boolean {
  const values = valuesOf(properties);
  return isTrue(values["stonith-enabled"] ?? values["fencing-enabled"], true);
}

export function reliesOnWatchdogs({ properties }: Configuration): boolean {
  return Number.parseFloat(valuesOf(properties)["stonith-watchdog-timeout"] ?? "0") !== 0;
}

/** Returns the enabled fence devices that may list the node as a target. */
export function fenceDevicesOf(configuration: Configuration, node: NodeName): readonly WrittenPrimitive[] {
  return writtenPrimitives(configuration).filter(({ isFenceDevice, params, meta }) => {
    const { pcmk_host_list: list = "", pcmk_host_map: map = "", pcmk_host_check: method = "static-list" } = params;
    const targets = `${list} ${map}`.split(/[\s,;:=]+/).filter(Boolean);
    const isTarget = method !== "static-list" || targets.length === 0 || targets.includes(node);
    return isFenceDevice && isTarget && meta["target-role"] !== "Stopped" && hasFenceDevice(configuration);
  });
}

/** Returns whether a device is enabled. In a topology, all devices of one level must be. */
export function hasFenceDevice(configuration: Configuration): boolean {
  const { fencingTopology: levels } = configuration;
  const enabled = writtenPrimitives(configuration).flatMap(({ id, isFenceDevice, meta }) =>
    isFenceDevice && meta["target-role"] !== "Stopped" ? id : [],
  );
  const isUsable = (id: ResourceId) =>
    !levels.some(({ devices }) => devices.includes(id)) ||
    levels.some(
      ({ devices }) => devices.includes(id) && devices.every((each) => enabled.includes(each) || each === "watchdog"),
    );
  return enabled.some(isUsable);
}

/** A configuration, with the nodes and quorum options that it applies to. */
export interface WrittenCluster {
  readonly configuration: Configuration;
  readonly membership: MembershipConfig;
}

/**
 * Returns whether the cluster is a pair in availability mode. See docs/reference/availability-mode.md, and
 * `two-node-mode` in docs/reference/options.md.
 */
export function isAvailabilityMode({ configuration, membership }: WrittenCluster): boolean {
  const mode = valuesOf(configuration.properties)["two-node-mode"];
  const canFenceBoth =
    isFencingEnabled(configuration) &&
    Object.keys(membership.nodes).every((node) => fenceDevicesOf(configuration, node).length > 0);
  return membership.quorum.twoNode && (mode === "availability" || (mode === "auto" && !canFenceBoth));
}

/**
 * Returns the proof that the primitive has stopped on a lost node: the table of docs/internals/safety.md. With `none`,
 * it may run twice. With `fencing`, it waits for the administrator if the node cannot be fenced.
 */
export function proofOfStop(cluster: WrittenCluster, primitive: WrittenPrimitive): "lease" | "fencing" | "none" {
  const { requires, agent, isFenceDevice } = primitive;
  if (isFenceDevice || requires === "quorum" || requires === "nothing") return "none";
  if (requires === "lease" && !cluster.membership.quorum.twoNode) return "lease";
  const canBeProbed = agent === "ocf:quorate:vip" || agent === PROVIDER_VIP;
  if (requires === "lease" && canBeProbed && isAvailabilityMode(cluster)) return "none";
  return isFencingEnabled(cluster.configuration) ? "fencing" : "none";
}

/**
 * Returns the primitives that are not started because nothing can fence (docs/concepts/leases.md).
 * On two nodes without availability mode, that is all of them.
 */
export function waitingForDevice(cluster: WrittenCluster): readonly ResourceId[] {
  const { configuration, membership } = cluster;
  if (!isFencingEnabled(configuration) || hasFenceDevice(configuration) || reliesOnWatchdogs(configuration)) return [];
  const isAll = membership.quorum.twoNode && !isAvailabilityMode(cluster);
  return writtenPrimitives(configuration).flatMap((each) =>
    isAll || proofOfStop(cluster, each) === "fencing" ? each.id : [],
  );
}

/** Returns whether the nodes must be unfenced, which only a fence device can do, and there is none. */
export function waitsForUnfencing(configuration: Configuration): boolean {
  const isRequired = writtenPrimitives(configuration).some(({ requires }) => requires === "unfencing");
  return isRequired && isFencingEnabled(configuration) && !hasFenceDevice(configuration);
}

/** Returns whether the cluster, a node or a resource is in maintenance or unmanaged. */
export function hasUnmanagedResource(configuration: Configuration): boolean {
  return (
    [undefined, ...Object.keys(configuration.nodes)].some((node) => isInMaintenance(configuration, node)) ||
    writtenPrimitives(configuration).some(({ meta }) => isTrue(meta.maintenance) || !isTrue(meta["is-managed"], true))
  );
}

/** Returns whether the whole cluster is in maintenance, or else this node. */
export function isInMaintenance({ properties, nodes }: Configuration, node?: NodeName): boolean {
  return (
    isTrue(valuesOf(properties)["maintenance-mode"]) || isTrue(valuesOf(nodes[node ?? ""]?.attributes).maintenance)
  );
}

/** The primitive `dependent` needs `primary`: to run first (`order`), on its node (`with`), or elsewhere (`apart`). */
interface Dependency {
  readonly kind: "order" | "with" | "apart";
  readonly dependent: ResourceId;
  readonly primary: ResourceId;
}

/**
 * Returns the dependencies between primitives that follow from groups, and from the mandatory orders and colocations of
 * two resources.
 */
export function dependenciesOf(configuration: Configuration): readonly Dependency[] {
  const between = (kind: Dependency["kind"], dependent: ResourceId, primary: ResourceId) =>
    primitivesBelow(configuration, dependent).flatMap(({ id }) =>
      primitivesBelow(configuration, primary).map((each) => ({ kind, dependent: id, primary: each.id })),
    );
  const inGroups = writtenPrimitives(configuration).flatMap(({ id, path }, index, all) => {
    const previous = all[index - 1];
    if (!previous || previous.path[0] !== path[0]) return [];
    return [...between("order", id, previous.id), ...between("with", id, previous.id)];
  });
  const inConstraints = configuration.constraints.flatMap((each) => {
    if (each.kind === "order" && each.orderKind === "Mandatory") return between("order", each.then, each.first);
    if (each.kind !== "colocation" || Math.abs(each.score) < 1_000_000) return [];
    return between(each.score > 0 ? "with" : "apart", each.resource, each.with);
  });
  return [...inGroups, ...inConstraints];
}

/** Returns these primitives, and all that they reach by following the dependencies towards one end. */
export function follow(
  dependencies: readonly Dependency[],
  towards: "dependent" | "primary",
  start: Iterable<ResourceId>,
): ReadonlySet<ResourceId> {
  const from = towards === "dependent" ? "primary" : "dependent";
  const reached = new Set(start);
  for (const id of reached) for (const each of dependencies) if (each[from] === id) reached.add(each[towards]);
  return reached;
}

/**
 * Returns the primitives that the cluster may fail to place while it leaves those in `stuck` alone: these, their
 * dependents, and whatever may stop only after one that `isActive`.
 */
export function heldUpBy(
  configuration: Configuration,
  stuck: readonly ResourceId[],
  isActive: (id: ResourceId) => boolean,
): ReadonlySet<ResourceId> {
  const dependencies = dependenciesOf(configuration);
  const orders = dependencies.filter(({ kind }) => kind === "order");
  return follow(dependencies, "dependent", [...stuck, ...follow(orders, "primary", stuck.filter(isActive))]);
}

/** Returns the primitives that a rule bans from every node without a result of one of these checks. */
export function needingResultOf(configuration: Configuration, checks: readonly ResourceId[]): readonly ResourceId[] {
  const isMissingResult = (each: Condition) =>
    each.kind === "attribute" && each.operation === "not_defined" && checks.includes(each.attribute);
  const bans = ({ score, boolean, conditions }: Rule) =>
    score === -1_000_000 && boolean === "or" && conditions.some(isMissingResult);
  return configuration.constraints.flatMap((each) =>
    each.kind === "location-rule" && each.of.kind === "resource" && each.rules.some(bans)
      ? primitivesBelow(configuration, each.of.id).map(({ id }) => id)
      : [],
  );
}

/**
 * Returns the longest time, in milliseconds, for which a holder may answer without a renewal: the claims in
 * docs/internals/safety.md. An address whose gate has been removed lives up to three seconds longer than the gate.
 */
export function longestLeaseMs(tokenMs: number, isGated: boolean, isRestartAnnounced: boolean): number {
  const withoutGateMs = Math.max(2 * tokenMs, tokenMs + 1000, 1300) + 1100;
  if (isRestartAnnounced) return Math.max(21_100, withoutGateMs) + (isGated ? 0 : 3000);
  return isGated ? tokenMs + 10 : Math.max(withoutGateMs, tokenMs + 3010);
}
