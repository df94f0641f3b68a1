/** A member's side of the join: reports this node's revisions, status and observations to the DC of a new view. */

import { incomingMigrations } from "../../cib/operations/migrations.js";
import { ancestryOf } from "../../cib/revisions/history.js";
import { originOf } from "../../cib/revisions/revision.js";
import { NEW_NODE_STATUS, type NodeStatus } from "../../cib/status.js";
import { revokedGrants } from "../../cib/tickets.js";
import type { View } from "../../cluster/membership/view.js";
import type { MemberReport } from "../../protocol/peer-messages.js";
import { dropEndedLifetimes } from "../availability/lifetimes.js";
import { newestRevision } from "../context/queries.js";
import { ownAddressHolders } from "../executor/lost-addresses.js";
import { highestCallId, ownOperations } from "../executor/operations.js";
import { confirmedFencings } from "../fencer/agent-runs.js";
import { peerExitReports } from "../fencer/restart-grace.js";
import { watchdogReport } from "../fencer/watchdog.js";
import { dropExpiredAddresses } from "../leases/addresses.js";
import { lastSeenReports } from "../leases/takeover.js";
import { versionsOnDisk } from "../replication/revision-store.js";
import { setOwnStatus } from "../replication/status-replica.js";
import { remainingTicketLeases } from "../tickets/leases.js";
import type { StepContext } from "./state.js";

export function reportToDc(context: StepContext, view: View): void {
  const nodeStatus = ownStatus(context, view);
  setOwnStatus(context, nodeStatus);
  const revision = newestRevision(context.state);
  const report: MemberReport = {
    revision: revision.version,
    origin: originOf(revision),
    ancestry: ancestryOf(context.state.revisions, revision),
    versions: versionsOnDisk(context.state),
    storageHealth: context.state.replication.storageHealth,
    damage: context.state.replication.storageDamage,
    nodeStatus,
    highestCallId: highestCallId(context.state.executor.execution),
    addressHolders: ownAddressHolders(context),
    peerExits: peerExitReports(context.state, context.now.mono),
    confirmedFencings: confirmedFencings(context),
    lastSeen: lastSeenReports(context),
    incomingMigrations: incomingMigrations(context.self, context.state.status.nodes),
    ...(context.state.replication.statusView ? { statusView: context.state.replication.statusView } : {}),
    ...(context.state.status.tickets && { revokedGrants: revokedGrants(context.state.status.tickets) }),
    ...(context.state.membershipConfig.tickets && { ticketLeases: remainingTicketLeases(context) }),
    statusNumber: context.state.replication.statusSequence,
  };
  context.send([view.id.node], { kind: "report", view: view.id, report });
}

function ownStatus(context: StepContext, view: View): NodeStatus {
  const previousStatus = context.state.status.nodes[context.self] ?? NEW_NODE_STATUS;
  // A reading between two views has reached no DC, and may decide which of two holders stays.
  const providers = previousStatus.conditions?.providers && context.state.providers.reports;
  const conditions = previousStatus.conditions && { ...previousStatus.conditions, ...(providers && { providers }) };
  return {
    state: "member",
    incarnation: context.state.settings.incarnation,
    epoch: view.id.epoch,
    wasQuorate: context.state.replication.statusView !== undefined,
    ...watchdogReport(context.state),
    attributes: previousStatus.attributes,
    ...(conditions && { conditions }),
    ...(previousStatus.requestIds && { requestIds: previousStatus.requestIds }),
    operations: dropEndedLifetimes(context, dropExpiredAddresses(context, ownOperations(context))),
  };
}
