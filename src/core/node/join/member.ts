/** A member's side of the join: reports this node's revisions, status and observations to the DC of a new view. */

import { incomingMigrations } from "../../cib/migrations.js";
import { NEW_NODE_STATUS, type NodeStatus } from "../../cib/status.js";
import type { View } from "../../membership/view.js";
import type { MemberReport } from "../../protocol/peer-messages.js";
import { newestRevision } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { withoutRunOut } from "../executor/address-leases.js";
import { highestCallId, ownOperations } from "../executor/operations.js";
import { lastHeard } from "../fencer/lease-expiry.js";
import { endingReports } from "../fencer/restart-grace.js";
import { ownWatchdog } from "../fencer/watchdog.js";
import { versionsOnDisk } from "../replication/revision-store.js";
import { setOwnStatus } from "../replication/status-replica.js";

export function reportToDc(turn: StepContext, view: View): void {
  const own = ownStatus(turn, view);
  setOwnStatus(turn, own);
  const report: MemberReport = {
    revision: newestRevision(turn.state).version,
    versions: versionsOnDisk(turn.state),
    memory: turn.state.memory,
    damage: turn.state.damage,
    own,
    highestCallId: highestCallId(turn.state.execution),
    endings: endingReports(turn.state, turn.now.mono),
    lastHeard: lastHeard(turn),
    sentHere: incomingMigrations(turn.self, turn.state.table.nodes),
    ...(turn.state.tableView ? { tableView: turn.state.tableView } : {}),
    tableNumber: turn.state.tableNumber,
  };
  turn.send([view.id.node], { kind: "report", view: view.id, report });
}

function ownStatus(turn: StepContext, view: View): NodeStatus {
  const known = turn.state.table.nodes[turn.self] ?? NEW_NODE_STATUS;
  return {
    state: "member",
    incarnation: turn.state.settings.incarnation,
    epoch: view.id.epoch,
    wasQuorate: turn.state.tableView !== undefined,
    ...ownWatchdog(turn.state),
    attributes: known.attributes,
    ...(known.requestIds && { requestIds: known.requestIds }),
    operations: withoutRunOut(turn, ownOperations(turn)),
  };
}
