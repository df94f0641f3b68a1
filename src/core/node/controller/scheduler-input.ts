/** Builds the scheduler's input from the DC's current state. */

import { providerAddresses } from "../../cib/addresses/provider-addresses.js";
import type { Configuration } from "../../cib/configuration.js";
import { confirmedOffNodes } from "../../cib/membership/membership-config.js";
import { isProbe } from "../../cib/operations/operation-result.js";
import { withSecretValues } from "../../cib/secrets/secret-values.js";
import type { ClusterStatus, NodeStatus } from "../../cib/status.js";
import { memberNames } from "../../cluster/membership/view.js";
import { stopsEndQuorum } from "../../cluster/quorum/stranded-members.js";
import { type ExitCode, OcfRc } from "../../model/ocf.js";
import { memoize } from "../../model/records.js";
import { isAvailabilityMode } from "../../resources/fencing/availability-mode.js";
import { leaseInput, type ScheduleInput } from "../../resources/scheduler/input.js";
import { currentMembershipConfig, isQuorate, newestRevision } from "../context/queries.js";
import { currentDeletions } from "../executor/deleted-definitions.js";
import { isOverruled } from "../peers/generations.js";
import { isRemoved } from "../peers/removal.js";
import { findUncommittedMembers } from "../quorum/uncommitted-members.js";
import type { StepContext } from "./state.js";

const INACTIVE_CODES: readonly ExitCode[] = [OcfRc.notRunning, OcfRc.notInstalled];

export function currentSchedulerInput(context: StepContext): ScheduleInput {
  const { revision } = context.dc.replication;
  const configuration = withSecretValues(revision);
  const hasWitnessFailed = Boolean(context.state.quorum.witness.lastError);
  return {
    configuration:
      isRemoved(context.state) || yieldsToSurvivors(context) ? withStopPolicy(configuration) : configuration,
    status: withImpliedStandby(context),
    ...currentDeletions(context.state, revision),
    nodeIds: context.state.nodeIds,
    quorate: isQuorate(context.state),
    ...(stopsEndQuorum(context.state.status, currentMembershipConfig(context.state), hasWitnessFailed) && {
      losesQuorum: true,
    }),
    ...leaseInput(
      context.state.status,
      context.state.membershipConfig,
      newestRevision(context.state).previousMembership ?? revision.previousMembership,
    ),
    dc: context.self,
    ...(isAvailabilityMode(revision.configuration, context.state.membershipConfig) && { awaitsAddressProbes: true }),
    ...(providerAddresses(configuration).length > 0 && { awaitsProviderReports: true }),
    now: context.now.wall,
  };
}

/**
 * Returns whether a cleanup may have erased a deleted resource that other stops must wait for. Its node announces a new
 * probe before it acknowledges the cleanup.
 */
export function mayMissDeletedResource({ dc }: StepContext): boolean {
  return Object.values(dc.replication.pendingBroadcasts).some(
    ({ then }) => then.kind === "reply" && then.mayClearDeleted,
  );
}

/**
 * Returns whether quorum was forced without the members. They must then start and fence nothing, whatever their policy
 * says.
 */
function yieldsToSurvivors({ state, dc }: StepContext): boolean {
  const confirmedOff = confirmedOffNodes(state.membershipConfig);
  return isOverruled(state) || memberNames(dc.view).every((node) => confirmedOff.includes(node));
}

const withStopPolicy = memoize((configuration: Configuration): Configuration => {
  const properties = configuration.properties.map((set) => ({
    ...set,
    values: { ...set.values, "no-quorum-policy": "stop" },
  }));
  return { ...configuration, properties };
});

/**
 * Returns the status with these nodes in standby, so that the scheduler probes them but places nothing there:
 * - A node whose membership is not committed. One that already runs resources is exempt: a DC that knew its
 *   membership to be committed placed them there.
 * - A member that the survivors of forced quorum may still count as off.
 * - A node that was removed.
 */
function withImpliedStandby(context: StepContext): ClusterStatus {
  const { status } = context.state;
  const { previousMembership, membership } = context.dc.replication.revision;
  const committed = previousMembership ?? membership ?? context.state.membershipConfig;
  const isViewExcluded = isOverruled(context.state) || isRemoved(context.state);
  const countedAsOff = isViewExcluded ? memberNames(context.dc.view) : confirmedOffNodes(committed);
  const standby = [...findUncommittedMembers(context), ...countedAsOff].flatMap((node) => {
    const nodeStatus = status.nodes[node];
    if (nodeStatus?.state !== "member" || !(countedAsOff.includes(node) || runsNothing(nodeStatus))) return [];
    return [[node, { ...nodeStatus, attributes: { ...nodeStatus.attributes, standby: "on" } }] as const];
  });
  if (standby.length === 0) return status;
  return { ...status, nodes: { ...status.nodes, ...Object.fromEntries(standby) } };
}

/** Returns true if the node's only records are probes that found nothing. */
function runsNothing({ operations }: NodeStatus): boolean {
  return Object.values(operations).every((record) => isProbe(record) && INACTIVE_CODES.includes(record.rc));
}
