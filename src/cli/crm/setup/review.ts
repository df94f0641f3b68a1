/** The last step of a change that adds or alters set-ups: says whether they serve clients. It undoes nothing. */

import { subjectsOf } from "../../../core/change/consequence.js";
import { firstVerdict, judgeEachService } from "../../../core/change/verdict.js";
import { includesAny, planResult, type Watch } from "../../../core/change/watch.js";
import { listSetups } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import type { ServiceAssessment } from "../../../core/health/forecast/assessment.js";
import { isAbsence } from "../../../core/health/forecast/faults.js";
import type { ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { currentView } from "../../../core/resources/scheduler/current.js";
import { describeSuspension, unmonitoredNodes } from "../../../core/resources/scheduler/suspension.js";
import { describeActivity, describeOwnActivity, type PolledState } from "../../operations/activity.js";
import { waitUntilDelivered } from "../../operations/changes/switches.js";
import { readState } from "../../operations/changes/wait.js";
import { requireServed } from "../../operations/changes/watch.js";
import type { CommandContext, Session } from "../../operations/session.js";
import { describeTimingChange } from "../../operations/timing.js";
import { reviewBackends } from "./backends.js";
import { compareStandbys } from "./first-comparison.js";
import { probeServices } from "./first-probe.js";

const PREFIX = "the set-up is configured, but";

export interface SetupResult {
  readonly state: ClusterState;
  readonly services: readonly ServiceAssessment[];
  /** Sentences about the ports that answer. */
  readonly probed: readonly string[];
}

/**
 * Waits for the set-ups, warns of those that serve nobody, tries their addresses and standbys, calls `report`, and shows their backends.
 * Throws CommandError (exit code 1) if one has not started as predicted. With `report`, all of them must run.
 */
export function reviewSetups(
  call: CommandContext,
  names: readonly string[],
  report?: (result: SetupResult) => Promise<void>,
): Promise<void> {
  const { session } = call;
  return session.interruption.catching(async () => {
    const committed = await readState(session);
    const setups = listSetups(committed.revision.configuration).filter(({ name }) => names.includes(name));
    const ids = setups.flatMap(({ resources }) => resources.map(({ id }) => id));
    const addresses = setups.flatMap(({ vips }) => vips.map(({ id }) => id));
    const watch = planResult(committed, committed, { ids: addresses }, Date.now());
    const describeWork = (state: PolledState) => describeOwnWork(watch, state, ids);
    await waitUntilDelivered(session, describeWork, {
      ids: addresses,
      prefix: PREFIX,
      takesFromOutside: session.options.force,
    });
    const starting = subjectsOf(session.impact, "start");
    // A proxy may be set up before its servers. A file may also declare an address before the service that its check tests.
    const mustServe = (service: ServiceAssessment) =>
      service.faults.some(isAbsence) &&
      (report !== undefined ||
        (includesAny(service, starting) && !service.faults.some(({ kind }) => kind === "check")));
    const { state, services } = await requireServed(session, watch, PREFIX, {
      mustServe,
      describeWork,
    });
    const servers = setups.flatMap(({ server }) => server?.id ?? []);
    warnOfUnmonitored(session, state, servers);
    const probed = [
      ...(await probeServices(session, state, services)),
      ...(await compareStandbys(session, state, services)),
    ];
    if (report) await report({ state, services, probed });
    else session.print(probed);
    await reviewBackends(call, state, servers);
    session.unreviewedSetups = [];
  });
}

function warnOfUnmonitored(session: Session, state: ClusterState, servers: readonly ResourceId[]): void {
  const view = currentView(inputWithSecrets(state, Date.now()));
  for (const id of servers) {
    const nodes = unmonitoredNodes(view, id).join(", ");
    if (nodes)
      session.warn(
        `cannot tell whether ${id} runs on ${nodes}, where it is not monitored: ${describeSuspension(view, id)}`,
      );
  }
}

/** Returns what these resources are waiting for. Neither a drain nor work on other resources delays a set-up. */
function describeOwnWork(watch: Watch, state: PolledState, ids: readonly ResourceId[]): string | undefined {
  if (state.dc === undefined) return describeActivity(state);
  // The verdict runs the scheduler, which would take the CPU from the operations that the DC has named.
  const activity = state.work.operations && describeOwnActivity(state, ids, "ignore");
  if (activity) return activity;
  const verdict = firstVerdict(judgeEachService({ ...watch, awaitsOperations: true }, state, Date.now()), ["pending"]);
  if (verdict.kind === "pending") return verdict.reason;
  return describeOwnActivity(state, ids, "ignore") ?? describeTimingChange(state);
}
