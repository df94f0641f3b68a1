/**
 * Runs an agent operation on the local node, bypassing the scheduler: `crm maintenance action` and `crm_resource
 * --force-start` and its relatives. The daemon executes the agent. It leaves the start of an address to the cluster.
 * Nothing protects any other start or promotion, so that needs consent.
 */

import { implementsLease } from "../../core/cib/agent-traits.js";
import { formatAgent, isCloned, type Primitive } from "../../core/cib/configuration.js";
import { findUnknownNode } from "../../core/cib/status.js";
import { parseDuration } from "../../core/model/duration.js";
import { describeExitCode } from "../../core/model/ocf.js";
import { shellQuote } from "../../core/model/shell.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { CommandEnded, unsafe, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { definitionOf, requireResource } from "./object-names.js";
import { findActiveNodes } from "./resource-location.js";
import type { Session } from "./session.js";
import { reportDeclined } from "./session-services.js";

const ACTIVATING_OPERATIONS = ["start", "promote"];

export interface ForcedOperation {
  readonly resource: string;
  /** The agent action, such as `start` or `monitor`. */
  readonly operation: string;
  /** The depth of a monitor (OCF_CHECK_LEVEL). */
  readonly level?: string | undefined;
  /** A duration such as `30s`. */
  readonly timeout?: string | undefined;
}

export async function runForcedOperation(session: Session, request: ForcedOperation): Promise<CommandOutput> {
  const { operation, level, timeout } = request;
  const state = await session.state();
  const { id, agent } = requirePrimitive(state, request.resource);
  const timeoutMs = timeout === undefined ? undefined : parseDuration(timeout);
  if (timeout !== undefined && !timeoutMs)
    throw usageError(`invalid --timeout '${timeout}': use a duration such as 30s`);
  if (implementsLease(agent)) {
    if (operation === "start") refuseSecondHolder(state, id);
    if (operation === "stop" && !session.options.force) refuseIfHeldElsewhere(state, id);
  } else if (ACTIVATING_OPERATIONS.includes(operation)) {
    await consentToActivation(session, state, id, operation);
  }
  const { timedOut, rc, reason } = await session.runForcedOperation({
    kind: "force-operation",
    resource: id,
    operation,
    ...(timeoutMs === undefined ? {} : { timeoutMs }),
    ...(level ? { level } : {}),
  });
  const resultName = timedOut ? "timed out" : describeExitCode(rc);
  const detail = reason ? `${resultName}: ${reason}` : resultName;
  const text = `Operation ${operation} for ${id} (${formatAgent(agent)}) returned ${rc} (${detail})`;
  const xml = element("resource-agent-action", { action: operation, rsc: id, class: agent.class, type: agent.type }, [
    element("agent-status", { code: String(rc), message: resultName, ...(reason ? { reason } : {}) }),
  ]);
  return { lines: [text], xml: [xml], exitCode: timedOut ? ExitCode.timeout : rc };
}

/** Throws CommandError if the resource does not exist, or is a group or clone. */
export function requirePrimitive(state: ClusterState, name: string): Primitive {
  const id = requireResource(state, name);
  const resource = definitionOf(state, id);
  if (resource?.kind === "primitive") return resource;
  throw usageError(`${id} is a ${resource?.kind}: name one of its primitives`);
}

/** Says what a start or promotion by hand gives up, and asks. A tool of Pacemaker only warns, as for any change. */
async function consentToActivation(
  session: Session,
  state: ClusterState,
  id: string,
  operation: string,
): Promise<void> {
  const danger = findDanger(state, id);
  if (danger && !session.options.force)
    throw unsafe(`${danger}, so this could create a second instance; use --force to run the operation anyway`);
  const risk = `the cluster may ${operation} ${id} on another node too, until you run \`crm resource refresh ${shellQuote(id)}\``;
  session.warn(`quorum and fencing do not protect a ${operation} by hand: ${risk}`);
  if (session.options.isTool || (await session.confirm(`Do you want to ${operation} ${id} on ${state.self}`))) return;
  throw new CommandEnded(reportDeclined(session));
}

/** Returns why the resource may be active already, or undefined if it is known to be stopped. */
function findDanger(state: ClusterState, id: string): string | undefined {
  const conflicts = findConflicts(state, id);
  if (conflicts.length > 0) return `${id} is active on ${conflicts.join(" ")} already`;
  if (!state.quorate) return `${state.self} has no quorum`;
  const unknownNode = findUnknownNode(state.status);
  return unknownNode && `${unknownNode} is offline and has not been fenced`;
}

/** Returns the nodes on which the resource is active. For a clone, only the local node counts. */
function findConflicts(state: ClusterState, id: string): readonly string[] {
  const activeNodes = findActiveNodes(id, state, Date.now());
  return isCloned(state.revision.configuration, id) ? activeNodes.filter((node) => node === state.self) : activeNodes;
}

/** Throws if another node has the address. The cluster would not start it here, so --force cannot help. */
function refuseSecondHolder(state: ClusterState, id: string): void {
  const others = findConflicts(state, id).filter((node) => node !== state.self);
  if (others.length > 0) throw unsafe(`${id} is active on ${others.join(" ")} already: stop it there first`);
}

/** Throws if only other nodes have the address. The stop would succeed, and take nothing down. */
function refuseIfHeldElsewhere(state: ClusterState, id: string): void {
  const holders = findActiveNodes(id, state, Date.now());
  if (holders.length === 0 || holders.includes(state.self)) return;
  throw unsafe(
    `${id} is active on ${holders.join(" ")}, not on ${state.self}: run this command there, or use --force to run it here anyway`,
  );
}
