/**
 * The option registry: name, aliases, type, range and default of every option, by its place in a configuration.
 *
 * Names, values and defaults are Pacemaker's (Pacemaker Explained, "Cluster Options", "Resource Options", "Operation
 * Properties"; pacemaker-fenced(7)). Validation and `readOption` share one parser. An option here either takes effect,
 * is marked `noEffect`, or is refused by unsupported.ts. Any other name is refused with a suggestion.
 */

import type { Configuration, Values } from "./configuration.js";
import { LIMITS } from "./limits.js";
import {
  BOOLEAN,
  COUNT,
  DURATION,
  findOption,
  namesOf,
  type OptionTraits,
  oneOf,
  ROLE,
  readOption,
  SCORE,
  TEXT,
  TIMEOUT,
  type ValueKind,
  writtenValue,
} from "./option.js";
import { plainProperties } from "./plain-values.js";

function option<Name extends string, const Kind extends ValueKind, Default extends string>(
  name: Name,
  value: Kind,
  byDefault: Default,
  about: string,
  traits: OptionTraits = {},
) {
  return { name, value, byDefault, about, ...traits };
}

/** With a limit of 0, actions would wait forever. */
const CONCURRENCY = { kind: "integer", least: 1, most: 1_000_000, orUnlimited: true } as const;
const POSITIVE = { kind: "integer", least: 1, most: 1_000_000 } as const;
const NOT_NEGATIVE_SCORE = { kind: "score", least: 0 } as const;
const FENCING_ACTION = oneOf("reboot", "off");

export const CLUSTER_PROPERTIES = [
  option("stonith-enabled", BOOLEAN, "true", "Fence lost nodes before anything of theirs is recovered", {
    newName: "fencing-enabled",
  }),
  option("stonith-action", FENCING_ACTION, "reboot", "What fencing does to a node", { newName: "fencing-action" }),
  option("stonith-timeout", TIMEOUT, "60s", "How long a fence device may take for one action", {
    newName: "fencing-timeout",
    ignoresRules: true,
  }),
  option(
    "stonith-max-attempts",
    { kind: "score", least: 1 },
    "10",
    "How often fencing of a node is tried before it pauses for 15 minutes",
    { newName: "fencing-max-attempts", ignoresRules: true },
  ),
  option(
    "stonith-watchdog-timeout",
    { kind: "duration", least: 0, derivable: true },
    "0",
    "Count a lost node as fenced by its own watchdog after this time; -1: after the time that its device needs",
    { newName: "fencing-watchdog-timeout", ignoresRules: true },
  ),
  option(
    "no-quorum-policy",
    oneOf("stop", "freeze", "ignore", "demote", "suicide", "fence"),
    "stop",
    "Without quorum: stop all, freeze (keep what runs), ignore, demote (stop all but what can be), suicide or fence (stop, be shot)",
    { ignoresRules: true },
  ),
  option("symmetric-cluster", BOOLEAN, "true", "Resources may run anywhere unless a constraint says otherwise"),
  option("maintenance-mode", BOOLEAN, "false", "Leave all resources as they are: no start, stop or monitor"),
  option(
    "cluster-recheck-interval",
    { kind: "duration", least: 1000, orZero: true },
    "15min",
    "How often the scheduler runs without an event; 0: never. Rules and failures expire on time regardless",
    { ignoresRules: true },
  ),
  option("start-failure-is-fatal", BOOLEAN, "true", "A failed start keeps a resource off that node", {
    ignoresRules: true,
  }),
  option("startup-fencing", BOOLEAN, "true", "Fence nodes that were never seen"),
  option("enable-startup-probes", BOOLEAN, "true", "Ask a joining node what it runs"),
  option("stop-all-resources", BOOLEAN, "false", "Stop everything"),
  option("stop-orphan-resources", BOOLEAN, "true", "Stop what runs but is no longer in the configuration", {
    newName: "stop-removed-resources",
  }),
  option(
    "stop-orphan-actions",
    BOOLEAN,
    "true",
    "Cancel recurring operations that are no longer in the configuration",
    { newName: "cancel-removed-actions" },
  ),
  option("remove-after-stop", BOOLEAN, "false", "Forget what a resource did on a node once it has stopped there", {
    noEffect: "the history of a stopped resource is always kept",
  }),
  option("cluster-delay", DURATION, "60s", "How long a command may take on its way to a node and back", {
    noEffect: "the token decides when a node that does not answer is lost",
  }),
  option("node-pending-timeout", DURATION, "0", "How long a node may take to join before it is fenced; 0: any time", {
    noEffect: "a node is never pending, because one daemon does membership and resources",
  }),
  option("concurrent-fencing", BOOLEAN, "true", "Fence several nodes at the same time"),
  option("priority-fencing-delay", DURATION, "0", "Delay fencing of the node with the higher priority"),
  option(
    "fence-reaction",
    oneOf("stop", "panic"),
    "stop",
    "What a node does that learns of its own fencing: stop all that it runs, or panic (reset its machine)",
    { newName: "fencing-reaction", ignoresRules: true },
  ),
  option("batch-limit", COUNT, "0", "Most actions at the same time in the cluster; 0: no limit"),
  option("migration-limit", CONCURRENCY, "-1", "Most live migrations at the same time on a node; -1: any number"),
  option("cluster-name", TEXT, "", "A name of the cluster, for people and agents"),
  option("dc-deadtime", DURATION, "20s", "How long to wait for other nodes when this one starts", {
    ignoresRules: true,
  }),
  option("shutdown-lock", BOOLEAN, "false", "Keep resources for a node that was shut down cleanly"),
  option("shutdown-lock-limit", DURATION, "0", "How long they are kept for it; 0: until it is back"),
  option("enable-acl", BOOLEAN, "false", "Who may read and change what is decided by access control lists", {
    ignoresRules: true,
  }),
  option(
    "placement-strategy",
    oneOf("default", "utilization", "minimal", "balanced"),
    "default",
    "How capacities of nodes decide on placement",
  ),
  option(
    "node-health-strategy",
    oneOf("none", "migrate-on-red", "only-green", "progressive", "custom"),
    "none",
    "How health attributes of nodes decide on placement",
  ),
  option("node-health-base", SCORE, "0", "What every node's health is worth at first (progressive)"),
  option("node-health-green", SCORE, "0", "What a green health attribute is worth (progressive, custom)"),
  option("node-health-yellow", SCORE, "0", "What a yellow health attribute is worth (progressive, custom)"),
  option("node-health-red", SCORE, "-INFINITY", "What a red health attribute is worth (progressive, custom)"),
];

/** Notes that Pacemaker and its tools write themselves. They are not settings, so they produce no warning. */
export const INFORMATIONAL_PROPERTIES = ["dc-version", "cluster-infrastructure", "have-watchdog", "last-lrm-refresh"];

/** Settings of Pacemaker's own daemons: accepted with a warning. */
export const IDLE_PROPERTIES: readonly string[] = [
  ...["pe-error-series-max", "pe-warn-series-max", "pe-input-series-max", "election-timeout", "shutdown-escalation"],
  ...["join-integration-timeout", "join-finalization-timeout", "transition-delay", "load-threshold"],
];

/** For primitives, groups and clones, and for `rsc_defaults`. */
export const RESOURCE_META = [
  option("target-role", ROLE, "Started", "The most that the cluster shall make of it"),
  option("is-managed", BOOLEAN, "true", "The cluster may start and stop it"),
  option("maintenance", BOOLEAN, "false", "Leave it as it is: no start, stop or monitor"),
  option("resource-stickiness", SCORE, "0", "How much it wants to stay where it runs (1 for clones)"),
  option("priority", SCORE, "0", "Of two that cannot both run, the one with more stays"),
  option("critical", BOOLEAN, "true", "Its group or followers move when it fails too often"),
  option("migration-threshold", NOT_NEGATIVE_SCORE, "INFINITY", "Failures on a node after which it must leave"),
  option("failure-timeout", DURATION, "0", "Failures older than this are forgiven; 0: never"),
  option(
    "multiple-active",
    oneOf("stop_start", "stop_only", "block", "stop_unexpected"),
    "stop_start",
    "What to do when it is found active on several nodes",
  ),
  option(
    "requires",
    oneOf("nothing", "quorum", "fencing", "unfencing", "lease"),
    "",
    "What must hold before it may start",
  ),
  option("allow-migrate", BOOLEAN, "false", "Move it by live migration where its agent can"),
  option("allow-unhealthy-nodes", BOOLEAN, "false", "Ignore node health when placing it"),
  option("provides", oneOf("unfencing"), "", "Of a fence device: it also gives nodes back what fencing took away"),
  option("remote-node", TEXT, "", "The name of the node that this resource is"),
];

/** For primitives, beside RESOURCE_META. */
export const PRIMITIVE_META = [
  option("trace", TEXT, "", "Record runs of its agent: all, or some, as in start monitor:10s"),
  option("trace-directory", TEXT, "", "Where these records are written, on each node"),
];

/** For clones, beside RESOURCE_META. */
export const CLONE_META = [
  option(
    "clone-max",
    { ...COUNT, most: LIMITS.cloneInstances },
    "",
    "How many copies; by default as many as there are nodes",
  ),
  option("clone-node-max", COUNT, "1", "How many copies on one node"),
  option("clone-min", COUNT, "0", "How many instances must be able to run before resources ordered after it start"),
  option("promotable", BOOLEAN, "false", "Copies can be promoted"),
  option("promoted-max", COUNT, "1", "How many copies are promoted", { oldName: "master-max" }),
  option("promoted-node-max", COUNT, "1", "How many copies are promoted on one node", { oldName: "master-node-max" }),
  option("notify", BOOLEAN, "false", "Tell every copy before and after each action"),
  option("ordered", BOOLEAN, "false", "Start copies one after the other"),
  option("interleave", BOOLEAN, "false", "Order each copy against the copy on its own node only"),
  option("globally-unique", BOOLEAN, "false", "Each copy does something different"),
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

/** Beside its name and interval; all but `role` also for `op_defaults`. */
export const OPERATION_OPTIONS = [
  option("timeout", TIMEOUT, "20s", "How long it may take before it counts as failed and is killed"),
  option(
    "on-fail",
    oneOf("ignore", "block", "stop", "restart", "standby", "fence", "demote"),
    "",
    "What its failure leads to; by default fence for stop, restart for all others",
  ),
  option("enabled", BOOLEAN, "true", "A recurring operation is run"),
  option("role", ROLE, "", "A recurring monitor runs only where the resource has this role"),
  option("start-delay", DURATION, "0", "How long to wait before the first run"),
  option("record-pending", BOOLEAN, "true", "Show it in the status while it runs"),
  option("interval-origin", TEXT, "", "A moment from which recurring operations are counted", {
    noEffect: "intervals are counted from the first run",
  }),
  option("description", TEXT, "", "What it is for, for people"),
  option("fails", POSITIVE, "1", "How many errors of a recurring monitor in a row count as a failure"),
  option("timeouts", POSITIVE, "1", "How many timeouts of a recurring monitor in a row count as a failure"),
  option("OCF_CHECK_LEVEL", COUNT, "0", "How thorough a monitor is; what that means is up to the agent"),
];

/** Parameters of fence devices that are for the cluster, not for the fence agent. */
export const FENCE_DEVICE_PARAMS = [
  option("pcmk_host_list", TEXT, "", "The nodes that the device can fence"),
  option("pcmk_host_map", TEXT, "", "Under which name the device knows a node: lb1:1;lb2:2"),
  option(
    "pcmk_host_check",
    oneOf("static-list", "dynamic-list", "status", "none"),
    "",
    "How to find out which nodes the device can fence",
  ),
  option(
    "pcmk_host_argument",
    TEXT,
    "",
    "The parameter that names the node to the fence agent, instead of plug; none: no such",
  ),
  option("pcmk_delay_base", TEXT, "0s", "How long to wait before fencing, for all or by node: lb1:5s;lb2:0s"),
  option("pcmk_delay_max", DURATION, "0s", "A random part is added to the delay, and the sum stays below this"),
  option("pcmk_action_limit", CONCURRENCY, "-1", "Most actions at the same time on the device; -1: any number"),
  ...(["reboot", "off", "on", "monitor", "status", "list"] as const).flatMap((action) => [
    option(`pcmk_${action}_action`, TEXT, action, `What the fence agent is told to do for ${action}`),
    option(
      `pcmk_${action}_timeout`,
      TIMEOUT,
      "",
      `How long the fence agent may take for ${action}; by default stonith-timeout`,
    ),
    option(`pcmk_${action}_retries`, POSITIVE, "2", `How often ${action} is tried`),
  ]),
];

/** Pacemaker Explained, "Alert Meta-Attributes". */
export const ALERT_META = [
  option("enabled", BOOLEAN, "true", "Whether it is told of anything"),
  option("timeout", TIMEOUT, "30s", "How long the program may take"),
  option("timestamp-format", TEXT, "%H:%M:%S.%06N", "How the time of an event is written, as for date(1)"),
];

/** Attributes of a node that mean something to the cluster; administrators may add any others. */
export const NODE_ATTRIBUTES = [
  option("standby", BOOLEAN, "off", "No resources run here"),
  option("maintenance", BOOLEAN, "false", "Resources here are left as they are"),
];

/** The name under which a cluster property is registered; other names are returned unchanged. */
export function canonicalProperty(name: string): string {
  return findOption(CLUSTER_PROPERTIES, name)?.name ?? name;
}

/** Every name that a cluster option can be written with. */
export function propertyNames(): readonly string[] {
  return CLUSTER_PROPERTIES.flatMap(namesOf);
}

/** The text of a cluster property under any of its names, or its default. Undefined for an unknown property. */
export function effectiveProperty(properties: Values, name: string): string | undefined {
  const spec = findOption(CLUSTER_PROPERTIES, name);
  return spec && (writtenValue(spec, properties) ?? spec.byDefault);
}

export type PropertyName = (typeof CLUSTER_PROPERTIES)[number]["name"];

/** The typed value of a cluster property. Property sets with rules are not considered. */
export function clusterProperty<Name extends PropertyName>(configuration: Configuration, name: Name) {
  return readOption(CLUSTER_PROPERTIES, plainProperties(configuration), name);
}

export function countsOnWatchdogs(configuration: Configuration): boolean {
  return clusterProperty(configuration, "stonith-watchdog-timeout") !== 0;
}
