/** Effective options of a primitive's operations (Pacemaker Explained, "Operation Properties"). */
import type { AgentName, OperationConfig, Options, Values } from "../../../cib/configuration.js";
import { defaultUnitTimeout } from "../../../cib/operations/unit-timeouts.js";
import { NO_VALUES, optionsOf, override } from "../../../cib/options/attribute-sets.js";
import { OPERATION_ATTRIBUTES } from "../../../cib/options/operation-attributes.js";
import { OPERATION_OPTIONS } from "../../../cib/options/registry.js";
import type { Millis } from "../../../model/duration.js";
import { pick } from "../../../model/records.js";
import { parseRole, type Role } from "../../../model/role.js";
import { evaluatePerNode, evaluateSets, type ValuesOnNode } from "./attribute-sets.js";
import type { OnFail, OperationSettings, PrimitiveSettings } from "./settings.js";
import { optionReader } from "./typed-values.js";

/** The settings that the operations of one primitive depend on. */
export interface OperationScope {
  readonly now: number;
  readonly fencingEnabled: boolean;
  readonly defaults: Options;
  readonly splitOptions: OptionSplitter;
  readonly agent: AgentName;
  readonly parametersOn: ValuesOnNode;
  /** The `pcmk_monitor_timeout` parameter of a fence device. */
  readonly monitorTimeout: string | undefined;
}

/** A configured operation, with its rules evaluated. */
interface OperationDefinition {
  readonly name: string;
  readonly interval: Millis;
  readonly role: Role | undefined;
  readonly meta: Values;
  readonly parameters: Options;
}

const readOperationOptions = optionReader(OPERATION_OPTIONS);

/** Quorate rule: operations that change a resource's state never recur, even if they are given an interval. */
const STATE_CHANGES = new Set(["start", "stop", "promote", "demote", "migrate_to", "migrate_from", "reload-agent"]);

/**
 * Returns a primitive's own and inherited operations. A primitive's operation replaces those of its template that have
 * the same name and role, whatever their intervals (Pacemaker Explained, "Configuring Resources with Templates").
 */
export function withTemplateOperations(own: readonly OperationConfig[], template: readonly OperationConfig[]) {
  if (template.length === 0) return own;
  const key = ({ name, options }: OperationConfig) => {
    const role = parseRole(options.role ?? "");
    return role === "Promoted" || role === "Stopped" ? `${name} ${role}` : name;
  };
  return [...own, ...template.filter((inherited) => !own.some((operation) => key(operation) === key(inherited)))];
}

export function resolveOperations(
  configs: readonly OperationConfig[],
  scope: OperationScope,
): Pick<PrimitiveSettings, "recurring" | "operation"> {
  const includingDisabled = configs.map((config) => buildDefinition(config, scope));
  const definitions = includingDisabled.filter(isEnabled);
  const resolved: OperationSettings[] = [];
  const operation = (name: string, interval: Millis) => {
    for (const cached of resolved) if (cached.interval === interval && cached.name === name) return cached;
    // Quorate rule: pausing a monitor does not change the response to its earlier failures.
    const settings = resolveOperation(
      name,
      interval,
      interval > 0 ? [...definitions, ...includingDisabled] : definitions,
      scope,
    );
    resolved.push(settings);
    return settings;
  };
  const recurring = definitions
    .filter(({ name, interval }) => interval > 0 && !STATE_CHANGES.has(name))
    .map(({ name, interval }) => operation(name, interval));
  return { operation, recurring: [...new Set(recurring)] };
}

function isEnabled({ meta }: OperationDefinition): boolean {
  return readOperationOptions(meta).enabled;
}

function buildDefinition(config: OperationConfig, { now, agent, splitOptions }: OperationScope): OperationDefinition {
  const { name, interval, options, metaSets, paramSets = [] } = config;
  const { properties, parameters } = splitOptions(options);
  const meta = override(evaluateSets(metaSets, { now, agent, operation: config }), properties);
  return {
    name,
    interval,
    role: readOperationOptions(properties).role,
    meta,
    parameters: [...optionsOf(parameters), ...paramSets],
  };
}

/** Separates an operation's properties from its agent parameters, which the configuration keeps in one record. */
export type OptionSplitter = (options: Values) => { readonly properties: Values; readonly parameters: Values };

/**
 * Returns a function that splits an operation's options into properties and agent parameters. Equal options share one
 * result, so that they are parsed once however many resources repeat them.
 */
export function optionSplitter(): OptionSplitter {
  const results = new Map<string, ReturnType<OptionSplitter>>();
  return (options) => {
    const key = JSON.stringify(options);
    const result = results.get(key) ?? {
      properties: pick(options, ...OPERATION_ATTRIBUTES),
      parameters: pick(options, ...Object.keys(options).filter((name) => !OPERATION_ATTRIBUTES.has(name))),
    };
    results.set(key, result);
    return result;
  };
}

function resolveOperation(
  name: string,
  interval: Millis,
  definitions: readonly OperationDefinition[],
  scope: OperationScope,
): OperationSettings {
  const definition = definitions.find((each) => each.name === name && each.interval === interval);
  // In order of increasing precedence.
  const meta = [
    evaluateSets(scope.defaults, { now: scope.now, agent: scope.agent, operation: { name, interval } }),
    name === "monitor" && interval === 0 ? probeDefaults(definitions) : NO_VALUES,
    definition?.meta ?? NO_VALUES,
    name === "monitor" && scope.monitorTimeout ? { timeout: scope.monitorTimeout } : NO_VALUES,
  ].reduce(override);
  const { timeout, "on-fail": onFail } = readOperationOptions(meta);
  const { parametersOn, digestedParametersOn } = resolveParameters(definition?.parameters ?? [], scope);
  const role = definition?.role;
  const policy = onFail && isValidOnFail(onFail, name, interval, role) ? onFail : defaultOnFail(name, definitions);
  return {
    name,
    interval,
    configured: definition !== undefined && isEnabled(definition),
    role,
    timeout: defaultUnitTimeout(scope.agent, name, meta) ?? timeout,
    onFail: scope.fencingEnabled ? policy : withoutFencing(policy, name),
    meta,
    parametersOn,
    digestedParametersOn,
  };
}

function resolveParameters(
  operationSets: Options,
  { parametersOn, now }: OperationScope,
): Pick<OperationSettings, "parametersOn" | "digestedParametersOn"> {
  if (operationSets.length === 0) return { parametersOn, digestedParametersOn: parametersOn };
  const operationParametersOn = evaluatePerNode([operationSets], now);
  return {
    parametersOn: (node) => override(parametersOn(node), operationParametersOn(node)),
    digestedParametersOn: (node) => override(operationParametersOn(node), parametersOn(node)),
  };
}

/**
 * Returns the default options of a probe. Quorate rule: a probe does the same work as the most frequent monitor, so it
 * gets the same timeout by default.
 */
function probeDefaults(definitions: readonly OperationDefinition[]): Values {
  const monitors = definitions.filter(({ name, interval }) => name === "monitor" && interval > 0);
  const timeout = monitors.sort((a, b) => a.interval - b.interval)[0]?.meta.timeout;
  return timeout === undefined ? NO_VALUES : { timeout };
}

/**
 * Returns whether the operation may have this `on-fail`. Quorate rule: `stop` and `standby` are invalid for a stop,
 * because they would only repeat what has just failed.
 */
function isValidOnFail(onFail: OnFail, name: string, interval: Millis, role: Role | undefined): boolean {
  if (onFail === "demote") return name === "promote" || (name === "monitor" && interval > 0 && role === "Promoted");
  return (onFail !== "stop" && onFail !== "standby") || name !== "stop";
}

function defaultOnFail(name: string, definitions: readonly OperationDefinition[]): OnFail {
  if (name === "stop") return "fence";
  if (name !== "demote") return "restart";
  const monitorPolicies = definitions
    .filter((each) => each.name === "monitor" && each.interval > 0 && each.role === "Promoted")
    .map(({ meta }) => readOperationOptions(meta)["on-fail"]);
  return monitorPolicies.find((policy) => policy !== undefined && policy !== "demote") ?? "restart";
}

/**
 * Returns the `on-fail` policy with `fence` replaced. Quorate rule: if the node cannot be fenced, the resource is
 * stopped instead, or blocked if the stop is what failed.
 */
function withoutFencing(policy: OnFail, name: string): OnFail {
  if (policy !== "fence") return policy;
  return name === "stop" ? "block" : "stop";
}
