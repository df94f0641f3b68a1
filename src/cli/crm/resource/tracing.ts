/**
 * `crm resource trace RSC [OP [INTERVAL] [LOGDIR]]` and `untrace`: record the environment and execution of a resource's
 * agent in files.
 *
 * The setting is a meta-attribute, so it applies on every node until it is removed, and restarts nothing. For a group
 * or clone, it applies to all primitives inside.
 */

import { withDefaultMonitor } from "../../../core/cib/agent-defaults.js";
import type { Primitive, Values } from "../../../core/cib/configuration.js";
import { primitiveValues } from "../../../core/cib/options/attribute-sets.js";
import {
  ALL_RUNS,
  formatTraceSelector,
  parseTraceSelectors,
  TRACE,
  TRACE_DIRECTORY,
  TRACEABLE_OPERATIONS,
} from "../../../core/cib/options/tracing.js";
import { setupNamed } from "../../../core/cib/setups/resource-names.js";
import { formatDuration, type Millis, parseDuration } from "../../../core/model/duration.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { alreadyExists, noSuchObject, usageError } from "../../common/command-error.js";
import { requirePrimitives } from "../../operations/object-names.js";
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

async function trace(call: Invocation): Promise<void> {
  const state = await call.session.state();
  const args = [...call.args];
  const directory = args.at(-1)?.startsWith("/") ? args.pop() : undefined;
  const [id = "", operation, ...extraArgs] = args;
  for (const primitive of findTraceable(call, state, id)) {
    const selector = parseSelector(primitive, state, operation, extraArgs);
    const activeSelectors = currentSelectors(primitive, state);
    const selectors =
      selector === ALL_RUNS || activeSelectors.includes(ALL_RUNS)
        ? [ALL_RUNS]
        : [...new Set([...activeSelectors, selector])];
    await setSelectors(call, primitive, selectors, directory);
    const location =
      directory ?? effectiveMeta(primitive, state)[TRACE_DIRECTORY] ?? `${DEFAULT_TRACE_DIRECTORY}/${primitive.id}`;
    call.session.info(
      `Trace for ${traceName(primitive, selector)} is written to ${location} on each node that runs it`,
    );
  }
}

async function untrace(call: Invocation): Promise<void> {
  const state = await call.session.state();
  const [id = "", operation, ...extraArgs] = call.args;
  for (const primitive of findTraceable(call, state, id)) {
    const selector = parseSelector(primitive, state, operation, extraArgs);
    const activeSelectors = currentSelectors(primitive, state);
    if (selector !== ALL_RUNS && !activeSelectors.includes(selector)) {
      const hint = activeSelectors.length > 0 ? `; traced operations: ${activeSelectors.join(" ")}` : "";
      throw alreadyExists(`${selector} of ${primitive.id} is not traced individually${hint}`);
    }
    const remaining = selector === ALL_RUNS ? [] : activeSelectors.filter((each) => each !== selector);
    await setSelectors(call, primitive, remaining);
    call.session.info(`Stop tracing ${traceName(primitive, selector)}`);
  }
}

/** Returns the primitives that `word` names. A set-up's systemd unit is left out, because the cluster would refuse it. */
function findTraceable({ session }: Invocation, state: ClusterState, word: string): Primitive[] {
  const primitives = requirePrimitives(state, word, "serving");
  const unit = setupNamed(state.revision.configuration, word)?.server;
  if (unit?.agent.class !== "systemd") return primitives;
  session.warn(`${unit.id} has no trace, because it is a systemd unit: read the unit's journal instead`);
  return primitives.filter(({ id }) => id !== unit.id);
}

function traceName({ id }: Primitive, selector: string): string {
  return selector === ALL_RUNS ? id : `${id}:${selector}`;
}

function currentSelectors(primitive: Primitive, state: ClusterState): readonly string[] {
  return parseTraceSelectors(effectiveMeta(primitive, state)[TRACE]);
}

function effectiveMeta(primitive: Primitive, { revision }: ClusterState): Values {
  return primitiveValues(primitive, revision.configuration).meta;
}

async function setSelectors(
  { session, line }: Invocation,
  { id: resource }: Primitive,
  selectors: readonly string[],
  directory?: string,
): Promise<void> {
  const location = directory === undefined ? {} : { [TRACE_DIRECTORY]: directory };
  const set = selectors.length > 0 ? { [TRACE]: selectors.join(" "), ...location } : {};
  const remove = selectors.length > 0 ? [] : [TRACE, TRACE_DIRECTORY];
  await session.request({ kind: "edit", edit: { kind: "resource-meta", resource, set, remove }, comment: line });
}

/** Returns the trace selector for an operation, or ALL_RUNS if none is given. A monitor with interval 0 is a probe. */
function parseSelector(
  primitive: Primitive,
  state: ClusterState,
  operation: string | undefined,
  [intervalText, extraArg]: readonly string[],
): string {
  if (operation === undefined) return ALL_RUNS;
  if (!TRACEABLE_OPERATIONS.includes(operation))
    throw usageError(`unknown operation '${operation}'${suggestName(operation, TRACEABLE_OPERATIONS)}`);
  const intervalMs = parseDuration(intervalText ?? "0");
  if (intervalMs === undefined || extraArg !== undefined)
    throw usageError(
      `'${extraArg ?? intervalText}' is neither an interval (such as 10s) nor an absolute directory path`,
    );
  if (intervalMs > 0) checkInterval(primitive, state, operation, intervalMs);
  return operation === "monitor" && intervalText !== undefined && intervalMs === 0
    ? "probe"
    : formatTraceSelector(operation, intervalMs);
}

function checkInterval(primitive: Primitive, { revision }: ClusterState, operation: string, intervalMs: Millis): void {
  const template = revision.configuration.templates?.find(({ id }) => id === primitive.template);
  const written = [...primitive.operations, ...(template?.operations ?? [])];
  const recurring = withDefaultMonitor(primitive.agent, written).filter((each) => each.interval > 0);
  if (recurring.some((each) => each.name === operation && each.interval === intervalMs)) return;
  const descriptions = recurring.map((each) => `${each.name} ${formatDuration(each.interval)}`);
  const hint =
    descriptions.length > 0
      ? `its recurring operations are ${descriptions.join(", ")}`
      : "it has no recurring operations";
  throw noSuchObject(`${primitive.id} has no ${operation} with interval ${formatDuration(intervalMs)}; ${hint}`);
}
