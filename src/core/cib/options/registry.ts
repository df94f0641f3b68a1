/**
 * The option registry: name, aliases, type, range and default of every option, grouped by scope.
 *
 * Names, values and defaults are Pacemaker's (Pacemaker Explained, "Cluster Options", "Resource Options", "Operation
 * Properties"; pacemaker-fenced(7)). Validation and `readOption` share one parser. An option here either takes effect,
 * is marked `noEffect`, or is refused by validation/unsupported.ts. Legacy names are translated first
 * (cib/legacy). Any other name is the administrator's own: it is kept, with a warning if it resembles one of these.
 */

import { ALERT_USER } from "../alert-users.js";
import type { Configuration, Values } from "../configuration.js";
import { BACKEND_EXPECT } from "../health/backend-expectations.js";
import { CLIENT_PORTS } from "../health/client-ports.js";
import { SETUP_META } from "../setups/setup-owner.js";
import { LIMITS } from "../validation/limits.js";
import { effectiveValues } from "./attribute-sets.js";
import {
  BOOLEAN,
  COUNT,
  configuredValue,
  DURATION,
  findOption,
  type OptionTraits,
  oneOf,
  optionNames,
  ROLE,
  readOption,
  SCORE,
  TEXT,
  TIMEOUT,
  type ValueKind,
} from "./option.js";

function option<Name extends string, const Kind extends ValueKind, Default extends string>(
  name: Name,
  value: Kind,
  defaultValue: Default,
  description: string,
  traits: OptionTraits = {},
) {
  return { name, value, defaultValue, description, ...traits };
}

/** With a limit of 0, actions would wait forever. */
const CONCURRENCY = { kind: "integer", min: 1, max: 1_000_000, orUnlimited: true } as const;
const POSITIVE = { kind: "integer", min: 1, max: 1_000_000 } as const;
const NOT_NEGATIVE_SCORE = { kind: "score", min: 0 } as const;
const DELEGABLE = { delegable: "always" } as const;
const DELEGABLE_BY_NAME = { delegable: "by-name" } as const;
const FENCING_ACTION = oneOf("reboot", "off");

export const CLUSTER_PROPERTIES = [
  option(
    "stonith-enabled",
    BOOLEAN,
    "true",
    "Whether a lost node is fenced before its resources are recovered. Without fencing, a resource can run on two nodes at once.",
    {
      newName: "fencing-enabled",
    },
  ),
  option("stonith-action", FENCING_ACTION, "reboot", "Whether fencing reboots a node or powers it off.", {
    newName: "fencing-action",
  }),
  option(
    "stonith-timeout",
    TIMEOUT,
    "60s",
    "Timeout for one action of a fence device, unless the device sets its own.",
    {
      newName: "fencing-timeout",
      ignoresRules: true,
    },
  ),
  option(
    "stonith-max-attempts",
    { kind: "score", min: 1 },
    "10",
    "Number of failed attempts to fence a node after which the cluster waits 15 minutes before it retries.",
    { newName: "fencing-max-attempts", ignoresRules: true },
  ),
  option(
    "stonith-watchdog-timeout",
    { kind: "duration", min: 0, derivable: true },
    "0",
    "Time after which a lost node is assumed to have been reset by its watchdog. 0 disables watchdog fencing; -1 derives the time from the node's watchdog timeout.",
    { newName: "fencing-watchdog-timeout", ignoresRules: true },
  ),
  option(
    "no-quorum-policy",
    oneOf("stop", "freeze", "ignore", "demote", "suicide", "fence"),
    "stop",
    "What a partition without quorum does: stop all resources, freeze them, ignore the loss, demote promotable resources and stop the rest, or fence its own nodes (suicide is the older name).",
    { ignoresRules: true },
  ),
  option(
    "two-node-mode",
    oneOf("consistency", "availability", "auto"),
    "consistency",
    "What a cluster of two nodes without a witness does with leased addresses when the peer is lost. consistency waits for fencing. availability takes over without it, as VRRP does, so both nodes may hold an address during a network split. auto means consistency while both nodes have a fence device, and availability otherwise. No effect on other clusters.",
    { ignoresRules: true },
  ),
  option(
    "two-node-gateway",
    { kind: "addresses" },
    "",
    "Addresses that break the tie in two-node-mode=availability: a node that reaches none of them yields to one that does. Defaults to the default gateway of the leased address's interface.",
    { ignoresRules: true },
  ),
  option(
    "unmerged-revisions",
    TEXT,
    "",
    "Set by the cluster: the revisions with changes that were discarded when a node rejoined, as after forced quorum or in availability mode. The status warns until you delete this property.",
    { ignoresRules: true },
  ),
  option(
    "symmetric-cluster",
    BOOLEAN,
    "true",
    "Whether resources may run on any node by default. If false, a resource runs only where a location constraint allows it.",
  ),
  option(
    "maintenance-mode",
    BOOLEAN,
    "false",
    "If true, the cluster does not start, stop or monitor any resource. Running resources keep running.",
    DELEGABLE_BY_NAME,
  ),
  option(
    "cluster-recheck-interval",
    { kind: "duration", min: 1000, orZero: true },
    "15min",
    "Interval at which the scheduler runs when nothing has changed; 0 disables it. Time-based rules and failure timeouts take effect on time regardless.",
    { ignoresRules: true, delegable: "always" },
  ),
  option(
    "readiness-check-interval",
    { kind: "duration", min: 1000, orZero: true },
    "60s",
    "Interval at which each node checks that it could take over the resources that run elsewhere. 0 disables the checks; a missing precondition, such as a carrier, then counts as a failure of the resource.",
    { ignoresRules: true },
  ),
  option(
    "start-failure-is-fatal",
    BOOLEAN,
    "true",
    "Whether one failed start bans a resource from the node. If false, failed starts count towards migration-threshold.",
    {
      ignoresRules: true,
      delegable: "always",
    },
  ),
  option(
    "failure-retry-max-delay",
    { kind: "duration", min: 1000, orZero: true },
    "0",
    "If failures keep a resource from running anywhere, it is retried with a delay that doubles up to this limit. With 0, as in Pacemaker, it stays stopped until a cleanup or its failure-timeout. crm cluster init sets 20s. A promotable clone also needs failure-retry-promote.",
    DELEGABLE,
  ),
  option(
    "startup-fencing",
    BOOLEAN,
    "true",
    "Whether to fence nodes that have not been seen since the cluster started. Disabling this is unsafe, because such a node may be running resources.",
  ),
  option(
    "enable-startup-probes",
    BOOLEAN,
    "true",
    "Whether to probe a joining node for resources that are already running.",
  ),
  option(
    "stop-all-resources",
    BOOLEAN,
    "false",
    "If true, all resources are stopped and none is started.",
    DELEGABLE_BY_NAME,
  ),
  option(
    "stop-orphan-resources",
    BOOLEAN,
    "true",
    "Whether to stop a running resource that has been removed from the configuration.",
    {
      newName: "stop-removed-resources",
    },
  ),
  option(
    "stop-orphan-actions",
    BOOLEAN,
    "true",
    "Whether to cancel a recurring operation that has been removed from the configuration.",
    { newName: "cancel-removed-actions" },
  ),
  option(
    "remove-after-stop",
    BOOLEAN,
    "false",
    "In Pacemaker, whether to clear a resource's history on a node after it stops there.",
    {
      noEffect: "the history of a stopped resource is always kept",
    },
  ),
  option(
    "cluster-delay",
    DURATION,
    "60s",
    "In Pacemaker, the network round-trip time that is added to operation timeouts.",
    {
      noEffect: "the token timeout decides when an unresponsive node is lost",
    },
  ),
  option(
    "node-pending-timeout",
    DURATION,
    "0",
    "In Pacemaker, how long a node may take to finish joining before it is fenced.",
    {
      noEffect: "a node is never pending, because one daemon does membership and resources",
    },
  ),
  option("concurrent-fencing", BOOLEAN, "true", "Whether several nodes may be fenced at the same time."),
  option(
    "priority-fencing-delay",
    DURATION,
    "0",
    "Delay before fencing the node whose resources have the highest total priority, so that it wins a fence race. 0 disables the delay.",
  ),
  option(
    "fence-reaction",
    oneOf("stop", "panic"),
    "stop",
    "What a running node does when it learns that it has been fenced: stop its resources and exit, or panic (reset the machine).",
    { newName: "fencing-reaction", ignoresRules: true },
  ),
  option(
    "batch-limit",
    COUNT,
    "0",
    "Maximum number of resource actions that run at the same time in the cluster; 0 means no limit.",
    DELEGABLE,
  ),
  option("node-action-limit", COUNT, "0", "In Pacemaker, the maximum number of actions that run at once on one node.", {
    noEffect: "only batch-limit limits concurrent actions",
  }),
  option(
    "migration-limit",
    CONCURRENCY,
    "-1",
    "Maximum number of live migrations that run at the same time on one node; -1 means no limit.",
    DELEGABLE,
  ),
  option("cluster-name", TEXT, "", "Name of the cluster, for use by administrators, rules and agents."),
  option(
    "daemon-restart-timeout",
    DURATION,
    "90s",
    "How long to wait for a daemon after an announced restart, as in an upgrade, before its node is fenced. With 0, a restart moves the resources away first.",
    { ignoresRules: true },
  ),
  option(
    "timing",
    { kind: "timing" },
    "",
    "The token timeout: how long a node may be silent before it is lost. See `crm cluster timing`. If unset, `token` in quorate.yaml applies.",
    { ignoresRules: true },
  ),
  option("dc-deadtime", DURATION, "20s", "How long to wait at startup for the other nodes to join.", {
    ignoresRules: true,
  }),
  option(
    "shutdown-lock",
    BOOLEAN,
    "false",
    "Whether the resources of a cleanly shut down node stay stopped until it returns, instead of moving.",
  ),
  option(
    "shutdown-lock-limit",
    DURATION,
    "0",
    "Time after which a shutdown lock expires; 0 keeps it until the node returns.",
  ),
  option(
    "enable-acl",
    BOOLEAN,
    "false",
    "Whether access control lists restrict what users other than root and hacluster may read and change.",
    {
      ignoresRules: true,
    },
  ),
  option(
    "placement-strategy",
    oneOf("default", "utilization", "minimal", "balanced"),
    "default",
    "How utilization affects placement: default ignores it, utilization only enforces capacities, balanced spreads the load, and minimal uses as few nodes as possible.",
    DELEGABLE,
  ),
  option(
    "node-health-strategy",
    oneOf("none", "migrate-on-red", "only-green", "progressive", "custom"),
    "none",
    "How #health node attributes affect placement: migrate-on-red bans red nodes, only-green also bans yellow ones, progressive adds the node-health scores, and custom leaves it to rules.",
    DELEGABLE,
  ),
  option("node-health-base", SCORE, "0", "Base health score of every node under the progressive strategy.", DELEGABLE),
  option(
    "node-health-green",
    SCORE,
    "0",
    "Score of a green health attribute under the progressive and custom strategies.",
    DELEGABLE,
  ),
  option(
    "node-health-yellow",
    SCORE,
    "0",
    "Score of a yellow health attribute under the progressive and custom strategies.",
    DELEGABLE,
  ),
  option(
    "node-health-red",
    SCORE,
    "-INFINITY",
    "Score of a red health attribute under the progressive and custom strategies.",
    DELEGABLE,
  ),
];

/** Properties that Pacemaker and its tools write themselves. They are not settings, so they produce no warning. */
export const INFORMATIONAL_PROPERTIES = ["dc-version", "cluster-infrastructure", "have-watchdog", "last-lrm-refresh"];

/** Settings of Pacemaker's own daemons: accepted with a warning. */
export const IGNORED_PROPERTIES: readonly string[] = [
  ...["pe-error-series-max", "pe-warn-series-max", "pe-input-series-max", "election-timeout", "shutdown-escalation"],
  ...["join-integration-timeout", "join-finalization-timeout", "transition-delay", "load-threshold"],
  "cluster-ipc-limit",
];

/** Meta-attributes of primitives, groups and clones, and of `rsc_defaults`. */
export const RESOURCE_META = [
  option(
    "target-role",
    ROLE,
    "Started",
    "Highest role that the resource may have. Stopped keeps it stopped, and Unpromoted prevents promotion.",
    DELEGABLE,
  ),
  option(
    "is-managed",
    BOOLEAN,
    "true",
    "Whether the cluster may start and stop the resource. An unmanaged resource is still monitored.",
    DELEGABLE_BY_NAME,
  ),
  option(
    "maintenance",
    BOOLEAN,
    "false",
    "If true, the cluster does not start, stop or monitor the resource.",
    DELEGABLE_BY_NAME,
  ),
  option(
    "resource-stickiness",
    SCORE,
    "0",
    "Score added to the node on which the resource is running, to avoid needless moves. The default for clone instances is 1.",
    DELEGABLE,
  ),
  option(
    "priority",
    SCORE,
    "0",
    "If not all resources can run, those with a higher priority are placed first.",
    DELEGABLE_BY_NAME,
  ),
  option(
    "critical",
    BOOLEAN,
    "true",
    "Whether the resources that this one is colocated with move when it reaches its migration-threshold. If false, it stops instead.",
    DELEGABLE_BY_NAME,
  ),
  option(
    "migration-threshold",
    NOT_NEGATIVE_SCORE,
    "INFINITY",
    "Number of failures on a node after which the resource is banned from that node.",
    DELEGABLE,
  ),
  option(
    "failure-timeout",
    DURATION,
    "0",
    "Time after which a failure expires and no longer counts; 0 means never.",
    DELEGABLE,
  ),
  option(
    "multiple-active",
    oneOf("stop_start", "stop_only", "block", "stop_unexpected"),
    "stop_start",
    "What to do if the resource is active on several nodes: stop it everywhere and start it once, only stop it, block, or stop only the unexpected instances. An address or proxy that is recovered without fencing defaults to stop_unexpected.",
  ),
  option(
    "requires",
    oneOf("nothing", "quorum", "fencing", "unfencing", "lease"),
    "",
    "Precondition for starting the resource: nothing, quorum, fencing of lost nodes, unfencing of its own node, or expiry of the previous holder's address lease. Only ocf:quorate:vip and routed-vip implement a lease, and they default to it. ocf:quorate:haproxy, nginx, httpd, lvs, ping, check, notify and route default to quorum, and other agents to fencing.",
  ),
  option(
    "allow-migrate",
    BOOLEAN,
    "false",
    "Whether to move the resource by live migration instead of a stop and a start. The agent must support migrate_to and migrate_from.",
  ),
  option(
    "allow-unhealthy-nodes",
    BOOLEAN,
    "false",
    "Whether the resource may run on nodes that their health attributes would otherwise exclude.",
    DELEGABLE_BY_NAME,
  ),
  option(
    "provides",
    oneOf("unfencing"),
    "",
    "Marks a fence device that must unfence a node (restore its access to storage, for example) before the node runs resources.",
  ),
  option(
    SETUP_META,
    { kind: "setup" },
    "",
    "The set-up that the resource belongs to. crm setup sets it. It is not inherited.",
    { ignoresRules: true },
  ),
  option("remote-node", TEXT, "", "Name of the guest node that this resource provides."),
  option("container", TEXT, "", "The resource, such as a virtual machine, inside which this resource runs."),
  option(
    "restart-type",
    oneOf("ignore", "restart"),
    "ignore",
    "In Pacemaker, whether the resource restarts with one that it is optionally ordered after.",
    { noEffect: "only a mandatory ordering restarts a resource" },
  ),
];

/** Meta-attributes that primitives have in addition to RESOURCE_META. */
export const PRIMITIVE_META = [
  option(
    CLIENT_PORTS,
    { kind: "ports" },
    "",
    "For an address: the ports that its clients use, which another node probes. A UDP port is tested only by a DNS check. The default for ocf:quorate:vip is those of its proxy, unit or checks that answered when it first ran.",
    { ignoresRules: true },
  ),
  option(
    BACKEND_EXPECT,
    { kind: "expectations" },
    "",
    "For HAProxy and LVS: which servers of each backend are meant to be up. A backend that is not listed expects all. crm backend expect sets it.",
    { ignoresRules: true },
  ),
  option(
    "trace",
    TEXT,
    "",
    "Operations for which the agent's execution is traced: all, or a list such as start monitor:10s.",
  ),
  option("trace-directory", TEXT, "", "Directory on each node to which trace files are written."),
  option(
    "check",
    TEXT,
    "",
    "A health check of the running resource, written like the target of ocf:quorate:check. While it fails, so does the resource's monitor.",
  ),
  option("check-interval", TEXT, "1s", "Time from one attempt of the check to the next, at least 100ms."),
  option("check-timeout", TEXT, "", "Time after which an attempt fails. The default is 2s, and 10s for a command."),
  option("check-fall", COUNT, "3", "Number of consecutive failed attempts after which the check fails."),
  option(
    "check-start-period",
    TEXT,
    "30s",
    "Time after a start in which the check cannot fail, unless it has passed once. The default doubles whenever it ends without a pass, up to 4min.",
  ),
  ...(["check-status", "check-expect", "check-host", "check-ca-file", "check-verify", "check-user"] as const).map(
    (name) => option(name, TEXT, "", `As the parameter ${name.slice(6).replace("-", "_")} of ocf:quorate:check.`),
  ),
];

/** Meta-attributes that groups have in addition to RESOURCE_META. */
export const GROUP_META = [
  option("ordered", BOOLEAN, "true", "Whether the members start in the listed order and stop in reverse order."),
  option("collocated", BOOLEAN, "true", "Whether the members run on the same node."),
];

/** Meta-attributes that clones have in addition to RESOURCE_META. */
export const CLONE_META = [
  option(
    "clone-max",
    { ...COUNT, max: LIMITS.cloneInstances },
    "",
    "Maximum number of instances in the cluster. The default is the number of nodes.",
  ),
  option(
    "clone-node-max",
    COUNT,
    "1",
    "Maximum number of instances on one node. More than 1 needs `globally-unique=true`.",
  ),
  option(
    "clone-min",
    COUNT,
    "0",
    "Number of instances that must be runnable before resources ordered after the clone may start.",
  ),
  option("promotable", BOOLEAN, "false", "Whether instances can be promoted."),
  option("promoted-max", COUNT, "1", "Maximum number of promoted instances in the cluster.", { oldName: "master-max" }),
  option("promoted-node-max", COUNT, "1", "Maximum number of promoted instances on one node.", {
    oldName: "master-node-max",
  }),
  option(
    "failure-retry-promote",
    BOOLEAN,
    "false",
    "Whether the cluster may lift a ban by itself if that can lead to a promotion. A banned replica misses writes, so set this only if the agent refuses to promote outdated data, or if there is none to lose.",
  ),
  option(
    "notify",
    BOOLEAN,
    "false",
    "Whether to notify all active instances before and after an instance is started, stopped, promoted or demoted.",
  ),
  option("ordered", BOOLEAN, "false", "Whether instances start and stop one at a time instead of in parallel."),
  option(
    "interleave",
    BOOLEAN,
    "false",
    "If true, an instance that is ordered after another clone waits only for that clone's instance on the same node.",
  ),
  option(
    "globally-unique",
    BOOLEAN,
    "false",
    "Whether the instances are distinct from each other. If false, they are interchangeable and at most one runs on each node.",
  ),
];

export const OPERATION_NAMES: readonly string[] = [
  "start",
  "stop",
  "monitor",
  "promote",
  "demote",
  "notify",
  "reload",
  "reload-agent",
  "migrate_to",
  "migrate_from",
  "validate-all",
];

/** Options of an operation other than its name and interval. Most can also be set in `op_defaults`. */
export const OPERATION_OPTIONS = [
  option(
    "timeout",
    TIMEOUT,
    "20s",
    "Time after which the agent is killed and the operation fails. For a systemd unit, the default follows from its own timeouts.",
    DELEGABLE,
  ),
  option(
    "on-fail",
    oneOf("ignore", "block", "stop", "restart", "standby", "fence", "demote"),
    "",
    "How to recover when the operation fails. The default is fence for stop (block if fencing is disabled), and restart for other operations.",
  ),
  option(
    "enabled",
    BOOLEAN,
    "true",
    "Whether the recurring operation runs. Set it to false to pause a monitor.",
    DELEGABLE,
  ),
  option("role", ROLE, "", "Restricts a recurring monitor to nodes on which the resource has this role.", DELEGABLE),
  option(
    "start-delay",
    DURATION,
    "0",
    "Delay before the operation runs; for a recurring operation, before its first run.",
    DELEGABLE,
  ),
  option("record-pending", BOOLEAN, "true", "Whether the operation appears as pending in the status while it runs.", {
    noEffect: "pending operations are always recorded",
  }),
  option("can_fail", BOOLEAN, "false", "In Pacemaker, whether a failure of the operation is ignored.", {
    noEffect: "set on-fail=ignore instead",
  }),
  option("role_after_failure", ROLE, "", "In Pacemaker, the role that the resource takes when the operation fails.", {
    noEffect: "set on-fail=stop or on-fail=demote instead",
  }),
  option(
    "interval-origin",
    { kind: "time" },
    "",
    "A recurring operation runs at this time plus a multiple of its interval. Ignored if start-delay is set.",
    DELEGABLE,
  ),
  option("description", TEXT, "", "Free text for administrators. The cluster ignores it.", DELEGABLE),
  option(
    "fails",
    POSITIVE,
    "1",
    "Number of consecutive errors of a recurring monitor that count as one failure.",
    DELEGABLE,
  ),
  option(
    "timeouts",
    POSITIVE,
    "1",
    "Number of consecutive timeouts of a recurring monitor that count as one failure.",
    DELEGABLE,
  ),
  option(
    "OCF_CHECK_LEVEL",
    COUNT,
    "0",
    "Depth of a monitor's check. The agent defines the meaning of each level.",
    DELEGABLE,
  ),
];

/** Parameters of fence devices that the cluster interprets, as opposed to the fence agent. */
export const FENCE_DEVICE_PARAMS = [
  option("pcmk_host_list", TEXT, "", "Nodes that the device can fence, separated by spaces or commas."),
  option(
    "pcmk_host_map",
    TEXT,
    "",
    "Maps node names to the device's plugs, for example lb1:1;lb2:2. In a name, write a backslash before a space, a semicolon or another backslash.",
  ),
  option(
    "pcmk_host_check",
    oneOf("static-list", "dynamic-list", "status", "none"),
    "",
    "How to determine which nodes the device can fence: from pcmk_host_list and pcmk_host_map (static-list), with the agent's list or status action, or not at all (none).",
  ),
  option(
    "pcmk_host_argument",
    TEXT,
    "",
    "Name of the agent parameter that receives the target. By default, the agent's metadata decides. With none, no such parameter is passed.",
  ),
  option(
    "pcmk_delay_base",
    TEXT,
    "0s",
    "Fixed delay before fencing: one duration, or one for each target, such as lb1:5s;lb2:0s.",
  ),
  option(
    "pcmk_delay_max",
    DURATION,
    "0s",
    "Adds a random delay before fencing, so that the total with pcmk_delay_base is at most this value.",
  ),
  option(
    "pcmk_action_limit",
    CONCURRENCY,
    "-1",
    "Maximum number of actions that run on the device at the same time; -1 means no limit.",
  ),
  ...(["reboot", "off", "on", "monitor", "status", "list"] as const).flatMap((action) => [
    option(`pcmk_${action}_action`, TEXT, action, `Agent action to run in place of ${action}.`),
    option(`pcmk_${action}_timeout`, TIMEOUT, "", `Timeout for the ${action} action. The default is stonith-timeout.`),
    option(`pcmk_${action}_retries`, POSITIVE, "2", `Maximum number of attempts at the ${action} action.`),
  ]),
];

/** Pacemaker Explained, "Alert Meta-Attributes". */
export const ALERT_META = [
  option("enabled", BOOLEAN, "true", "Whether the alert is sent."),
  option("timeout", TIMEOUT, "30s", "Time after which the alert agent is killed."),
  option("timestamp-format", TEXT, "%H:%M:%S.%06N", "Format of the event's timestamp, as for date(1)."),
  option(
    "user",
    TEXT,
    ALERT_USER,
    "The user that runs the alert agent. The default has no rights in the cluster; where it does not exist, nobody is used. A recipient cannot have its own.",
  ),
];

/** Node attributes that the cluster interprets. Administrators may add others. */
export const NODE_ATTRIBUTES = [
  option(
    "standby",
    BOOLEAN,
    "off",
    "If true, the node runs no resources. It remains a member and keeps its vote.",
    DELEGABLE,
  ),
  option(
    "standby-drain",
    DURATION,
    "",
    "While the node is in standby, its drains end after this time, or after drain_timeout if that comes first.",
    DELEGABLE,
  ),
  option("standby-comment", TEXT, "", "The reason for the standby, which the status shows.", DELEGABLE),
  option(
    "maintenance",
    BOOLEAN,
    "false",
    "If true, the cluster does not start, stop or monitor resources on the node.",
    DELEGABLE_BY_NAME,
  ),
];

/** Returns the name under which a cluster property is registered; other names are returned unchanged. */
export function canonicalProperty(name: string): string {
  return findOption(CLUSTER_PROPERTIES, name)?.name ?? name;
}

/** Returns the names and aliases of all cluster properties. */
export function propertyNames(): readonly string[] {
  return CLUSTER_PROPERTIES.flatMap(optionNames);
}

/** Returns the text of a cluster property under any of its names, or its default. Undefined for an unknown property. */
export function effectiveProperty(properties: Values, name: string): string | undefined {
  const spec = findOption(CLUSTER_PROPERTIES, name);
  return spec && (configuredValue(spec, properties) ?? spec.defaultValue);
}

/** Returns the text of a cluster property under any of its names. Undefined if it is unknown or not set. */
export function configuredProperty(properties: Values, name: string): string | undefined {
  const spec = findOption(CLUSTER_PROPERTIES, name);
  return spec && configuredValue(spec, properties);
}

export type PropertyName = (typeof CLUSTER_PROPERTIES)[number]["name"];

/** Returns the typed value of a cluster property. Property sets with rules are not considered. */
export function clusterProperty<Name extends PropertyName>(configuration: Configuration, name: Name) {
  return readOption(CLUSTER_PROPERTIES, effectiveValues(configuration.properties), name);
}

export function usesWatchdogFencing(configuration: Configuration): boolean {
  return clusterProperty(configuration, "stonith-watchdog-timeout") !== 0;
}
