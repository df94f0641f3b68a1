/**
 * Runs an agent action on this node for an administrator, bypassing the DC (`crm_resource --force-check` and the like).
 *
 * The action gets the same parameters and environment as any other, and queues behind the resource's running
 * operations. Only the client receives the result. The cluster notices any effect at the next monitor or refresh.
 * Only the stop of an address in maintenance is reported, because it decides whether the address is restored.
 *
 * Never: a forced action adds an address that can have a lease. Its start is left to the DC (requested-starts.ts).
 */

import { implementsLease } from "../../cib/agent-traits.js";
import { allResources, type Primitive } from "../../cib/configuration.js";
import { configuredOptions, withTimeoutFrom } from "../../cib/operations/configured-operations.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { primitiveValues } from "../../cib/options/attribute-sets.js";
import { formatDuration } from "../../model/duration.js";
import { OcfRc } from "../../model/ocf.js";
import type { RequestOf } from "../../protocol/client-api.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { newestRevision } from "../context/queries.js";
import { journalLocalCommand, summariseCommand } from "../journal/dc-events.js";
import { setActive } from "./active-resources.js";
import { isAddressInMaintenance, reportManualChange } from "./lost-addresses.js";
import { runOperation } from "./operations.js";
import { requestStart } from "./requested-starts.js";
import type { StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

type ForceRequest = RequestOf<"force-operation">;

const READ_ONLY_OPERATIONS = ["monitor", "validate-all", "meta-data"];
const ADDRESS_OPERATIONS = [...READ_ONLY_OPERATIONS, "start", "stop"];

export function runForcedOperation(
  context: StepContext,
  requestId: number,
  author: string,
  request: ForceRequest,
): void {
  const { configuration } = newestRevision(context.state);
  const primitive = allResources(configuration).find((each) => each.id === request.resource);
  if (primitive?.kind !== "primitive") {
    const message = primitive
      ? `${request.resource} is a ${primitive.kind}: name one of its primitives`
      : notFoundMessage(request);
    context.reply(requestId, { kind: "refused", code: primitive ? "invalid" : "no-such-object", message });
    return;
  }
  const isAddress = implementsLease(primitive.agent);
  if (isAddress && !ADDRESS_OPERATIONS.includes(request.operation)) {
    const message = `only the cluster may run ${request.operation} for the address ${primitive.id}: use one of ${ADDRESS_OPERATIONS.join(", ")}`;
    context.reply(requestId, { kind: "refused", code: "unsafe", message });
    return;
  }
  if (!READ_ONLY_OPERATIONS.includes(request.operation))
    journalLocalCommand(context, author, summariseCommand(request));
  if (isAddress && request.operation === "start") {
    requestStart(context, requestId, primitive.id);
    return;
  }
  const correlationId = context.allocateCorrelationId();
  const spec = buildOperationSpec(context, primitive, primitiveValues(primitive, configuration).params, request);
  setExecutorState(context, {
    forcedOperations: { ...context.state.executor.forcedOperations, [correlationId]: { requestId, spec } },
  });
  runOperation(context, correlationId, spec);
}

function notFoundMessage({ resource }: ForceRequest): string {
  return `Resource '${resource}' not found`;
}

/**
 * Returns the operation that carries out a forced request. An active resource keeps the parameters that it was started
 * with.
 */
function buildOperationSpec(
  context: StepContext,
  primitive: Primitive,
  params: OperationSpec["params"],
  request: ForceRequest,
): OperationSpec {
  const { operation, level, timeoutMs } = request;
  const options =
    timeoutMs === undefined
      ? configuredOptions(newestRevision(context.state).configuration, primitive.id, operation)
      : { timeout: formatDuration(timeoutMs) };
  const active = context.state.executor.execution.active[primitive.id];
  const meta = { CRM_meta_on_node: context.self };
  return withTimeoutFrom(options, {
    resource: primitive.id,
    agent: primitive.agent,
    operation,
    interval: 0,
    params: { ...(active?.params ?? params), ...meta, ...(level === undefined ? {} : { OCF_CHECK_LEVEL: level }) },
  });
}

/** Replies to the client. Does nothing if the finished operation was not a forced one. */
export function handleForcedResult(
  context: StepContext,
  correlationId: number,
  { kind, rc, exitReason }: OperationResult,
): void {
  const { [correlationId]: forced, ...others } = context.state.executor.forcedOperations;
  if (!forced) return;
  setExecutorState(context, { forcedOperations: others });
  if (kind === "exited" && rc === OcfRc.ok) trackAddress(context, forced.spec);
  context.reply(forced.requestId, { kind: "operation", timedOut: kind === "timed-out", rc, reason: exitReason });
}

function trackAddress(context: StepContext, { resource, operation }: OperationSpec): void {
  if (operation !== "stop" || !isAddressInMaintenance(context, resource)) return;
  setActive(context, resource, undefined);
  reportManualChange(context, resource, true);
}
