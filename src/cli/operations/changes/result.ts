/** The last step of a change with `--wait`: has the cluster carried it out, and are the clients served? */

import { subjectsOf } from "../../../core/change/consequence.js";
import { type AddressMove, addressMoves } from "../../../core/change/moves.js";
import { ARRIVALS, findShortfalls, type Intent } from "../../../core/change/shortfalls.js";
import type { JudgedService } from "../../../core/change/verdict.js";
import { changesDefinitions, planResult } from "../../../core/change/watch.js";
import { describeWaysBack } from "../../../core/change/way-back.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { seemsDown } from "../../../core/health/forecast/assessment.js";
import { at } from "../../../core/model/collections.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { tryView } from "../../../core/resources/scheduler/checked-view.js";
import type { ClusterView } from "../../../core/resources/scheduler/current.js";
import { asCommandError, commandFailed, Interrupted } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeActivity, describeActivityExceptDrains, speaksForCluster } from "../activity.js";
import type { Session } from "../session.js";
import { awaitArrivals } from "./arrival.js";
import { waitUntilDelivered } from "./switches.js";
import { pollState, readState, waitUntilQuiet } from "./wait.js";
import { requireServed } from "./watch.js";

const PREFIX = "the change was made, but";

/**
 * Waits until the cluster is idle. Throws CommandError (exit code 1) if a resource is not as the command asked, has not
 * started as predicted, or belongs to a service that does not serve its clients. After a move, the error says how to go back.
 */
export async function requireResult(session: Session): Promise<void> {
  const { before, impact } = session;
  const view = before && impact.some(({ kind }) => kind === "move") ? viewOf(before) : undefined;
  const moves = view ? addressMoves(view, impact) : [];
  const arrivals = { ids: subjectsOf(impact, ...ARRIVALS), prefix: PREFIX };
  // The command has announced that no view will have quorum, or a DC without quorum has taken its request.
  if (impact.some(({ kind }) => kind === "lose-quorum") || (before && !speaksForCluster(before)))
    return requireCarriedOut(session, await waitUntilQuiet(session, ({ work }) => work.text || undefined), PREFIX);
  if (!before || !view || moves.length === 0)
    return requireIdleResult(session, await waitUntilDelivered(session, describeActivity, arrivals));

  // New clients must not go unserved for as long as the old ones take to drain.
  await waitUntilDelivered(session, describeActivityExceptDrains, arrivals);
  const results = await awaitArrivals(session, view, moves);
  const failed = results.filter(({ arrival }) => arrival.kind === "failed");
  const failWithWayBack = async (errors: readonly string[], suspects: readonly AddressMove[]) => {
    const waysBack = describeWaysBack(suspects, session.changes, before, await readState(session), Date.now());
    return commandFailed([...errors, ...waysBack].join("\n"));
  };
  if (failed.length > 0)
    throw await failWithWayBack(
      failed.map(({ move, holder, arrival }) => `${PREFIX} ${move.service.id} fails on ${holder}: ${arrival.reason}`),
      failed.map(({ move }) => move),
    );
  try {
    const state = await pollState(session);
    await requireIdleResult(session, describeActivity(state) ? await waitUntilQuiet(session, describeActivity) : state);
  } catch (error) {
    if (error instanceof Interrupted || asCommandError(error).exitCode !== ExitCode.error) throw error;
    throw await failWithWayBack([asCommandError(error).message], moves);
  }
  for (const { move, holder, arrival } of results) {
    if (arrival.kind === "passed") session.info(`${move.service.id} works on ${holder}: ${arrival.reason}`);
    else session.warn(`${move.service.id} was not tested on ${holder}: ${arrival.reason}`);
  }
}

function viewOf(state: ClusterState): ClusterView | undefined {
  return tryView(inputWithSecrets(state, Date.now()));
}

async function requireIdleResult(session: Session, after: ClusterState): Promise<void> {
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
    placed.includes(at(parts, 0).id) || (state !== "degraded" && previous !== undefined && !seemsDown(previous));
  // Without these options, the watch of the change has waited for late failures.
  const holdMs = isRedefinition && (options.force || options.noUndo) ? watch.holdMs : 0;
  await requireServed(session, { ...watch, holdMs }, PREFIX, { mustServe });
}

/** Throws CommandError (exit code 1) unless the resources are as asked and as predicted. `prefix` begins each error. */
export function requireCarriedOut(intent: Intent, state: ClusterState, prefix: string): void {
  const view = viewOf(state);
  const errors = (view ? findShortfalls(intent, view) : []).map(
    ({ resource, problem, reason }) => `${prefix} ${resource} ${problem}; ${reason}`,
  );
  if (errors.length > 0) throw commandFailed(errors.join("\n"));
}
