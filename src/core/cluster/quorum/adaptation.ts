/**
 * Automatic changes that the DC makes to the membership configuration as nodes join and leave: the set of voters,
 * the tie-breaker, and the nodes that count as off after forced quorum.
 *
 * In: the current configuration, the members of a quorate view, and whether last_man_standing_window has elapsed.
 * Out: the adapted configuration, or undefined if nothing changes.
 * Never: the adaptation makes a quorate view lose quorum. An absent node loses its vote only after the window. A node
 * that joins gets its vote at once, so that it can help the cluster survive the next failure.
 *
 * Voters are stored by name. If only the expected votes were lowered, returning nodes could form a second quorum with
 * some of the remaining ones. The tie-breaker is stored in the configuration because two partitions that relied on
 * their own memory could each pick a different one.
 * Rules: votequorum(5), `last_man_standing` and `auto_tie_breaker_node`.
 */

import {
  confirmedOffNodes,
  type MembershipConfig,
  type QuorumAdjustments,
} from "../../cib/membership/membership-config.js";
import { type NodeName, sortedKeys, sortedNames } from "../../model/names.js";
import { type Cause, cause, joinCauses } from "../../model/trace.js";
import { tieBreakerOf, votersOf } from "./quorum.js";

export interface MembershipAdaptation {
  readonly config: MembershipConfig;
  /** The reason to record in the configuration history. */
  readonly cause: Cause;
}

export function adaptMembership(
  config: MembershipConfig,
  members: readonly NodeName[],
  windowElapsed: boolean,
): MembershipAdaptation | undefined {
  const voters = nextVoters(config, members, windowElapsed);
  const tieBreaker = nextTieBreaker(config, members);
  const stillOff = confirmedOffNodes(config).filter((node) => !members.includes(node));
  const next = withAdjustments(config, voters, tieBreaker, stillOff);
  const reasons = [
    ...votersReason(config, voters),
    ...tieBreakerReason(config, next),
    ...returnReason(config, members),
  ];
  return reasons.length > 0 ? { config: next, cause: joinCauses(reasons) } : undefined;
}

/** Returns the configuration under which `survivors` have quorum, because all other nodes are confirmed as off. */
export function withForcedQuorum(config: MembershipConfig, survivors: readonly NodeName[]): MembershipConfig {
  const confirmedOff = sortedKeys(config.nodes).filter((node) => !survivors.includes(node));
  return withAdjustments(config, nextVoters(config, survivors, false), nextTieBreaker(config, survivors), confirmedOff);
}

function returnReason(config: MembershipConfig, members: readonly NodeName[]): readonly Cause[] {
  const returned = confirmedOffNodes(config).filter((node) => members.includes(node));
  return returned.length > 0
    ? [cause("returned", [returned], `${returned.join(" ")} rejoined after forced quorum`)]
    : [];
}

function nextVoters(
  config: MembershipConfig,
  members: readonly NodeName[],
  windowElapsed: boolean,
): readonly NodeName[] {
  const configuredMembers = members.filter((node) => Object.hasOwn(config.nodes, node));
  const dropsAbsentNodes = config.quorum.lastManStanding && windowElapsed;
  return sortedNames(new Set(dropsAbsentNodes ? configuredMembers : [...votersOf(config), ...configuredMembers]));
}

function votersReason(config: MembershipConfig, after: readonly NodeName[]): readonly Cause[] {
  const before = votersOf(config);
  const removed = before.filter((node) => !after.includes(node));
  const added = after.filter((node) => !before.includes(node));
  const prefix = config.quorum.lastManStanding ? "last_man_standing: " : "";
  return [
    ...(removed.length > 0
      ? [cause("voters-removed", [removed], `${prefix}removed ${removed.join(" ")} from the voters`)]
      : []),
    ...(added.length > 0 ? [cause("voters-added", [added], `${prefix}added ${added.join(" ")} to the voters`)] : []),
  ];
}

/** Returns the first node of `auto_tie_breaker_node` that is a member. If none is, the tie-breaker does not change. */
function nextTieBreaker(config: MembershipConfig, members: readonly NodeName[]): NodeName | undefined {
  const rule = config.quorum.autoTieBreaker;
  if (rule?.kind !== "nodes") return undefined;
  return rule.nodes.find((node) => members.includes(node)) ?? tieBreakerOf(config);
}

function tieBreakerReason(before: MembershipConfig, after: MembershipConfig): readonly Cause[] {
  if (after.quorum.autoTieBreaker?.kind !== "nodes") return [];
  const tieBreaker = tieBreakerOf(after);
  return tieBreaker !== undefined && tieBreaker !== tieBreakerOf(before)
    ? [cause("tie-breaker", [tieBreaker], `auto_tie_breaker: ${tieBreaker} is now the tie-breaker`)]
    : [];
}

/** Sets `adjustments`, omitting values that equal the defaults. */
function withAdjustments(
  { adjustments: _before, ...config }: MembershipConfig,
  voters: readonly NodeName[],
  tieBreaker: NodeName | undefined,
  confirmedOff: readonly NodeName[],
): MembershipConfig {
  const rule = config.quorum.autoTieBreaker;
  const defaultTieBreaker = rule?.kind === "nodes" ? rule.nodes[0] : undefined;
  const adjustments: QuorumAdjustments = {
    ...(voters.length < Object.keys(config.nodes).length ? { voters } : {}),
    ...(tieBreaker !== undefined && tieBreaker !== defaultTieBreaker ? { tieBreaker } : {}),
    ...(confirmedOff.length > 0 ? { confirmedOff } : {}),
  };
  return Object.keys(adjustments).length > 0 ? { ...config, adjustments } : config;
}
