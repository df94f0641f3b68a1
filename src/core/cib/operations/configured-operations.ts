/** The options of operations that the scheduler does not plan, such as forced ones. Rules are not evaluated. */
import type { ResourceId } from "../../model/names.js";
import { allResources, type Configuration, type Values } from "../configuration.js";
import { effectiveValues } from "../options/attribute-sets.js";
import { readOption } from "../options/option.js";
import { OPERATION_OPTIONS } from "../options/registry.js";
import type { OperationSpec } from "./operation-spec.js";
import { defaultUnitTimeout, timeoutOriginVariable } from "./unit-timeouts.js";

/** Returns the options of an operation, including those from the resource's template and from `op_defaults`. */
export function configuredOptions(configuration: Configuration, id: ResourceId, operationName: string): Values {
  const resource = allResources(configuration).find((each) => each.id === id);
  const primitive = resource?.kind === "primitive" ? resource : undefined;
  const template = configuration.templates?.find((each) => each.id === primitive?.template);
  const operations = [...(primitive?.operations ?? []), ...(template?.operations ?? [])];
  const { metaSets = [], options = {} } = operations.find(({ name }) => name === operationName) ?? {};
  return { ...effectiveValues(configuration.opDefaults), ...effectiveValues(metaSets), ...options };
}

/** Returns the operation with the timeout that follows from these options, also in its variables. */
export function withTimeoutFrom(options: Values, spec: Omit<OperationSpec, "timeoutMs">): OperationSpec {
  const { agent, operation, params } = spec;
  const timeoutMs = defaultUnitTimeout(agent, operation, options) ?? readOption(OPERATION_OPTIONS, options, "timeout");
  const variables = { CRM_meta_timeout: String(timeoutMs), ...timeoutOriginVariable(agent, options) };
  return { ...spec, timeoutMs, params: { ...params, ...variables } };
}
