import { type AgentDescription, actions, parameter } from "../description.js";

export const ROUTE_DESCRIPTION: AgentDescription = {
  type: "route",
  summary: "An IPv4 or IPv6 route",
  description: `Adds a route while the resource runs. Put it in a group after the address that it needs.

The agent marks its route with the protocol number 81, and removes no other. It replaces nothing, so the node keeps its own
route to the same destination, even an identical one.

Of several IPv4 routes with the same destination and metric, the kernel uses the first. It spreads the traffic over such
IPv6 routes. To prefer one of them in either family, give it a lower metric.`,
  parameters: [
    parameter(
      ["destination", "string", "", "required"],
      "Destination",
      `A network such as 192.0.2.0/24, an address, or default. The default route is that of the gateway's family, or else
of IPv4.`,
    ),
    parameter(["gateway", "string", ""], "Gateway", "The next hop. A unicast route needs a gateway or a device."),
    parameter(["device", "string", ""], "Interface", "The interface. Defaults to the one that reaches the gateway."),
    parameter(
      ["source", "string", ""],
      "Source address",
      "The source address of the node's own connections. The node must have it.",
    ),
    parameter(["table", "string", "main"], "Routing table", "A number, or a name from /etc/iproute2/rt_tables."),
    parameter(["metric", "string", ""], "Metric", "A lower number wins. Defaults to 0 in IPv4, and to 1024 in IPv6."),
    parameter(["type", "string", "unicast"], "Type", "unicast, blackhole, unreachable or prohibit."),
    parameter(
      ["onlink", "boolean", "false"],
      "Gateway outside the network",
      "Whether the gateway is a neighbour on the device, although it is outside the device's networks.",
    ),
    parameter(
      ["first", "boolean", "false"],
      "Precede other routes",
      "Whether an IPv4 route goes in front of those with the same destination and metric, and not behind them.",
    ),
  ],
  actions: actions(10, "ready"),
};
