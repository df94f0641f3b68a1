/**
 * `crm configure set`: changes one value of an existing object, addressed by a path.
 *
 *     set vip.ip 192.0.2.20          set vip.monitor.timeout 30s          set vip.monitor.10s.timeout 30s
 *     set prefer-lb1.score 500
 */

import { withDefaultMonitor } from "../../../core/cib/agent-defaults.js";
import {
  type Alert,
  allResources,
  type Configuration,
  type OperationConfig,
  type Primitive,
  type Resource,
  type Template,
} from "../../../core/cib/configuration.js";
import { applyEdit, type Edit } from "../../../core/cib/editing/edits.js";
import { withPrimitive } from "../../../core/cib/editing/map-resources.js";
import { currentMetaName } from "../../../core/cib/legacy/options.js";
import { configurationObjects } from "../../../core/cib/objects.js";
import { definedNames } from "../../../core/cib/options/attribute-sets.js";
import { changeUnconditionalSets } from "../../../core/cib/options/changes.js";
import { findOption } from "../../../core/cib/options/option.js";
import { ALERT_META, RESOURCE_META } from "../../../core/cib/options/registry.js";
import { formatPath } from "../../../core/cib/path.js";
import { resolveConstraintNames, resourceNames } from "../../../core/cib/setups/resource-names.js";
import { formatDuration } from "../../../core/model/duration.js";
import { nearestName } from "../../../core/model/nearest-name.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { withSpelling } from "../../../formats/common/spelling.js";
import { type CommandError, noSuchObject, usageError } from "../../common/command-error.js";
import { applyOptionChanges, type OptionKeyword } from "../../operations/cluster-options.js";
import {
  definitionOf,
  objectIds,
  requirePrimitives,
  requireResource,
  unknownObject,
} from "../../operations/object-names.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { hasParameter, requireSinglePart } from "../resource/single-part.js";
import { requireDuration, withOption } from "./operations.js";
import { withConstraintValue } from "./set-constraint.js";

export async function set(call: Invocation): Promise<number> {
  const [path = "", value = ""] = call.args;
  const state = await call.session.pendingChanges.state();
  return validateAndStage(call, state, resolveConstraintNames(withValue(state, path, value)));
}

const OPTION_SETS: Readonly<Record<string, OptionKeyword>> = {
  "cib-bootstrap-options": "property",
  "rsc-options": "rsc_defaults",
  "op-options": "op_defaults",
};

/** Sets the value at `ID.[OP.[INTERVAL.]]NAME`. Ids may contain dots, so the longest matching id wins. */
function withValue(state: ClusterState, path: string, value: string): Configuration {
  const { configuration } = state.revision;
  const nodes = Object.keys(state.membership.nodes);
  const knownIds = [...objectIds(configuration), ...nodes, ...Object.keys(OPTION_SETS)];
  const names = [...knownIds, ...resourceNames(configuration)];
  const word = names.filter((each) => path.startsWith(`${each}.`)).sort((a, b) => b.length - a.length)[0];
  if (word === undefined) throw unknownPath(configuration, path, names);
  const components = path.slice(word.length + 1).split(".");
  const [name = ""] = components;
  if (components.includes("")) throw usageError(`invalid path '${path}': the attribute name is missing`);
  const isOtherObject = knownIds.includes(word) && !definitionOf(state, word);
  const id = isOtherObject ? word : requireResource(state, findPart(state, word, components, value));
  const { templates = [], constraints, alerts = [] } = configuration;
  const changes = { set: { [name]: value }, remove: [] };
  const change = <T extends { readonly id: string }>(objects: readonly T[], changed: (object: T) => T) =>
    objects.map((each) => (each.id === id ? changed(each) : each));
  const has = (objects: readonly { readonly id: string }[]) => objects.some((each) => each.id === id);
  if (has(templates))
    return { ...configuration, templates: change(templates, (each) => withTemplateValue(each, components, value)) };
  const resource = allResources(configuration).find((each) => each.id === id);
  if (resource?.kind === "primitive" && components.length > 1) {
    // The default monitor becomes a written one. A template may supply the monitor instead.
    const operations =
      name === "monitor" && !resource.template
        ? withDefaultMonitor(resource.agent, resource.operations)
        : resource.operations;
    return withPrimitive(configuration, id, () => withOperationValue({ ...resource, operations }, components, value));
  }
  if (resource && components.length > 1)
    throw usageError(`${id} is a ${resource.kind}; only a primitive has operations`);
  if (components.length > 1) throw usageError(`${id} has no operations: expected ${id}.NAME`);
  if (resource) {
    const kind = isParameter(resource, name) ? "resource-params" : "resource-meta";
    return applyOrThrow(configuration, { kind, resource: id, ...changes }, nodes);
  }
  if (has(constraints))
    return { ...configuration, constraints: change(constraints, (each) => withConstraintValue(each, name, value)) };
  if (has(alerts)) return { ...configuration, alerts: change(alerts, (each) => withAlertValue(each, name, value)) };
  const keyword = OPTION_SETS[id];
  if (keyword) return applyOptionChanges(configuration, keyword, changes);
  if (nodes.includes(id)) return applyOrThrow(configuration, { kind: "node-attribute", node: id, ...changes }, nodes);
  throw usageError(
    `${id} is a tag, role or user, which has a list but no named values; run: crm configure edit ${shellQuote(id)}`,
  );
}

/** Returns the part of a set-up that has the value at `components`. A set-up's group has its own meta-attributes. */
function findPart(state: ClusterState, word: string, components: readonly string[], value: string): string {
  const [name = ""] = components;
  const matches = (part: Primitive) => components.length === 1 && hasParameter(part, name);
  const isGroupValue =
    components.length === 1 && definitionOf(state, word) && !requirePrimitives(state, word, "all").some(matches);
  if (isGroupValue) return word;
  return requireSinglePart(state, word, (id) => ["configure", "set", [id, ...components].join("."), value], matches);
}

/**
 * Returns the error for a path that names no object. Rules, operations, attribute sets and the like have ids too, but
 * are changed through the object that contains them.
 */
function unknownPath(configuration: Configuration, path: string, knownIds: readonly string[]): CommandError {
  if (!path.includes("."))
    return usageError(`invalid path '${path}': expected ID.NAME, ID.OP.NAME or ID.OP.INTERVAL.NAME`);
  const id = path.slice(0, path.indexOf("."));
  const containsId = (part: unknown): boolean =>
    typeof part === "object" &&
    part !== null &&
    (("id" in part && part.id === id) || Object.values(part).some(containsId));
  const owner = id === "" ? undefined : configurationObjects(configuration).find(({ value }) => containsId(value));
  if (!owner) return unknownObject(id, knownIds);
  const name = owner.path.at(-1) ?? "";
  const advice = knownIds.includes(name)
    ? `set ${name}.NAME, or run: crm configure edit ${shellQuote(name)}`
    : "run: crm configure edit";
  return usageError(`${id} is a part of ${formatPath(owner.path)}, and cannot be set by its own id; ${advice}`);
}

function withTemplateValue(template: Template, components: readonly string[], value: string): Template {
  if (components.length > 1) return withOperationValue(template, components, value);
  const [name = ""] = components;
  const section = isParameter(template, name) ? "params" : "meta";
  return { ...template, [section]: changeUnconditionalSets(template[section], { set: { [name]: value }, remove: [] }) };
}

/**
 * Returns the alert with one value set. A name other than `path` or a meta-attribute is an attribute for the alert
 * agent.
 */
function withAlertValue(alert: Alert, name: string, value: string): Alert {
  if (name === "path") return { ...alert, path: value };
  // An agent can have its own attribute `user`, such as the login for a mail server.
  const section = findOption(ALERT_META, name) && !Object.hasOwn(alert.attributes, name) ? "meta" : "attributes";
  return { ...alert, [section]: { ...alert[section], [name]: value } };
}

function applyOrThrow(configuration: Configuration, edit: Edit, nodes: readonly string[]): Configuration {
  const result = applyEdit(configuration, edit, nodes);
  if (result.kind === "refused") throw usageError(result.message);
  return result.configuration;
}

/** Returns whether `name` is a parameter rather than a meta-attribute. A name that is already set keeps its kind. */
function isParameter(resource: Resource | Template, name: string): boolean {
  if (resource.kind === "group" || resource.kind === "clone") return false;
  if (definedNames(resource.params).includes(name)) return true;
  if (definedNames(resource.meta).includes(name)) return false;
  return findOption(RESOURCE_META, currentMetaName(name)) === undefined;
}

function withOperationValue<T extends Primitive | Template>(
  resource: T,
  components: readonly string[],
  value: string,
): T {
  const [operation, interval, option] =
    components.length === 3 ? components : [components[0], undefined, components[1]];
  if (operation === undefined || option === undefined || components.length > 3)
    throw usageError(`too many path components after ${resource.id}: expected ${resource.id}.OP.INTERVAL.NAME`);
  const configured = findOperation(resource, operation, interval);
  const { spelling: _, ...unspelled } = configured;
  const changed =
    option === "interval"
      ? withSpelling({ ...unspelled, interval: requireDuration(value) }, { interval: value })
      : withOption(configured, option, value);
  return { ...resource, operations: resource.operations.map((each) => (each === configured ? changed : each)) };
}

function findOperation(
  { id, operations }: Primitive | Template,
  name: string,
  interval: string | undefined,
): OperationConfig {
  const sameName = operations.filter((each) => each.name === name);
  const matches =
    interval === undefined ? sameName : sameName.filter((each) => each.interval === requireDuration(interval));
  const [firstMatch, ...otherMatches] = matches;
  if (firstMatch && otherMatches.length === 0) return firstMatch;
  const operationNames = operations.map((each) => each.name);
  const intervals = sameName.map((each) => formatDuration(each.interval)).join(", ");
  if (firstMatch) throw usageError(`${id} has several ${name} operations; specify one of the intervals ${intervals}`);
  if (sameName.length > 0)
    throw noSuchObject(`${id} has no ${name} with interval ${interval}; configured intervals: ${intervals}`);
  const nearest = nearestName(name, operationNames);
  throw noSuchObject(`${id} has no operation ${name}${nearest === undefined ? "" : ` (did you mean "${nearest}"?)`}`);
}
