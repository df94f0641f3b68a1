/**
 * Derives the cluster of a seed: token, links, quorum options, no-quorum policy and fencing. These use random streams
 * of their own, so that an option can override one of them without changing the others.
 */
import type { Configuration } from "../../core/cib/configuration.js";
import type { QuorumOptions } from "../../core/cib/membership-config.js";
import { readQuorumOptions } from "../../core/cib/options/quorum-options.js";
import { minWatchdogTimeout } from "../../core/fencing/watchdog.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";
import { Random } from "../random.js";
import { type ConfigurationVariant, fuzzConfiguration } from "./configuration.js";

export interface FuzzOptions {
  readonly seed: number;
  /** At least 2. */
  readonly nodes: number;
  /** Simulated minutes in which faults begin. */
  readonly minutes: number;
  /** By default one of 250, 500 and 1000 ms. */
  readonly tokenMs?: Millis;
  /** By default 1 to 3. */
  readonly links?: number;
  /** Quorum options, as in `auto_tie_breaker,last_man_standing_window=2s`; empty for none. Random by default. */
  readonly quorum?: string;
  /** Whether a power cut may wipe, roll back or damage a disk. Off by default. */
  readonly diskLoss?: boolean;
  /** Fence with watchdogs only. By default one seed in eight does, but never with two_node. */
  readonly watchdog?: boolean;
  /** Lease the service address. By default one seed in eight does. */
  readonly leased?: boolean;
  /** Lease the service address and make it a routed one. Off by default. */
  readonly routed?: boolean;
  /** Check two nodes in `two-node-mode=availability` instead (checks/availability.ts). */
  readonly availability?: boolean;
  /** Check several clusters that share an automatic ticket instead (sites.ts). */
  readonly sites?: boolean;
}

export interface FuzzCluster {
  readonly nodes: readonly NodeName[];
  readonly tokenMs: Millis;
  readonly links: number;
  readonly schedulerMs: Millis;
  readonly quorum: QuorumOptions;
  readonly configuration: Configuration;
  readonly leased: boolean;
  /** The watchdog timeout of every machine, if watchdogs are the only fencing. */
  readonly watchdogMs?: Millis;
}

/** Short tokens and many links cost simulation time for heartbeats and find few bugs, so they are rare. */
const TOKENS_MS: readonly Millis[] = [250, 500, 1000, 1000, 1000, 1000, 1000, 1000];
const LINKS: readonly number[] = [1, 1, 1, 1, 1, 2, 2, 3];
/** The duration of a scheduler run. Most clusters are small. */
const SCHEDULER_MS: readonly Millis[] = [0, 0, 0, 0, 1, 20, 400];
/** Excludes `ignore`, under which two partitions may legitimately start the same resource. */
const POLICIES: readonly string[] = ["stop", "stop", "freeze", "demote", "suicide"];
const FENCING: readonly ConfigurationVariant["fencing"][] = ["one", "one", "fallback", "both"];

const LEASED_SHARE = 1 / 8;
/** Among the leased clusters. The others have devices, which the fault plan makes slow or broken. */
const NO_DEVICE_SHARE = 1 / 2;
const WATCHDOG_SHARE = 1 / 8;
const WATCHDOG_TOKENS = 6;

const LAST_MAN_STANDING = "last_man_standing,last_man_standing_window=2s";
const QUORUMS: readonly string[] = [
  "",
  "",
  "",
  "wait_for_all",
  "auto_tie_breaker",
  "auto_tie_breaker,auto_tie_breaker_node=2 1 3",
  LAST_MAN_STANDING,
  `${LAST_MAN_STANDING},auto_tie_breaker`,
];

export function fuzzCluster({ seed, nodes, tokenMs, links, quorum, ...overrides }: FuzzOptions): FuzzCluster {
  const random = new Random(seed, "kind of cluster");
  const drawn = { tokenMs: random.pick(TOKENS_MS), links: random.pick(LINKS) };
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const token = tokenMs ?? drawn.tokenMs;
  const noQuorumPolicy = random.pick(POLICIES);
  const fencing = random.pick(FENCING);
  const options = quorum ?? (nodes === 2 ? "two_node" : new Random(seed, "quorum").pick(QUORUMS));
  const withWatchdog = overrides.watchdog ?? new Random(seed, "watchdog").chance(WATCHDOG_SHARE);
  const watchdog = withWatchdog && !options.includes("two_node");
  const leased = overrides.leased ?? (overrides.routed || new Random(seed, "leased").chance(LEASED_SHARE));
  const hasNoDevice = leased && !options.includes("two_node") && new Random(seed, "no device").chance(NO_DEVICE_SHARE);
  return {
    nodes: names,
    tokenMs: token,
    leased,
    links: links ?? drawn.links,
    schedulerMs: new Random(seed, "thinking").pick(SCHEDULER_MS),
    quorum: quorumOptions(options, names),
    ...configureFencing(
      names,
      { noQuorumPolicy, ...(leased ? { leased, routed: overrides.routed ?? false } : {}) },
      watchdog ? undefined : hasNoDevice ? "none" : fencing,
      token,
    ),
  };
}

/** Configures fence devices, or watchdogs if `fencing` is undefined. */
function configureFencing(
  names: readonly NodeName[],
  variant: Pick<ConfigurationVariant, "noQuorumPolicy" | "leased" | "routed">,
  fencing: ConfigurationVariant["fencing"] | undefined,
  tokenMs: Millis,
): Pick<FuzzCluster, "configuration" | "watchdogMs"> {
  if (fencing) return { configuration: fuzzConfiguration(names, { ...variant, fencing }) };
  const watchdogMs = WATCHDOG_TOKENS * tokenMs;
  const watchdogTimeoutMs = minWatchdogTimeout(watchdogMs, tokenMs);
  const withWatchdog = { ...variant, fencing: "watchdog", watchdogTimeoutMs } as const;
  return { watchdogMs, configuration: fuzzConfiguration(names, withWatchdog) };
}

/** Throws a RangeError for options that are not in votequorum(5). */
function quorumOptions(text: string, nodes: readonly NodeName[]): QuorumOptions {
  const words = text.split(",").filter((word) => word !== "");
  const values = words.map((word) => {
    const [name = "", value = "true"] = word.split("=");
    return [name, value] as const;
  });
  const ids = Object.fromEntries(nodes.map((name, index) => [name, { id: index + 1 }]));
  const { options, problems } = readQuorumOptions(Object.fromEntries(values), ids);
  if (problems.length > 0) throw new RangeError(`--quorum: ${problems.map(({ message }) => message).join("; ")}`);
  return options;
}
