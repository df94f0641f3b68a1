/** The `crm setup` level. */

import type { SetupKind } from "../../../core/cib/setups/setup-owner.js";
import { runToCompletion } from "../../common/terminal.js";
import type { Command, CommandOption, Commands } from "../command.js";

function setupCommand(kind: SetupKind, summary: string, defaultName: string, options: CommandOption[]): Command {
  return {
    arguments: "",
    summary: `${summary} A later run changes only the options that it names.`,
    options: [
      { flags: "--vip <address...>", summary: "An unused IPv4 or IPv6 address, with an optional /PREFIX. Required." },
      ...options,
      {
        flags: "--port <port...>",
        summary: "A port that clients use, such as 443 or 514/udp, or none (default: those that answer at first).",
      },
      { flags: "--prefer <node>", summary: "Return to this node whenever it can serve." },
      { flags: "--nic <interface>", summary: "The interface (default: the one in the address's network)." },
      {
        flags: "--provider <driver>",
        summary: "Move the address through a provider's API (experimental): hetzner, or the path of your own driver.",
      },
      {
        flags: "--token-file <file>",
        summary: "The file with the provider's API token, or - to type it (default: the stored token, or a prompt).",
      },
      { flags: "--endpoint <url>", summary: "The URL of the provider's API (default: the driver's own)." },
      {
        flags: "--metadata-url <url>",
        summary: "The URL of the provider's metadata server (default: the driver's own).",
      },
      { flags: "--name <name>", summary: `The name of the set-up (default: ${defaultName}).` },
      { flags: "--unset <option...>", summary: "Remove an option from the set-up, such as prefer." },
      { flags: "--timing <profile>", summary: "Failure detection: fast, default, relaxed, or a duration." },
    ],
    run: (call) => runToCompletion(async () => (await import("./set-up.js")).setUp(kind, call)),
  };
}

const DRAIN_TIMEOUT: CommandOption = {
  flags: "--drain-timeout <duration>",
  summary: "How long connections may stay on the old node after a planned move (default: 300s).",
};

const ALLOW_MOVES: CommandOption = {
  flags: "--allow-moves",
  summary: "Let the new manager move resources, instead of adding settings that keep them where they are.",
};

export const SETUP: Commands = {
  "load-balancer": setupCommand("load-balancer", "Run a proxy on each node, behind a virtual IP.", "lb", [
    { flags: "--proxy <program>", summary: "haproxy, nginx or lvs. Required." },
    {
      flags: "--config <path>",
      summary:
        "The proxy's configuration on every node (default: the program's own; for lvs, /etc/keepalived/lvs.conf).",
    },
    { flags: "--check <target...>", summary: "A health check, such as http://127.0.0.1/health." },
    {
      flags: "--expect <expectation...>",
      summary:
        "Which servers of a backend are meant to be up: BACKEND=all (the default), BACKEND=one or BACKEND=optional.",
    },
    DRAIN_TIMEOUT,
  ]),
  address: setupCommand("address", "Keep a virtual IP on a node where your own service works.", "address", [
    { flags: "--check <target...>", summary: "A health check that must pass, such as tcp://127.0.0.1:53." },
    { flags: "--primary-check <target...>", summary: "A check that passes on only one node by design." },
    DRAIN_TIMEOUT,
  ]),
  service: setupCommand("service", "Run a systemd unit on one node, with a virtual IP and its disk.", "the unit", [
    { flags: "--unit <unit>", summary: "Installed, disabled and stopped on every node. Required." },
    {
      flags: "--mount <mount...>",
      summary: "DEVICE:DIRECTORY, a file system to mount before the unit starts. Needs fencing.",
    },
    { flags: "--drbd <resource>", summary: "An existing DRBD resource, which is promoted before the mounts." },
    { flags: "--needs <resource...>", summary: "A resource of your own that starts first, such as a volume group." },
    { flags: "--nodes <node...>", summary: "The nodes that may run the service (default: all)." },
    {
      flags: "--address-last",
      summary: "Start the address after the unit, and stop it first, as an NFS server needs.",
    },
    { flags: "--check <target...>", summary: "A health check of the unit, or an interface: or ping: check." },
    { flags: "--may-run-twice", summary: "Two instances at once do no harm, so the unit needs no fencing." },
  ]),
  list: {
    summary: "List the set-ups, with their addresses and the nodes that hold them.",
    run: async (call) => (await import("./queries.js")).list(call),
  },
  show: {
    arguments: "[setup]",
    summary: "Print a set-up, or all of them, as the setup: section of quorate.yaml.",
    run: async (call) => (await import("./queries.js")).show(call),
  },
  remove: {
    arguments: "<setup>",
    summary: "Stop a set-up, and delete its resources and constraints.",
    run: (call) => runToCompletion(async () => (await import("./set-up.js")).remove(call)),
  },
  "from-keepalived": {
    arguments: "",
    summary:
      "Take over the addresses and the proxy from a running keepalived on all nodes. Rolls back if a step fails.",
    options: [
      {
        flags: "--proxy <program>",
        summary:
          "The proxy that the cluster will manage: haproxy, nginx or none (default: the one that keepalived tracks).",
      },
    ],
    run: (call) => runToCompletion(async () => (await import("./keepalived/take-over.js")).takeOver(call)),
  },
  "to-keepalived": {
    arguments: "",
    summary: "Undo from-keepalived: start keepalived and the proxy as they ran before, and delete the resources.",
    run: (call) => runToCompletion(async () => (await import("./keepalived/give-back.js")).returnToKeepalived(call)),
  },
  "from-pacemaker": {
    arguments: "",
    summary: "Take over all resources from a running Pacemaker, without restarting any. Rolls back if a step fails.",
    options: [ALLOW_MOVES],
    run: (call) => runToCompletion(async () => (await import("./pacemaker/take-over.js")).takeOver(call)),
  },
  "to-pacemaker": {
    arguments: "",
    summary: "Undo from-pacemaker: start Pacemaker, and give it the running resources and the present configuration.",
    options: [ALLOW_MOVES],
    run: (call) => runToCompletion(async () => (await import("./pacemaker/give-back.js")).returnToPacemaker(call)),
  },
};
