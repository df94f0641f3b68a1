/** The metadata of the agents `check` and `ping`. core/cib/health/check-settings.ts reads their parameters. */
import { type AgentDescription, actions, parameter } from "../description.js";

const INTERVAL = parameter(
  ["interval", "time", "", "reloadable"],
  "Interval",
  "The time from one attempt to the next, at least 100ms. Defaults to the interval of the monitor operation, or without one to 1s.",
);

export const CHECK_DESCRIPTION: AgentDescription = {
  type: "check",
  summary: "Checks the health of a service on each node",
  description: `Tests a target at every interval, and sets a node attribute to 1 while the check passes and to 0 while it fails. The status shows the result and its reason. A failing check does not fail this resource.

Run it as a clone and use the attribute in a location rule. For example, to keep RSC off nodes where the check fails: location LOC RSC rule -inf: not_defined NAME or NAME eq 0`,
  parameters: [
    parameter(
      ["target", "string", "", "reloadable"],
      "Target",
      "What to test: http://HOST[:PORT]/PATH, https://HOST[:PORT]/PATH, tcp://HOST:PORT, dns://ADDRESS[:PORT]/NAME[?type=TYPE], systemd:UNIT, process:NAME, process:/PATH, interface:NAME, ping:HOST or command:COMMAND. A unit, a process and an interface are also tested as soon as they change.",
    ),
    parameter(
      ["command", "string", "", "reloadable"],
      "Command",
      "A shell command to run instead of a target. Exit code 0 means success.",
    ),
    parameter(["name", "string", ""], "Attribute name", "The node attribute to set. Defaults to the resource name."),
    INTERVAL,
    parameter(
      ["timeout", "time", "", "reloadable"],
      "Timeout",
      "The time after which an attempt fails, and a command's process group is killed. Defaults to 2s, and for a command to command_timeout.",
    ),
    parameter(
      ["rise", "integer", "1", "reloadable"],
      "Success threshold",
      "The number of consecutive successes after which a failing check passes.",
    ),
    parameter(
      ["fall", "integer", "1", "reloadable"],
      "Failure threshold",
      "The number of consecutive failures after which a passing check fails.",
    ),
    parameter(
      ["init_fail", "boolean", "false"],
      "Start as failed",
      "If true, the check fails until the success threshold is reached. If false, the first attempt decides.",
    ),
    parameter(
      ["timer", "boolean", "false"],
      "Only count time",
      "If true, the check is a delay and not a health check: it starts as failed, and its results are not shown or alerted. Use it with command=true and rise.",
    ),
    parameter(
      ["passes_on", "string", "all", "reloadable"],
      "Nodes on which it should pass",
      "all, or one if the check passes on one node by design, as for a database primary. It is then no problem that it fails on the others.",
    ),
    parameter(
      ["strict", "boolean", "", "reloadable"],
      "Never fail open",
      "If false, an address with the rule `-inf: not_defined CHECK` avoids the nodes where the check fails, but stays up if it fails on all. If true, a rule with -inf must also ban those nodes. Without a value, only the rules count. The check of a set-up needs a value.",
    ),
    parameter(
      ["status", "string", "200-399", "reloadable"],
      "HTTP status codes",
      "The codes and ranges that pass, separated by commas. Redirects are not followed.",
    ),
    parameter(
      ["expect", "string", "", "reloadable"],
      "Expected text",
      "For HTTP, text that the body must contain. A body over 1 MiB always fails. For DNS, a value that the answer must have, such as an address.",
    ),
    parameter(
      ["host", "string", "", "reloadable"],
      "Host header",
      "The Host header, and for HTTPS the name that the certificate must have. Defaults to the host of the URL.",
    ),
    parameter(
      ["ca_file", "string", "", "reloadable"],
      "CA certificates",
      "A PEM file with the certificates to trust for HTTPS. Defaults to those of the system.",
    ),
    parameter(
      ["verify", "boolean", "true", "reloadable"],
      "Verify the certificate",
      "If false, HTTPS accepts any certificate.",
    ),
    parameter(
      ["user", "string", "", "reloadable"],
      "User",
      "For a command, the USER or USER:GROUP that runs it; of several, separated by spaces, the first that exists. Defaults to quorate-check, or to nobody where that account does not exist. For a process, the users whose processes count. Defaults to root and the system users, because any user can give a process any name. For HTTP, TCP and DNS, the names or uids of the users who may listen on the port, which must be on this node. Nothing is sent to another user. Defaults to root and the service that each node has recorded on that port.",
    ),
    parameter(
      ["command_timeout", "time", "10", "reloadable"],
      "Command timeout",
      "The timeout of a command, unless timeout is set.",
    ),
    parameter(
      ["secure", "boolean", "false", "reloadable"],
      "Require a protected program",
      "If true, the command is not run as root while its program is missing or another user can replace it, and counts as failed.",
    ),
  ],
  actions: actions(10, "reload", "reload-agent"),
};

export const PING_DESCRIPTION: AgentDescription = {
  type: "ping",
  summary: "Publishes connectivity as a node attribute",
  description: `Sets a node attribute to the number of hosts that respond to ping, times a multiplier. The status shows it as a check, which fails if no host responds.

Run it as a clone and use the attribute in a location rule. For example, to keep RSC off nodes that reach no host: location LOC RSC rule -inf: not_defined pingd or pingd lt 1`,
  parameters: [
    parameter(
      ["host_list", "string", "", "required", "reloadable"],
      "Hosts",
      "Host names, IPv4 or IPv6 addresses, separated by spaces or commas. Choose hosts that depend on different parts of the network.",
    ),
    parameter(["name", "string", "pingd"], "Attribute name", "The node attribute to set."),
    parameter(
      ["multiplier", "integer", "1", "reloadable"],
      "Multiplier",
      "The value that each reachable host adds to the attribute.",
    ),
    INTERVAL,
    parameter(
      ["dampen", "time", "5", "reloadable"],
      "Dampening delay",
      "Seconds before a changed value takes effect, so that the other nodes can report theirs. Should be longer than the interval.",
    ),
    parameter(
      ["attempts", "integer", "3", "reloadable"],
      "Attempts",
      "The number of unanswered pings after which a host is considered unreachable.",
    ),
    parameter(["timeout", "time", "2", "reloadable"], "Ping timeout", "Seconds to wait for each reply."),
    parameter(
      ["failure_score", "integer", "0", "reloadable"],
      "Failure score",
      "The check and the monitor fail if the attribute is below this value. Use it to trigger recovery without a location rule.",
    ),
  ],
  actions: actions(10, "reload", "reload-agent"),
};
