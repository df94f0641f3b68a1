/**
 * `crm configure set`: changes one value of an existing object, addressed by a path.
 *
 *     set vip.ip 192.0.2.20          set vip.monitor.timeout 30s          set vip.monitor.10s.timeout 30s
 */

import {
  allResources,
  type Configuration,
  type OperationConfig,
  type Primitive,
  type Resource,
} from "../../../core/cib/configuration.js";
import { applyEdit, type Edit } from "../../../core/cib/editing/edits.js";
import { withPrimitive } from "../../../core/cib/editing/map-resources.js";
import { currentMetaName } from "../../../core/cib/legacy/options.js";
import { definedNames } from "../../../core/cib/options/attribute-sets.js";
import { findOption } from "../../../core/cib/options/option.js";
import { RESOURCE_META } from "../../../core/cib/options/registry.js";
import { formatDuration } from "../../../core/model/duration.js";
import { nearestName } from "../../../core/model/nearest-name.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { withSpelling } from "../../../formats/common/spelling.js";
import { noSuchObject, usageError } from "../../common/command-error.js";
import { applyOptionChanges, type OptionKeyword } from "../../operations/cluster-options.js";
import { unknownObject } from "../../operations/object-names.js";
import { validateAndStage } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { requireDuration, withOption } from "./operations.js";

export async function set(call: Invocation): Promise<number> {
  const [path = "", value = ""] = call.args;
  const state = await call.session.pendingChanges.state();
  return validateAndStage(call, state, withValue(state, path, value));
}

const OPTION_SETS: Readonly<Record<string, OptionKeyword>> = {
  "cib-bootstrap-options": "property",
  "rsc-options": "rsc_defaults",
  "op-options": "op_defaults",
};

/** Sets the value at `ID.[OP.[INTERVAL.]]NAME`. Ids may contain dots, so the longest matching id wins. */
function withValue(state: ClusterState, path: string, value: string): Configuration {
  const { configuration } = state.revision;
  const resources = allResources(configuration);
  const nodes = Object.keys(state.membership.nodes);
  const knownIds = [...resources.map(({ id }) => id), ...nodes, ...Object.keys(OPTION_SETS)];
  const id = knownIds.filter((each) => path.startsWith(`${each}.`)).sort((a, b) => b.length - a.length)[0];
  if (id === undefined) {
    if (!path.includes("."))
      throw usageError(`invalid path '${path}': expected ID.NAME, ID.OP.NAME or ID.OP.INTERVAL.NAME`);
    throw unknownObject(path.slice(0, path.indexOf(".")), knownIds);
  }
  const components = path.slice(id.length + 1).split(".");
  const [name = ""] = components;
  if (components.includes("")) throw usageError(`invalid path '${path}': the attribute name is missing`);
  const keyword = OPTION_SETS[id];
  const resource = resources.find((each) => each.id === id);
  if (resource && components.length > 1) return withOperationValue(configuration, resource, components, value);
  if (components.length > 1) throw usageError(`${id} has no operations: expected ${id}.NAME`);
  if (keyword) return applyOptionChanges(configuration, keyword, { set: { [name]: value }, remove: [] });
  const changes = { set: { [name]: value }, remove: [] };
  if (!resource) return applyOrThrow(configuration, { kind: "node-attribute", node: id, ...changes }, nodes);
  const kind = isParameter(resource, name) ? "resource-params" : "resource-meta";
  return applyOrThrow(configuration, { kind, resource: id, ...changes }, nodes);
}

function applyOrThrow(configuration: Configuration, edit: Edit, nodes: readonly string[]): Configuration {
  const result = applyEdit(configuration, edit, nodes);
  if (result.kind === "refused") throw usageError(result.message);
  return result.configuration;
}

/** Whether `name` is a parameter rather than a meta-attribute. A name that is already set keeps its kind. */
function isParameter(resource: Resource, name: string): boolean {
  if (resource.kind !== "primitive") return false;
  if (definedNames(resource.params).includes(name)) return true;
  if (definedNames(resource.meta).includes(name)) return false;
  return findOption(RESOURCE_META, currentMetaName(name)) === undefined;
}

function withOperationValue(
  configuration: Configuration,
  resource: Resource,
  components: readonly string[],
  value: string,
): Configuration {
  if (resource.kind !== "primitive")
    throw usageError(`${resource.id} is a ${resource.kind}; only a primitive has operations`);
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
  return withPrimitive(configuration, resource.id, (primitive) => ({
    ...primitive,
    operations: primitive.operations.map((each) => (each === configured ? changed : each)),
  }));
}

function findOperation({ id, operations }: Primitive, name: string, interval: string | undefined): OperationConfig {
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
