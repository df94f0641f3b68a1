/**
 * Runs an agent action on this node for an administrator, bypassing the DC (`crm_resource --force-check` and the like).
 *
 * The action gets the same parameters and environment as any other, and queues behind the resource's running
 * operations. Only the client receives the result. The cluster notices any effect at the next monitor or refresh.
 */
import { allResources, type Configuration, type Primitive } from "../../cib/configuration.js";
import type { OperationSpec } from "../../cib/operation-spec.js";
import { readOption } from "../../cib/options/option.js";
import { plainOptions, plainValues } from "../../cib/options/plain-values.js";
import { OPERATION_OPTIONS } from "../../cib/options/registry.js";
import type { Request } from "../../protocol/client-api.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { newestRevision } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { noteCommand, summariseCommand } from "../journal/dc-events.js";
import { setExecutorState } from "./writer.js";

type Asked = Extract<Request, { kind: "force-operation" }>;

const LOOKING = ["monitor", "validate-all", "meta-data"];

export function runByHand(context: StepContext, id: number, author: string, asked: Asked): void {
  const { configuration } = newestRevision(context.state);
  const primitive = allResources(configuration).find((each) => each.id === asked.resource);
  if (primitive?.kind !== "primitive") {
    const message = primitive
      ? `${asked.resource} is a ${primitive.kind}: name one of its primitives`
      : noResource(asked);
    context.reply(id, { kind: "refused", code: primitive ? "invalid" : "no-such-object", message });
    return;
  }
  if (!LOOKING.includes(asked.operation)) noteCommand(context, author, summariseCommand(asked));
  const ticket = context.allocateCorrelationId();
  setExecutorState(context, { forcedOperations: { ...context.state.forcedOperations, [ticket]: id } });
  const { params } = plainOptions(primitive, configuration);
  context.emit({ kind: "run-operation", correlationId: ticket, operation: specOf(context, primitive, params, asked) });
}

function noResource({ resource }: Asked): string {
  return `Resource '${resource}' not found`;
}

/** An active resource keeps the parameters that it was started with. */
function specOf(
  context: StepContext,
  primitive: Primitive,
  params: OperationSpec["params"],
  asked: Asked,
): OperationSpec {
  const { operation, level } = asked;
  const timeoutMs = asked.timeoutMs ?? timeoutOf(newestRevision(context.state).configuration, primitive, operation);
  const active = context.state.execution.active[primitive.id];
  const meta = { CRM_meta_timeout: String(timeoutMs), CRM_meta_on_node: context.self };
  return {
    resource: primitive.id,
    agent: primitive.agent,
    operation,
    interval: 0,
    timeoutMs,
    params: { ...(active?.params ?? params), ...meta, ...(level === undefined ? {} : { OCF_CHECK_LEVEL: level }) },
  };
}

function timeoutOf({ opDefaults, opDefaultSets }: Configuration, { operations }: Primitive, name: string): number {
  const own = operations.find((each) => each.name === name)?.options;
  return readOption(OPERATION_OPTIONS, { ...plainValues(opDefaults, opDefaultSets), ...own }, "timeout");
}

/** Replies to the client. Returns false if the finished operation was not a forced one. */
export function ranByHand(context: StepContext, ticket: number, { kind, rc, exitReason }: OperationResult): boolean {
  const { [ticket]: id, ...others } = context.state.forcedOperations;
  if (id === undefined) return false;
  setExecutorState(context, { forcedOperations: others });
  context.reply(id, { kind: "operation", timedOut: kind === "timed-out", rc, reason: exitReason });
  return true;
}
