/**
 * The configuration model: plain data, independent of the format that it was read from.
 *
 * Options keep Pacemaker's names, and values stay strings (`migration-threshold`, `"3"`) until they are used, so that a
 * configuration is printed as the administrator wrote it.
 */

import { deepEqual } from "../model/deep-equal.js";
import type { Millis } from "../model/duration.js";
import type { Name, NodeName, ResourceId } from "../model/names.js";
import { memoize } from "../model/records.js";
import type { Role } from "../model/role.js";
import type { Score } from "../model/score.js";

export type Values = Readonly<Record<string, string>>;

/** A value, date or pattern with which a rule or constraint compares. It is public, because placement depends on it. */
type Operand = Name;

/** An object with intervals, scores, roles or booleans, which have several spellings (formats/common/spelling.ts). */
export interface Spelled {
  /** How a field was written, by its name, such as `{ interval: "1min" }`. It is printed, and has no other effect. */
  readonly spelling?: Readonly<Record<string, Name>>;
}

export interface Configuration {
  /** Cluster options, such as `no-quorum-policy`. */
  readonly properties: Options;
  /** Only nodes that have attributes or utilization are listed. */
  readonly nodes: Readonly<Record<NodeName, NodeConfig>>;
  /** Top-level resources in configuration order, which breaks ties in the scheduler. */
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  readonly fencingTopology: readonly FencingLevel[];
  readonly rscDefaults: Options;
  readonly opDefaults: Options;
  readonly templates?: readonly Template[];
  readonly tags?: readonly Tag[];
  readonly alerts?: readonly Alert[];
  /** Enforced only if `enable-acl` is on. */
  readonly aclRoles?: readonly AclRole[];
  readonly aclTargets?: readonly AclTarget[];
  /** Formatting details of an imported Pacemaker CIB, kept for printing it again. They have no other effect. */
  readonly xmlNotes?: readonly XmlNote[];
}

/**
 * How one element of an imported CIB, identified by its path, differs from the XML that Quorate would generate. A note
 * applies only while that part of the configuration is unchanged.
 */
export interface XmlNote {
  readonly path: string;
  /** Attributes that differ: `ours` is the generated value, `written` the original one. Either may be absent. */
  readonly attributes?: readonly { readonly name: Name; readonly ours?: string; readonly written?: string }[];
  /** All children in their original order. Children that the model cannot represent include their XML. */
  readonly children?: readonly { readonly key: string; readonly xml?: string }[];
  /** Children that Quorate would generate, but that the original did not have. */
  readonly without?: readonly { readonly key: string; readonly xml: string }[];
}

/**
 * The parameters, meta-attributes or other options of one object. Build them with `optionsOf`, read them with
 * `effectiveValues` (options/attribute-sets.ts), and write them with `changeOptions` (options/changes.ts).
 */
export type Options = readonly AttributeSet[];

/**
 * A set of options, optionally conditional on a rule (Pacemaker Explained, "Rules"). The set with the highest score
 * wins, and on a tie the last one; a template's sets come before the resource's own. The id may be empty.
 */
export interface AttributeSet extends Spelled {
  readonly id: Name;
  readonly score: Score;
  readonly rule?: Rule;
  readonly values: Values;
}

/** True when all (`and`) or any (`or`) of its conditions are. */
export interface Rule extends Spelled {
  readonly kind: "rule";
  readonly id: Name;
  readonly boolean: "and" | "or";
  /** Only on the top-level rules of a location constraint. */
  readonly score?: Score;
  /** The node attribute that holds the score, as an alternative to `score`. */
  readonly scoreAttribute?: Name;
  readonly role?: Role;
  readonly conditions: readonly Condition[];
}

export type Condition = Rule | AttributeCondition | DateCondition | ResourceCondition | OperationCondition;

export interface AttributeCondition {
  readonly kind: "attribute";
  readonly id: Name;
  readonly attribute: Name;
  readonly operation: "lt" | "gt" | "lte" | "gte" | "eq" | "ne" | "defined" | "not_defined";
  readonly type?: "string" | "integer" | "number" | "version";
  readonly value?: Operand;
  /** `param` and `meta`: `value` names a parameter or meta-attribute of the resource. */
  readonly valueSource?: "literal" | "param" | "meta";
}

export interface DateCondition {
  readonly kind: "date";
  readonly id: Name;
  readonly operation: "gt" | "lt" | "in_range" | "date_spec";
  /** An ISO 8601 calendar, ordinal or week date, as written. */
  readonly start?: Operand;
  readonly end?: Operand;
  /** `hours`, `days`, `months`...: added to `start`. */
  readonly duration?: Readonly<Record<string, Operand>>;
  /** `hours: "9-16"`, `weekdays: "1-5"`...: each a number or a range. */
  readonly spec?: Readonly<Record<string, Operand>>;
}

/** `rsc_expression`: in rsc_defaults and op_defaults. */
export interface ResourceCondition {
  readonly kind: "resource";
  readonly id: Name;
  readonly class?: Name;
  readonly provider?: Name;
  readonly type?: Name;
}

/** `op_expression`: in op_defaults. */
export interface OperationCondition extends Spelled {
  readonly kind: "operation";
  readonly id: Name;
  readonly name: Name;
  readonly interval?: Millis;
}

export interface NodeConfig {
  /** Permanent attributes, `standby` and `maintenance` among them. */
  readonly attributes: Options;
  /** Capacities for placement by utilization. */
  readonly utilization?: Options;
  /** `remote` marks a Pacemaker Remote node in an imported CIB. The default is `member`. */
  readonly type?: "member" | "remote";
}

export interface Tag {
  readonly id: Name;
  readonly members: readonly Name[];
}

export interface AclRole {
  readonly id: Name;
  /** For example `write meta:vip:target-role` (see acl/permission.ts). */
  readonly permissions: readonly string[];
}

export interface AclTarget {
  /** The user name. */
  readonly id: Name;
  readonly roles: readonly string[];
}

/** The event types that an alert can select. */
export const ALERT_SUBJECTS = ["nodes", "fencing", "resources", "attributes", "verdict"] as const;
export type AlertSubject = (typeof ALERT_SUBJECTS)[number];

/** A program that runs once for each recipient when an event occurs (Pacemaker Explained, "Alerts"). */
export interface Alert extends AlertOptions {
  readonly id: Name;
  /** An absolute path, or one of `NAMED_AGENTS` (alert-agents.ts). */
  readonly path: string;
  /** `subjectsOf` (alert-agents.ts) has the defaults. */
  readonly select?: readonly AlertSubject[];
  /** Limits attribute events to these node attributes. */
  readonly selectAttributes?: readonly string[];
  readonly recipients: readonly AlertRecipient[];
}

/** A recipient's options override those of its alert. */
export interface AlertRecipient extends AlertOptions {
  readonly id?: Name;
  /** Interpreted by the alert agent: a mail address or a file name, for example. */
  readonly value: string;
}

interface AlertOptions {
  readonly description?: string;
  /** Passed to the alert agent as environment variables. */
  readonly attributes: Values;
  /** `timeout`, `timestamp-format`, `enabled`. */
  readonly meta: Values;
}

export type AgentClass = "ocf" | "stonith" | "systemd" | "lsb" | "service";

export interface AgentName {
  readonly class: AgentClass;
  /** Only for class `ocf`. */
  readonly provider?: Name;
  readonly type: Name;
}

export interface OperationConfig extends Spelled {
  readonly name: Name;
  /** 0 for an operation that does not recur. */
  readonly interval: Millis;
  /** All other options, as written: `timeout`, `on-fail`, `role`, `enabled`, `OCF_CHECK_LEVEL`... */
  readonly options: Values;
  readonly id?: Name;
  /** The operation's own sets of instance attributes and meta-attributes, which `options` cannot express. */
  readonly paramSets?: Options;
  readonly metaSets?: Options;
}

/** Options common to all kinds of resource. */
interface ResourceOptions {
  readonly params: Options;
  readonly meta: Options;
  readonly description?: string;
}

export interface Primitive extends ResourceOptions {
  readonly kind: "primitive";
  readonly id: ResourceId;
  readonly agent: AgentName;
  /** The template that supplies the agent, and defaults for the options and operations. */
  readonly template?: Name;
  readonly operations: readonly OperationConfig[];
  readonly utilization?: Options;
}

export interface Template extends Omit<Primitive, "kind" | "template"> {
  readonly kind: "template";
}

export interface Group extends Partial<ResourceOptions> {
  readonly kind: "group";
  readonly id: ResourceId;
  readonly members: readonly Primitive[];
  readonly meta: Options;
}

/** A clone is promotable if its `promotable` meta-attribute is true. */
export interface Clone extends Partial<ResourceOptions> {
  readonly kind: "clone";
  readonly id: ResourceId;
  readonly child: Primitive | Group;
  readonly meta: Options;
}

export type Resource = Primitive | Group | Clone;

export type ResourceDiscovery = "always" | "never" | "exclusive";

export interface LocationConstraint extends Spelled {
  readonly kind: "location";
  readonly id: Name;
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly score: Score;
  readonly role?: Role;
  /** Expiry time (ISO 8601, UTC) of a constraint made by `move` or `ban` with a lifetime. */
  readonly until?: Operand;
  readonly discovery?: ResourceDiscovery;
}

/** The general form of a location constraint, with rules, resource patterns or resource sets. */
export interface LocationRuleConstraint extends Spelled {
  readonly kind: "location-rule";
  readonly id: Name;
  readonly of: LocationSubject;
  /** Either `node` and `score` are set, or `rules` is not empty. */
  readonly node?: NodeName;
  readonly score?: Score;
  readonly rules: readonly Rule[];
  readonly role?: Role;
  readonly discovery?: ResourceDiscovery;
  /** The constraint holds only while this rule is true. */
  readonly lifetime?: Rule;
}

export type LocationSubject =
  | { readonly kind: "resource"; readonly id: ResourceId }
  /** An extended regular expression, negated by a leading `!`. Rules refer to its capture groups as `%1`, `%2`... */
  | { readonly kind: "pattern"; readonly pattern: Operand }
  | { readonly kind: "sets"; readonly sets: readonly ResourceSet[] };

/** A resource set (Pacemaker Explained, "Resource Sets"). Absent fields default to the constraint's. */
export interface ResourceSet extends Spelled {
  readonly id: Name;
  readonly members: readonly ResourceId[];
  readonly sequential?: boolean;
  readonly requireAll?: boolean;
  readonly ordering?: "group" | "listed";
  readonly action?: OrderAction;
  readonly role?: Role;
  readonly score?: Score;
  readonly kind?: OrderConstraint["orderKind"];
}

export interface ColocationConstraint extends Spelled {
  readonly kind: "colocation";
  readonly id: Name;
  readonly score: Score;
  /** The dependent, which is placed relative to `with`. */
  readonly resource: ResourceId;
  readonly role?: Role;
  /** The primary. */
  readonly with: ResourceId;
  readonly withRole?: Role;
  /** Nodes count as the same location if they have the same value of this attribute. The default is `#uname`. */
  readonly nodeAttribute?: Name;
  /** Whether the dependent affects the placement of the primary. The default is the dependent's `critical`. */
  readonly influence?: boolean;
  readonly lifetime?: Rule;
}

export interface ColocationSetConstraint extends Spelled {
  readonly kind: "colocation-set";
  readonly id: Name;
  readonly score: Score;
  readonly sets: readonly ResourceSet[];
  readonly nodeAttribute?: Name;
  readonly influence?: boolean;
}

export type OrderAction = "start" | "stop" | "promote" | "demote";

export interface OrderConstraint extends Spelled {
  readonly kind: "order";
  readonly id: Name;
  readonly orderKind: "Mandatory" | "Optional" | "Serialize";
  readonly first: ResourceId;
  readonly firstAction: OrderAction;
  readonly then: ResourceId;
  readonly thenAction: OrderAction;
  readonly symmetrical: boolean;
  /** If `first` is a clone, whether all its instances must have started. The default is true. */
  readonly requireAll?: boolean;
}

export interface OrderSetConstraint extends Spelled {
  readonly kind: "order-set";
  readonly id: Name;
  readonly orderKind: OrderConstraint["orderKind"];
  readonly symmetrical: boolean;
  readonly sets: readonly ResourceSet[];
}

/** Resources that may run only while this cluster holds the ticket. */
export interface TicketConstraint extends Spelled {
  readonly kind: "ticket";
  readonly id: Name;
  readonly ticket: Name;
  /** Either `resource`, with an optional `role`, or `sets` is present. */
  readonly resource?: ResourceId;
  readonly role?: Role;
  readonly sets?: readonly ResourceSet[];
  readonly lossPolicy?: "fence" | "stop" | "freeze" | "demote";
}

export type Constraint =
  | LocationConstraint
  | LocationRuleConstraint
  | ColocationConstraint
  | ColocationSetConstraint
  | OrderConstraint
  | OrderSetConstraint
  | TicketConstraint;

/** All devices of a level must succeed. If one fails, the next level is tried. */
export interface FencingLevel {
  readonly id?: Name;
  /** A node name. Empty if `targetPattern` or `targetAttribute` selects the nodes. */
  readonly target: NodeName;
  readonly targetPattern?: Operand;
  readonly targetAttribute?: { readonly name: Name; readonly value: Operand };
  /** 1 to 9, tried in this order. */
  readonly index: number;
  readonly devices: readonly ResourceId[];
}

/** Formats a level's target in crm syntax: `lb1`, `pattern:^lb` or `attr:rack=r1`. */
export function formatLevelTarget({ target, targetPattern, targetAttribute }: FencingLevel): string {
  if (targetAttribute) return `attr:${targetAttribute.name}=${targetAttribute.value}`;
  return targetPattern === undefined ? target : `pattern:${targetPattern}`;
}

export const EMPTY_CONFIGURATION: Configuration = {
  properties: [],
  nodes: {},
  resources: [],
  constraints: [],
  fencingTopology: [],
  rscDefaults: [],
  opDefaults: [],
};

/** Returns the primitives in a resource, in start order. */
export function primitivesOf(resource: Resource): readonly Primitive[] {
  switch (resource.kind) {
    case "primitive":
      return [resource];
    case "group":
      return resource.members;
    case "clone":
      return primitivesOf(resource.child);
  }
}

export function primitivesOnlyIn(configuration: Configuration, other: Configuration): readonly Primitive[] {
  const ids = new Set(other.resources.flatMap(primitivesOf).map(({ id }) => id));
  return configuration.resources.flatMap(primitivesOf).filter(({ id }) => !ids.has(id));
}

/** Returns all resources, including those in groups and clones. */
export function allResources(configuration: Configuration): readonly Resource[] {
  return withDescendants(configuration.resources);
}

const withDescendants = memoize((resources: readonly Resource[]): readonly Resource[] =>
  resources.flatMap((resource) => [resource, ...descendantsOf(resource)]),
);

/** Returns the members of a group, or the child of a clone. */
export function childResources(resource: Resource): readonly Resource[] {
  if (resource.kind === "group") return resource.members;
  return resource.kind === "clone" ? [resource.child] : [];
}

/** Returns the resources inside a group or clone, each parent before its children. */
export function descendantsOf(resource: Resource): readonly Resource[] {
  return resource.kind === "clone" ? [resource.child, ...childResources(resource.child)] : childResources(resource);
}

/** Returns whether the speed of working on the configuration matters more than memory. */
export function isLarge(configuration: Configuration): boolean {
  return countPrimitives(configuration) >= 100;
}

export function countPrimitives(configuration: Configuration): number {
  return allResources(configuration).filter(({ kind }) => kind === "primitive").length;
}

export function formatAgent(agent: AgentName): string {
  return agent.provider ? `${agent.class}:${agent.provider}:${agent.type}` : `${agent.class}:${agent.type}`;
}

export function isSameAgent(a: AgentName, b: AgentName): boolean {
  return a.type === b.type && a.class === b.class && (a.class !== "ocf" || a.provider === b.provider);
}

/**
 * Returns whether the agent is given as the path of an init script. As in Pacemaker, an `lsb` agent may be the absolute
 * path of a script outside /etc/init.d.
 */
export function isInitScriptPath(agent: AgentName): boolean {
  return agent.class === "lsb" && agent.type.length <= 255 && /^(\/[A-Za-z0-9_][A-Za-z0-9_.+-]*)+$/.test(agent.type);
}

const AGENT_CLASSES: readonly AgentClass[] = ["ocf", "stonith", "systemd", "lsb", "service"];

/** Parses `[CLASS:[PROVIDER:]]TYPE`, which defaults to `ocf:heartbeat:TYPE`. Undefined if malformed or unknown. */
export function parseAgent(text: string): AgentName | undefined {
  const [first = "", second, third, ...rest] = text.split(":");
  if (rest.length > 0 || [first, second, third].includes("")) return undefined;
  if (second === undefined) return { class: "ocf", provider: "heartbeat", type: first };
  const nonOcfClass = AGENT_CLASSES.find((name) => name === first && name !== "ocf");
  if (nonOcfClass && third === undefined) return { class: nonOcfClass, type: second };
  if (first === "ocf") return { class: "ocf", provider: third ? second : "heartbeat", type: third ?? second };
  return undefined;
}

/** Returns whether the primitive belongs to a clone. */
export function isCloned({ resources }: Configuration, primitive: ResourceId): boolean {
  return resources.some((each) => each.kind === "clone" && primitivesOf(each).some(({ id }) => id === primitive));
}

/** Removes nodes without settings. A CIB lists every node, but a Configuration does not. */
export function withoutEmptyNodes<T extends Configuration>(configuration: T): T {
  const nodes = Object.entries(configuration.nodes).filter(([, node]) => !deepEqual(node, { attributes: [] }));
  return { ...configuration, nodes: Object.fromEntries(nodes) };
}
