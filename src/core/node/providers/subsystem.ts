/** Has a provider deliver each address to the node that holds it. See docs/internals/providers.md. */

import type { Subsystem } from "../context/subsystem.js";
import type { NodeState } from "../leases/state.js";

export const PROVIDERS = {
  name: "providers",
  inputs: { "driver-finished": () => undefined },
} as const satisfies Subsystem<NodeState>;
