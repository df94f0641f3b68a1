/**
 * Applies an administrator's edits to the membership configuration.
 *
 * cib/options/quorum-options.ts parses the options, and membership-validation.ts checks the result. This module applies
 * the side effects of an edit: adding a third node turns two_node off (votequorum(5)), a new node votes only once it
 * has joined, and a removed node stops being a tie-breaker.
 */

import type { Values } from "../../cib/configuration.js";
import {
  confirmedOffNodes,
  type EtcdOptions,
  isEtcdWitness,
  MAX_TICKET_LEASE_MS,
  type MembershipConfig,
  type MembershipNode,
  MIN_TICKET_LEASE_MS,
  type QuorumOptions,
  type TicketOptions,
  type TieBreaker,
} from "../../cib/membership/membership-config.js";
import { editedQuorumValues, readQuorumOptions } from "../../cib/options/quorum-options.js";
import { ticketNameError } from "../../cib/validation/tickets.js";
import { formatDuration } from "../../model/duration.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { RefusalCode } from "../../model/refusal.js";
import { validateEtcdOptions } from "../etcd/validation.js";
import { validateMembership } from "./membership-validation.js";
import { votersOf } from "./quorum.js";

export type MembershipEditResult =
  | {
      readonly kind: "edited";
      readonly config: MembershipConfig;
      /** Side effects to report to the administrator. */
      readonly notes: readonly string[];
    }
  | { readonly kind: "refused"; readonly code: RefusalCode; readonly message: string };

export function applyMembershipEdits(before: MembershipConfig, edits: readonly MembershipEdit[]): MembershipEditResult {
  let config = before;
  const notes: string[] = [];
  for (const edit of edits) {
    const edited = applyEdit(config, edit);
    if (edited.kind === "refused") return edited;
    config = edited.config;
    notes.push(...edited.notes);
  }
  const problems = validateMembership(config).map((problem) => problem.message);
  if (problems.length > 0) return editRefused("invalid", problems.join("; "));
  // Not part of validateMembership: quorate.yaml repeats the quorum options, but only the revisions hold etcd's.
  if (isEtcdWitness(config.quorum.witness) && !config.etcd) {
    return editRefused(
      "invalid",
      before.etcd
        ? "etcd is the cluster's witness; first run: crm cluster remove --qdevice"
        : "witness=etcd needs etcd; first run: crm cluster etcd set",
    );
  }
  return { kind: "edited", config, notes };
}

function applyEdit(config: MembershipConfig, edit: MembershipEdit): MembershipEditResult {
  switch (edit.kind) {
    case "add-node":
      return addNode(config, edit);
    case "remove-node":
      return removeNode(config, edit.node);
    case "node-addresses":
      return changeNode(config, edit.node, { addresses: edit.addresses });
    case "node-votes":
      return changeNode(config, edit.node, { votes: edit.votes });
    case "quorum":
      return changeOptions(config, edit);
    case "ticket":
      return changeTicket(config, edit.ticket, edit.options);
    case "etcd":
      return changeEtcd(config, edit.options);
  }
}

// --- nodes ----------------------------------------------------------------------------------------------------------

function addNode(config: MembershipConfig, edit: Extract<MembershipEdit, { kind: "add-node" }>): MembershipEditResult {
  const { node, addresses, votes = 1, id = nextId(config) } = edit;
  if (Object.hasOwn(config.nodes, node)) return editRefused("already-exists", `${node} is already a cluster node`);
  const nodes = { ...config.nodes, [node]: { id, addresses, votes } };
  const disablesTwoNode = config.quorum.twoNode && Object.keys(nodes).length > 2;
  const waitForAllNote = config.quorum.waitForAll ? " (wait_for_all stays on)" : "";
  const adjustments = { ...config.adjustments, voters: votersOf(config) };
  const next = withQuorumOptions(
    { ...config, nodes, adjustments },
    disablesTwoNode ? { ...config.quorum, twoNode: false } : config.quorum,
  );
  return editSucceeded(
    next,
    disablesTwoNode ? [`two_node was turned off because it requires exactly two nodes${waitForAllNote}`] : [],
  );
}

/** Returns one more than the highest id. Gaps are not reused, because old logs refer to nodes by id. */
function nextId({ nodes }: MembershipConfig): number {
  return Math.max(0, ...Object.values(nodes).map((node) => node.id)) + 1;
}

function removeNode(config: MembershipConfig, node: NodeName): MembershipEditResult {
  if (!Object.hasOwn(config.nodes, node)) return unknownNode(node);
  const { [node]: removed, ...nodes } = config.nodes;
  const tieBreakerEdit = withoutTieBreaker(config.quorum, node);
  const disablesTwoNode = tieBreakerEdit.quorum.twoNode && Object.keys(nodes).length < 2;
  const quorum = disablesTwoNode ? { ...tieBreakerEdit.quorum, twoNode: false } : tieBreakerEdit.quorum;
  const { adjustments, ...rest } = config;
  const voters = adjustments?.voters?.filter((voter) => voter !== node);
  const tieBreaker = adjustments?.tieBreaker === node ? undefined : adjustments?.tieBreaker;
  const confirmedOff = confirmedOffNodes(config).filter((other) => other !== node);
  const allNodesVote = voters?.length === Object.keys(nodes).length;
  const remainingAdjustments = {
    ...(voters && !allNodesVote ? { voters } : {}),
    ...(tieBreaker === undefined ? {} : { tieBreaker }),
    ...(confirmedOff.length > 0 ? { confirmedOff } : {}),
  };
  const next = {
    ...rest,
    nodes,
    ...(Object.keys(remainingAdjustments).length > 0 ? { adjustments: remainingAdjustments } : {}),
  };
  const notes = [
    ...tieBreakerEdit.notes,
    ...(disablesTwoNode ? ["two_node was turned off because it requires exactly two nodes"] : []),
  ];
  return editSucceeded(withQuorumOptions(next, reduceExpectedVotes(quorum, removed?.votes ?? 0)), notes);
}

/** Subtracts a removed node's votes from an explicit expected_votes. */
function reduceExpectedVotes(quorum: QuorumOptions, votes: number): QuorumOptions {
  return quorum.expectedVotes === undefined
    ? quorum
    : { ...quorum, expectedVotes: Math.max(1, quorum.expectedVotes - votes) };
}

function withoutTieBreaker(
  quorum: QuorumOptions,
  node: NodeName,
): { readonly quorum: QuorumOptions; readonly notes: readonly string[] } {
  const { autoTieBreaker, witness } = quorum;
  const rules = [autoTieBreaker, witness?.tieBreaker];
  if (!rules.some((rule) => rule?.kind === "nodes" && rule.nodes.includes(node))) return { quorum, notes: [] };
  return {
    quorum: {
      ...quorum,
      ...(autoTieBreaker ? { autoTieBreaker: ruleWithout(autoTieBreaker, node) } : {}),
      ...(witness ? { witness: { ...witness, tieBreaker: ruleWithout(witness.tieBreaker, node) } } : {}),
    },
    notes: [`${node} is no longer a tie-breaker`],
  };
}

function ruleWithout(rule: TieBreaker, node: NodeName): TieBreaker {
  if (rule.kind !== "nodes") return rule;
  const nodes = rule.nodes.filter((other) => other !== node);
  return nodes.length > 0 ? { kind: "nodes", nodes } : { kind: "lowest" };
}

function changeNode(config: MembershipConfig, node: NodeName, changes: Partial<MembershipNode>): MembershipEditResult {
  const existing = getOwn(config.nodes, node);
  if (!existing) return unknownNode(node);
  const next = { ...config, nodes: { ...config.nodes, [node]: { ...existing, ...changes } } };
  return editSucceeded(changes.votes === undefined ? next : withQuorumOptions(next, config.quorum));
}

/**
 * Sets the quorum options after the votes changed. Unsets expected_votes unless it exceeds the sum of the nodes' votes,
 * which must have been deliberate.
 */
function withQuorumOptions(config: MembershipConfig, quorum: QuorumOptions): MembershipConfig {
  const sum = sortedKeys(config.nodes).reduce((total, node) => total + (config.nodes[node]?.votes ?? 0), 0);
  const { expectedVotes, ...rest } = quorum;
  return { ...config, quorum: expectedVotes !== undefined && expectedVotes <= sum ? rest : quorum };
}

// --- options --------------------------------------------------------------------------------------------------------

function changeOptions(
  config: MembershipConfig,
  edit: Extract<MembershipEdit, { kind: "quorum" }>,
): MembershipEditResult {
  const values = editedQuorumValues(config, edit.set, edit.remove);
  const { options, problems } = readQuorumOptions(values, config.nodes);
  if (problems.length > 0) return editRefused("invalid", problems.map(formatProblem).join("; "));
  const keepsWaitForAll =
    config.quorum.twoNode && !options.twoNode && options.waitForAll && edit.set.wait_for_all === undefined;
  const disablesLastManStanding = config.quorum.lastManStanding && !options.lastManStanding;
  const next = { ...(disablesLastManStanding ? restoreAllVoters(config) : config), quorum: options };
  return editSucceeded(next, keepsWaitForAll ? ["wait_for_all stays on"] : []);
}

function changeEtcd({ etcd, ...config }: MembershipConfig, options: EtcdOptions | undefined): MembershipEditResult {
  if (!options) return editSucceeded(config);
  const problems = validateEtcdOptions(options);
  if (problems.length > 0) return editRefused("invalid", problems.join("; "));
  if (etcd && etcd.prefix !== options.prefix)
    return editRefused(
      "unsafe",
      `the cluster's records are under the prefix ${etcd.prefix}: to change it, first run: crm cluster etcd remove`,
    );
  return editSucceeded({ ...config, etcd: { ...options, clusterId: etcd?.clusterId ?? options.clusterId } });
}

function changeTicket(
  { tickets = {}, ...config }: MembershipConfig,
  ticket: string,
  options: TicketOptions | undefined,
): MembershipEditResult {
  if (!options) {
    if (!Object.hasOwn(tickets, ticket)) return editRefused("no-such-object", `${ticket} is not an automatic ticket`);
    const { [ticket]: _removed, ...others } = tickets;
    return editSucceeded(Object.keys(others).length > 0 ? { ...config, tickets: others } : config);
  }
  const nameError = ticketNameError(ticket);
  if (nameError !== undefined) return editRefused("invalid", nameError);
  if (!(options.leaseMs >= MIN_TICKET_LEASE_MS && options.leaseMs <= MAX_TICKET_LEASE_MS)) {
    const range = `${formatDuration(MIN_TICKET_LEASE_MS)} to ${formatDuration(MAX_TICKET_LEASE_MS)}`;
    return editRefused("invalid", `the lease of ticket ${ticket} must be from ${range}`);
  }
  return editSucceeded({ ...config, tickets: { ...tickets, [ticket]: options } });
}

/** Restores the votes that last_man_standing removed. */
function restoreAllVoters({ adjustments, ...config }: MembershipConfig): MembershipConfig {
  const { voters: _voters, ...others } = adjustments ?? {};
  return Object.keys(others).length > 0 ? { ...config, adjustments: others } : config;
}

function formatProblem({ message, hint }: { readonly message: string; readonly hint?: string }): string {
  return hint === undefined ? message : `${message} (did you mean "${hint}"?)`;
}

// --- results --------------------------------------------------------------------------------------------------------

function editSucceeded(config: MembershipConfig, notes: readonly string[] = []): MembershipEditResult {
  return { kind: "edited", config, notes };
}

function unknownNode(node: NodeName): MembershipEditResult {
  return editRefused("no-such-object", `Node "${node}" is not a cluster node`);
}

function editRefused(code: RefusalCode, message: string): MembershipEditResult {
  return { kind: "refused", code, message };
}

export type MembershipEdit =
  /** Defaults: the next free id and one vote. */
  | {
      readonly kind: "add-node";
      readonly node: NodeName;
      readonly id?: number;
      readonly addresses: readonly string[];
      readonly votes?: number;
    }
  | { readonly kind: "remove-node"; readonly node: NodeName }
  | { readonly kind: "node-addresses"; readonly node: NodeName; readonly addresses: readonly string[] }
  | { readonly kind: "node-votes"; readonly node: NodeName; readonly votes: number }
  /** Makes a ticket automatic, or replaces its options. Without `options`, revokes it and makes it manual. */
  | { readonly kind: "ticket"; readonly ticket: string; readonly options?: TicketOptions }
  /** Replaces the etcd options, but keeps an existing `clusterId`. Without `options`, stops using etcd. */
  | { readonly kind: "etcd"; readonly options?: EtcdOptions }
  /** Sets options by name (cib/options/quorum-options.ts). The options in `remove` return to their defaults. */
  | { readonly kind: "quorum"; readonly set: Values; readonly remove: readonly string[] };
