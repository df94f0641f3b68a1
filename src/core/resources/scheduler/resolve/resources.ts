/**
 * Builds the resource tree with effective meta-attributes and parameters.
 *
 * A value comes from the first of these that sets it: the resource, its template, its group, its clone, `rsc_defaults`
 * (Pacemaker Explained, "Resource Options").
 */

import { defaultRequires, withDefaultMonitor } from "../../../cib/agent-defaults.js";
import { implementsLease, isAnnouncedAddress, traitsOf } from "../../../cib/agent-traits.js";
import type {
  AttributeSet,
  Clone,
  Group,
  Options,
  Primitive,
  Resource,
  Template,
  Values,
} from "../../../cib/configuration.js";
import { NO_VALUES, optionsOf, override } from "../../../cib/options/attribute-sets.js";
import { CLONE_META, RESOURCE_META } from "../../../cib/options/registry.js";
import type { DeletedPrimitive } from "../../../cib/revisions/deletion.js";
import { parseBoolean } from "../../../model/boolean.js";
import type { Role } from "../../../model/role.js";
import { unfencingAgents } from "../../fencing/profile.js";
import { clusterNodes, type ScheduleInput } from "../input.js";
import { evaluatePerNode, evaluateSets } from "./attribute-sets.js";
import { type OptionSplitter, resolveOperations, withTemplateOperations } from "./operations.js";
import type {
  CloneSettings,
  ClusterOptions,
  CommonSettings,
  GroupSettings,
  PrimitiveSettings,
  Requires,
  ResourceSettings,
} from "./settings.js";
import { optionReader, readUtilization } from "./typed-values.js";

/** The cluster-wide settings that all resources depend on. */
export interface ClusterScope {
  readonly input: ScheduleInput;
  readonly options: ClusterOptions;
  readonly templates: ReadonlyMap<string, Template>;
  readonly splitOptions: OptionSplitter;
  readonly hasFenceDevice: boolean;
  readonly unfencing: boolean;
  readonly runsWithoutDevice: boolean;
  readonly isAvailabilityMode: boolean;
}

/** The options written on one resource and its template. */
interface OptionLayer {
  readonly id: string;
  readonly template: Template | undefined;
  readonly meta: Values;
  readonly metaWithoutTemplate: Values;
  readonly parameters: Options;
}

/** The containers of a resource. Layers are ordered from the outermost inwards. */
interface Ancestors {
  readonly layers: readonly OptionLayer[];
  readonly group?: GroupSettings;
  readonly clone?: CloneSettings | undefined;
}

const TOP_LEVEL: Ancestors = { layers: [] };
const readResourceMeta = optionReader(RESOURCE_META);
const readCloneMeta = optionReader(CLONE_META);

export function resolveResource(resource: Resource, scope: ClusterScope): ResourceSettings {
  return resource.kind === "clone" ? resolveClone(resource, scope) : resolveCloneable(resource, scope, TOP_LEVEL);
}

function resolveCloneable(resource: Primitive | Group, scope: ClusterScope, ancestors: Ancestors) {
  if (resource.kind === "group") return resolveGroup(resource, scope, ancestors);
  return resolvePrimitive(resource, scope, ancestors);
}

function buildLayer(resource: Resource, { templates, input: { now } }: ClusterScope): OptionLayer {
  const primitive = resource.kind === "primitive" ? resource : undefined;
  const template = templates.get(primitive?.template ?? "");
  const context = { now, agent: primitive?.agent };
  const ownMeta = resource.meta.map(withoutPlaceholders);
  const metaWithoutTemplate = evaluateSets(ownMeta, context);
  return {
    id: resource.id,
    template,
    meta: template ? evaluateSets(template.meta.concat(ownMeta), context) : metaWithoutTemplate,
    metaWithoutTemplate,
    parameters: (template?.params ?? []).concat(resource.params ?? []),
  };
}

/**
 * Returns the set without its placeholder values. Old CIBs use the value `#default` for a meta-attribute that is not
 * set.
 */
function withoutPlaceholders(set: AttributeSet): AttributeSet {
  if (!Object.values(set.values).includes("#default")) return set;
  return { ...set, values: Object.fromEntries(Object.entries(set.values).filter(([, value]) => value !== "#default")) };
}

/**
 * Returns the settings that every kind of resource has. `layers` ends with the resource's own. `clone` is the clone
 * that contains it.
 */
function resolveCommon(resource: Resource, layers: readonly OptionLayer[], scope: ClusterScope, clone?: CloneSettings) {
  const { now } = scope.input;
  const agent = resource.kind === "primitive" ? resource.agent : undefined;
  const defaults = evaluateSets(scope.input.configuration.rscDefaults, { now, agent });
  const meta = layers.reduce((merged, layer) => override(merged, layer.meta), defaults);
  const typed = readResourceMeta(meta);
  const maintenance = typed.maintenance || scope.options["maintenance-mode"];
  const promotable = resource.kind === "clone" ? readCloneMeta(meta).promotable : (clone?.promotable ?? false);
  const parameterLayers = layers.map(({ parameters }) => parameters);
  return {
    id: resource.id,
    meta,
    targetRole: highestRole(typed["target-role"], promotable),
    managed: typed["is-managed"] && !maintenance,
    maintenance,
    priority: typed.priority,
    critical: typed.critical,
    multipleActive: typed["multiple-active"],
    // Pacemaker Explained, "Exempting a Resource from Health Restrictions": a clone decides for its instances.
    allowUnhealthyNodes: clone?.allowUnhealthyNodes ?? typed["allow-unhealthy-nodes"],
    parametersOn: evaluatePerNode(parameterLayers, now),
    originOf: (name) => (meta[name] === undefined ? undefined : findOptionOrigin(name, layers)),
  } satisfies CommonSettings;
}

function highestRole(targetRole: Role, promotable: boolean): CommonSettings["targetRole"] {
  return targetRole === "Stopped" || (targetRole === "Unpromoted" && promotable) ? targetRole : "Started";
}

function findOptionOrigin(name: string, layers: readonly OptionLayer[]): string {
  const layer = layers.findLast(({ meta }) => meta[name] !== undefined);
  if (!layer) return "rsc_defaults";
  return layer.template && layer.metaWithoutTemplate[name] !== layer.meta[name] ? layer.template.id : layer.id;
}

/**
 * Returns the settings of a resource that is no longer configured: the defaults, and the last options of the operations
 * that end it. A deleted address gets no lease by default: it may have been started without one.
 */
export function resolveOrphan(
  id: string,
  agent: Primitive["agent"],
  scope: ClusterScope,
  deleted: DeletedPrimitive | undefined,
): PrimitiveSettings {
  const operations = (deleted?.operations ?? []).map(({ name, timeout, onFail }) => ({
    name,
    interval: 0,
    options: { ...(timeout && { timeout }), ...(onFail && { "on-fail": onFail }) },
  }));
  const meta = implementsLease(agent) ? optionsOf({ requires: "fencing" }) : [];
  return {
    ...resolvePrimitive({ kind: "primitive", id, agent, params: [], meta, operations }, scope),
    orphan: true,
  };
}

function resolvePrimitive(primitive: Primitive, scope: ClusterScope, ancestors = TOP_LEVEL): PrimitiveSettings {
  const { now } = scope.input;
  const { agent } = primitive;
  const { supportsHandover = false } = traitsOf(agent);
  const { group, clone } = ancestors;
  const layer = buildLayer(primitive, scope);
  const layers = [...ancestors.layers, layer];
  const { template } = layer;
  const common = resolveCommon(primitive, layers, scope, clone);
  const typed = readResourceMeta(common.meta);
  const isFenceDevice = agent.class === "stonith";
  // Quorate rule: the end of a lease stops nothing unless the agent implements it. Validation refuses such a value, but
  // one can still apply through a rule or to an orphan.
  const configured = typed.requires ?? defaultRequires(agent);
  const requires = configured === "lease" && !implementsLease(agent) ? "fencing" : configured;
  // Availability mode probes for the other holder on the local network, where an anycast address does not answer.
  const availability = isAnnouncedAddress(agent) ? undefined : availabilityKind(requires, isFenceDevice, scope);
  const deviceParameters = isFenceDevice
    ? layers.map(({ parameters }) => evaluateSets(parameters, { now })).reduce(override)
    : NO_VALUES;
  const utilization = (template?.utilization ?? []).concat(primitive.utilization ?? []);
  const written = withTemplateOperations(primitive.operations, template?.operations ?? []);
  const operations = resolveOperations(withDefaultMonitor(agent, written), {
    now,
    agent,
    fencingEnabled: scope.options["stonith-enabled"] && !scope.runsWithoutDevice,
    splitOptions: scope.splitOptions,
    defaults: scope.input.configuration.opDefaults,
    parametersOn: common.parametersOn,
    monitorTimeout: deviceParameters.pcmk_monitor_timeout,
  });
  return {
    kind: "primitive",
    agent,
    template: primitive.template,
    group,
    clone,
    orphan: false,
    isFenceDevice,
    providesUnfencing:
      isFenceDevice &&
      ((typed.provides ?? deviceParameters.provides) === "unfencing" ||
        unfencingAgents(scope.input.status).includes(agent.type)),
    stickiness: clone && common.meta["resource-stickiness"] === undefined ? 1 : typed["resource-stickiness"],
    requires: availability ? "nothing" : effectiveRequires(requires, isFenceDevice, scope),
    isExclusive: !isFenceDevice && requires !== "quorum" && requires !== "nothing",
    ...(availability && { availability }),
    migrationThreshold: typed["migration-threshold"],
    failureTimeout: typed["failure-timeout"],
    // Quorate rule: an agent that supports a handover migrates by default.
    allowMigrate: common.meta["allow-migrate"] === undefined ? supportsHandover : typed["allow-migrate"],
    utilization: readUtilization(evaluateSets(utilization, { now })),
    recurring: operations.recurring,
    operation: operations.operation,
    ...common,
  };
}

/**
 * Returns the `requires` that applies (Pacemaker Explained, "Resource Meta-Attributes"). Quorate rule: a requirement
 * that the cluster cannot meet is replaced with the closest one that it can, and a fence device never waits for the
 * unfencing that it may have to perform.
 */
function effectiveRequires(configured: Requires | undefined, isFenceDevice: boolean, scope: ClusterScope): Requires {
  if (configured === "nothing" || configured === "quorum") return configured;
  if (configured === "lease" && scope.input.leases !== undefined) return configured;
  if (!scope.options["stonith-enabled"]) return "quorum";
  if (configured === "fencing" || configured === "lease") return "fencing";
  if (isFenceDevice) return "quorum";
  return configured ?? (scope.unfencing ? "unfencing" : "fencing");
}

function availabilityKind(configured: Requires | undefined, isFenceDevice: boolean, scope: ClusterScope) {
  if (!scope.isAvailabilityMode || isFenceDevice) return undefined;
  if (configured === "lease") return "address";
  return configured === "quorum" ? "service" : undefined;
}

function resolveGroup(config: Group, scope: ClusterScope, { layers: outer, clone }: Ancestors): GroupSettings {
  const layer = buildLayer(config, scope);
  const layers = [...outer, layer];
  const members: PrimitiveSettings[] = [];
  const group: GroupSettings = {
    kind: "group",
    clone,
    members,
    // Not inherited: on a clone, `ordered` refers to the instances.
    ordered: parseBoolean(layer.meta.ordered ?? "") ?? true,
    colocated: parseBoolean(layer.meta.collocated ?? "") ?? true,
    ...resolveCommon(config, layers, scope, clone),
  };
  for (const member of config.members) members.push(resolvePrimitive(member, scope, { layers, group, clone }));
  return group;
}

/**
 * Returns the settings of a clone (Pacemaker Explained, "Clone Options"). Quorate rule: an explicit `clone-max=0` means
 * no instances.
 */
function resolveClone(config: Clone, scope: ClusterScope): CloneSettings {
  const layers = [buildLayer(config, scope)];
  const common = resolveCommon(config, layers, scope);
  const typed = readCloneMeta(common.meta);
  const { promotable, notify, ordered, interleave, "globally-unique": unique } = typed;
  const cloneNodeMax = unique ? typed["clone-node-max"] : Math.min(1, typed["clone-node-max"]);
  const clone: CloneSettings = {
    kind: "clone",
    // A getter, because the child refers back to the clone.
    get child() {
      return child;
    },
    unique,
    cloneMax: typed["clone-max"] ?? clusterNodes(scope.input).length,
    cloneNodeMax,
    cloneMin: typed["clone-min"],
    promotable,
    promotedMax: promotable ? typed["promoted-max"] : 0,
    promotedNodeMax: promotable ? Math.min(typed["promoted-node-max"], cloneNodeMax) : 0,
    notify,
    ordered,
    interleave,
    ...common,
  };
  const child = resolveCloneable(config.child, scope, { layers, clone });
  return clone;
}
