/** Forwards the requests of clients to the DC, which executes them. */

import type { Subsystem } from "../context/subsystem.js";
import type { NodeState } from "./context.js";
import { handleDcRequest } from "./dispatch.js";
import { relayResponse } from "./forwarding.js";
import { INITIAL_REQUESTS_DC_STATE, INITIAL_REQUESTS_STATE } from "./state.js";

export const REQUESTS = {
  name: "requests",

  initialState: () => INITIAL_REQUESTS_STATE,
  initialDcState: () => INITIAL_REQUESTS_DC_STATE,
  messagesFromDc: { response: (context, { id, response }) => relayResponse(context, id, response) },
  messagesToDc: {
    request: (context, { id, author, request }, from) =>
      handleDcRequest(context, { from: from.node, id, author, request }),
  },
} as const satisfies Subsystem<NodeState>;
