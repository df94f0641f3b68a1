import { type AgentDescription, parameter } from "../description.js";
import { VIP_DESCRIPTION } from "../vip/description.js";

export const ROUTED_VIP_DESCRIPTION: AgentDescription = {
  type: "routed-vip",
  summary: "Virtual IP addresses announced through BIRD",
  description: `Adds IPv4 and IPv6 addresses to the loopback interface, and verifies that BIRD 2 announces them over BGP. BIRD must
be running, with a direct protocol for lo whose routes it exports. The agent never changes BIRD's configuration.

As a primitive, the addresses fail over between nodes in different subnets. As an anonymous clone, all nodes announce
them, and the routers balance the load (ECMP). Colocate and order the resource with its proxy, so that it is announced
only while the proxy is healthy. With requires=lease, a node that is frozen or has lost quorum withdraws its routes.

A planned move announces the addresses on the new node before the old node withdraws them. TCP connections that a
router moves to another node are reset.`,
  parameters: [
    parameter(
      ["ip", "string", "", "required", "unique"],
      "IP addresses",
      `One or more IPv4 or IPv6 addresses without a prefix length, separated by spaces or commas. They must be outside
the networks of the nodes.`,
    ),
    parameter(
      ["socket", "string", "/run/bird/bird.ctl", "reloadable"],
      "BIRD's control socket",
      "BIRD's control socket",
    ),
    parameter(
      ["protocols", "string", "", "reloadable"],
      "BGP protocols",
      `The names of the BGP protocols in bird.conf that should export the addresses, separated by spaces or commas.
Defaults to all. The resource fails if none of them does, and is degraded if only some do.`,
    ),
    parameter(
      ["bfd", "boolean", "true", "reloadable"],
      "Expect BFD",
      "Whether the resource is degraded while a BGP session has no working BFD session.",
    ),
    parameter(
      ["convergence_time", "time", "500ms", "reloadable"],
      "Convergence time",
      `How long the routers take to apply a change. A planned move waits this long between announcing and withdrawing.
The old node, or a stopping clone instance, keeps answering for this long after it has withdrawn its routes.`,
    ),
  ],
  actions: VIP_DESCRIPTION.actions.map((action) => (action.interval ? { ...action, interval: 2 } : action)),
};
