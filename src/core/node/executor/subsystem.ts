/** Runs the operations and monitors of resources on this node. */

import { traitsOf } from "../../cib/agent-traits.js";
import type { ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import type { Subsystem } from "../context/subsystem.js";
import { handleRepairResult } from "./address-repair.js";
import { forgetCheckResult, handleCheckChanged, updateChecks } from "./checks.js";
import { keepLastDefinitions } from "./deleted-definitions.js";
import { releaseDeletedProxies } from "./deleted-proxies.js";
import { probeDeletedResources } from "./deleted-resources.js";
import { handleForcedResult } from "./forced-operations.js";
import { handoverDeadline, publishHandoverData, receiveHandoverData, sendHandoverParts } from "./handover-data.js";
import { hastenProbeRequests, probeRequestDeadline, sendProbeRequests } from "./lost-addresses.js";
import {
  cancelOperation,
  executionDeadline,
  restartMonitors,
  retryWaitingRuns,
  runDueMonitors,
  triggerMonitor,
} from "./operations.js";
import { expireRequestedStarts, requestedStartDeadline } from "./requested-starts.js";
import { followShortage, handleShortageTest, shortageDeadline } from "./shortage.js";
import { updateStartGuards } from "./start-guards.js";
import { initialExecutorState, type NodeState, type StepContext } from "./state.js";
import { waitingRunDeadline } from "./waiting-runs.js";

const NOT_RUNNING = {
  kind: "exited",
  rc: OcfRc.notRunning,
  exitReason: "the main process has exited",
  execMs: 0,
  queueMs: 0,
} as const;

export const EXECUTOR = {
  name: "executor",

  initialState: (_, disk) => initialExecutorState(disk.activeResources),
  inputs: {
    time: runDueMonitors,
    "network-changed": hastenProbeRequests,
    // readiness/ passes on the results of the DC's operations, because it may hold a failure back.
    "operation-finished"(context, { correlationId, result }) {
      handleForcedResult(context, correlationId, result);
      handleRepairResult(context, correlationId, result);
    },
    "check-changed": (context, { resource, result }) => handleCheckChanged(context, resource, result),
    "check-restarted": (context, { resource }) => forgetCheckResult(context, resource),
    "shortage-tested": (context, { shortage }) => handleShortageTest(context, shortage),
    "process-exited": (context, { resource, mayBeRestart }) => handleProcessExit(context, resource, mayBeRestart),
    // The token is how long the administrator wants an interruption of the network to be tolerated.
    "address-lost-carrier": (context, { resource }) =>
      triggerMonitor(context, resource, context.state.settings.tokenMs),
    "handover-data": (context, { resource, text, isUrgent }) => publishHandoverData(context, resource, text, isUrgent),
  },
  messages: { "handover-data": (context, message, from) => receiveHandoverData(context, from.node, message) },
  messagesFromDc: {
    cancel: (context, { resource, operation, interval }) => cancelOperation(context, resource, operation, interval),
  },
  finish(context) {
    retryWaitingRuns(context);
    followShortage(context);
    keepLastDefinitions(context);
    probeDeletedResources(context);
    updateStartGuards(context);
    releaseDeletedProxies(context);
    expireRequestedStarts(context);
    sendProbeRequests(context);
    updateChecks(context);
    sendHandoverParts(context);
  },
  deadline: (state) =>
    Math.min(
      executionDeadline(state.executor.execution),
      waitingRunDeadline(state),
      shortageDeadline(state),
      probeRequestDeadline(state),
      requestedStartDeadline(state),
      handoverDeadline(state.executor.handoverData),
    ),
} as const satisfies Subsystem<NodeState>;

/** Reacts to the exit of a process that the agent of a running resource asked to have watched. */
function handleProcessExit(context: StepContext, resource: ResourceId, mayBeRestart = false): void {
  context.trace("warn", "operation.process-exited", { resource }, `a process of ${resource} has exited`);
  const agent = context.state.executor.execution.active[resource]?.agent;
  const isConclusive = !mayBeRestart && agent !== undefined && traitsOf(agent).watchesMainProcess;
  restartMonitors(context, resource, isConclusive ? NOT_RUNNING : undefined);
}
