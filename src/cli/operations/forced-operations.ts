/**
 * Runs an agent operation on the local node, bypassing the scheduler: `crm maintenance action` and `crm_resource
 * --force-start` and its relatives. The daemon executes the agent. Starting or promoting a resource that is already
 * active requires --force.
 */

import { implementsLease } from "../../core/cib/agent-traits.js";
import { formatAgent, type Primitive, primitivesOf } from "../../core/cib/configuration.js";
import { parseDuration } from "../../core/model/duration.js";
import { describeExitCode } from "../../core/model/ocf.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { unsafe, usageError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { definitionOf, requireResource } from "./object-names.js";
import { findActiveNodes } from "./resource-location.js";
import type { Session } from "./session.js";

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
  const { operation, level } = request;
  const state = await session.state();
  const { id, agent } = requirePrimitive(state, request.resource);
  if (ACTIVATING_OPERATIONS.includes(operation) && !session.options.force) refuseIfActive(state, id);
  if (operation === "stop" && implementsLease(agent) && !session.options.force) refuseIfHeldElsewhere(state, id);
  const timeoutMs = parseTimeoutMs(request.timeout);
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

/** Throws if the resource is active: on the local node for a clone, on any node otherwise. */
function refuseIfActive(state: ClusterState, id: string): void {
  const activeNodes = findActiveNodes(id, state, Date.now());
  const isCloned = state.revision.configuration.resources.some(
    (topLevel) => topLevel.kind === "clone" && primitivesOf(topLevel).some((primitive) => primitive.id === id),
  );
  const conflicts = isCloned ? activeNodes.filter((node) => node === state.self) : activeNodes;
  if (conflicts.length === 0) return;
  const problem = `${id} is active on ${conflicts.join(" ")} already, so this could create a second instance`;
  throw unsafe(`${problem}; use --force to run the operation anyway`);
}

/** Throws if only other nodes have the address. The stop would succeed, and take nothing down. */
function refuseIfHeldElsewhere(state: ClusterState, id: string): void {
  const holders = findActiveNodes(id, state, Date.now());
  if (holders.length === 0 || holders.includes(state.self)) return;
  throw unsafe(
    `${id} is active on ${holders.join(" ")}, not on ${state.self}: run this command there, or use --force to run it here anyway`,
  );
}

function parseTimeoutMs(text: string | undefined): number | undefined {
  const ms = text === undefined ? undefined : parseDuration(text);
  if (text !== undefined && !ms) throw usageError(`invalid --timeout '${text}': use a duration such as 30s`);
  return ms;
}
