/** Runs the subsystems' reactions to the current state until none has more to do. */

import { adoptRemembered } from "./config/commit.js";
import { maintainCredentials } from "./config/credentials.js";
import { followKeys } from "./config/key-rotation.js";
import { applyMembershipConfig, tendLayout } from "./config/reconfiguration.js";
import { isQuorate } from "./context/queries.js";
import type { StepContext } from "./context/step-context.js";
import { advanceTransition } from "./controller/transition.js";
import { tendLeaseEnd } from "./fencer/lease-expiry.js";
import { tendGrace } from "./fencer/restart-grace.js";
import { gather } from "./join/dc.js";
import { takeMessage, written } from "./message-routing.js";
import { updateQuorum } from "./quorum/quorum-status.js";
import { tendForgettable } from "./quorum/uncommitted-members.js";
import { followWitness } from "./quorum/witness-client.js";
import { restoreVotes } from "./replication/state-recovery.js";
import { membership } from "./view-changes.js";
import { untrackedLoopState } from "./writer.js";

/** What this node sent to itself, what follows from it, and what the DC decides then; until nothing more follows. */
export function settle(turn: StepContext): void {
  for (;;) {
    const message = turn.inbox.shift();
    if (message) {
      takeMessage(turn, turn.self, turn.state.settings.incarnation, message);
      continue;
    }
    const epoch = turn.covered.shift();
    if (epoch !== undefined) {
      membership(turn, { kind: "epoch-persisted", epoch });
      continue;
    }
    const member = turn.evictions.shift();
    if (member) {
      membership(turn, { kind: "evict", member });
      continue;
    }
    turn.hasChanged = false;
    if (applyMembershipConfig(turn)) membership(turn, { kind: "nodes", nodeIds: turn.state.nodeIds });
    followKeys(turn);
    followWitness(turn);
    if (turn.state.dc?.phase === "gathering") gather(turn);
    if (turn.state.dc?.phase === "ready") {
      updateQuorum(turn);
      if (isQuorate(turn.state)) restoreVotes(turn);
      if (adoptRemembered(turn)) written(turn);
      tendLayout(turn);
      maintainCredentials(turn);
      tendForgettable(turn);
      tendGrace(turn);
      tendLeaseEnd(turn);
    }
    if (turn.state.dc) advanceTransition(turn);
    if (turn.inbox.length + turn.covered.length + turn.evictions.length > 0) continue;
    untrackedLoopState(turn).settled = !turn.hasChanged;
    return;
  }
}
