/** Has a provider deliver each address to the node that holds it. See docs/internals/providers.md. */

import type { Subsystem } from "../context/subsystem.js";
import { handleDriverResult, retestAccess, updateProviders } from "./addresses.js";
import { INITIAL_PROVIDERS_STATE, type NodeState } from "./state.js";

export const PROVIDERS = {
  name: "providers",

  initialState: () => INITIAL_PROVIDERS_STATE,
  inputs: {
    "driver-finished": (context, { correlationId, result }) => handleDriverResult(context, correlationId, result),
  },
  messagesFromDc: { "check-readiness": retestAccess },
  prepare: updateProviders,
  // A lease is resumed, and a peer is found dead, without a deadline.
  polls: ({ providers }) => Object.values(providers.addresses).some(({ reconciler }) => reconciler.tenure),
  deadline: ({ providers }) => Math.min(...Object.values(providers.addresses).map(({ due }) => due)),
} as const satisfies Subsystem<NodeState>;
