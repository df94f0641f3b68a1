/** `crm resource restart`: requests a restart and reports its progress until it has finished. */

import { planResult } from "../../../core/change/watch.js";
import type { NodeSkippedTest } from "../../../core/cib/files/skipped-tests.js";
import {
  findRestartHalt,
  hasPassedEverywhere,
  isTestedRestart,
  type RestartHalt,
  type TestedRestart,
} from "../../../core/cib/health/restart-results.js";
import { nameInCommand, whyCommand } from "../../../core/cib/setups/resource-names.js";
import { type OperationRecord, pendingRequests } from "../../../core/cib/status.js";
import { type NodeName, primitiveId, sortedKeys } from "../../../core/model/names.js";
import { getOwn } from "../../../core/model/records.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { commandFailed } from "../../common/command-error.js";
import { describeActivityExceptDrains } from "../../operations/activity.js";
import { waitUntilQuiet } from "../../operations/changes/wait.js";
import { requireServed } from "../../operations/changes/watch.js";
import { primitivesIn } from "../../operations/object-names.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import type { Session } from "../../operations/session.js";
import { describeSkippedTests } from "../file/skipped-tests.js";

/** Throws CommandError if the resource is not running in `before`, does not stop or start again, comes back worse on a node, or serves no client afterwards. */
export async function restartResource(
  id: string,
  before: ClusterState,
  session: Session,
  timeoutMs?: number,
): Promise<void> {
  const previousNodes = findActiveNodes(id, before, Date.now());
  const { configuration } = before.revision;
  if (previousNodes.length === 0) {
    const name = nameInCommand(configuration, id, "serving");
    throw commandFailed(`${id} is not running; to start it, run: crm resource start ${shellQuote(name)}`);
  }
  const skipsCanary = session.options.force || session.options.noUndo === true;
  session.info(await session.request({ kind: "restart", resource: id, ...(skipsCanary && { skipsCanary }) }));
  const progress = new RestartProgress(id, before);
  let request: TestedRestart | undefined;
  let halt: RestartHalt | undefined;
  let hasPassed = false;
  const after = await waitUntilQuiet(
    session,
    (state) => {
      for (const step of progress.newSteps(state)) session.info(step);
      const pending = state.status.oneShotRequests.filter(isTestedRestart).find(({ resource }) => resource === id);
      request = pending ?? request;
      hasPassed ||= request !== undefined && hasPassedEverywhere(state.status, request);
      // A halt may end while the request lasts, as when a node returns at once.
      halt = (request && findRestartHalt(state.status, request)) ?? (pending ? undefined : halt);
      const isRequested = pendingRequests(state.status).some((each) => each.kind === "restart" && each.resource === id);
      return isRequested ? `restart ${id}` : describeActivityExceptDrains(state);
    },
    timeoutMs,
  );
  const ids = primitivesIn(before, id).map((primitive) => primitive.id);
  if (halt && !hasPassed) {
    const untouched = previousNodes.filter((node) => !ids.some((part) => progress.hasActed(part, node)));
    throw commandFailed(describeHalt(id, halt, untouched));
  }
  if (request) for (const line of describeSkippedTests(skippedTestsOf(request, after))) session.warn(line);
  const nodes = findActiveNodes(id, after, Date.now());
  if (nodes.length === 0)
    throw commandFailed(`${id} did not start again; for the reason, run: ${whyCommand(configuration, id)}`);
  const missing = previousNodes.filter((node) => !nodes.includes(node));
  if (nodes.length < previousNodes.length)
    throw commandFailed(
      `${id} did not start again on ${missing.join(" ")}, so the restart went no further; for the reason, run: ${whyCommand(configuration, id)}`,
    );
  // The cluster drops a request that it cannot carry out, as when an unmanaged resource depends on this one.
  for (const part of ids) {
    const skipped = findActiveNodes(part, after, Date.now()).filter(
      (node) => previousNodes.includes(node) && !progress.hasActed(part, node),
    );
    if (skipped.length > 0)
      throw commandFailed(
        `${part} was not restarted on ${skipped.join(" ")}; for the reason, run: ${whyCommand(configuration, part)}`,
      );
  }
  const impact = ids.map((resource) => ({ kind: "restart", resource, nodes }) as const);
  // Callers of crm_resource expect only that the resource runs.
  const { state } = session.options.isTool
    ? { state: after }
    : await requireServed(session, planResult(before, after, { ids, impact }, Date.now()), `${id} has restarted, but`, {
        describeWork: describeActivityExceptDrains,
      });
  session.info(`${id} is running on ${findActiveNodes(id, state, Date.now()).join(" ")}`);
}

function describeHalt(id: string, halt: RestartHalt, untouched: readonly NodeName[]): string {
  const rest = untouched.length > 0 ? `; ${id} was not restarted on ${untouched.join(" ")}` : "";
  if (halt.kind === "left")
    return `the restart has ended, because ${halt.node} has left the cluster or restarted its daemon${rest}; see \`crm status\`, and then run the command again`;
  return `${id} is worse on ${halt.node} after its restart (${halt.loss})${rest}; repair that and run the command again, or run it with --no-undo if the loss is intended`;
}

function skippedTestsOf({ test }: TestedRestart, { status }: ClusterState): NodeSkippedTest[] {
  return sortedKeys(test.incarnations).flatMap((node) => {
    const { skippedTests = [] } = getOwn(status.nodes[node]?.conditions?.restarts, test.clone) ?? {};
    return skippedTests.map((each) => ({ ...each, node }));
  });
}

interface Step {
  readonly key: string;
  readonly primitive: string;
  readonly node: NodeName;
  readonly text: string;
}

/** Tracks the starts and stops of a resource's primitives since construction, and reports each one once. */
export class RestartProgress {
  /** The IDs of the resource's primitives. */
  private readonly ids: ReadonlySet<string>;
  private readonly reported = new Set<string>();
  private readonly taken: Step[] = [];

  constructor(id: string, before: ClusterState) {
    this.ids = new Set(primitivesIn(before, id).map((primitive) => primitive.id));
    for (const { key } of this.steps(before)) this.reported.add(key);
  }

  newSteps(state: ClusterState): string[] {
    const steps = this.steps(state).filter(({ key }) => !this.reported.has(key));
    for (const { key } of steps) this.reported.add(key);
    this.taken.push(...steps);
    return steps.map(({ text }) => text);
  }

  /** Returns whether `newSteps` has reported a start or a stop of the primitive on the node. */
  hasActed(primitive: string, node: NodeName): boolean {
    return this.taken.some((step) => step.primitive === primitive && step.node === node);
  }

  private steps(state: ClusterState): Step[] {
    return sortedKeys(state.status.nodes).flatMap((node) =>
      Object.values(state.status.nodes[node]?.operations ?? {})
        .filter((record) => this.isOwnStartOrStop(record))
        .sort((a, b) => a.callId - b.callId)
        .map((record) => describeStep(node, record)),
    );
  }

  private isOwnStartOrStop({ resource, operation }: OperationRecord): boolean {
    return this.ids.has(primitiveId(resource)) && (operation === "start" || operation === "stop");
  }
}

function describeStep(node: NodeName, { resource, operation, callId }: OperationRecord): Step {
  const key = JSON.stringify([node, callId, resource, operation]);
  return {
    key,
    primitive: primitiveId(resource),
    node,
    text: `${operation === "start" ? "starting" : "stopping"} ${resource} on ${node}`,
  };
}
