/** The `crm setup` level. */
import { runToCompletion } from "../../common/terminal.js";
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
    run: (call) => runToCompletion(async () => (await import("./load-balancer.js")).setUpLoadBalancer(call)),
  },
  "from-keepalived": {
    arguments: "",
    summary:
      "Take over the addresses and the proxy from a running keepalived on all nodes. Rolls back if a step fails.",
    options: [
      {
        flags: "--proxy <program>",
        summary: "The proxy that the cluster will manage: haproxy, nginx or none (default: the one that runs).",
      },
    ],
    run: (call) => runToCompletion(async () => (await import("./keepalived/take-over.js")).takeOver(call)),
  },
  "to-keepalived": {
    arguments: "",
    summary: "Undo from-keepalived: start keepalived and the proxy as they ran before, and delete the resources.",
    run: (call) => runToCompletion(async () => (await import("./keepalived/give-back.js")).returnToKeepalived(call)),
  },
};
