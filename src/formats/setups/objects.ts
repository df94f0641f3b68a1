/**
 * The resources and constraints of a set-up.
 *
 * | Kind            | Resources                                                                   |
 * |-----------------|-----------------------------------------------------------------------------|
 * | All             | `NAME-vip`, `NAME-vip6`, and a clone of each of `NAME-check`, `NAME-check2` |
 * | `load-balancer` | `NAME-proxy` in the clone `NAME-proxies`                                    |
 * | `service`       | `NAME-mount`, the addresses and `NAME-unit` in the group `NAME`; `NAME-drbd`|
 *
 * In a resource that exists, only what the options control is set. So an administrator's later changes, such as a
 * monitor interval or another id, survive another run.
 */

import { isAnnouncedAddress, isProviderAddress } from "../../core/cib/agent-traits.js";
import {
  type AgentName,
  type Clone,
  type Configuration,
  type Constraint,
  type Group,
  type Primitive,
  primitivesOf,
  type Resource,
  type Values,
} from "../../core/cib/configuration.js";
import { BACKEND_EXPECT } from "../../core/cib/health/backend-expectations.js";
import { checkMetaName } from "../../core/cib/health/check-settings.js";
import { commandOf } from "../../core/cib/health/check-users.js";
import { CLIENT_PORTS, formatStatedPort } from "../../core/cib/health/client-ports.js";
import { effectiveValues, optionsOf } from "../../core/cib/options/attribute-sets.js";
import { SECRET_PLACEHOLDER } from "../../core/cib/secrets/secret-values.js";
import { banCondition, checkRuleId } from "../../core/cib/setups/check-rules.js";
import {
  addressesOf,
  findSetup,
  preferenceId,
  type StoredSetup,
  setupOf,
  withSetupOwner,
} from "../../core/cib/setups/setups.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { at } from "../../core/model/collections.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import { INFINITY, type Score } from "../../core/model/score.js";
import {
  type AddressFamily,
  CHECK_CRITERIA,
  isPrimaryCheck,
  type ProviderSettings,
  type ProxySettings,
  type Setup,
  type UnitSettings,
} from "./options.js";
import { buildClone, colocation, newPrimitive, type Owner, startOrder, withValues } from "./parts.js";
import { buildDrbd, buildMounts, storageConstraints } from "./storage-objects.js";

/** Exceeds the stickiness of the addresses, so that they return to the preferred node. */
const PREFERENCE: Score = 1000;
const COMMAND_PARAMETERS = ["secure", "command_timeout"];

export interface SetupObjects {
  /** The top-level resources. */
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  /** One for each address family. The others follow the first. */
  readonly vips: readonly Primitive[];
  /** The checks that every node runs. */
  readonly checks: readonly Primitive[];
  /** The proxy or the unit. */
  readonly server: Primitive | undefined;
}

export function versionOf(vip: Primitive): 4 | 6 {
  return addressesOf(vip)[0]?.includes(":") ? 6 : 4;
}

export function vipId(name: string, version: 4 | 6): string {
  return `${name}-vip${version === 6 ? 6 : ""}`;
}

/** Returns the id of a set-up's check: `NAME-check`, `NAME-check2` and so on. `index` starts at 0. */
export function checkId(name: string, index: number): string {
  return `${name}-check${index === 0 ? "" : index + 1}`;
}

/** `current` has the set-up as it is stored, if it exists, and the resources that it needs. */
export function buildObjects(setup: Setup, current: Configuration): SetupObjects {
  const stored = findSetup(current, setup.name);
  const owner = { ...setup, stored };
  const vips = setup.families.map((family) => buildVip(owner, family, setup));
  const checks = buildChecks(owner, setup.checks);
  const clones = checks.map((check) => buildClone(owner, `${check.id}-clone`, check));
  const placeAt = (leader: string, followers: readonly string[]): Constraint[] => [
    ...[leader, ...followers].flatMap((id) => clones.flatMap((clone) => checkConstraints(id, clone))),
    ...followers.map((id) => colocation(`${id}-with-vip`, id, leader)),
    ...(setup.prefer === undefined ? [] : [preference(setup.name, leader, setup.prefer)]),
  ];
  if (setup.kind === "service") {
    const server = buildUnit(owner, setup);
    const group = buildGroup(owner, buildMounts(owner, setup.mounts), vips, server, setup.isAddressLast);
    const drbd = setup.drbd === undefined ? undefined : buildDrbd(owner, setup.drbd);
    return {
      resources: [...clones, ...(drbd ? [drbd] : []), group],
      constraints: [...storageConstraints(setup.name, setup, group.id, drbd?.id, current), ...placeAt(group.id, [])],
      vips,
      checks,
      server,
    };
  }
  const ids = vips.map(({ id }) => id);
  const proxy = setup.kind === "load-balancer" ? buildProxy(owner, setup, ids) : undefined;
  // A check that started before its proxy would begin with a failure.
  const checkOrders = proxy
    ? clones.map(({ id, child }) => startOrder(`${child.id}-after-proxy`, proxy.clone.id, id, "Optional"))
    : [];
  return {
    resources: [...clones, ...(proxy ? [proxy.clone] : []), ...vips],
    constraints: [...(proxy?.constraints ?? []), ...checkOrders, ...placeAt(ids[0] ?? "", ids.slice(1))],
    vips,
    checks,
    server: proxy?.clone.child,
  };
}

function buildVip(
  owner: Owner,
  { version, addresses, prefix, nic, drainTimeout }: AddressFamily,
  { ports, provider }: Setup,
): Primitive {
  // A unit stops before its address moves, which leaves no connections to hand over.
  const handover = owner.kind === "service" && { "allow-migrate": "false" };
  const initial = { meta: optionsOf({ "resource-stickiness": "100", ...handover }) };
  const old = owner.stored?.vips.find((vip) => versionOf(vip) === version);
  const agent = ownAgent(provider ? "provider-vip" : "vip");
  const existing = old ?? newPrimitive(owner, vipId(owner.name, version), agent, initial);
  // Parameters are not carried over to another agent.
  const base =
    isProviderAddress(existing.agent) === isProviderAddress(agent) ? existing : { ...existing, agent, params: [] };
  const ip = !deepEqual(addressesOf(base).toSorted(), addresses) && { ip: addresses.join(" ") };
  const own = ports?.filter(({ address }) => address === undefined || addresses.includes(address));
  const meta = withValues(base.meta, { [CLIENT_PORTS]: own && (own.map(formatStatedPort).join(" ") || "none") });
  const local = { cidr_netmask: prefix, nic, drain_timeout: drainTimeout };
  const delivery = provider ? providerParameters(provider, base) : local;
  return { ...base, meta, params: withValues(base.params, { ...ip, ...delivery }) };
}

function providerParameters(provider: ProviderSettings, { params }: Primitive) {
  const { driver, endpoint, metadataUrl, hasToken, tokenFile } = provider;
  const kept = tokenFile === undefined ? effectiveValues(params).token : undefined;
  return {
    provider: driver,
    endpoint,
    metadata_url: metadataUrl,
    token: hasToken ? kept || SECRET_PLACEHOLDER : undefined,
  };
}

/**
 * Returns a primitive for each check of a set-up. The ids follow the order of the options, so that a command and a file
 * give the same resources.
 */
function buildChecks(owner: Owner, wanted: readonly Values[]): Primitive[] {
  const existing = owner.stored?.checks ?? [];
  const ids = wanted.map((_, index) => checkId(owner.name, index));
  const freeIds = ids.filter((id) => !existing.some((check) => check.id === id));
  return wanted.map((params, index) => {
    const initial = {
      params: optionsOf({ ...params, ...defaultCheckTiming(params), strict: defaultStrict(params, owner.stored) }),
    };
    const base =
      existing[index] ?? newPrimitive(owner, at(freeIds, index - existing.length), ownAgent("check"), initial);
    // A check that changes its position takes its timing along.
    const sameTarget = existing.filter((check) => targetOf(effectiveValues(check.params)) === targetOf(params));
    const { params: previous } = sameTarget.includes(base) ? base : (sameTarget[0] ?? base);
    const changesKind = isPrimaryCheck(effectiveValues(previous)) !== isPrimaryCheck(params);
    const strict = changesKind && { strict: defaultStrict(params, owner.stored) };
    return { ...base, params: withValues(previous, { command: undefined, ...strict, ...checkChanges(params) }) };
  });
}

/**
 * Returns the target of a check, with a command as `command:COMMAND`. An imported check has the parameter `command`
 * instead of a target.
 */
function targetOf(params: Values): string | undefined {
  const command = commandOf(params);
  return command === undefined ? params.target : `command:${command}`;
}

/**
 * Returns the default timing parameters of a set-up's check. No other node can take the address of a primary, so one
 * slow answer must not stop it.
 */
export function defaultCheckTiming(params: Values): Values {
  return isPrimaryCheck(params) ? { interval: "1s", fall: "3" } : { interval: "1s", fall: "2", rise: "2" };
}

/**
 * Returns `strict` for a check whose option omits it. An address must not stay on a replica, and one that BGP announces must be
 * withdrawn, because another site may announce it too.
 */
export function defaultStrict(params: Values, stored?: StoredSetup): string {
  const primitives = stored?.resources.flatMap(primitivesOf) ?? [];
  return String(isPrimaryCheck(params) || primitives.some(({ agent }) => isAnnouncedAddress(agent)));
}

/** Removes what the check no longer tests, but keeps its timing. A command also keeps what no option can set. */
function checkChanges(params: Values | undefined): Readonly<Record<string, string | undefined>> {
  const kept = params?.target?.startsWith("command:") ? COMMAND_PARAMETERS : [];
  const names = ["target", "passes_on", ...CHECK_CRITERIA, ...COMMAND_PARAMETERS];
  const omitted = names.filter((name) => !kept.includes(name)).map((name) => [name, undefined]);
  return { ...Object.fromEntries(omitted), ...params };
}

/** Returns the clone of a proxy, and the constraints by which the resources `served` run only where it does. */
export function buildProxy(owner: Owner, { proxy, config, expect }: ProxySettings, served: readonly string[]) {
  const base = buildServer(owner, `${owner.name}-proxy`, ownAgent(proxy), {});
  const child = {
    ...base,
    params: withValues(base.params, { conf: config }),
    meta: withValues(base.meta, { [BACKEND_EXPECT]: expect }),
  };
  const clone = buildClone(owner, `${owner.name}-proxies`, child);
  const constraints = served.flatMap((id) => [
    colocation(`${id}-with-proxy`, id, clone.id),
    startOrder(`${id}-after-proxy`, clone.id, id, "Mandatory"),
  ]);
  return { clone, constraints };
}

function buildUnit(owner: Owner, { unit, mayRunTwice, unitCheck }: UnitSettings): Primitive {
  // A timeout here would override both the unit's own and the administrator's `op_defaults`.
  const operations = [{ name: "monitor", interval: 10_000, options: {} }];
  const base = buildServer(owner, `${owner.name}-unit`, { class: "systemd", type: unit }, { operations });
  const check = Object.entries(checkChanges(unitCheck)).map(([name, value]) => [checkMetaName(name), value]);
  const couldRunTwice = effectiveValues(base.meta).requires === "quorum";
  const requires = mayRunTwice !== couldRunTwice && { requires: mayRunTwice ? "quorum" : undefined };
  const meta = { ...Object.fromEntries(check), ...requires };
  return { ...base, meta: withValues(base.meta, meta) };
}

/**
 * Returns the group of a service. By default the addresses precede the unit. So the unit can bind them, and in
 * availability mode it does not start while the peer still answers for them. The members of an existing group keep their
 * order, which an administrator may have changed, and a new part joins its neighbour.
 */
function buildGroup(
  owner: Owner,
  mounts: readonly Primitive[],
  vips: readonly Primitive[],
  unit: Primitive,
  isAddressLast: boolean,
): Group {
  const parts = isAddressLast ? [...mounts, unit, ...vips] : [...mounts, ...vips, unit];
  const group = owner.stored?.resources.find((resource) => resource.kind === "group");
  if (!group) return withSetupOwner({ kind: "group", id: owner.name, meta: [], members: parts }, owner);
  const moved = owner.stored && hasAddressLast(owner.stored) !== isAddressLast ? vips : [];
  // An address of the other family takes the place of the one that it replaces.
  const successorOf = (old: Primitive) =>
    parts.find(({ id }) => id === old.id) ??
    (addressesOf(old).length > 0 ? vips.filter((vip) => !group.members.some(({ id }) => id === vip.id)) : []);
  const members = group.members
    .flatMap((old) => (setupOf(old)?.name === owner.name ? successorOf(old) : old))
    .filter((member) => !moved.includes(member));
  for (const [index, part] of parts.entries()) {
    if (members.includes(part)) continue;
    const previous = parts[index - 1];
    const next = parts.slice(index).find((each) => members.includes(each));
    if (previous && part !== unit) members.splice(members.indexOf(previous) + 1, 0, part);
    else members.splice(next ? members.indexOf(next) : members.length, 0, part);
  }
  return { ...group, members };
}

/** Returns whether all addresses of a service follow its unit in their group. */
export function hasAddressLast({ resources, vips, server }: StoredSetup): boolean {
  const members = resources.find((resource) => resource.kind === "group")?.members ?? [];
  const position = server ? members.indexOf(server) : -1;
  return position >= 0 && vips.length > 0 && vips.every((vip) => members.indexOf(vip) > position);
}

/**
 * Returns the set-up's existing server with this agent, or a new one. Parameters are not carried over to another agent.
 */
function buildServer(owner: Owner, id: string, agent: AgentName, initial: Partial<Primitive>): Primitive {
  const old = owner.stored?.server;
  if (!old) return newPrimitive(owner, id, agent, initial);
  return old.agent.type === agent.type ? old : { ...old, agent, params: [] };
}

function ownAgent(type: string): AgentName {
  return { class: "ocf", provider: "quorate", type };
}

/**
 * Returns the rule that ties a resource to a check's result, and the order that starts the check first. Without the
 * order, the node that reports first would win.
 */
function checkConstraints(resource: string, { id: cloneId, child }: Clone): Constraint[] {
  const { name: attribute = child.id, strict = "" } = effectiveValues(child.params);
  const condition = banCondition(attribute, parseBoolean(strict) !== false);
  const rule = { kind: "rule", id: "", boolean: "and", score: -INFINITY, conditions: [condition] } as const;
  return [
    {
      kind: "location-rule",
      id: checkRuleId(resource, attribute),
      of: { kind: "resource", id: resource },
      rules: [rule],
    },
    startOrder(`${resource}-after-${attribute}`, cloneId, resource, "Optional"),
  ];
}

function preference(name: string, resource: string, node: string): Constraint {
  return { kind: "location", id: preferenceId(name), resource, node, score: PREFERENCE };
}
