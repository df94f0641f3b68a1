/**
 * Parses and formats the quorum options of quorate.yaml and of commands: those of votequorum(5), plus the witness.
 *
 * Parsing never throws. It reports each invalid option and continues. Combinations of options are checked in
 * membership-validation.ts.
 */

import { parseBoolean } from "../../model/boolean.js";
import { formatDuration, type Millis, parseDuration } from "../../model/duration.js";
import { isHostAddress, parseIpAddress } from "../../model/ip-address.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { nearestName } from "../../model/nearest-name.js";
import { getOwn } from "../../model/records.js";
import type { Values } from "../configuration.js";
import {
  DEFAULT_QUORUM,
  ETCD_WITNESS,
  type MembershipConfig,
  type MembershipNode,
  type QuorumOptions,
  type TieBreaker,
  type WitnessOptions,
} from "../membership/membership-config.js";

/** The description of each option, for help and the option reference. Each ends with its default in parentheses. */
export const QUORUM_OPTIONS = {
  expected_votes:
    "Total number of votes from which quorum is computed; at least the sum of the nodes' votes (that sum)",
  two_node:
    "In a two-node cluster, one node is quorate alone and fencing resolves a split; implies wait_for_all (false)",
  wait_for_all: "After a full restart, the cluster is not quorate until all nodes are online at the same time (false)",
  auto_tie_breaker: "In an even split, the partition with the tie-breaker node stays quorate (false)",
  auto_tie_breaker_node: "The tie-breaker node: lowest, highest, or node names or ids in order of preference (lowest)",
  last_man_standing: "Lost nodes stop counting towards the expected votes until they return (false)",
  last_man_standing_window:
    "How long a node must be lost before last_man_standing applies; a bare number is milliseconds (10s)",
  witness:
    "Adds votes from outside the cluster: the IP address of a quorate-witness, or etcd for the cluster's etcd (none)",
  witness_port: "TCP port of the witness (5403)",
  witness_algorithm:
    "ffsplit gives one vote to one side of an even split; lms gives enough votes for a single node (ffsplit)",
  witness_tie_breaker: "Which of two equal partitions gets the witness's vote: lowest, highest or a node (lowest)",
} as const;

export type QuorumOption = keyof typeof QUORUM_OPTIONS;
export const QUORUM_OPTION_NAMES = Object.keys(QUORUM_OPTIONS) as readonly QuorumOption[];

export interface QuorumOptionProblem {
  readonly option: string;
  /** Starts with the option's name. */
  readonly message: string;
  readonly hint?: string;
}

const MAX_VOTES = 1_000_000;
const MAX_WINDOW_MS: Millis = 24 * 3_600_000;
const WITNESS_PORT = 5403;

type NodeIdTable = Readonly<Record<NodeName, Pick<MembershipNode, "id">>>;

/** Parses the options, using defaults for invalid values. Unknown names are reported too. */
export function readQuorumOptions(
  values: Values,
  nodes: NodeIdTable,
): { readonly options: QuorumOptions; readonly problems: readonly QuorumOptionProblem[] } {
  const reader = new QuorumOptionReader(values, nodes);
  const twoNode = reader.flag("two_node") ?? false;
  const expectedVotes = reader.integer("expected_votes", 1, MAX_VOTES);
  const autoTieBreaker = reader.autoTieBreaker();
  const witness = reader.witness();
  const options: QuorumOptions = {
    ...(expectedVotes === undefined ? {} : { expectedVotes }),
    twoNode,
    waitForAll: reader.flag("wait_for_all") ?? twoNode,
    ...(autoTieBreaker ? { autoTieBreaker } : {}),
    lastManStanding: reader.flag("last_man_standing") ?? false,
    lastManStandingWindowMs: reader.window() ?? DEFAULT_QUORUM.lastManStandingWindowMs,
    ...(witness ? { witness } : {}),
  };
  reader.refuseUnknown();
  return { options, problems: reader.problems };
}

/**
 * Returns the quorum options as text values, the inverse of `readQuorumOptions`. Optional settings that are not set are
 * omitted.
 */
export function quorumValues(options: QuorumOptions): Values {
  const { expectedVotes, autoTieBreaker, witness } = options;
  return {
    ...(expectedVotes === undefined ? {} : { expected_votes: String(expectedVotes) }),
    two_node: String(options.twoNode),
    wait_for_all: String(options.waitForAll),
    auto_tie_breaker: String(autoTieBreaker !== undefined),
    ...(autoTieBreaker ? { auto_tie_breaker_node: formatTieBreaker(autoTieBreaker) } : {}),
    last_man_standing: String(options.lastManStanding),
    last_man_standing_window: formatDuration(options.lastManStandingWindowMs),
    ...(witness ? witnessValues(witness) : {}),
  };
}

function witnessValues({ address, port, algorithm, tieBreaker }: WitnessOptions): Values {
  return {
    witness: address,
    ...(address !== ETCD_WITNESS && { witness_port: String(port) }),
    witness_algorithm: algorithm,
    witness_tie_breaker: formatTieBreaker(tieBreaker),
  };
}

function formatTieBreaker(rule: TieBreaker): string {
  return rule.kind === "nodes" ? rule.nodes.join(" ") : rule.kind;
}

/**
 * Applies an edit, including its implied changes: enabling two_node enables wait_for_all unless that is given too, and
 * disabling auto_tie_breaker or the witness removes their dependent options.
 */
export function editedQuorumValues({ quorum }: MembershipConfig, set: Values, remove: readonly string[]): Values {
  const droppedOptions = [...remove, ...dependentOptions(set, remove)];
  const keptEntries = Object.entries(quorumValues(quorum)).filter(([name]) => !droppedOptions.includes(name));
  const impliesWaitForAll = parseBoolean(set.two_node ?? "") === true && set.wait_for_all === undefined;
  return { ...Object.fromEntries(keptEntries), ...(impliesWaitForAll ? { wait_for_all: "true" } : {}), ...set };
}

function dependentOptions(set: Values, remove: readonly string[]): readonly QuorumOption[] {
  const isTurnedOff = (name: QuorumOption) => remove.includes(name) || parseBoolean(set[name] ?? "") === false;
  return [
    ...(isTurnedOff("auto_tie_breaker") ? (["auto_tie_breaker_node"] as const) : []),
    ...(set.witness === ETCD_WITNESS ? (["witness_port"] as const) : []),
    ...(remove.includes("witness") ? (["witness_port", "witness_algorithm", "witness_tie_breaker"] as const) : []),
  ];
}

class QuorumOptionReader {
  readonly problems: QuorumOptionProblem[] = [];

  constructor(
    private readonly values: Values,
    private readonly nodes: NodeIdTable,
  ) {}

  flag(option: QuorumOption): boolean | undefined {
    const text = this.text(option);
    if (text === undefined) return undefined;
    const value = parseBoolean(text);
    if (value === undefined) this.refuse(option, `is "${text}", but must be true or false`);
    return value;
  }

  integer(option: QuorumOption, min: number, max: number): number | undefined {
    const text = this.text(option);
    if (text === undefined) return undefined;
    const value = /^\d{1,10}$/.test(text) ? Number(text) : Number.NaN;
    if (value >= min && value <= max) return value;
    this.refuse(option, `is "${text}", but must be a whole number from ${min} to ${max}`);
    return undefined;
  }

  /**
   * Returns `last_man_standing_window`, or undefined if it is unset or has been reported as invalid. As in
   * votequorum(5), a bare number is milliseconds. In all other durations it is seconds.
   */
  window(): Millis | undefined {
    const text = this.text("last_man_standing_window");
    if (text === undefined) return undefined;
    const value = /^\d+$/.test(text.trim()) ? Number(text) : parseDuration(text);
    if (value !== undefined && value > 0 && value <= MAX_WINDOW_MS) return value;
    this.refuse(
      "last_man_standing_window",
      `is "${text}", but must be a duration of at most one day, such as 10000 (ms) or 10s`,
    );
    return undefined;
  }

  autoTieBreaker(): TieBreaker | undefined {
    const isEnabled = this.flag("auto_tie_breaker") ?? false;
    const text = this.text("auto_tie_breaker_node");
    if (text !== undefined && !isEnabled) this.refuse("auto_tie_breaker_node", "needs auto_tie_breaker: true");
    const rule = this.tieBreaker("auto_tie_breaker_node", text ?? "lowest");
    return isEnabled ? rule : undefined;
  }

  witness(): WitnessOptions | undefined {
    const address = this.text("witness");
    const port = this.integer("witness_port", 1, 65_535) ?? WITNESS_PORT;
    const algorithm = this.algorithm();
    const tieBreaker = this.tieBreaker("witness_tie_breaker", this.text("witness_tie_breaker") ?? "lowest");
    if (address === undefined) {
      for (const option of ["witness_port", "witness_algorithm", "witness_tie_breaker"] as const)
        if (this.text(option) !== undefined) this.refuse(option, "needs witness: ADDRESS");
      return undefined;
    }
    if (address === ETCD_WITNESS) {
      if (this.text("witness_port") !== undefined) this.refuse("witness_port", "does not apply to witness: etcd");
      return tieBreaker && { address, port: 0, algorithm, tieBreaker };
    }
    const parsed = parseIpAddress(address);
    if (!parsed || !isHostAddress(parsed)) this.refuse("witness", `is "${address}", which is not a valid host address`);
    return tieBreaker && { address, port, algorithm, tieBreaker };
  }

  private algorithm(): WitnessOptions["algorithm"] {
    const text = this.text("witness_algorithm") ?? "ffsplit";
    if (text === "ffsplit" || text === "lms") return text;
    this.refuse("witness_algorithm", `is "${text}", but must be ffsplit or lms`, nearestName(text, ["ffsplit", "lms"]));
    return "ffsplit";
  }

  private tieBreaker(option: QuorumOption, text: string): TieBreaker | undefined {
    const words = text.split(/[\s,]+/).filter((word) => word !== "");
    const [first] = words;
    if (words.length === 1 && (first === "lowest" || first === "highest")) return { kind: first };
    const nodes = words.flatMap((word) => this.node(option, word) ?? []);
    if (words.length === 0) this.refuse(option, "is empty: use lowest, highest, or node names or ids");
    if (new Set(nodes).size < nodes.length) this.refuse(option, "names a node twice");
    return nodes.length > 0 ? { kind: "nodes", nodes } : undefined;
  }

  private node(option: QuorumOption, word: string): NodeName | undefined {
    if (Object.hasOwn(this.nodes, word)) return word;
    const names = sortedKeys(this.nodes);
    const byId = names.find((name) => String(this.nodes[name]?.id) === word);
    if (byId === undefined) this.refuse(option, `is "${word}", which is not a cluster node`, nearestName(word, names));
    return byId;
  }

  refuseUnknown(): void {
    for (const name of Object.keys(this.values)) {
      if (name in UNSUPPORTED_OPTIONS) this.refuse(name, `is not supported: ${UNSUPPORTED_OPTIONS[name]}`);
      else if (!Object.hasOwn(QUORUM_OPTIONS, name)) {
        this.refuse(name, "is not a quorum option", nearestName(name, QUORUM_OPTION_NAMES));
      }
    }
  }

  private text(option: QuorumOption): string | undefined {
    return getOwn(this.values, option);
  }

  private refuse(option: string, reason: string, hint?: string): void {
    this.problems.push({ option, message: `${option} ${reason}`, ...(hint === undefined ? {} : { hint }) });
  }
}

/** Unsupported options of votequorum(5), each with its alternative. */
export const UNSUPPORTED_OPTIONS: Readonly<Record<string, string>> = {
  allow_downscale: "remove nodes explicitly with crm node delete NODE",
  expected_votes_tracking: "the expected votes are always stored on disk with the configuration",
  votes: "set the votes of each node in the node list",
};
