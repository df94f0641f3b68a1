/**
 * `crm resource trace RSC [OP [INTERVAL] [LOGDIR]]` and `untrace`: record the environment and execution of a resource's
 * agent in files.
 *
 * The setting is a meta-attribute, so it applies on every node until it is removed, and restarts nothing. For a group
 * or clone, it applies to all primitives inside.
 */
import { allResources, type Primitive, type Values } from "../../../core/cib/configuration.js";
import { plainOptions } from "../../../core/cib/options/plain-values.js";
import {
  ALL_RUNS,
  formatTraceSelector,
  parseTraceSelectors,
  TRACE,
  TRACE_DIRECTORY,
  TRACEABLE_OPERATIONS,
} from "../../../core/cib/options/tracing.js";
import { formatDuration, type Millis, parseDuration } from "../../../core/model/duration.js";
import { nearestName } from "../../../core/model/nearest-name.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { CommandError, noSuchObject, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { requireResource } from "../../operations/object-names.js";
import type { Commands, Invocation } from "../command.js";

export const TRACING: Commands = {
  trace: {
    arguments: "<rsc> [op] [interval] [logdir]",
    summary: "Record the runs of a resource's agent: all of them, or those of one operation (or `probe`).",
    run: trace,
  },
  untrace: {
    arguments: "<rsc> [op] [interval]",
    summary: "Stop recording the runs of a resource's agent.",
    run: untrace,
  },
};

const DEFAULT_TRACE_DIRECTORY = "/var/lib/quorate/trace";

async function trace(call: Invocation): Promise<number> {
  const state = await call.session.state();
  const args = [...call.args];
  const directory = args.at(-1)?.startsWith("/") ? args.pop() : undefined;
  const [id = "", operation, ...more] = args;
  for (const primitive of containedPrimitives(state, id)) {
    const run = parseRun(primitive, state, operation, more);
    const current = currentRuns(primitive, state);
    const runs = run === ALL_RUNS || current.includes(ALL_RUNS) ? [ALL_RUNS] : [...new Set([...current, run])];
    await setRuns(call, primitive, runs, directory);
    const location =
      directory ?? effectiveMeta(primitive, state)[TRACE_DIRECTORY] ?? `${DEFAULT_TRACE_DIRECTORY}/${primitive.id}`;
    call.session.info(`Trace for ${traceName(primitive, run)} is written to ${location} on each node that runs it`);
  }
  return ExitCode.ok;
}

async function untrace(call: Invocation): Promise<number> {
  const state = await call.session.state();
  const [id = "", operation, ...more] = call.args;
  for (const primitive of containedPrimitives(state, id)) {
    const run = parseRun(primitive, state, operation, more);
    const current = currentRuns(primitive, state);
    if (run !== ALL_RUNS && !current.includes(run)) throw notTracedError(primitive, run, current);
    await setRuns(call, primitive, run === ALL_RUNS ? [] : current.filter((each) => each !== run));
    call.session.info(`Stop tracing ${traceName(primitive, run)}`);
  }
  return ExitCode.ok;
}

function notTracedError({ id }: Primitive, run: string, current: readonly string[]): CommandError {
  const hint = current.length > 0 ? `; traced operations: ${current.join(" ")}` : "";
  return new CommandError(ExitCode.alreadySo, `${run} of ${id} is not traced individually${hint}`);
}

function traceName({ id }: Primitive, run: string): string {
  return run === ALL_RUNS ? id : `${id}:${run}`;
}

function currentRuns(primitive: Primitive, state: ClusterState): readonly string[] {
  return parseTraceSelectors(effectiveMeta(primitive, state)[TRACE]);
}

function effectiveMeta(primitive: Primitive, { revision }: ClusterState): Values {
  return plainOptions(primitive, revision.configuration).meta;
}

async function setRuns(
  { session, line }: Invocation,
  { id: resource }: Primitive,
  runs: readonly string[],
  directory?: string,
): Promise<void> {
  const location = directory === undefined ? {} : { [TRACE_DIRECTORY]: directory };
  const set = runs.length > 0 ? { [TRACE]: runs.join(" "), ...location } : {};
  const remove = runs.length > 0 ? [] : [TRACE, TRACE_DIRECTORY];
  await session.request({ kind: "edit", edit: { kind: "resource-meta", resource, set, remove }, comment: line });
}

function containedPrimitives(state: ClusterState, id: string): readonly Primitive[] {
  const { configuration } = state.revision;
  const current = requireResource(state, id);
  const found = allResources(configuration).filter((resource) => resource.id === current);
  return allResources({ ...configuration, resources: found }).filter((resource) => resource.kind === "primitive");
}

/** Returns the name of the traced run. A monitor with interval 0 is a probe. */
function parseRun(
  primitive: Primitive,
  state: ClusterState,
  operation: string | undefined,
  [intervalText, surplus]: readonly string[],
): string {
  if (operation === undefined) return ALL_RUNS;
  if (!TRACEABLE_OPERATIONS.includes(operation)) throw unknownOperation(operation);
  const interval = parseDuration(intervalText ?? "0");
  if (interval === undefined || surplus !== undefined)
    throw usageError(
      `'${surplus ?? intervalText}' is neither an interval (such as 10s) nor an absolute directory path`,
    );
  if (interval > 0) checkInterval(primitive, state, operation, interval);
  return operation === "monitor" && intervalText !== undefined && interval === 0
    ? "probe"
    : formatTraceSelector(operation, interval);
}

function unknownOperation(word: string): CommandError {
  const nearest = nearestName(word, TRACEABLE_OPERATIONS);
  return usageError(`unknown operation '${word}'${nearest === undefined ? "" : ` (did you mean "${nearest}"?)`}`);
}

function checkInterval(primitive: Primitive, { revision }: ClusterState, operation: string, interval: Millis): void {
  const template = revision.configuration.templates?.find(({ id }) => id === primitive.template);
  const recurring = [...primitive.operations, ...(template?.operations ?? [])].filter((each) => each.interval > 0);
  if (recurring.some((each) => each.name === operation && each.interval === interval)) return;
  const current = recurring.map((each) => `${each.name} ${formatDuration(each.interval)}`);
  const hint =
    current.length > 0 ? `its recurring operations are ${current.join(", ")}` : "it has no recurring operations";
  throw noSuchObject(`${primitive.id} has no ${operation} with interval ${formatDuration(interval)}; ${hint}`);
}
