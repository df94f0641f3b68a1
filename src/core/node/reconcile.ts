/** Runs the subsystems' reactions to the current state until none has more to do. */

import { commitIfWitnessStored } from "./config/commit.js";
import { maintainCredentials } from "./config/credentials.js";
import { updateKeyring } from "./config/key-rotation.js";
import { applyMembershipConfig, completePreflight, maintainMembershipConfig } from "./config/reconfiguration.js";
import { applyTiming, maintainTiming } from "./config/timing.js";
import { isQuorate } from "./context/queries.js";
import type { StepContext } from "./context/step-context.js";
import { advanceTransition } from "./controller/transition.js";
import { maintainEtcd } from "./etcd/connection.js";
import { updateGracePeriods } from "./fencer/restart-grace.js";
import { markOutdatedNodes } from "./files/outdated-nodes.js";
import { advanceRollout } from "./files/rollout.js";
import { advanceJoin } from "./join/dc.js";
import { updateLeaseStatus } from "./leases/takeover.js";
import { handleMessage, onRevisionWritten } from "./message-routing.js";
import { updateQuorum } from "./quorum/quorum-status.js";
import { releaseCommittedMembers } from "./quorum/uncommitted-members.js";
import { driveWitnessClient } from "./quorum/witness-client.js";
import { restoreVotes } from "./replication/state-recovery.js";
import { advanceRestart, grantNextRestart } from "./restart.js";
import { maintainTickets } from "./tickets/dc.js";
import { driveMembership } from "./view-changes.js";
import { untrackedLoopState } from "./writer.js";

/** Handles the messages that this node sent to itself and runs the DC's periodic work, until no queued work remains. */
export function reconcile(context: StepContext): void {
  for (;;) {
    const message = context.inbox.shift();
    if (message) {
      handleMessage(context, context.self, context.state.settings.incarnation, message);
      continue;
    }
    const epoch = context.persistedEpochs.shift();
    if (epoch !== undefined) {
      driveMembership(context, { kind: "epoch-persisted", epoch });
      continue;
    }
    const member = context.evictions.shift();
    if (member) {
      driveMembership(context, { kind: "evict", member });
      continue;
    }
    context.hasChanged = false;
    if (applyMembershipConfig(context)) driveMembership(context, { kind: "nodes", nodeIds: context.state.nodeIds });
    if (applyTiming(context)) driveMembership(context, { kind: "timing", timing: context.state.timing });
    updateKeyring(context);
    maintainEtcd(context);
    driveWitnessClient(context);
    if (context.state.dc?.phase === "gathering") advanceJoin(context);
    if (context.state.dc?.phase === "ready") {
      updateQuorum(context);
      updateLeaseStatus(context);
      if (isQuorate(context.state)) restoreVotes(context);
      if (commitIfWitnessStored(context) || completePreflight(context)) onRevisionWritten(context);
      maintainMembershipConfig(context);
      maintainCredentials(context);
      releaseCommittedMembers(context);
      updateGracePeriods(context);
      maintainTiming(context);
      markOutdatedNodes(context);
      advanceRollout(context);
    }
    maintainTickets(context);
    if (context.state.dc) advanceTransition(context);
    if (context.state.dc?.phase === "ready") grantNextRestart(context);
    advanceRestart(context);
    if (context.inbox.length + context.persistedEpochs.length + context.evictions.length > 0) continue;
    untrackedLoopState(context).settled = !context.hasChanged;
    return;
  }
}
