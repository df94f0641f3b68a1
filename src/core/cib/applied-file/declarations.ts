/**
 * Names the parts of a configuration that a file can own, with keys such as `resources/vip/params/ip`. Revisions store
 * these keys, so their form must not change. A key holds no value that could be a password.
 */

import { alertUserKey } from "../alert-users.js";
import {
  type AttributeSet,
  allResources,
  type Configuration,
  type FencingLevel,
  formatLevelTarget,
  type OperationConfig,
  type Options,
  type Resource,
} from "../configuration.js";
import type { EtcdOptions, TicketOptions } from "../membership/membership-config.js";
import { operatingStateKeys } from "../operating-state.js";
import { effectiveValues, OPTION_SECTIONS } from "../options/attribute-sets.js";

/** The sections whose objects have one owner each. Resources and nodes are owned option by option. */
const LIST_SECTIONS = ["constraints", "templates", "tags", "alerts", "aclRoles", "aclTargets"] as const;

export type ListSection = (typeof LIST_SECTIONS)[number];

/** The declarations of a file. */
export interface DeclaredFile {
  readonly configuration: Configuration;
  /** The keys of the values that the parser has filled in. The file does not own them, so a command can change them. */
  readonly defaults?: readonly string[] | undefined;
  readonly arbitration?: DeclaredArbitration;
}

/** The options of etcd that the administrator sets. */
export type EtcdConnection = Omit<EtcdOptions, "clusterId" | "replacesOwner">;

/** The keys `etcd` and `tickets` of quorate.yaml. No file owns them, so only a command removes them. */
export interface DeclaredArbitration {
  readonly etcd: EtcdConnection;
  readonly tickets: Readonly<Record<string, TicketOptions>>;
}

/** Returns the keys of everything in the configuration. */
export function declarationKeys(configuration: Configuration): string[] {
  return [
    ...OPTION_SECTIONS.flatMap((section) => optionKeys(section, configuration[section])),
    ...Object.entries(configuration.nodes).flatMap(([name, { attributes, utilization }]) => [
      ...optionKeys(`nodes/${name}/attributes`, attributes),
      ...optionKeys(`nodes/${name}/utilization`, utilization),
    ]),
    ...allResources(configuration).flatMap(resourceKeys),
    ...LIST_SECTIONS.flatMap((section) => (configuration[section] ?? []).map(({ id }) => `${section}/${id}`)),
    ...(configuration.alerts ?? []).filter(({ meta }) => meta.user !== undefined).map(alertUserKey),
    ...configuration.fencingTopology.map(levelKey),
    ...operatingStateKeys(configuration),
  ];
}

function resourceKeys(resource: Resource): string[] {
  const key = resourceKey(resource);
  const common = [
    key,
    ...(resource.description === undefined ? [] : [`${key}/description`]),
    ...optionKeys(`${key}/params`, resource.params),
    ...optionKeys(`${key}/meta`, resource.meta),
  ];
  if (resource.kind !== "primitive") return common;
  const operations = resource.operations.flatMap((operation) => {
    const owner = operationKey(key, operation);
    return [owner, ...Object.keys(operation.options).map((name) => `${owner}/${name}`)];
  });
  return [...common, ...optionKeys(`${key}/utilization`, resource.utilization), ...operations];
}

function optionKeys(owner: string, options: Options = []): string[] {
  return [
    ...Object.keys(effectiveValues(options)).map((name) => `${owner}/${name}`),
    ...options.filter(({ rule }) => rule).map((set) => ruleSetKey(owner, set)),
  ];
}

export function resourceKey({ id }: Resource): string {
  return `resources/${id}`;
}

/** Returns the declaration key of an attribute set that has a rule. Such a set is owned as a whole. */
export function ruleSetKey(owner: string, { id, values }: AttributeSet): string {
  return `${owner}/rules/${id || Object.keys(values).sort().join(",")}`;
}

/**
 * Returns the declaration key of an operation. Omits the interval, so that a monitor with another interval replaces the
 * old one.
 */
export function operationKey(resource: string, { name, options }: OperationConfig): string {
  return `${resource}/operations/${name}:${options.role ?? ""}:${options.OCF_CHECK_LEVEL ?? ""}`;
}

export function levelKey(level: FencingLevel): string {
  return `fencingTopology/${formatLevelTarget(level)}/${level.index}`;
}

/** Returns the key of the object that a key belongs to, such as `resources/vip` for `resources/vip/params/ip`. */
export function objectKeyOf(key: string): string {
  return key.split("/", 2).join("/");
}
