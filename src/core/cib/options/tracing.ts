/**
 * Decides which agent runs are traced (`crm resource trace`).
 *
 * The settings are meta-attributes that agents do not receive, so changing them causes no restart or reload and applies
 * from the next run. `trace` is `all`, or a list of selectors such as `start`, `probe`, `monitor` (recurring monitors
 * only) and `monitor:10s`.
 */
import { formatDuration, type Millis, parseDuration } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import { allResources, type Configuration } from "../configuration.js";
import { primitiveValues } from "./attribute-sets.js";
import { OPERATION_NAMES } from "./registry.js";

export const TRACE = "trace";
export const TRACE_DIRECTORY = "trace-directory";
export const ALL_RUNS = "all";
export const TRACEABLE_OPERATIONS: readonly string[] = [...OPERATION_NAMES, "probe"];

/** The trace settings for one run. */
export interface TraceSettings {
  /** The default is the daemon's trace directory. */
  readonly directory?: string;
  /** Parameters to mask in the trace, in addition to passwords. */
  readonly hidden?: readonly string[];
}

interface TracedRun {
  readonly operation: string;
  readonly interval: Millis;
}

interface TraceConfig {
  readonly selectors: readonly string[];
  readonly trace: TraceSettings;
}

/** Returns the trace settings for a run, or undefined if it is not traced. `resource` has no instance number. */
export function traceForRun(
  configuration: Configuration,
  resource: ResourceId,
  run: TracedRun,
): TraceSettings | undefined {
  const config = traceConfigs(configuration).get(resource);
  return config?.selectors.some((selector) => matchesRun(selector, run)) ? config.trace : undefined;
}

/** Returns the trace settings by primitive. Cached, because every operation looks up its settings. */
const traceConfigs = memoize(readTraceConfigs);

function readTraceConfigs(configuration: Configuration): ReadonlyMap<ResourceId, TraceConfig> {
  const configs = new Map<ResourceId, TraceConfig>();
  for (const resource of allResources(configuration)) {
    if (resource.kind !== "primitive") continue;
    const { [TRACE]: text, [TRACE_DIRECTORY]: directory } = primitiveValues(resource, configuration).meta;
    if (text) configs.set(resource.id, { selectors: parseTraceSelectors(text), trace: directory ? { directory } : {} });
  }
  return configs;
}

/** Splits the `trace` meta-attribute into selectors. */
export function parseTraceSelectors(text: string | undefined): readonly string[] {
  return (text ?? "").split(/\s+/).filter(Boolean);
}

function matchesRun(selector: string, { operation, interval }: TracedRun): boolean {
  if (selector === ALL_RUNS) return true;
  const [name, intervalText] = selector.split(":");
  if (name === "probe") return operation === "monitor" && interval === 0;
  if (name !== operation) return false;
  return intervalText === undefined
    ? operation !== "monitor" || interval > 0
    : parseDuration(intervalText) === interval;
}

/** Returns why a `trace` value is invalid, as a phrase that starts with "must be". Undefined if it is valid. */
export function traceError(text: string): string | undefined {
  const isSelector = (selector: string) => {
    const [name = "", intervalText, ...extraParts] = selector.split(":");
    const hasValidInterval =
      intervalText === undefined || (name === "monitor" && (parseDuration(intervalText) ?? 0) > 0);
    return (
      extraParts.length === 0 && hasValidInterval && (selector === ALL_RUNS || TRACEABLE_OPERATIONS.includes(name))
    );
  };
  const selectors = parseTraceSelectors(text);
  return selectors.length > 0 && selectors.every(isSelector)
    ? undefined
    : "must be all, or operations such as start, probe, monitor or monitor:10s";
}

/** Formats the selector for an operation. An interval of 0 selects all intervals. */
export function formatTraceSelector(operation: string, interval: Millis): string {
  return interval > 0 ? `${operation}:${formatDuration(interval)}` : operation;
}
