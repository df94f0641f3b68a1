/** Forwards the requests of clients to the DC, which executes them. */

import { isWriting } from "../config/commit.js";
import { hasConfiguration } from "../context/queries.js";
import { replyToClient } from "../context/reply.js";
import type { Subsystem } from "../context/subsystem.js";
import { recordObtained } from "../files/distribution.js";
import { handleDcRequest, handleQueuedRequests } from "./dispatch.js";
import { firstConfigurationDeadline, loadFirstConfiguration } from "./first-configuration.js";
import { receiveDiskAnswer } from "./first-disks.js";
import { firstDriverDeadline, handleFirstDriverResult, tryFirstDrivers } from "./first-drivers.js";
import { relayResponse } from "./forwarding.js";
import { answerHostTask, startHostTask } from "./host-tasks.js";
import { INITIAL_REQUESTS_DC_STATE, INITIAL_REQUESTS_STATE, type NodeState } from "./state.js";
import { answerTrafficQuery } from "./traffic.js";

export const REQUESTS = {
  name: "requests",

  initialState: () => INITIAL_REQUESTS_STATE,
  initialDcState: () => INITIAL_REQUESTS_DC_STATE,
  inputs: {
    "traffic-read": answerTrafficQuery,
    "host-task-finished": answerHostTask,
    "driver-finished": handleFirstDriverResult,
  },
  messagesFromDc: {
    response: (context, { id, response }) => relayResponse(context, id, response),
    "read-traffic": (context, query) => context.emit({ kind: "read-traffic", query }),
    "run-host-task": startHostTask,
  },
  messagesToDc: {
    "contents-obtained": (context, message, from) => {
      const queued = recordObtained(context, from.node, message);
      if (queued) handleDcRequest(context, queued);
    },
    "relayed-response": (context, { node, id, response }, from) => {
      if (!receiveDiskAnswer(context, from.node, id, response)) replyToClient(context, { node, id }, response);
    },
    request: (context, { id, author, request }, from) =>
      handleDcRequest(context, { from: from.node, id, author, request }),
  },
  reconcile(context) {
    tryFirstDrivers(context);
    if (context.state.dc?.phase !== "ready" || hasConfiguration(context.state)) return;
    loadFirstConfiguration(context);
    // Writes were queued while the node listened for an existing cluster.
    if (context.dc.requests.queue.length > 0 && !isWriting(context)) handleQueuedRequests(context);
  },
  deadline: (state, now) => Math.min(firstConfigurationDeadline(state, now), firstDriverDeadline(state)),
} as const satisfies Subsystem<NodeState>;
