/** Draws the machines of a seed: nodes, links, token, quorum options and the means of fencing. */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { Random } from "../random.js";

/**
 * `one`: a single device. `fallback`: a second device is tried if the first fails. `both`: two devices must both
 * succeed. `watchdog`: no device, and a watchdog in every machine. `none`: nothing can fence. `disabled`:
 * `stonith-enabled=false`.
 */
export type Fencing = "one" | "fallback" | "both" | "watchdog" | "none" | "disabled";

export interface DrawnCluster {
  readonly nodes: readonly NodeName[];
  /** The subset of `nodes` that is not in the cluster at first. */
  readonly later?: readonly NodeName[];
  readonly tokenMs: Millis;
  readonly links: number;
  /** As arguments of the `cluster` step. */
  readonly quorum: readonly string[];
  readonly fencing: Fencing;
  readonly devices: readonly string[];
  /** The watchdog timeout of every machine, if they have one. */
  readonly watchdogMs: Millis | undefined;
  /** The duration of a scheduler run. */
  readonly schedulerMs: Millis;
  readonly bootMs: Millis;
}

/** Large clusters, short tokens and many links cost time for heartbeats and find few bugs, so they are rare. */
const NODE_COUNTS = [1, 2, 2, 2, 2, 2, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7];
const TOKENS_MS: readonly Millis[] = [250, 500, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000];
const LINKS = [1, 1, 1, 1, 1, 1, 1, 2, 2, 3];
const SCHEDULER_MS: readonly Millis[] = [0, 0, 0, 0, 1, 20, 400];
const WATCHDOG_TOKENS = 6;

const FENCING: readonly Fencing[] = ["one", "one", "one", "fallback", "both", "watchdog", "none", "none", "disabled"];
const DEVICES: Readonly<Partial<Record<Fencing, readonly string[]>>> = {
  one: ["power"],
  fallback: ["power", "switch"],
  both: ["power", "switch"],
};

const WITNESSES = [
  "witness=198.18.9.9 witness_algorithm=ffsplit",
  "witness=198.18.9.9 witness_algorithm=lms",
  "witness=etcd witness_algorithm=ffsplit",
];
const LAST_MAN_STANDING = "last_man_standing last_man_standing_window=2s";
const PAIR_QUORUMS = ["two_node", "two_node", "two_node", "", "auto_tie_breaker", ...WITNESSES];
const QUORUMS = [
  "wait_for_all",
  "auto_tie_breaker",
  "auto_tie_breaker auto_tie_breaker_node=highest",
  LAST_MAN_STANDING,
  `${LAST_MAN_STANDING} auto_tie_breaker`,
  ...WITNESSES,
];

export function drawNodeCount(random: Random): number {
  return random.pick(NODE_COUNTS);
}

/** Returns the settings of a random cluster. `fencing` is drawn unless it is given. */
export function drawCluster(random: Random, nodeCount: number, fencing?: Fencing): DrawnCluster {
  const tokenMs = random.pick(TOKENS_MS);
  const quorum = drawQuorum(random, nodeCount);
  const drawn = fencing ?? random.pick(FENCING);
  const hasWatchdog = drawn === "watchdog" || random.chance(0.05);
  return {
    nodes: Array.from({ length: nodeCount }, (_, index) => `n${index + 1}`),
    tokenMs,
    links: random.pick(LINKS),
    quorum: quorum.split(" ").filter(Boolean),
    fencing: drawn,
    devices: DEVICES[drawn] ?? [],
    watchdogMs: hasWatchdog ? WATCHDOG_TOKENS * tokenMs : undefined,
    schedulerMs: random.pick(SCHEDULER_MS),
    bootMs: random.pick([2000, 8000]),
  };
}

function drawQuorum(random: Random, nodeCount: number): string {
  if (nodeCount === 2) return random.pick(PAIR_QUORUMS);
  return nodeCount > 2 && random.chance(0.4) ? random.pick(QUORUMS) : "";
}

/** Returns the `cluster` step of a scenario. */
export function clusterStep(cluster: DrawnCluster, seed: number): string {
  const { nodes, later = [], tokenMs, links, quorum, watchdogMs, schedulerMs, bootMs } = cluster;
  return [
    "cluster",
    ...nodes.filter((node) => !later.includes(node)),
    ...(later.length > 0 ? [`later=${later.join(",")}`] : []),
    `seed=${seed} token=${tokenMs}ms boot=${Number.isFinite(bootMs) ? `${bootMs}ms` : "never"}`,
    ...quorum,
    ...(links > 1 ? [`links=${links}`] : []),
    ...(watchdogMs === undefined ? [] : [`watchdog=${watchdogMs}ms`]),
    ...(schedulerMs > 0 ? [`scheduler=${schedulerMs}ms`] : []),
  ].join(" ");
}
