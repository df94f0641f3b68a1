/**
 * Reports the host's facts about this machine to the DC, which stores them in the node's conditions.
 *
 * The other nodes rely on a reported sbd when they can no longer ask. If sbd ends, this node must therefore withdraw its
 * report before they can count it as fenced. Each partition that could fence this node must confirm the withdrawal.
 * If even one has not confirmed it in time, this node fences itself. sbd's `msgwait` covers that time: see
 * docs/internals/safety.md.
 */

import type { MachineFacts } from "../../cib/health/conditions.js";
import { clusterProperty } from "../../cib/options/registry.js";
import { conditionsChange } from "../../cib/status-changes.js";
import { silenceMs } from "../../cluster/membership/state.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import { fenceDevices } from "../../resources/fencing/device.js";
import { knownProfiles } from "../../resources/fencing/profile.js";
import { isSbdDevice } from "../../resources/fencing/sbd.js";
import { currentQuorum, isQuorate, newestRevision } from "../context/queries.js";
import { changeStatus } from "../replication/broadcast.js";
import { fenceSelf } from "./fence-reaction.js";
import type { MachineReport, NodeState, PeerExit, StepContext } from "./state.js";
import { setFencerState } from "./writer.js";

const WITHDRAWAL_TIMEOUT_MS: Millis = 3000;
const RESEND_MS: Millis = 500;
/** The feature level from which a DC stores the metadata of fence agents and the responses of devices. */
const FENCE_AGENTS_LEVEL = 2;
const NEVER = Number.POSITIVE_INFINITY;

export function observeMachineFacts(context: StepContext, facts: MachineFacts): void {
  const before = context.state.fencer.machine;
  const hasSbdEnded = before.facts.sbd !== undefined && facts.sbd === undefined;
  if (hasSbdEnded) context.trace("warn", "fencing.sbd-ended", {}, "sbd has ended: SBD can no longer fence this node");
  const isWeaker = before.facts.sbd !== undefined && !includes(facts.sbd, before.facts.sbd);
  const withdrawBy = Math.min(before.withdrawBy, isWeaker ? context.now.mono + WITHDRAWAL_TIMEOUT_MS : NEVER);
  setReport(context, { facts, sentAt: -NEVER, withdrawBy });
}

function includes(sbd: MachineFacts["sbd"], earlier: NonNullable<MachineFacts["sbd"]>): boolean {
  if (!sbd || (earlier.hasWatchdog && !sbd.hasWatchdog)) return false;
  return earlier.disks.every((disk) => sbd.disks.some(({ paths }) => paths[0] === disk.paths[0]));
}

/** Sends the facts about this machine to the DC until it has stored them. Called after every step. */
export function reportMachineFacts(context: StepContext): void {
  const { state, now } = context;
  const { sentAt, withdrawBy } = state.fencer.machine;
  if (withdrawBy <= now.mono) handleOverdueWithdrawal(context);
  // The quorum result arrives with the join's snapshot, which would overwrite an earlier report.
  const view = currentQuorum(state)?.view;
  if (!view || now.mono < sentAt + RESEND_MS) return;
  if (!hasUnstoredFacts(state)) return;
  setReport(context, { sentAt: now.mono });
  context.send([view.node], { kind: "machine-facts", view, facts: reportedFacts(state) });
}

/** Returns the facts that the DC can store. An older one would drop the rest, and so never confirm the report. */
function reportedFacts(state: NodeState): MachineFacts {
  const { facts } = state.fencer.machine;
  if (!facts.fenceAgents && !facts.deviceResponses) return facts;
  const dc = state.membership.view?.id.node ?? state.settings.self;
  const { fenceAgents: _agents, deviceResponses: _responses, ...others } = facts;
  const isOlder = dc !== state.settings.self && (state.peers.peerInfo[dc]?.featureLevel ?? 0) < FENCE_AGENTS_LEVEL;
  return isOlder ? others : facts;
}

function handleOverdueWithdrawal(context: StepContext): void {
  setReport(context, { withdrawBy: NEVER });
  if (context.state.fenced || !fenceDevices(newestRevision(context.state).configuration).some(isSbdDevice)) return;
  const text = "sbd has ended, and the other nodes cannot be told: fencing this node in its place";
  context.trace("error", "fencing.sbd-not-withdrawn", {}, text);
  fenceSelf(context);
}

/** Cancels the withdrawal deadline once every member has stored `facts`, unless another partition may be quorate. */
export function handleMachineFactsStored(context: StepContext, facts: MachineFacts): void {
  const { state } = context;
  if (!deepEqual(facts, reportedFacts(state))) return;
  // Quorate views share a member, except with two_node. A partition that ignores quorum fences too.
  const ignoresQuorum = clusterProperty(newestRevision(state).configuration, "no-quorum-policy") === "ignore";
  const isOnlyQuorum = isQuorate(state) && !state.membershipConfig.quorum.twoNode && !ignoresQuorum;
  const mayBeSplit = Object.values(state.status.nodes).some((node) => node.state === "lost" || node.state === "unseen");
  if (isOnlyQuorum || !mayBeSplit) setReport(context, { withdrawBy: NEVER });
}

function setReport(context: StepContext, changes: Partial<MachineReport>): void {
  setFencerState(context, { machine: { ...context.state.fencer.machine, ...changes } });
}

// --- On the DC ---

export function storeMachineFacts(context: StepContext, node: NodeName, facts: MachineFacts): void {
  if (context.dc.phase === "gathering" || context.state.status.nodes[node]?.state !== "member") return;
  const before = [...knownProfiles(context.state.status)];
  const change = conditionsChange(context.state.status, node, { machine: facts });
  changeStatus(context, [change], { kind: "machine-facts-stored", node, facts });
  const after = knownProfiles(context.state.status);
  if (before.length === after.size && before.every(([agent, profile]) => deepEqual(after.get(agent), profile))) return;
  context.abortTransition(cause("fence-agents", [node], `${node} has read the metadata of a fence agent`));
}

/** Returns whether the DC has yet to store the facts about this machine. */
export function hasUnstoredFacts(state: NodeState): boolean {
  const stored = state.status.nodes[state.settings.self]?.conditions?.machine ?? {};
  return state.fencer.machine.withdrawBy !== NEVER || !deepEqual(stored, reportedFacts(state));
}

const PROBE_INTERVAL_TOKENS = 0.4;
const MIN_PROBE_INTERVAL_MS: Millis = 400;
/** Probes are counted, not timed, so that a pause of this node does not look like the peer's silence. */
const MAX_UNANSWERED_PROBES = 5;

/**
 * Returns whether the machine of a daemon that has announced a restart has stopped answering probes. A power failure or
 * network fault during the restart then delays recovery by seconds, and not by the whole timeout.
 */
export function isMachineDown({ unansweredProbes = 0 }: PeerExit): boolean {
  return unansweredProbes > MAX_UNANSWERED_PROBES;
}

/** Sends a probe if one is due. None is needed while a new daemon sends heartbeats. */
export function probeMachine(context: StepContext, peer: NodeName): void {
  const { peerExits } = context.state.fencer;
  const { settings, membership, membershipConfig } = context.state;
  const exit = peerExits[peer];
  const { mono } = context.now;
  const intervalMs = Math.max(MIN_PROBE_INTERVAL_MS, PROBE_INTERVAL_TOKENS * settings.tokenMs);
  if (!exit || mono - (exit.probedAt ?? Number.NEGATIVE_INFINITY) < intervalMs) return;
  if (exit.newIncarnation !== undefined && silenceMs(membership, peer, mono) < intervalMs) return;
  const unansweredProbes = (exit.unansweredProbes ?? 0) + 1;
  setFencerState(context, { peerExits: { ...peerExits, [peer]: { ...exit, probedAt: mono, unansweredProbes } } });
  context.emit({ kind: "probe-machine", peer, addresses: membershipConfig.nodes[peer]?.addresses ?? [] });
}

export function handleMachineResponse(context: StepContext, peer: NodeName): void {
  const { peerExits } = context.state.fencer;
  const exit = peerExits[peer];
  if (exit) setFencerState(context, { peerExits: { ...peerExits, [peer]: { ...exit, unansweredProbes: 0 } } });
}
