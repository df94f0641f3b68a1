/** Forwards the requests of clients to the DC, which executes them. */

import { newestRevision } from "../context/queries.js";
import { replyToClient } from "../context/reply.js";
import type { Subsystem } from "../context/subsystem.js";
import { findCheckRun } from "../executor/checks.js";
import { recordObtained } from "../files/distribution.js";
import { handleDcRequest } from "./dispatch.js";
import { firstConfigurationDeadline, loadFirstConfiguration } from "./first-configuration.js";
import { relayResponse } from "./forwarding.js";
import { answerHostTask } from "./host-tasks.js";
import { INITIAL_REQUESTS_DC_STATE, INITIAL_REQUESTS_STATE, type NodeState } from "./state.js";
import { answerTrafficQuery } from "./traffic.js";

export const REQUESTS = {
  name: "requests",

  initialState: () => INITIAL_REQUESTS_STATE,
  initialDcState: () => INITIAL_REQUESTS_DC_STATE,
  inputs: { "traffic-read": answerTrafficQuery, "host-task-finished": answerHostTask },
  messagesFromDc: {
    response: (context, { id, response }) => relayResponse(context, id, response),
    "read-traffic": (context, query) => context.emit({ kind: "read-traffic", query }),
    "run-host-task": (context, task) => {
      const check = task.task === "run-check" ? findCheckRun(context.state, task.subject) : undefined;
      const isForPacemaker = task.task === "restore" && task.subject === "pacemakerd";
      const secrets = isForPacemaker ? newestRevision(context.state).secrets : undefined;
      context.emit({ kind: "run-host-task", task: { ...task, check, secrets } });
    },
  },
  messagesToDc: {
    "contents-obtained": (context, message, from) => {
      const queued = recordObtained(context, from.node, message);
      if (queued) handleDcRequest(context, queued);
    },
    "relayed-response": (context, { node, id, response }) => replyToClient(context, { node, id }, response),
    request: (context, { id, author, request }, from) =>
      handleDcRequest(context, { from: from.node, id, author, request }),
  },
  reconcile: loadFirstConfiguration,
  deadline: firstConfigurationDeadline,
} as const satisfies Subsystem<NodeState>;
