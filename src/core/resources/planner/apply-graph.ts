/**
 * Simulates a transition: executes its graph against a scheduler input and returns the input of the next scheduler run.
 * `crm_simulate`, the DC's check of move requests and the scheduler's tests all use this.
 */
import { retryCountAttribute } from "../../cib/operations/failure-attributes.js";
import { isRecordedInStatus, migrationEndpoints } from "../../cib/operations/operation-result.js";
import type { ExitCode } from "../../model/ocf.js";
import type { Action, FenceAction, ResourceAction, TransitionGraph } from "../scheduler/graph.js";
import { type ScheduleInput, withStatus } from "../scheduler/input.js";
import { GraphProgress } from "../transition/progress.js";
import { unfencedAttributes } from "../transition/unfencing.js";
import { StatusEditor } from "./status-editor.js";

export interface ApplyOptions {
  /** Called for each executed action, in order. Returns the agent's exit code, or undefined for the expected one. */
  readonly execute?: (action: Action) => ExitCode | undefined;
  /** Chooses the next of `count` ready actions by index. By default they run in the order they became ready. */
  readonly pick?: (count: number) => number;
}

export interface AppliedGraph {
  /** The cluster after the transition. */
  readonly input: ScheduleInput;
  /** In order of execution. */
  readonly executed: readonly Action[];
  /** The action whose unexpected result aborted the transition. */
  readonly abortedBy: { readonly action: ResourceAction; readonly rc: ExitCode } | undefined;
}

/**
 * Returns the scheduler input after a simulated run of the graph, the executed actions, and the result that aborted it,
 * if any. As in the DC, an unexpected result aborts the transition, and only urgent actions still run after that.
 */
export function applyGraph(input: ScheduleInput, graph: TransitionGraph, options: ApplyOptions = {}): AppliedGraph {
  const status = new StatusEditor(input);
  const progress = GraphProgress.of(graph.actions);
  const queue = progress.ready();
  const executed: Action[] = [];
  let abortedBy: AppliedGraph["abortedBy"];
  for (let head = 0; head < queue.length; head++) {
    if (options.pick) queue.splice(head, 0, ...queue.splice(head + options.pick(queue.length - head), 1));
    const action = graph.actions[queue[head] as number] as Action;
    if (abortedBy && !action.urgent && action.kind !== "pseudo") continue;
    const rc = options.execute?.(action);
    const unexpected =
      action.kind === "resource" && isRecordedInStatus(action) && rc !== undefined && rc !== action.expectedRc;
    if (unexpected) abortedBy ??= { action, rc };
    if (action.kind === "resource") recordOperation(status, action, rc ?? action.expectedRc);
    if (action.kind === "fence") recordFencing(status, action, input.now);
    if (action.kind === "clear") status.clearHistory(action);
    if (action.kind === "clear" && action.retry)
      status.setAttributes(action.node, retryCountAttribute(action.resource, action.retry));
    executed.push(action);
    progress.start(action.id);
    for (const position of progress.end(action.id, !unexpected)) queue.push(position);
  }
  const fenced = executed.flatMap((action) => (action.kind === "fence" && action.action !== "on" ? action.node : []));
  const oneShotRequests = input.status.oneShotRequests.filter(
    (request) => request.kind !== "fence" || !fenced.includes(request.node),
  );
  return { input: withStatus(status.result(), { oneShotRequests }), executed, abortedBy };
}

function recordOperation(status: StatusEditor, action: ResourceAction, rc: ExitCode): void {
  const { node, resource, agent, operation, interval, expectedRc, digest, shutdownLock } = action;
  if (operation === "cancel") status.cancel(node, resource, interval);
  else if (isRecordedInStatus(action)) {
    const details = { ...migrationEndpoints(action), digest };
    status.record({ node, resource, agent, operation, interval, rc, expectedRc, ...details });
    // A lock lasts until the resource starts again (Pacemaker Explained, "Cluster Options", `shutdown-lock`).
    if (operation === "start") status.setShutdownLock(node, resource, undefined);
    if (operation === "stop") status.setShutdownLock(node, resource, rc === expectedRc ? shutdownLock : undefined);
  }
}

function recordFencing(status: StatusEditor, action: FenceAction, now: number): void {
  if (action.action === "on") status.setAttributes(action.node, unfencedAttributes(action, now));
  else status.setState(action.node, "fenced");
}
