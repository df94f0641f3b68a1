/**
 * Derives the configuration of a load balancer from the current one.
 *
 * The command recognises its own resources by their description. In those it sets only what its options control, so
 * that an administrator's later changes, such as a monitor interval, survive another run.
 */
import {
  allResources,
  type Clone,
  type Configuration,
  type Constraint,
  type Options,
  type Primitive,
  type Resource,
  type Values,
} from "../../../core/cib/configuration.js";
import { optionsOf, possibleValues } from "../../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../../core/cib/options/changes.js";
import { canonicalAddress } from "../../../core/model/ip-address.js";
import { INFINITY } from "../../../core/model/score.js";
import { defined } from "../../../formats/common/defined.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { AddressFamily, LoadBalancerOptions } from "./options.js";

export const DESCRIPTION = "created by crm setup load-balancer";

export interface LoadBalancer {
  readonly configuration: Configuration;
  /** One for each address family. The others follow the first. */
  readonly vips: readonly Primitive[];
  readonly proxy: Primitive;
}

/** Throws CommandError if an id or an address belongs to something that this command did not create. */
export function planLoadBalancer(current: Configuration, options: LoadBalancerOptions): LoadBalancer {
  const { name, families } = options;
  const vipIds = [vipId(name, 4), vipId(name, 6)];
  const cloneId = `${name}-proxies`;
  const own = findOwnResources(current, [...vipIds, cloneId], `${name}-proxy`);
  const vips = families.map((family) => buildVip(own, family, options));
  const clone = buildClone(own, cloneId, options);
  refuseForeignAddresses(current, vips, vipIds);
  const constraintIds = constraintsFor(vipIds, cloneId).map(({ id }) => id);
  refuseForeignConstraints(current, constraintIds, own);
  const ids = vips.map(({ id }) => id);
  const constraints = constraintsFor(ids, cloneId).map(
    (constraint) => current.constraints.find(({ id }) => id === constraint.id) ?? constraint,
  );
  const configuration = {
    ...current,
    properties: withValues(current.properties, {
      "two-node-mode": "auto",
      ...(options.timing && { timing: options.timing }),
    }),
    resources: replaceById<Resource>(current.resources, [...vipIds, cloneId], [clone, ...vips]),
    constraints: replaceById(current.constraints, constraintIds, constraints),
  };
  return { configuration, vips, proxy: clone.child };
}

/** The proxy of a new load balancer with the default name, and the constraints that tie other resources to it. */
export function planProxy(proxy: LoadBalancerOptions["proxy"], config: string | undefined, ids: readonly string[]) {
  const clone = buildClone([], "lb-proxies", { name: "lb", proxy, config });
  return { clone, constraints: ids.flatMap((id) => constraintsFor([id], clone.id)) };
}

/** The addresses of an address resource, in canonical form. */
export function addressesOf({ params }: Resource): string[] {
  return [...possibleValues(params, "ip"), ...possibleValues(params, "ipv6addr")]
    .join(" ")
    .split(/[ ,]+/)
    .filter(Boolean)
    .map(canonicalAddress);
}

function vipId(name: string, version: 4 | 6): string {
  return `${name}-vip${version === 6 ? 6 : ""}`;
}

function findOwnResources(current: Configuration, topLevelIds: readonly string[], proxyId: string): Resource[] {
  const own = current.resources.filter(({ id }) => topLevelIds.includes(id));
  const children = own.flatMap((resource) => (resource.kind === "clone" ? [resource.child] : []));
  for (const resource of allResources(current)) {
    if (resource.id !== proxyId && !topLevelIds.includes(resource.id)) continue;
    if (resource.description !== DESCRIPTION)
      throw conflict(`the resource ${resource.id} was not created by this command: choose another --name`);
    if (!own.includes(resource) && !children.some((child) => child === resource))
      throw conflict(`${resource.id} has been moved into a group or clone: change it with \`crm configure edit\``);
  }
  if (children.some(({ id }) => id !== proxyId))
    throw conflict(`the clone no longer consists of ${proxyId}: change it with \`crm configure edit\``);
  return [...own, ...children];
}

function refuseForeignAddresses(current: Configuration, vips: readonly Primitive[], ownIds: readonly string[]): void {
  const wanted = vips.flatMap(addressesOf);
  for (const resource of allResources(current)) {
    const taken = addressesOf(resource).find((address) => wanted.includes(address));
    if (taken && !ownIds.includes(resource.id))
      throw conflict(`${taken} already belongs to the resource ${resource.id}: choose another address`);
  }
}

function refuseForeignConstraints(current: Configuration, ids: readonly string[], own: readonly Resource[]): void {
  const isOwn = (id: string) => own.some((resource) => resource.id === id);
  const isOwnConstraint = (constraint: Constraint) =>
    (constraint.kind === "colocation" && isOwn(constraint.resource)) ||
    (constraint.kind === "order" && isOwn(constraint.then));
  const foreign = current.constraints.find((each) => ids.includes(each.id) && !isOwnConstraint(each));
  if (foreign) throw conflict(`the constraint ${foreign.id} was not created by this command: choose another --name`);
}

function conflict(message: string): CommandError {
  return new CommandError(ExitCode.invalidConfiguration, `${message}; nothing was changed`);
}

function buildVip(own: readonly Resource[], family: AddressFamily, { name, nic }: LoadBalancerOptions): Primitive {
  const base = ownOrNewPrimitive(own, vipId(name, family.version), "vip", { "resource-stickiness": "100" });
  return {
    ...base,
    params: withValues(base.params, { ip: family.addresses.join(" "), cidr_netmask: family.prefix, nic }),
    meta: withValues(base.meta, { requires: "lease" }),
  };
}

function buildClone(
  own: readonly Resource[],
  id: string,
  options: Pick<LoadBalancerOptions, "name" | "proxy" | "config">,
): Clone & { child: Primitive } {
  const base = ownOrNewPrimitive(own, `${options.name}-proxy`, options.proxy, {});
  const child = {
    ...base,
    params: withValues(base.params, { conf: options.config }),
    meta: withValues(base.meta, { requires: "quorum" }),
  };
  const existing = own.find((resource): resource is Clone => resource.kind === "clone" && resource.id === id);
  return { ...(existing ?? { kind: "clone", id, description: DESCRIPTION, meta: [] }), child };
}

/** Parameters are not carried over to another agent. */
function ownOrNewPrimitive(own: readonly Resource[], id: string, type: string, meta: Values): Primitive {
  const agent = { class: "ocf", provider: "quorate", type } as const;
  const existing = own.find((resource): resource is Primitive => resource.kind === "primitive" && resource.id === id);
  if (existing) return existing.agent.type === type ? existing : { ...existing, agent, params: [] };
  const operations = [{ name: "monitor", interval: 2000, options: { timeout: "20s" } }];
  return { kind: "primitive", id, agent, description: DESCRIPTION, params: [], meta: optionsOf(meta), operations };
}

/** An address runs only where the proxy does, and is removed before the proxy stops. */
function constraintsFor(vipIds: readonly string[], cloneId: string): Constraint[] {
  const colocation = (id: string, resource: string, primary: string): Constraint => {
    return { kind: "colocation", id, score: INFINITY, resource, with: primary };
  };
  const [first = ""] = vipIds;
  return vipIds.flatMap((id) => [
    colocation(`${id}-with-proxy`, id, cloneId),
    {
      kind: "order",
      id: `${id}-after-proxy`,
      orderKind: "Mandatory",
      first: cloneId,
      firstAction: "start",
      then: id,
      thenAction: "start",
      symmetrical: true,
    },
    ...(id === first ? [] : [colocation(`${id}-with-vip`, id, first)]),
  ]);
}

/** Replaces the items with these ids, keeping their positions. Those without a replacement are removed. */
function replaceById<T extends { id: string }>(items: readonly T[], ids: readonly string[], wanted: readonly T[]): T[] {
  const kept = items.flatMap((item) => (ids.includes(item.id) ? wanted.filter(({ id }) => id === item.id) : [item]));
  return [...kept, ...wanted.filter((item) => !kept.includes(item))];
}

/** An undefined value removes the name. */
function withValues(options: Options, changes: Readonly<Record<string, string | undefined>>): Options {
  const remove = Object.keys(changes).filter((name) => changes[name] === undefined);
  return changeOptions(options, { set: defined(changes) as Values, remove });
}
