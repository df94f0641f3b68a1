/**
 * The part of a configuration that unprivileged readers see: only the fields needed to compute status and placement.
 *
 * The result is built from allow-lists, so a field or option that is added later is hidden until listed here.
 */

import { ADDRESS_AGENTS } from "../cib/address-agents.js";
import type {
  Configuration,
  Group,
  NodeConfig,
  OperationConfig,
  Primitive,
  Resource,
  Template,
  Values,
} from "../cib/configuration.js";
import { failureAttributeResource } from "../cib/failure-attributes.js";
import { mapSets } from "../cib/options/attribute-sets.js";
import {
  CLONE_META,
  FENCE_DEVICE_PARAMS,
  GROUP_META,
  OPERATION_OPTIONS,
  propertyNames,
  RESOURCE_META,
} from "../cib/options/registry.js";
import { OBSCURED } from "../cib/passwords.js";
import { SECRET_PLACEHOLDER } from "../cib/secret-values.js";
import { isHaproxy, SERVER_STATES } from "../cib/server-states.js";
import { mapValues, memoize, pick } from "../model/records.js";

type ValueFilter = (values: Values) => Values;

/** Returns a filter that keeps only the named options. */
function keepOnly(names: readonly string[]): ValueFilter {
  return (values) => Object.fromEntries(Object.entries(values).filter(([name]) => names.includes(name)));
}

/** Keeps every name, because it can matter that a value is set, but shows only the public values. */
function obscureUnless(isPublic: (name: string) => boolean): ValueFilter {
  return (values) =>
    mapValues(values, (value, name) => (isPublic(name) || value === SECRET_PLACEHOLDER ? value : OBSCURED));
}

const properties = keepOnly(propertyNames());
const meta = keepOnly([...RESOURCE_META, ...GROUP_META, ...CLONE_META].map(({ name }) => name));
const operationOptions = keepOnly(OPERATION_OPTIONS.map(({ name }) => name).filter((name) => name !== "description"));

/** Node attributes that the scheduler or the status display interprets. */
const PUBLIC_ATTRIBUTES = ["standby", "maintenance", "shutdown", "terminate", "site-name", "pingd", "#node-unfenced"];
const PUBLIC_ATTRIBUTE_PREFIXES = [
  "#health",
  "#claim",
  "#gateway-",
  "master-",
  "servers.",
  "servers-up.",
  "servers-down.",
];

/** Every local user can see these with `ip address` anyway. */
const ADDRESS_PARAMS = ["ip", "cidr_netmask", "nic"];

export const publicConfiguration = memoize((configuration: Configuration): Configuration => {
  const { nodes, resources, templates } = configuration;
  return {
    ...pick(configuration, "constraints", "fencingTopology", "tags"),
    properties: mapSets(configuration.properties, properties),
    nodes: mapValues(nodes, (node) => publicNode(node, publicAttributes(configuration))),
    resources: resources.map(publicResource),
    ...(templates && { templates: templates.map((each) => ({ kind: each.kind, ...publicDefinition(each) })) }),
    rscDefaults: mapSets(configuration.rscDefaults, meta),
    opDefaults: mapSets(configuration.opDefaults, operationOptions),
  };
});

/** The filter for permanent and transient node attributes. Attributes that a rule or constraint tests are public. */
export const publicAttributes = memoize((configuration: Configuration): ValueFilter => {
  const levelAttributes = configuration.fencingTopology.map(({ targetAttribute }) => targetAttribute?.name);
  const names = new Set([...PUBLIC_ATTRIBUTES, ...levelAttributes, ...testedAttributes(configuration)]);
  return obscureUnless(
    (name) =>
      names.has(name) ||
      PUBLIC_ATTRIBUTE_PREFIXES.some((prefix) => name.startsWith(prefix)) ||
      failureAttributeResource(name) !== undefined,
  );
});

/** Collects the attribute names that rules and constraints test. Rules can occur anywhere, so the search is generic. */
function testedAttributes(value: unknown): readonly unknown[] {
  if (typeof value !== "object" || value === null) return [];
  const { kind, attribute, scoreAttribute, nodeAttribute } = value as Readonly<Record<string, unknown>>;
  const directlyTested = kind === undefined ? [] : [attribute ?? scoreAttribute ?? nodeAttribute];
  return [...directlyTested, ...Object.values(value).flatMap(testedAttributes)];
}

function publicNode(node: NodeConfig, filter: ValueFilter): NodeConfig {
  return {
    ...pick(node, "type", "utilization"),
    attributes: mapSets(node.attributes, filter),
  };
}

function publicResource(resource: Resource): Resource {
  if (resource.kind !== "clone") return publicChild(resource);
  return { kind: "clone", ...publicOptions(resource, []), child: publicChild(resource.child) };
}

function publicChild(resource: Primitive | Group): Primitive | Group {
  if (resource.kind === "primitive") return publicPrimitive(resource);
  return { kind: "group", ...publicOptions(resource, []), members: resource.members.map(publicPrimitive) };
}

function publicPrimitive(primitive: Primitive): Primitive {
  return { ...pick(primitive, "kind", "template"), ...publicDefinition(primitive) };
}

function publicDefinition(definition: Primitive | Template): Omit<Template, "kind"> {
  return {
    ...pick(definition, "agent", "utilization"),
    params: [],
    ...publicOptions(definition, publicParamNames(definition)),
    operations: definition.operations.map(publicOperation),
  };
}

function publicParamNames({ agent }: Primitive | Template): readonly string[] {
  if (agent.class === "stonith") return FENCE_DEVICE_PARAMS.map(({ name }) => name);
  if (isHaproxy({ agent })) return [SERVER_STATES];
  return ADDRESS_AGENTS.includes(agent.type) ? ADDRESS_PARAMS : [];
}

type ResourceOptions = Pick<Group, "id" | "params" | "meta">;

function publicOptions(owner: ResourceOptions, paramNames: readonly string[]): ResourceOptions {
  const params = obscureUnless((name) => paramNames.includes(name));
  return {
    id: owner.id,
    ...(owner.params && { params: mapSets(owner.params, params) }),
    meta: mapSets(owner.meta, meta),
  };
}

function publicOperation(operation: OperationConfig): OperationConfig {
  return {
    ...pick(operation, "id", "name", "interval"),
    options: operationOptions(operation.options),
    ...(operation.metaSets && { metaSets: mapSets(operation.metaSets, operationOptions) }),
  };
}
