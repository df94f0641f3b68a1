/** Runs the operations and monitors of resources on this node. */

import type { Subsystem } from "../context/subsystem.js";
import { handleRepairResult } from "./address-repair.js";
import { probeDeletedResources } from "./deleted-resources.js";
import { handleForcedResult } from "./forced-operations.js";
import { publishHandoverData, receiveHandoverData } from "./handover-data.js";
import { cancelOperation, executionDeadline, runDueMonitors, triggerMonitor } from "./operations.js";
import { handleProcessExit } from "./process-exit.js";
import type { NodeState } from "./state.js";
import { initialExecutorState } from "./state.js";

export const EXECUTOR = {
  name: "executor",

  initialState: (_, disk) => initialExecutorState(disk.activeResources),
  inputs: {
    time: runDueMonitors,
    // readiness/ passes on the results of the DC's operations, because it may hold a failure back.
    "operation-finished"(context, { correlationId, result }) {
      handleForcedResult(context, correlationId, result);
      handleRepairResult(context, correlationId, result);
    },
    "process-exited": (context, { resource }) => handleProcessExit(context, resource),
    // The token is how long the administrator wants an interruption of the network to be tolerated.
    "address-lost-carrier": (context, { resource }) =>
      triggerMonitor(context, resource, context.state.settings.tokenMs),
    "handover-data": (context, { resource, text }) => publishHandoverData(context, resource, text),
  },
  messages: { "handover-data": (context, { resource, text }) => receiveHandoverData(context, resource, text) },
  messagesFromDc: {
    cancel: (context, { resource, operation, interval }) => cancelOperation(context, resource, operation, interval),
  },
  finish: probeDeletedResources,
  deadline: (state) => executionDeadline(state.executor.execution),
} as const satisfies Subsystem<NodeState>;
