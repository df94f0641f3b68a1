/** Runs the subsystems' reactions to the current state until none has more to do. */

import { endRest, isSkipped } from "./rest.js";
import { handleMessage } from "./routing.js";
import { hooks, type StepContext } from "./subsystems.js";
import { driveMembership } from "./view-changes.js";
import { untrackedLoopState } from "./writer.js";

const PASS = [...hooks("prepare"), ...hooks("reconcile"), ...hooks("act")];
const FINISH = hooks("finish");

export function reconcile(context: StepContext): void {
  do {
    runPasses(context);
    runHooks(context, FINISH);
  } while (context.inbox.length > 0);
}

/** Runs the hooks in order. A node at rest skips most hooks, until one of the others changes something. */
function runHooks(context: StepContext, list: typeof FINISH): void {
  for (const { bit, run } of list) {
    if (isSkipped(context.state, bit)) continue;
    run(context);
    if (context.hasChanged) endRest(context);
  }
}

/** Handles the messages that this node sent to itself and runs a pass, until no queued work remains. */
function runPasses(context: StepContext): void {
  for (;;) {
    const message = context.inbox.shift();
    if (message) {
      handleMessage(context, { node: context.self, incarnation: context.state.settings.incarnation }, message);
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
    runHooks(context, PASS);
    if (context.inbox.length + context.persistedEpochs.length + context.evictions.length > 0) continue;
    untrackedLoopState(context).settled = !context.hasChanged;
    return;
  }
}
