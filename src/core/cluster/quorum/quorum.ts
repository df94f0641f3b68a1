/**
 * Decides whether a view is quorate and may therefore manage resources.
 *
 * In: the view's members, the membership configuration, witness votes. Out: the result and the vote count.
 * Never: two disjoint views are quorate at once, under one configuration or two consecutive ones. (two_node gives up
 * this guarantee and relies on fencing.)
 *
 * Under one configuration, any two quorate sets share a member: each has more than half of the votes, or exactly half
 * including the tie-breaker. While the configuration changes, a view needs quorum under both the old and the new one
 * (node/config/reconfiguration.ts). For this reason, anything that breaks ties or lowers the expected votes must be
 * part of the configuration, never of a member's local state. A member's boot only selects among quorums that all
 * intersect (`countVotes`).
 * Rules: votequorum(5) for the options, corosync-qdevice(8) for witness votes.
 */

import {
  confirmedOffNodes,
  type MembershipConfig,
  nodesById,
  type TieBreaker,
  witnessIdentity,
} from "../../cib/membership/membership-config.js";
import { type NodeName, sortedKeys, sortedNames } from "../../model/names.js";
import { joinPublic, type PublicText, publicText } from "../../model/public-text.js";
import { mapValues } from "../../model/records.js";
import { type Cause, causeCode } from "../../model/trace.js";

export interface Boots {
  readonly members: readonly NodeName[];
  /** After forced quorum: the members that do not have a boot for which it was given (node/peers/forced-boots.ts). */
  readonly laterBoots?: readonly NodeName[] | undefined;
}

export interface QuorumInput extends Boots {
  readonly config: MembershipConfig;
  /** Set during a joint reconfiguration, when the view needs quorum under both configurations. */
  readonly previousConfig?: MembershipConfig | undefined;
  /** For wait_for_all: some member has seen all nodes in one view, or has had quorum, since it started. */
  readonly allSeen: boolean;
  /** The votes that the witness has granted to this view, or 0. */
  readonly witnessVotes: number;
}

export interface QuorumResult {
  readonly quorate: boolean;
  /** The votes of the members plus those of the witness. */
  readonly votes: number;
  readonly expected: number;
  /** The number of votes that makes any view quorate, without a tie-breaker. */
  readonly requiredVotes: number;
  /** As in `2 of 3 votes` or `1 of 2 votes (two_node)`. */
  readonly note: PublicText;
  /** A machine-readable form of `note` for trace events: the count and the rules that applied (`1/2`, `two_node`). */
  readonly codes: readonly string[];
}

export function evaluateQuorum(input: QuorumInput): QuorumResult {
  const { config, previousConfig } = input;
  const current = evaluateConfig(config, input);
  const previous = previousConfig ? evaluateConfig(previousConfig, input) : undefined;
  if (!previous || !current.quorate || previous.quorate) return current;
  const codes = [...previous.codes, causeCode("joint", ...current.codes)];
  return {
    ...previous,
    codes,
    note: publicText`${previous.note} under the old membership configuration, ${current.note} under the new one`,
  };
}

/** Returns whether the members have quorum, like `evaluateQuorum`, without the cost of its explanation. */
export function hasQuorum(input: QuorumInput): boolean {
  const { config, previousConfig } = input;
  return countVotes(config, input).quorate && (!previousConfig || countVotes(previousConfig, input).quorate);
}

/**
 * Returns the configuration under which the votes of these members are counted. It differs from the stored one only
 * after forced quorum.
 */
export function votingConfig(config: MembershipConfig, boots: Boots): MembershipConfig {
  return hasForceEnded(config, boots) ? ordinaryConfig(config) : forcedConfig(config);
}

/** Returns whether quorum was forced, and every survivor among the members has had another boot since. */
export function hasForceEnded(config: MembershipConfig, { members, laterBoots }: Boots): boolean {
  const confirmedOff = config.adjustments?.confirmedOff;
  if (!confirmedOff || !laterBoots) return false;
  const survivors = members.filter((node) => !confirmedOff.includes(node));
  return survivors.length > 0 && survivors.every((node) => laterBoots.includes(node));
}

/** Under forced quorum, nothing waits for all nodes. Until the survivors have a majority of their own, only they vote. */
export function forcedConfig(config: MembershipConfig): MembershipConfig {
  const confirmedOff = config.adjustments?.confirmedOff;
  if (!confirmedOff) return config;
  const quorum = { ...config.quorum, waitForAll: false };
  const survivors = votersOf(config).filter((node) => !confirmedOff.includes(node));
  const votes = sumVotes(survivors, config);
  if (!quorum.twoNode && votes >= majority(expectedVotes(config) + maxWitnessVotes(config)))
    return { ...config, quorum };
  const { witness: _witness, expectedVotes: _expectedVotes, ...survivorsQuorum } = quorum;
  return {
    nodes: votes > 0 ? config.nodes : mapValues(config.nodes, (node) => ({ ...node, votes: 1 })),
    quorum: survivorsQuorum,
    adjustments: { ...config.adjustments, voters: survivors },
  };
}

/**
 * Returns the configuration as the missing nodes may still have it. They have not agreed to the adjustments since the
 * force, so last_man_standing has not taken their votes, and a tie-breaker that can move breaks no tie.
 */
function ordinaryConfig(config: MembershipConfig): MembershipConfig {
  const confirmedOff = config.adjustments?.confirmedOff;
  if (!confirmedOff) return config;
  const { autoTieBreaker, ...withoutTieBreaker } = config.quorum;
  const quorum = autoTieBreaker?.kind === "nodes" ? withoutTieBreaker : config.quorum;
  const voters = sortedNames(new Set([...votersOf(config), ...(quorum.lastManStanding ? confirmedOff : [])]));
  const allNodesVote = voters.length === Object.keys(config.nodes).length;
  return { nodes: config.nodes, quorum, ...(!allNodesVote && { adjustments: { voters } }) };
}

interface VoteCount {
  /** The configuration under which the votes were counted. */
  readonly config: MembershipConfig;
  readonly quorate: boolean;
  readonly votes: number;
  readonly witnessVotes: number;
  readonly expected: number;
  readonly requiredVotes: number;
  readonly isWaiting: boolean;
  readonly tieBreaker: NodeName | undefined;
  /** The members have enough votes, but these absent survivors may still have forced quorum among themselves. */
  readonly rivals?: readonly NodeName[];
}

/**
 * After forced quorum, there are two ways to have quorum: by the forced rules while they last, or by the ordinary ones.
 * The second way must leave the absent nodes no forced quorum, because no member can tell whether they have rebooted.
 */
function countVotes(stored: MembershipConfig, input: QuorumInput): VoteCount {
  if (!stored.adjustments?.confirmedOff) return countUnder(stored, input);
  const forced = countUnder(forcedConfig(stored), input);
  const hasEnded = hasForceEnded(stored, input);
  if (forced.quorate && !hasEnded) return forced;
  const ordinary = countUnder(ordinaryConfig(stored), input);
  if (!ordinary.quorate) return hasEnded ? ordinary : forced;
  const absent = sortedNames(votersOf(forced.config)).filter((node) => !input.members.includes(node));
  const witnessVotes = input.witnessVotes > 0 ? 0 : Number.POSITIVE_INFINITY;
  if (!countUnder(forced.config, { members: absent, allSeen: true, witnessVotes }).quorate) return ordinary;
  return hasEnded ? { ...ordinary, quorate: false, rivals: absent } : forced;
}

function countUnder(config: MembershipConfig, input: Omit<QuorumInput, "config">): VoteCount {
  const { members, allSeen } = input;
  const witnessVotes = Math.min(input.witnessVotes, maxWitnessVotes(config));
  const votes = sumVotes(members, config) + witnessVotes;
  const expected = expectedVotes(config) + maxWitnessVotes(config);
  const requiredVotes = config.quorum.twoNode ? 1 : majority(expected);
  const isWaiting = config.quorum.waitForAll && !allSeen;
  const tieBreaker = !config.quorum.twoNode && 2 * votes === expected ? tieBreakerOf(config) : undefined;
  const quorate = !isWaiting && (votes >= requiredVotes || (tieBreaker !== undefined && members.includes(tieBreaker)));
  return { config, quorate, votes, witnessVotes, expected, requiredVotes, isWaiting, tieBreaker };
}

/** Evaluates quorum under a single configuration. */
function evaluateConfig(stored: MembershipConfig, input: QuorumInput): QuorumResult {
  const count = countVotes(stored, input);
  const result = explainCount(count);
  if (result.quorate || !hasForceEnded(stored, input)) return result;
  if (count.rivals) {
    const note = publicText`${result.note}, but ${joinPublic(count.rivals, " ")} may still have forced quorum`;
    return { ...result, note, codes: [...result.codes, causeCode("forced-rivals", count.rivals)] };
  }
  const note = publicText`${result.note} (forced quorum ends with a reboot)`;
  return { ...result, note, codes: [...result.codes, "force-ended"] };
}

function explainCount(count: VoteCount): QuorumResult {
  const { config, quorate, votes, witnessVotes, expected, requiredVotes, isWaiting, tieBreaker } = count;
  const codes = [`${votes}/${expected}`, ...(witnessVotes > 0 ? [causeCode("witness", witnessVotes)] : [])];
  const tally = (...rules: readonly string[]) => ({ votes, expected, requiredVotes, codes: [...codes, ...rules] });
  const text = publicText`${votes} of ${expected} votes${witnessVotes > 0 ? publicText` (${witnessVotes} from the witness)` : ""}`;
  if (isWaiting) return { quorate, ...tally("wait_for_all"), note: publicText`${text}, waiting for all nodes` };
  const excluded = nonVotersOf(config).filter((node) => confirmedOffNodes(config).includes(node));
  if (excluded.length > 0) {
    const note = publicText`${text} (forced without ${joinPublic(excluded, " ")})`;
    return { quorate, ...tally(causeCode("forced-without", excluded)), note };
  }
  if (config.quorum.twoNode) return { quorate, ...tally("two_node"), note: publicText`${text} (two_node)` };
  if (votes >= requiredVotes) {
    const note = votersNote(config);
    return note
      ? { quorate, ...tally(note.code), note: publicText`${text} (${note.text})` }
      : { quorate, ...tally(), note: text };
  }
  if (tieBreaker === undefined) return { quorate, ...tally(), note: text };
  if (quorate) return { quorate, ...tally("auto_tie_breaker"), note: publicText`${text} (auto_tie_breaker)` };
  return {
    quorate,
    ...tally(causeCode("tie-breaker-absent", tieBreaker)),
    note: publicText`${text}, ${tieBreaker} would break the tie`,
  };
}

function votersNote(config: MembershipConfig): (Cause & { text: PublicText }) | undefined {
  if (!config.adjustments?.voters) return undefined;
  if (config.quorum.lastManStanding) return { code: "last_man_standing", text: publicText`last_man_standing` };
  const missing = nonVotersOf(config);
  return {
    code: causeCode("not-joined", missing),
    text: publicText`not counted until joined: ${joinPublic(missing, " ")}`,
  };
}

/** Returns the expected votes, excluding the witness. Never less than the sum of the voters' votes. */
export function expectedVotes(config: MembershipConfig): number {
  const { adjustments, quorum } = config;
  const votes = sumVotes(votersOf(config), config);
  return adjustments?.voters && quorum.lastManStanding ? votes : Math.max(quorum.expectedVotes ?? 0, votes);
}

/**
 * Returns true if both configurations make the same sets of nodes quorate, so that no joint reconfiguration is needed.
 */
export function haveSameQuorums(a: MembershipConfig, b: MembershipConfig): boolean {
  const signature = (config: MembershipConfig) => JSON.stringify([config, ordinaryConfig(config)].map(quorumSignature));
  return signature(a) === signature(b);
}

function quorumSignature(config: MembershipConfig): unknown {
  const { twoNode, waitForAll, witness } = config.quorum;
  const votesByNode = sortedNames(votersOf(config)).map((node) => [node, config.nodes[node]?.votes ?? 0]);
  const nonZeroVotes = votesByNode.filter(([, votes]) => votes !== 0);
  const device = [witness, witnessIdentity(config)];
  return [
    nonZeroVotes,
    expectedVotes(config),
    tieBreakerOf(config) ?? "",
    twoNode,
    waitForAll,
    device,
    confirmedOffNodes(config),
  ];
}

/** Returns the nodes whose votes currently count. */
export function votersOf({ nodes, adjustments }: MembershipConfig): readonly NodeName[] {
  return adjustments?.voters ?? Object.keys(nodes);
}

/**
 * Returns the nodes whose votes do not count, because they have not joined yet or last_man_standing has dropped them.
 */
export function nonVotersOf({ nodes, adjustments }: MembershipConfig): readonly NodeName[] {
  const voters = adjustments?.voters;
  return voters ? sortedKeys(nodes).filter((node) => !voters.includes(node)) : [];
}

/** Returns the total votes of `nodes`. Nodes that are not currently voters count as 0. */
export function sumVotes(
  nodes: readonly NodeName[],
  { nodes: configuredNodes, adjustments }: MembershipConfig,
): number {
  const voters = adjustments?.voters;
  const nodeVotes = (node: NodeName) => (!voters || voters.includes(node) ? (configuredNodes[node]?.votes ?? 0) : 0);
  return nodes.reduce((sum, node) => sum + nodeVotes(node), 0);
}

export function majority(expectedVotes: number): number {
  return Math.floor(expectedVotes / 2) + 1;
}

/**
 * Returns the votes of the witness, which are added to the expected votes. With ffsplit it has one. With lms it has one
 * less than all nodes together, so that a single node with the witness is quorate.
 */
export function maxWitnessVotes(config: MembershipConfig): number {
  const { witness } = config.quorum;
  if (!witness) return 0;
  return witness.algorithm === "ffsplit" ? 1 : Math.max(0, sumVotes(votersOf(config), config) - 1);
}

/** Returns the node whose half is quorate in an even split; undefined without auto_tie_breaker. */
export function tieBreakerOf(config: MembershipConfig): NodeName | undefined {
  const rule = config.quorum.autoTieBreaker;
  if (!rule) return undefined;
  const current = config.adjustments?.tieBreaker;
  const isListed = rule.kind === "nodes" && current !== undefined && rule.nodes.includes(current);
  return isListed ? current : firstTieBreaker(rule, config);
}

/** Returns the node that a tie-breaker rule selects before any adaptation (adaptation.ts). */
function firstTieBreaker(rule: TieBreaker, config: MembershipConfig): NodeName | undefined {
  const voters = votersOf(config);
  const byId = nodesById(config).filter((node) => voters.includes(node));
  switch (rule.kind) {
    case "lowest":
      return byId[0];
    case "highest":
      return byId.at(-1);
    case "nodes":
      return rule.nodes[0];
  }
}
