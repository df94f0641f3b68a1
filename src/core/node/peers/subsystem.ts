/** Tracks the other nodes: membership, links, epochs, stalls and faults. */

import type { MembershipMessage } from "../../cluster/membership/messages.js";
import type { Member } from "../../cluster/membership/view.js";
import type { Subsystem } from "../context/subsystem.js";
import { announceIfDue, announcementDeadline, expireRejections } from "./announcements.js";
import { rejectRequest } from "./compatibility.js";
import { advanceListening, listeningDeadline } from "./discovery.js";
import { onEpochsPersisted } from "./epoch-reservation.js";
import { updateCarrier } from "./links.js";
import { checkFirewalls, expireHints, recordHint } from "./mismatches.js";
import { extendAgentRun } from "./overdue-tasks.js";
import { initialPeersState, type NodeState, type StepContext } from "./state.js";
import { setPeersState, updateProgress } from "./writer.js";

export const PEERS = {
  name: "peers",

  initialState: initialPeersState,
  inputs: {
    time(context) {
      checkFirewalls(context);
      expireHints(context);
    },
    "node-file": (context, { file }) => setPeersState(context, { file }),
    "worker-failed": (context, { worker }) =>
      updateProgress(context, { replacedWorker: { name: worker, at: context.now.mono } }),
    "executor-silence": (context, { isSilent }) => updateProgress(context, { isExecutorSilent: isSilent }),
    "operation-extended": (context, { resource }) => extendAgentRun(context, resource),
    carrier: (context, input) => updateCarrier(context, input.linksWithoutCarrier),
    "heartbeat-hint": (context, { from, hint }) => recordHint(context, from, hint),
  },
  messages: {
    propose: toMembership,
    promise: toMembership,
    refuse: toMembership,
    install: toMembership,
    leave: toMembership,
  },
  messagesToDc: { "unreadable-request": (context, message, from) => rejectRequest(context, from.node, message) },
  writes: {
    epoch(context, purpose, error) {
      for (const epoch of onEpochsPersisted(context, purpose, error))
        context.driveMembership({ kind: "epoch-persisted", epoch, error });
    },
    incarnation: (context, _, error) => context.driveMembership({ kind: "incarnation-persisted", error }),
    // If one of these writes fails, the members tell the next daemon again.
    "retired-key"() {},
    "removal-notice"() {},
    // If this write fails, forced quorum ends with this daemon, which is safe.
    "forced-boot"() {},
  },
  prepare(context) {
    advanceListening(context);
    expireRejections(context);
  },
  finish: announceIfDue,
  deadline: (state, now) => Math.min(announcementDeadline(state, now), listeningDeadline(state)),
  // Heartbeats change what clients see of the peers. node.ts adds the deadline of membership itself.
  polls: () => true,
  hasVisibleChange: (a, b) =>
    a.membership.view !== b.membership.view ||
    a.membership.acting !== b.membership.acting ||
    a.membership.allSeen !== b.membership.allSeen ||
    a.membership.packetLoss !== b.membership.packetLoss ||
    a.peers.links.statuses !== b.peers.links.statuses ||
    a.peers.stalls !== b.peers.stalls ||
    a.peers.progress.faults !== b.peers.progress.faults ||
    a.peers.progress.silent !== b.peers.progress.silent ||
    a.peers.peerInfo !== b.peers.peerInfo ||
    a.peers.hints !== b.peers.hints ||
    a.peers.rejections !== b.peers.rejections ||
    a.peers.foundCluster !== b.peers.foundCluster ||
    a.peers.retiredKeyDigest !== b.peers.retiredKeyDigest ||
    a.peers.removalNotice !== b.peers.removalNotice ||
    a.peers.file !== b.peers.file ||
    a.peers.driverVerdict !== b.peers.driverVerdict ||
    a.peers.diskRefusal !== b.peers.diskRefusal ||
    a.peers.keyFileProblem !== b.peers.keyFileProblem,
} as const satisfies Subsystem<NodeState>;

function toMembership(context: StepContext, message: MembershipMessage, { node, incarnation }: Member): void {
  context.driveMembership({ kind: "message", from: node, incarnation, message });
}
