/** Asks the DC what the cluster is working on. See "Waiting" in docs/internals/changes.md. */

import { mayBeUnit } from "../../core/cib/agent-traits.js";
import { allResources } from "../../core/cib/configuration.js";
import { clusterProperty } from "../../core/cib/options/registry.js";
import { activityInJournal } from "../../core/client/journal-activity.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import type { Activity, PlannedOperation } from "../../core/protocol/activity.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { isAvailabilityMode } from "../../core/resources/fencing/availability-mode.js";
import { asCommandError, ignoring } from "../common/command-error.js";
import { ExitCode, refusalExitCode } from "../common/exit-codes.js";
import { awaitedDrains } from "./drain-progress.js";
import type { SessionServices } from "./session-services.js";

/** A DC that lacks the request refuses it, and a local daemon that lacks it closes the connection. */
const UNKNOWN_REQUEST_CODES: readonly number[] = [refusalExitCode("invalid"), ExitCode.disconnected];
const JOURNAL_ENTRIES = 200;

/** A state with the answer that the DC has given after the state was read. */
export interface PolledState extends ClusterState {
  readonly work: Activity;
}

export async function withActivity(session: SessionServices, state: ClusterState): Promise<PolledState> {
  return { ...state, work: state.dc === undefined ? { text: "the cluster has no DC" } : await askDc(session, state) };
}

async function askDc(session: SessionServices, state: ClusterState): Promise<Activity> {
  try {
    return await session.activity();
  } catch (error) {
    const { exitCode, message } = asCommandError(error);
    const isUnknownRequest = UNKNOWN_REQUEST_CODES.includes(exitCode);
    const entries = isUnknownRequest ? await session.journal(JOURNAL_ENTRIES).catch(ignoring()) : undefined;
    return entries ? activityInJournal(state, entries) : { text: `cannot ask the DC: ${message}` };
  }
}

/** Describes the work in flight. Returns undefined if the DC is idle, in a partition that speaks for the cluster. */
export function describeActivity(state: PolledState): string | undefined {
  return state.work.text || (speaksForCluster(state) ? undefined : "this partition has no quorum");
}

export function speaksForCluster({ quorate, membership, revision: { configuration } }: ClusterState): boolean {
  if (quorate || isAvailabilityMode(configuration, membership)) return true;
  return clusterProperty(configuration, "no-quorum-policy") === "ignore";
}

/** Returns the result of `describeActivity`, or undefined if only stops on nodes that drain connections remain. */
export function describeActivityExceptDrains(state: PolledState): string | undefined {
  const { operations = [] } = state.work;
  const onlyDrains = operations.length > 0 && withoutDrainingStops(state, operations).length === 0;
  return onlyDrains && speaksForCluster(state) ? undefined : describeActivity(state);
}

/** Returns the operations without the stops on nodes that drain connections, which can last as long as the drain. */
function withoutDrainingStops(state: ClusterState, operations: readonly PlannedOperation[]): PlannedOperation[] {
  const draining = awaitedDrains(state).map(({ node }) => node);
  return operations.filter(
    ({ operation, node }) => !["stop", "cancel"].includes(operation) || !draining.includes(node),
  );
}

/** Returns whether a member is starting or stopping a systemd unit, whose time limit only that member knows. */
export function awaitsUnit({ status }: ClusterState): boolean {
  return Object.values(status.nodes)
    .flatMap(({ state, operations }) => (state === "member" ? Object.values(operations) : []))
    .some(({ outcome, agent }) => outcome === "pending" && mayBeUnit(agent));
}

/**
 * Returns the cluster's activity while it concerns these resources, or else undefined. Also counts what a verdict ignores:
 * first monitors, which report the backends, and stops, even of deleted resources. `drains` says whether the stops on a
 * node that drains connections count.
 */
export function describeOwnActivity(
  state: PolledState,
  ids: readonly ResourceId[],
  drains: "await" | "ignore",
): string | undefined {
  const { text, operations } = state.work;
  if (!operations) return text || undefined;
  const awaited = drains === "await" ? operations : withoutDrainingStops(state, operations);
  const configured = new Set(allResources(state.revision.configuration).map(({ id }) => id));
  const subjects = awaited.map(({ resource }) => primitiveId(resource));
  return subjects.some((id) => ids.includes(id) || !configured.has(id)) ? text : undefined;
}
