/**
 * Validates a membership configuration. Each problem names the quorum option or node that causes it.
 *
 * Never: a configuration passes in which two disjoint partitions could both be quorate (except with two_node).
 * Rules for mutually exclusive options: votequorum(5), corosync-qdevice(8).
 */

import type {
  MembershipConfig,
  MembershipNode,
  QuorumOptions,
  WitnessOptions,
} from "../../cib/membership/membership-config.js";
import type { QuorumOption } from "../../cib/options/quorum-options.js";
import { canonicalAddress, isHostAddress, parseIpAddress } from "../../model/ip-address.js";
import { isNodeName, type NodeName, sortedKeys } from "../../model/names.js";
import { expectedVotes } from "./quorum.js";

export interface MembershipProblem {
  readonly about:
    | { readonly kind: "quorum"; readonly option: QuorumOption }
    | { readonly kind: "node"; readonly node: NodeName; readonly field: keyof MembershipNode | "name" }
    | { readonly kind: "nodes" };
  readonly message: string;
}

export const MAX_NODE_ID = 2 ** 31 - 1;
export const MAX_NODE_VOTES = 1000;
export const MAX_LINKS = 8;

export function validateMembership(config: MembershipConfig): readonly MembershipProblem[] {
  return [...checkNodes(config), ...checkQuorumOptions(config), ...checkTickets(config)];
}

function checkTickets({ tickets = {}, etcd }: MembershipConfig): readonly MembershipProblem[] {
  const remedy = "configure it with `crm cluster etcd set`, and keep it until `crm site ticket remove`";
  const unserved = etcd ? [] : sortedKeys(tickets);
  return unserved.map((ticket) => ({
    about: { kind: "nodes" },
    message: `the automatic ticket ${ticket} needs etcd: ${remedy}`,
  }));
}

// --- options --------------------------------------------------------------------------------------------------------

type ReportProblem = (option: QuorumOption, message: string) => void;

/** Checks the quorum options against each other and against the nodes' votes. */
function checkQuorumOptions(config: MembershipConfig): readonly MembershipProblem[] {
  const { quorum } = config;
  const votes = sortedKeys(config.nodes).map((node) => config.nodes[node]?.votes ?? 0);
  const hasWeightedVotes = votes.some((each) => each !== 1);
  const problems: MembershipProblem[] = [];
  const report: ReportProblem = (option, message) => problems.push({ about: { kind: "quorum", option }, message });
  checkExpectedVotes(quorum, votes, report);
  if (quorum.twoNode) checkTwoNode(quorum, votes, report);
  if (quorum.witness) checkWitness(quorum, quorum.witness, hasWeightedVotes, report);
  if (quorum.lastManStanding && hasWeightedVotes)
    report("last_man_standing", "last_man_standing needs every node to have one vote");
  return [...problems, ...checkTieBreakerNodes(config)];
}

function checkExpectedVotes({ expectedVotes }: QuorumOptions, votes: readonly number[], report: ReportProblem): void {
  const sum = votes.reduce((total, each) => total + each, 0);
  if (expectedVotes === undefined || expectedVotes >= sum) return;
  const oneVoteEach = votes.every((each) => each === 1);
  const reason = oneVoteEach ? `the ${votes.length} nodes have a vote each` : `the nodes have ${sum} votes`;
  report("expected_votes", `expected_votes is ${expectedVotes}, but ${reason}`);
}

/** Returns whether the configuration would be valid with two_node. */
export function allowsTwoNode(config: MembershipConfig): boolean {
  return validateMembership({ ...config, quorum: { ...config.quorum, twoNode: true } }).length === 0;
}

function checkTwoNode(quorum: QuorumOptions, votes: readonly number[], report: ReportProblem): void {
  if (votes.length !== 2) {
    report("two_node", `two_node is for clusters of exactly two nodes; this one has ${votes.length}`);
  } else if (votes.some((each) => each !== 1)) report("two_node", "two_node needs both nodes to have one vote");
  if (quorum.expectedVotes !== undefined && quorum.expectedVotes > 2)
    report("expected_votes", `expected_votes is ${quorum.expectedVotes}, but with two_node it must be 2`);
  const conflictText = "cannot be combined with two_node, which makes each node quorate on its own";
  if (quorum.autoTieBreaker) report("auto_tie_breaker", `auto_tie_breaker ${conflictText}`);
  if (quorum.lastManStanding) report("last_man_standing", `last_man_standing ${conflictText}`);
  if (quorum.witness) report("witness", "a witness cannot be combined with two_node; turn two_node off");
}

function checkWitness(
  quorum: QuorumOptions,
  witness: WitnessOptions,
  hasWeightedVotes: boolean,
  report: ReportProblem,
): void {
  if (quorum.autoTieBreaker)
    report("auto_tie_breaker", "auto_tie_breaker cannot be combined with a witness, which breaks ties itself");
  if (quorum.lastManStanding) {
    const advice = "use witness_algorithm: lms";
    report("last_man_standing", `last_man_standing cannot be combined with a witness: ${advice}`);
  }
  if (witness.tieBreaker.kind === "nodes" && witness.tieBreaker.nodes.length > 1)
    report("witness_tie_breaker", "witness_tie_breaker must be lowest, highest or one node");
  if (witness.algorithm === "ffsplit" && hasWeightedVotes)
    report("witness_algorithm", "witness_algorithm ffsplit needs every node to have one vote");
}

/** Reports tie-breakers that are not cluster nodes. */
function checkTieBreakerNodes({ nodes, quorum }: MembershipConfig): readonly MembershipProblem[] {
  const rules = [
    ["auto_tie_breaker_node", quorum.autoTieBreaker],
    ["witness_tie_breaker", quorum.witness?.tieBreaker],
  ] as const;
  return rules.flatMap(([option, rule]) => {
    const unknown = rule?.kind === "nodes" ? rule.nodes.filter((node) => !Object.hasOwn(nodes, node)) : [];
    const message = `${option} names ${unknown.join(" ")}, which is not a cluster node`;
    return unknown.length > 0 ? [{ about: { kind: "quorum" as const, option }, message }] : [];
  });
}

// --- nodes ----------------------------------------------------------------------------------------------------------

function checkNodes(config: MembershipConfig): readonly MembershipProblem[] {
  const { nodes } = config;
  const names = sortedKeys(nodes);
  const [first] = names;
  if (first === undefined) return [{ about: { kind: "nodes" }, message: "a cluster must have at least one node" }];
  const referenceAddresses = nodes[first]?.addresses ?? [];
  const problems = names.flatMap((name) => checkNode(name, nodes[name] as MembershipNode, referenceAddresses));
  const totalVotes = expectedVotes({ nodes, quorum: { ...config.quorum, expectedVotes: 0 } });
  const noVotesProblems =
    totalVotes === 0 ? [{ about: { kind: "nodes" as const }, message: "no node has a vote" }] : [];
  return [...problems, ...checkDuplicates(config), ...noVotesProblems];
}

function checkNode(
  name: NodeName,
  { id, addresses, votes }: MembershipNode,
  referenceAddresses: readonly string[],
): MembershipProblem[] {
  const problems: MembershipProblem[] = [];
  const report = (field: keyof MembershipNode | "name", message: string) => {
    problems.push({ about: { kind: "node", node: name, field }, message });
  };
  if (!isNodeName(name))
    report("name", `"${name}" is not a valid node name: use letters, digits, ".", "_" and "-", but not digits alone`);
  if (!(Number.isInteger(id) && id >= 1 && id <= MAX_NODE_ID))
    report("id", `the id of ${name} is ${id}, but must be a whole number from 1 to ${MAX_NODE_ID}`);
  if (!(Number.isInteger(votes) && votes >= 0 && votes <= MAX_NODE_VOTES))
    report("votes", `the votes of ${name} are ${votes}, but must be a whole number from 0 to ${MAX_NODE_VOTES}`);
  if (addresses.length < 1 || addresses.length > MAX_LINKS) {
    report("addresses", `${name} has ${addresses.length} addresses, but must have 1 to ${MAX_LINKS}`);
  } else if (addresses.length !== referenceAddresses.length) {
    report(
      "addresses",
      `${name} has ${formatAddressCount(addresses.length)}, but the others have ${referenceAddresses.length}: one for each link`,
    );
  }
  for (const [link, address] of addresses.entries()) {
    const parsed = parseIpAddress(address);
    const linkFamily = parseIpAddress(referenceAddresses[link] ?? address)?.family;
    if (!parsed || !isHostAddress(parsed)) report("addresses", `"${address}" is not a valid host address for ${name}`);
    else if (parsed.family !== linkFamily)
      report("addresses", `link ${link} is IPv${linkFamily}, but ${address} of ${name} is not`);
  }
  return problems;
}

function formatAddressCount(addresses: number): string {
  return addresses === 1 ? "1 address" : `${addresses} addresses`;
}

function checkDuplicates({ nodes }: MembershipConfig): readonly MembershipProblem[] {
  const ids = new Map<number, NodeName>();
  const addresses = new Map<string, NodeName>();
  const problems: MembershipProblem[] = [];
  for (const node of sortedKeys(nodes)) {
    const { id, addresses: nodeAddresses } = nodes[node] as MembershipNode;
    const duplicate = ids.get(id);
    if (duplicate === undefined) ids.set(id, node);
    else
      problems.push({
        about: { kind: "node", node, field: "id" },
        message: `${node} and ${duplicate} have the same id: ${id}`,
      });
    for (const address of nodeAddresses) {
      const canonical = canonicalAddress(address);
      const holder = addresses.get(canonical);
      if (holder === undefined) addresses.set(canonical, node);
      else
        problems.push({
          about: { kind: "node", node, field: "addresses" },
          message: `${node} and ${holder} have the same address: ${address}`,
        });
    }
  }
  return problems;
}
