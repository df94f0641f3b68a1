/** The `crm setup` level. */
import type { Commands } from "../command.js";

export const SETUP: Commands = {
  "load-balancer": {
    arguments: "",
    summary: "Check all nodes, and run a proxy on each of them behind a virtual IP. Run it again to change the setup.",
    options: [
      { flags: "--vip <address...>", summary: "An unused IPv4 or IPv6 address, with an optional /PREFIX. Required." },
      { flags: "--proxy <program>", summary: "haproxy, nginx or lvs. Required." },
      {
        flags: "--config <path>",
        summary:
          "The proxy's configuration on every node (default: the program's own; for lvs, /etc/keepalived/lvs.conf).",
      },
      { flags: "--nic <interface>", summary: "The interface for the addresses (default: the one in their network)." },
      { flags: "--name <name>", summary: "The prefix of the resource ids (default: lb)." },
      {
        flags: "--timing <profile>",
        summary: "Set the cluster's failure detection: fast, default, relaxed, or a duration.",
      },
    ],
    run: async (call) => (await import("./load-balancer.js")).setUpLoadBalancer(call),
  },
};
