/** Codecs for agent invocations and their results (proto/operations.proto). */
import * as enums from "#enums";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import type { FenceAgentResult, FenceAgentSpec } from "../../core/resources/fencing/agent-call.js";
import { enumeration, number, record, text } from "../codec.js";
import { stringMap } from "./common.js";
import { agentName } from "./resources.js";

export const operationSpec = record<OperationSpec>({
  resource: text,
  agent: agentName,
  operation: text,
  interval: number,
  timeoutMs: number,
  params: stringMap,
});

export const fenceAgentSpec = record<FenceAgentSpec>({
  device: text,
  agent: text,
  action: text,
  timeoutMs: number,
  params: stringMap,
});

export const fenceAgentResult = record<FenceAgentResult>({
  kind: enumeration(enums.AgentOutcome, ["exited", "timed-out", "not-run"]),
  rc: number,
  output: text,
  exitReason: text,
  execMs: number,
});
