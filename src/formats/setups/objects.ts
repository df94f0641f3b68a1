/**
 * The resources and constraints of a set-up.
 *
 * | Kind            | Resources                                                                   |
 * |-----------------|-----------------------------------------------------------------------------|
 * | All             | `NAME-vip`, `NAME-vip6`, and a clone of each of `NAME-check`, `NAME-check2` |
 * | `load-balancer` | `NAME-proxy` in the clone `NAME-proxies`                                    |
 * | `service`       | `NAME-unit`, after the addresses in the group `NAME`                        |
 *
 * In a resource that exists, only what the options control is set. So an administrator's later changes, such as a
 * monitor interval, survive another run.
 */
import { checkMetaName } from "../../core/cib/check-settings.js";
import type {
  AgentName,
  Clone,
  Constraint,
  Group,
  Options,
  Primitive,
  Resource,
  Values,
} from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../core/cib/options/changes.js";
import { INFINITY, type Score } from "../../core/model/score.js";
import { defined } from "../common/defined.js";
import type { AddressFamily, ProxySettings, Setup, SetupKind, UnitSettings } from "./options.js";
import { CHECK_CRITERIA, SETUP_OPTIONS } from "./options.js";

/** Exceeds the stickiness of the addresses, so that they return to the preferred node. */
const PREFERENCE: Score = 1000;
/** Exceeds the 90 s that systemd gives a unit by default. */
const UNIT_TIMEOUT = { timeout: "100s" };
const COMMAND_PARAMETERS = ["user", "secure", "command_timeout"];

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

/** A set-up as far as it is needed to build a resource. `existing` has its current resources, at any depth. */
interface Owner {
  readonly kind: SetupKind;
  readonly name: string;
  readonly existing: readonly Resource[];
}

/** The description by which a set-up recognises its resources. */
export function setupDescription(kind: SetupKind): string {
  return `created by crm setup ${kind}`;
}

/** Undefined if the resource belongs to no set-up. */
export function setupOf({ kind: resourceKind, id, description }: Resource): Pick<Setup, "kind" | "name"> | undefined {
  const kind = (Object.keys(SETUP_OPTIONS) as SetupKind[]).find((each) => description === setupDescription(each));
  const name = resourceKind === "group" ? id : /^(.+)-(vip6?|proxy|proxies|unit|check\d*(-clone)?)$/.exec(id)?.[1];
  return kind && name ? { kind, name } : undefined;
}

export function vipId(name: string, version: 4 | 6): string {
  return `${name}-vip${version === 6 ? 6 : ""}`;
}

/** `index` starts at 0. */
export function checkId(name: string, index: number): string {
  return `${name}-check${index === 0 ? "" : index + 1}`;
}

export function preferenceId(name: string): string {
  return `${name}-prefer`;
}

export function buildObjects(setup: Setup, existing: readonly Resource[]): SetupObjects {
  const owner = { ...setup, existing };
  const vips = setup.families.map((family) => buildVip(owner, family, setup.nic));
  const checks = setup.checks.map((params, index) => buildCheck(owner, checkId(setup.name, index), params));
  const clones = checks.map((check) => buildClone(owner, `${check.id}-clone`, check));
  const placeAt = (leader: string, followers: readonly string[]): Constraint[] => [
    ...[leader, ...followers].flatMap((id) => clones.flatMap((clone) => checkConstraints(id, clone))),
    ...followers.map((id) => colocation(`${id}-with-vip`, id, leader)),
    ...(setup.prefer === undefined ? [] : [preference(setup.name, leader, setup.prefer)]),
  ];
  if (setup.kind === "service") {
    const server = buildUnit(owner, setup);
    const group = buildGroup(owner, vips, server);
    return { resources: [...clones, group], constraints: placeAt(group.id, []), vips, checks, server };
  }
  const ids = vips.map(({ id }) => id);
  const proxy = setup.kind === "load-balancer" ? buildProxy(owner, setup, ids) : undefined;
  return {
    resources: [...clones, ...(proxy ? [proxy.clone] : []), ...vips],
    constraints: [...(proxy?.constraints ?? []), ...placeAt(ids[0] ?? "", ids.slice(1))],
    vips,
    checks,
    server: proxy?.clone.child,
  };
}

function buildVip(owner: Owner, { version, addresses, prefix }: AddressFamily, nic: string | undefined): Primitive {
  // A unit stops before its address moves, which leaves no connections to hand over.
  const handover = owner.kind === "service" && { "allow-migrate": "false" };
  const initial = { meta: optionsOf({ "resource-stickiness": "100", ...handover }) };
  const base = existingOrNew(owner, vipId(owner.name, version), ownAgent("vip"), initial);
  return { ...base, params: withValues(base.params, { ip: addresses.join(" "), cidr_netmask: prefix, nic }) };
}

function buildCheck(owner: Owner, id: string, params: Values): Primitive {
  // No other node can take the address of a primary, so one slow answer must not stop it.
  const thresholds: Values = params.passes_on === "one" ? { fall: "3" } : { fall: "2", rise: "2" };
  const initial = { params: optionsOf({ ...params, interval: "1s", ...thresholds }) };
  const base = existingOrNew(owner, id, ownAgent("check"), initial);
  return { ...base, params: withValues(base.params, { command: undefined, ...checkChanges(params) }) };
}

/** Removes what the check no longer tests, but keeps its timing. A command has no options, so it keeps its user too. */
function checkChanges(params: Values | undefined): Readonly<Record<string, string | undefined>> {
  const kept = params?.target?.startsWith("command:") ? COMMAND_PARAMETERS : [];
  const names = ["target", "passes_on", ...CHECK_CRITERIA, ...COMMAND_PARAMETERS];
  const omitted = names.filter((name) => !kept.includes(name)).map((name) => [name, undefined]);
  return { ...Object.fromEntries(omitted), ...params };
}

/** The clone of a proxy, and the constraints by which the resources `served` run only where it does. */
export function buildProxy(owner: Owner, { proxy, config }: ProxySettings, served: readonly string[]) {
  const base = existingOrNew(owner, `${owner.name}-proxy`, ownAgent(proxy), {});
  const child = { ...base, params: withValues(base.params, { conf: config }) };
  const clone = buildClone(owner, `${owner.name}-proxies`, child);
  const constraints = served.flatMap((id) => [
    colocation(`${id}-with-proxy`, id, clone.id),
    startOrder(`${id}-after-proxy`, clone.id, id, "Mandatory"),
  ]);
  return { clone, constraints };
}

function buildUnit(owner: Owner, { unit, mayRunTwice, unitCheck }: UnitSettings): Primitive {
  const operations = [
    { name: "monitor", interval: 10_000, options: UNIT_TIMEOUT },
    ...["start", "stop"].map((name) => ({ name, interval: 0, options: UNIT_TIMEOUT })),
  ];
  const base = existingOrNew(owner, `${owner.name}-unit`, { class: "systemd", type: unit }, { operations });
  const check = Object.entries(checkChanges(unitCheck)).map(([name, value]) => [checkMetaName(name), value]);
  const meta = { ...Object.fromEntries(check), requires: mayRunTwice ? "quorum" : undefined };
  return { ...base, meta: withValues(base.meta, meta) };
}

/**
 * The addresses come first. So the unit can bind them, and in availability mode it does not start while the peer still
 * answers for them. Members that an administrator has added, such as a file system, keep their place.
 */
function buildGroup({ kind, name, existing }: Owner, vips: readonly Primitive[], unit: Primitive): Group {
  const group = existing.find((resource): resource is Group => resource.kind === "group");
  const others = (group?.members ?? []).flatMap((member) =>
    member.id === unit.id ? unit : setupOf(member)?.name === name ? [] : member,
  );
  const members = [...vips, ...others, ...(others.includes(unit) ? [] : [unit])];
  return { ...(group ?? { kind: "group", id: name, description: setupDescription(kind), meta: [] }), members };
}

function buildClone({ kind, existing }: Owner, id: string, child: Primitive): Clone & { child: Primitive } {
  const clone = existing.find((resource): resource is Clone => resource.kind === "clone" && resource.id === id);
  return { ...(clone ?? { kind: "clone", id, description: setupDescription(kind), meta: [] }), child };
}

/** Parameters are not carried over to another agent. */
function existingOrNew(owner: Owner, id: string, agent: AgentName, initial: Partial<Primitive>): Primitive {
  const old = owner.existing.find((each): each is Primitive => each.kind === "primitive" && each.id === id);
  if (old) return old.agent.type === agent.type ? old : { ...old, agent, params: [] };
  const description = setupDescription(owner.kind);
  return { kind: "primitive", id, agent, description, params: [], meta: [], operations: [], ...initial };
}

function ownAgent(type: string): AgentName {
  return { class: "ocf", provider: "quorate", type };
}

/** `ne 1` also holds while the check has no result. Without the order, the node that reports first would win. */
function checkConstraints(resource: string, { id: cloneId, child: { id: attribute } }: Clone): Constraint[] {
  const condition = { kind: "attribute", id: "", attribute, operation: "ne", value: "1" } as const;
  const rule = { kind: "rule", id: "", boolean: "and", score: -INFINITY, conditions: [condition] } as const;
  return [
    { kind: "location-rule", id: `${resource}-${attribute}`, of: { kind: "resource", id: resource }, rules: [rule] },
    startOrder(`${resource}-after-${attribute}`, cloneId, resource, "Optional"),
  ];
}

function preference(name: string, resource: string, node: string): Constraint {
  return { kind: "location", id: preferenceId(name), resource, node, score: PREFERENCE };
}

function colocation(id: string, resource: string, primary: string): Constraint {
  return { kind: "colocation", id, score: INFINITY, resource, with: primary };
}

/** A mandatory order also stops `then` before `first`. */
export function startOrder(id: string, first: string, then: string, orderKind: "Mandatory" | "Optional") {
  const symmetrical = orderKind === "Mandatory";
  return { kind: "order", id, orderKind, first, firstAction: "start", then, thenAction: "start", symmetrical } as const;
}

/** An undefined value removes the name. */
function withValues(options: Options, changes: Readonly<Record<string, string | undefined>>): Options {
  const remove = Object.keys(changes).filter((name) => changes[name] === undefined);
  return changeOptions(options, { set: defined(changes) as Values, remove });
}
