/**
 * The part of a configuration that unprivileged readers see: only the fields needed to compute status and placement.
 *
 * The result is built from allow-lists, so a field or option that is added later is hidden until listed here.
 */

import { traitsOf } from "../cib/agent-traits.js";
import type {
  Configuration,
  Group,
  NodeConfig,
  OperationConfig,
  Options,
  Primitive,
  Resource,
  Template,
  Values,
} from "../cib/configuration.js";
import { withoutUnloadedPaths } from "../cib/files/unloaded-files.js";
import { BACKEND_EXPECT, parseExpectations } from "../cib/health/backend-expectations.js";
import { checkAgentType } from "../cib/health/check-settings.js";
import { listChecks } from "../cib/health/checks.js";
import { CLIENT_PORTS } from "../cib/health/client-ports.js";
import { parseDownReason } from "../cib/health/server-attributes.js";
import { isHaproxy, SERVER_STATES } from "../cib/health/server-states.js";
import { isInterpretedAttribute } from "../cib/interpreted-attributes.js";
import { parseRequestPhase, STOP_ATTRIBUTE } from "../cib/node-stops.js";
import { mapSets } from "../cib/options/attribute-sets.js";
import {
  CLONE_META,
  FENCE_DEVICE_PARAMS,
  GROUP_META,
  OPERATION_OPTIONS,
  propertyNames,
  RESOURCE_META,
} from "../cib/options/registry.js";
import { OBSCURED } from "../cib/secrets/passwords.js";
import { SECRET_PLACEHOLDER } from "../cib/secrets/secret-values.js";
import { assumePublic, type Public } from "../model/public-text.js";
import { mapValues, memoize, pick } from "../model/records.js";
import { SBD_DISKS_PARAMETER } from "../resources/fencing/sbd.js";

type ValueFilter = (values: Values) => Public<Values>;

/** Returns a filter that keeps only the named options. */
function keepOnly(names: readonly string[]): ValueFilter {
  return (values) => assumePublic(Object.fromEntries(Object.entries(values).filter(([name]) => names.includes(name))));
}

/**
 * Returns a filter that masks all values except the public ones. It keeps every name, because it can matter that a
 * value is set.
 */
function obscureUnless(isPublic: (name: string, value: string) => boolean): ValueFilter {
  return (values) =>
    mapValues(values, (value, name) =>
      assumePublic(isPublic(name, value) || value === SECRET_PLACEHOLDER ? value : OBSCURED),
    );
}

const properties = keepOnly(propertyNames());
const meta = keepOnly([...RESOURCE_META, ...GROUP_META, ...CLONE_META].map(({ name }) => name));
/**
 * Returns the public meta-attributes of a resource. Every reader may know that a resource has a check, but its target
 * can contain a password.
 */
const resourceMeta: ValueFilter = (values) => ({
  ...meta(values),
  ...keepOnly([CLIENT_PORTS])(values),
  ...(parseExpectations(values[BACKEND_EXPECT] ?? "") && keepOnly([BACKEND_EXPECT])(values)),
  ...(values.check && { check: assumePublic(OBSCURED) }),
});
const operationOptions = keepOnly(OPERATION_OPTIONS.map(({ name }) => name).filter((name) => name !== "description"));

/** The values that mean something in an interpreted attribute. Agents can store any text under those names. */
const NUMBERS = /^[-+]?(?:[\d., ]+|INFINITY)$/i;
const KEYWORD =
  /^(?:true|false|on|off|yes|no|y|n|red|yellow|green|probing|free|in-use|yielding|(?:un)?reachable|(?:in)?valid|not-validated)$/i;
/** A backend and the states of its servers, which the haproxy agent reports as `servers.RESOURCE.BACKEND`. */
const SERVER_REPORTS = /^\S+(?: [\w.:-]+(?:,(?:ready|drain|maint|up|down|unchecked|unresolved|\d+))+)+$/;

const utilization = obscureUnless((_name, value) => NUMBERS.test(value));

/** Returns the configuration as the public view shows it. */
export const publicConfiguration = memoize((configuration: Configuration): Public<Configuration> => {
  const { nodes, resources, templates } = configuration;
  return {
    ...pick(configuration, "constraints", "fencingTopology", "tags"),
    properties: filterSets(configuration.properties, properties),
    nodes: mapValues(nodes, (node) => publicNode(node, publicAttributes(configuration))),
    resources: resources.map(publicResource),
    ...(templates && { templates: templates.map((each) => ({ kind: each.kind, ...publicDefinition(each) })) }),
    rscDefaults: filterSets(configuration.rscDefaults, meta),
    opDefaults: filterSets(configuration.opDefaults, operationOptions),
  };
});

/** Returns the filter for permanent and transient node attributes. */
export const publicAttributes = memoize((configuration: Configuration): ValueFilter => {
  const levelAttributes = configuration.fencingTopology.map(({ targetAttribute }) => targetAttribute?.name);
  const checkAttributes = listChecks(configuration).flatMap(({ isCompared, attribute }) =>
    isCompared ? attribute : [],
  );
  const compared = new Set(["site-name", ...levelAttributes, ...checkAttributes, ...comparedAttributes(configuration)]);
  const filter = obscureUnless((name, value) => {
    // The cluster's own attributes, which begin with `#`, can hold an agent's output or a private attribute.
    if (compared.has(name) && !name.startsWith("#")) return true;
    if (name.startsWith("servers.")) return isServerReport(value);
    if (name === STOP_ATTRIBUTE) return parseRequestPhase(value) !== undefined;
    return (compared.has(name) || isInterpretedAttribute(name)) && (NUMBERS.test(value) || KEYWORD.test(value));
  });
  return (values) => filter(withoutUnloadedPaths(values));
});

function isServerReport(value: string): boolean {
  const words = value.split(" ").filter((word) => !parseDownReason(word));
  return SERVER_REPORTS.test(words.join(" "));
}

/**
 * Collects the names of the attributes whose values decide placement, except those that are compared with a parameter,
 * which they would reveal. Rules can occur anywhere, so the search is generic.
 */
function comparedAttributes(value: unknown): readonly unknown[] {
  if (typeof value !== "object" || value === null) return [];
  const { kind, attribute, scoreAttribute, nodeAttribute, operation, valueSource } = value as Record<string, unknown>;
  if (valueSource === "param" || operation === "defined" || operation === "not_defined") return [];
  const names = kind === undefined ? [] : [attribute ?? scoreAttribute ?? nodeAttribute];
  return [...names, ...Object.values(value).flatMap(comparedAttributes)];
}

function filterSets(sets: Options, filter: ValueFilter): Public<Options> {
  return mapSets(sets, filter).map((set) => ({
    ...pick(set, "id", "score", "rule", "spelling"),
    values: assumePublic(set.values),
  }));
}

function publicNode(node: NodeConfig, filter: ValueFilter): Public<NodeConfig> {
  return {
    ...pick(node, "type"),
    ...(node.utilization && { utilization: filterSets(node.utilization, utilization) }),
    attributes: filterSets(node.attributes, filter),
  };
}

function publicResource(resource: Resource): Public<Resource> {
  if (resource.kind !== "clone") return publicChild(resource);
  return { kind: "clone", ...publicOptions(resource, []), child: publicChild(resource.child) };
}

function publicChild(resource: Primitive | Group): Public<Primitive | Group> {
  if (resource.kind === "primitive") return publicPrimitive(resource);
  return { kind: "group", ...publicOptions(resource, []), members: resource.members.map(publicPrimitive) };
}

function publicPrimitive(primitive: Primitive): Public<Primitive> {
  return { ...pick(primitive, "kind", "template"), ...publicDefinition(primitive) };
}

function publicDefinition(definition: Primitive | Template): Public<Omit<Template, "kind">> {
  return {
    ...pick(definition, "agent"),
    ...(definition.utilization && { utilization: filterSets(definition.utilization, utilization) }),
    params: [],
    ...publicOptions(definition, publicParamNames(definition)),
    operations: definition.operations.map(publicOperation),
  };
}

function publicParamNames({ agent }: Primitive | Template): readonly string[] {
  if (agent.class === "stonith") {
    // The status needs the disks to tell whether SBD protects a node.
    const disks = SBD_DISKS_PARAMETER.get(agent.type);
    // These decide which machine the device switches, as a host map does.
    const selectors = ["port", "nodename", "port_as_ip"];
    return [...FENCE_DEVICE_PARAMS.map(({ name }) => name), ...selectors, ...(disks ? [disks] : [])];
  }
  if (checkAgentType(agent)) return ["name", "passes_on", "strict", "timer"];
  if (isHaproxy({ agent })) return [SERVER_STATES];
  const { addressParameter } = traitsOf(agent);
  return addressParameter ? [addressParameter, "cidr_netmask", "nic"] : [];
}

type ResourceOptions = Pick<Group, "id" | "params" | "meta">;

function publicOptions(owner: ResourceOptions, paramNames: readonly string[]): Public<ResourceOptions> {
  const params = obscureUnless((name) => paramNames.includes(name));
  return {
    id: owner.id,
    ...(owner.params && { params: filterSets(owner.params, params) }),
    meta: filterSets(owner.meta, resourceMeta),
  };
}

function publicOperation(operation: OperationConfig): Public<OperationConfig> {
  return {
    ...pick(operation, "id", "name", "interval", "spelling"),
    options: operationOptions(operation.options),
    ...(operation.metaSets && { metaSets: filterSets(operation.metaSets, operationOptions) }),
  };
}
