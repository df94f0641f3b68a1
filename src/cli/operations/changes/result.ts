/** The last step of a change with `--wait`: has the cluster carried it out, and are the clients served? */

import { subjectsOf } from "../../../core/change/consequence.js";
import { ARRIVALS, findShortfalls, type Intent } from "../../../core/change/shortfalls.js";
import type { JudgedService } from "../../../core/change/verdict.js";
import { changesDefinitions, planResult } from "../../../core/change/watch.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { at } from "../../../core/model/collections.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { tryView } from "../../../core/scheduler/checked-view.js";
import { commandFailed } from "../../common/command-error.js";
import { describeActivity } from "../activity.js";
import type { Session } from "../session.js";
import { waitUntilQuiet } from "./wait.js";
import { requireServed } from "./watch.js";

const PREFIX = "the change was made, but";

/**
 * Waits until the cluster is idle. Throws CommandError (exit code 1) if a resource is not as the command asked, has not
 * started as predicted, or belongs to a service that does not serve its clients.
 */
export async function requireResult(session: Session): Promise<void> {
  const after = await waitUntilQuiet(session, describeActivity);
  requireCarriedOut(session, after, PREFIX);
  const { before, impact, options } = session;
  if (!before) return;
  const ids = subjectsOf(impact, ...ARRIVALS, "stop-instances", "unsound");
  const watch = unlessThrown(() => planResult(before, after, { ids, impact }, Date.now()));
  if (!watch) return session.warn("cannot tell whether clients are served: check `crm status`");
  if (watch.services.length === 0) return;

  const isRedefinition = changesDefinitions(before.revision.configuration, after.revision.configuration);
  // Automation may define a service before it installs the servers.
  const placed = isRedefinition ? [] : subjectsOf(impact, "start", "move", "promote");
  // Any other command may be meant to degrade a backend, as a drain is, and does not claim to end an older outage.
  const mustServe = ({ previous, parts, state }: JudgedService) =>
    placed.includes(at(parts, 0).id) || (state !== "degraded" && previous !== undefined && previous.state !== "down");
  // Without these options, the watch of the change has waited for late failures.
  const holdMs = isRedefinition && (options.force || options.noUndo) ? watch.holdMs : 0;
  await requireServed(session, { ...watch, holdMs }, PREFIX, { mustServe });
}

/** Throws CommandError (exit code 1) unless the resources are as asked and as predicted. `prefix` begins each error. */
export function requireCarriedOut(intent: Intent, state: ClusterState, prefix: string): void {
  const view = tryView(inputWithSecrets(state, Date.now()));
  const errors = (view ? findShortfalls(intent, view) : []).map(
    ({ resource, problem, reason }) => `${prefix} ${resource} ${problem}; ${reason}`,
  );
  if (errors.length > 0) throw commandFailed(errors.join("\n"));
}
