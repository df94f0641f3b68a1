/** The last step of a change that adds or alters set-ups: says whether they serve clients. It undoes nothing. */
import { judgeEachService, unfinishedOperations } from "../../../core/change/verdict.js";
import { includesAny } from "../../../core/change/watch.js";
import { listSetups } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { primitiveId, type ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { currentView } from "../../../core/scheduler/current.js";
import { runScheduler } from "../../../core/scheduler/pipeline.js";
import { assessServices, type ServiceAssessment } from "../../../core/services/assessment.js";
import { isAbsence } from "../../../core/services/faults.js";
import { type CommandError, commandFailed } from "../../common/command-error.js";
import { describeActivity } from "../../operations/activity.js";
import { readState, waitUntilQuiet } from "../../operations/changes/wait.js";
import type { CommandContext, Session } from "../../operations/session.js";
import { describeTimingChange } from "../../operations/timing.js";
import { reviewBackends } from "./backends.js";
import { probeServices } from "./first-probe.js";

export interface SetupResult {
  readonly state: ClusterState;
  readonly services: readonly ServiceAssessment[];
  /** Sentences about the ports that answer. */
  readonly probed: readonly string[];
}

/**
 * Waits for the set-ups, warns of those that serve nobody, tries their addresses, calls `report`, and shows their backends.
 * Throws CommandError (exit code 1) if one has not started as predicted.
 */
export function reviewSetups(
  call: CommandContext,
  names: readonly string[],
  report = async ({ probed }: SetupResult) => call.session.print(probed),
): Promise<void> {
  const { session } = call;
  return session.interruption.catching(async () => {
    const committed = await readState(session);
    const setups = listSetups(committed.revision.configuration).filter(({ name }) => names.includes(name));
    const ids = setups.flatMap(({ resources }) => resources.map(({ id }) => id));
    const addresses = setups.flatMap(({ vips }) => vips.map(({ id }) => id));
    const state = await waitUntilSettled(session, committed, servicesWith(committed, addresses), ids);
    const services = servicesWith(state, addresses);
    const starting = session.impact.flatMap((each) => (each.kind === "start" ? each.resource : []));
    // An address may be declared before the service that its check tests is installed.
    const awaitsCheck = ({ faults }: ServiceAssessment) => faults.some(({ kind }) => kind === "check");
    requireRunning(services.filter((service) => includesAny(service, starting) && !awaitsCheck(service)));
    for (const { id, nodes, cause, nextStep } of services)
      if (nodes.length === 0 && cause) session.warn(`${id} is down: ${cause}; ${nextStep}`);
    await report({ state, services, probed: await probeServices(session, state, services) });
    await reviewBackends(
      call,
      state,
      setups.flatMap(({ server }) => server?.id ?? []),
    );
    session.unreviewedSetups = [];
  });
}

function servicesWith(state: ClusterState, ids: readonly ResourceId[]): ServiceAssessment[] {
  const view = currentView(inputWithSecrets(state, Date.now()));
  return assessServices(state, view, { maxSize: 0 }).filter((service) => includesAny(service, ids));
}

/** Returns the first lasting state in which each service has a verdict. Work on other resources does not delay that. */
function waitUntilSettled(
  session: Session,
  before: ClusterState,
  services: readonly ServiceAssessment[],
  ids: readonly ResourceId[],
) {
  const watch = {
    before,
    services: services.map((each) => ({ ...each, previous: undefined, disturbed: [] })),
    holdMs: 0,
  };
  return waitUntilQuiet(session, (state) => {
    const pending = judgeEachService(watch, state, Date.now()).find((verdict) => verdict.kind === "pending");
    return pending?.reason ?? describeOwnActivity(state, ids) ?? describeTimingChange(state);
  });
}

/**
 * Returns the cluster's activity while it concerns these resources, or else undefined. Also counts what a verdict ignores:
 * first monitors, which report the backends, and stops, even of deleted resources.
 */
export function describeOwnActivity(state: ClusterState, ids: readonly ResourceId[]): string | undefined {
  const activity = describeActivity(state);
  if (!activity) return undefined;
  const run = runScheduler(inputWithSecrets(state, Date.now()));
  const subjects = unfinishedOperations(run).map(({ resource }) => primitiveId(resource));
  return subjects.some((id) => ids.includes(id) || !run.settings.resourcesById.has(id)) ? activity : undefined;
}

/** Throws CommandError (exit code 1) if a part of these services does not run. */
export function requireRunning(services: readonly ServiceAssessment[]): void {
  // The address comes first, and needs the later parts.
  const absence = services.flatMap(({ faults }) => faults).findLast(isAbsence);
  if (absence) throw notRunning(absence.resource);
}

export function notRunning(id: ResourceId): CommandError {
  return commandFailed(`${id} is configured, but not running: run \`crm why ${id}\``);
}
