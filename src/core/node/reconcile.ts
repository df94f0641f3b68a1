/** Runs the subsystems' reactions to the current state until none has more to do. */

import { handleMessage } from "./routing.js";
import type { StepContext } from "./subsystems.js";
import { hooks } from "./subsystems.js";
import { driveMembership } from "./view-changes.js";
import { untrackedLoopState } from "./writer.js";

const PASS = [...hooks("prepare"), ...hooks("reconcile"), ...hooks("act")];
const FINISH = hooks("finish");

export function reconcile(context: StepContext): void {
  do {
    runPasses(context);
    for (const finish of FINISH) finish(context);
  } while (context.inbox.length > 0);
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
    for (const hook of PASS) hook(context);
    if (context.inbox.length + context.persistedEpochs.length + context.evictions.length > 0) continue;
    untrackedLoopState(context).settled = !context.hasChanged;
    return;
  }
}
