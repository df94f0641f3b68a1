/** The witness's line in the cluster summary, and the output of corosync-qdevice-tool(8). */

import { nodesById, type TieBreaker } from "../../core/cib/membership/membership-config.js";
import { memberNames } from "../../core/cluster/membership/view.js";
import type { ClusterState, WitnessStatus } from "../../core/protocol/client-api.js";
import { witnessAddress, witnessWarning } from "../cluster/membership.js";
import type { StatusModel } from "../model.js";
import { item, type Line, styled, underlined } from "./lines.js";

/** Shows the witness if it is unreachable, if the partition has no quorum, or if details are requested. */
export function witnessLines({ state }: StatusModel, detail: boolean): Line[] {
  const { witness } = state;
  if (!witness) return [];
  const warning = witnessWarning(state);
  if (warning !== undefined) return [item(1, "Witness: ", styled(warning, "warning"))];
  return detail || !state.quorate
    ? [item(1, `Witness: ${witnessAddress(witness)} (${witness.algorithm}) ${describeVotes(witness)}`)]
    : [];
}

function describeVotes({ grantedVotes, maxVotes, reason, leaseLeftMs, contact }: WitnessStatus): string {
  const votes = `grants ${grantedVotes} of ${maxVotes} votes`;
  const lease = leaseLeftMs > 0 ? `, lease expires in ${(leaseLeftMs / 1000).toFixed(1)} s` : "";
  const suffix = grantedVotes === 0 && contact === "answers" && reason !== "" ? `: ${reason}` : "";
  return `${votes}${lease}${suffix}`;
}

/** Renders the output of `corosync-qdevice-tool -sv`. */
export function qdeviceLines(state: ClusterState): string[] {
  const { witness, membership, cluster, self } = state;
  if (!witness || !membership.quorum.witness) return ["no witness is configured (quorum.witness)"];
  const formatNodeId = (node: string) => String(membership.nodes[node]?.id ?? "?");
  return [
    ...underlined("Qdevice information"),
    fieldLine("Model", "Net"),
    fieldLine("Node ID", formatNodeId(self)),
    "Configured node list:",
    ...nodesById(membership).map((node, index) => `    ${index}   Node ID = ${formatNodeId(node)}`),
    fieldLine("Membership node list", memberNames(state.view).map(formatNodeId).join(", ")),
    "",
    ...underlined("Qdevice-net information"),
    fieldLine("Cluster name", cluster),
    fieldLine("QNetd host", witnessAddress(witness)),
    fieldLine("Algorithm", witness.algorithm === "ffsplit" ? "Fifty-Fifty split" : "Last man standing"),
    fieldLine("Tie-breaker", describeTieBreaker(membership.quorum.witness.tieBreaker)),
    fieldLine("State", CONNECTION_STATES[witness.contact]),
    fieldLine("Votes", `${witness.grantedVotes} of ${witness.maxVotes}`),
    ...(witness.leaseLeftMs > 0 ? [fieldLine("Lease", `${(witness.leaseLeftMs / 1000).toFixed(1)} s left`)] : []),
    ...(witness.reason === "" ? [] : [fieldLine("Reason", witness.reason)]),
  ];
}

const CONNECTION_STATES = { none: "Not connected yet", answers: "Connected", silent: "Connect failed" };

function describeTieBreaker(tieBreaker: TieBreaker): string {
  if (tieBreaker.kind === "nodes") return `Node ${tieBreaker.nodes.join(" ")}`;
  return `Node with ${tieBreaker.kind} node ID`;
}

function fieldLine(name: string, value: string): string {
  return `${`${name}:`.padEnd(24)}${value}`.trimEnd();
}
