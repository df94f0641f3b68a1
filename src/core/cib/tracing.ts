/**
 * Decides which agent runs are traced (`crm resource trace`).
 *
 * The settings are meta-attributes that agents do not receive, so changing them causes no restart or reload and applies
 * from the next run. `trace` is `all`, or a list of selectors such as `start`, `probe`, `monitor` (recurring monitors
 * only) and `monitor:10s`.
 */
import { formatDuration, type Millis, parseDuration } from "../model/duration.js";
import type { ResourceId } from "../model/names.js";
import { allResources, type Configuration } from "./configuration.js";
import { OPERATION_NAMES } from "./option-tables.js";
import { plainOptions } from "./plain-values.js";

export const TRACE = "trace";
export const TRACE_DIRECTORY = "trace-directory";
export const ALL_RUNS = "all";
export const TRACEABLE: readonly string[] = [...OPERATION_NAMES, "probe"];

/** The trace settings for one run. */
export interface Trace {
  /** The default is the daemon's trace directory. */
  readonly directory?: string;
  /** Parameters to mask in the trace, in addition to passwords. */
  readonly hidden?: readonly string[];
}

interface Run {
  readonly operation: string;
  readonly interval: Millis;
}

interface Wish {
  readonly words: readonly string[];
  readonly trace: Trace;
}

/** The trace settings for a run, or undefined if it is not traced. `resource` has no instance number. */
export function traceOf(configuration: Configuration, resource: ResourceId, run: Run): Trace | undefined {
  const wish = wishesOf(configuration).get(resource);
  return wish?.words.some((word) => covers(word, run)) ? wish.trace : undefined;
}

/** Cached, because every operation looks up its settings. */
const known = new WeakMap<Configuration, ReadonlyMap<ResourceId, Wish>>();

function wishesOf(configuration: Configuration): ReadonlyMap<ResourceId, Wish> {
  const wishes = known.get(configuration) ?? readWishes(configuration);
  known.set(configuration, wishes);
  return wishes;
}

function readWishes(configuration: Configuration): ReadonlyMap<ResourceId, Wish> {
  const wishes = new Map<ResourceId, Wish>();
  for (const resource of allResources(configuration)) {
    if (resource.kind !== "primitive") continue;
    const { [TRACE]: text, [TRACE_DIRECTORY]: directory } = plainOptions(resource, configuration).meta;
    if (text) wishes.set(resource.id, { words: tracedRuns(text), trace: directory ? { directory } : {} });
  }
  return wishes;
}

/** Splits the `trace` meta-attribute into selectors. */
export function tracedRuns(text: string | undefined): readonly string[] {
  return (text ?? "").split(/\s+/).filter(Boolean);
}

function covers(word: string, { operation, interval }: Run): boolean {
  if (word === ALL_RUNS) return true;
  const [name, every] = word.split(":");
  if (name === "probe") return operation === "monitor" && interval === 0;
  if (name !== operation) return false;
  return every === undefined ? operation !== "monitor" || interval > 0 : parseDuration(every) === interval;
}

/** Why a `trace` value is invalid, as a phrase that starts with "must be". Undefined if it is valid. */
export function traceComplaint(text: string): string | undefined {
  const isWord = (word: string) => {
    const [name = "", every, ...more] = word.split(":");
    const recurs = every === undefined || (name === "monitor" && (parseDuration(every) ?? 0) > 0);
    return more.length === 0 && recurs && (word === ALL_RUNS || TRACEABLE.includes(name));
  };
  const words = tracedRuns(text);
  return words.length > 0 && words.every(isWord)
    ? undefined
    : "must be all, or operations such as start, probe, monitor or monitor:10s";
}

/** Formats the selector for an operation. An interval of 0 selects all intervals. */
export function tracedRun(operation: string, interval: Millis): string {
  return interval > 0 ? `${operation}:${formatDuration(interval)}` : operation;
}
