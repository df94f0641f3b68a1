/** The cluster state that this node shows to its clients. */

import { withoutCredentials } from "../cib/revisions/revision.js";
import { packetLossReport, withoutExpiredLeases } from "../cluster/membership/faults.js";
import { actingView } from "../cluster/membership/membership.js";
import { publicText } from "../model/public-text.js";
import type { ClusterState } from "../protocol/client-api.js";
import { describeTransition } from "../resources/transition/transition.js";
import { rotationStatus } from "./config/key-rotation.js";
import { currentQuorum, newestRevision } from "./context/queries.js";
import { etcdStatus } from "./etcd/status.js";
import { currentDeletions } from "./executor/deleted-definitions.js";
import { gateFaultReports } from "./leases/addresses.js";
import { faultReports } from "./peers/fault-reports.js";
import { mismatchReports } from "./peers/mismatches.js";
import { stallReports } from "./peers/pause-detection.js";
import { peerReports } from "./peers/peer-info.js";
import { witnessStatus } from "./quorum/witness-client.js";
import type { NodeState } from "./subsystems.js";

/** Returns the reply to `get-state`, which is also sent to clients that watch the cluster. */
export function clusterState(state: NodeState): ClusterState {
  const { settings, membership, membershipConfig, dc } = state;
  const view = actingView(membership);
  const quorum = currentQuorum(state);
  const witness = witnessStatus(state);
  const etcd = etcdStatus(state);
  const faults = [...membership.packetLoss.map(packetLossReport), ...faultReports(state), ...gateFaultReports(state)];
  const mismatches = mismatchReports(state);
  const isJoining = newestRevision(state).credentials?.admissions?.some(({ node }) => node === settings.self);
  return {
    cluster: settings.cluster,
    self: settings.self,
    version: settings.version,
    membership: membershipConfig,
    fileTokenMs: state.fileTokenMs,
    ...(view ? { view, dc: view.id.node } : {}),
    quorate: quorum?.quorate ?? false,
    quorumNote: quorum?.note ?? publicText`not evaluated yet`,
    revision: withoutCredentials(newestRevision(state)),
    ...currentDeletions(state, newestRevision(state)),
    ...rotationStatus(state),
    status: withoutExpiredLeases(state.status, state.peers.progress.faults),
    activity: dc ? describeActivity(state) : "",
    links: state.peers.links.statuses,
    stalls: stallReports(state),
    ...(faults.length > 0 ? { faults } : {}),
    ...(mismatches.length > 0 ? { mismatches } : {}),
    ...(isJoining && { isJoining }),
    peers: peerReports(state),
    ...(witness ? { witness } : {}),
    ...(etcd ? { etcd } : {}),
  };
}

function describeActivity({ dc }: NodeState): string {
  if (!dc) return "";
  if (dc.phase !== "ready") return "synchronising members";
  if (dc.controller.transition) return describeTransition(dc.controller.transition);
  return dc.controller.rescheduleReason ?? dc.controller.schedulerRun?.reason ?? "";
}
