/** Chooses the length of this node's claim to leased addresses (lease/lease.ts), and tracks the state of the gate. */

import type { OperationRecord } from "../../cib/status.js";
import { EXTENDED_LEASE_MS, leaseMs, lifetimeClaimMs } from "../../lease/lease.js";
import type { FaultReport } from "../../membership/faults.js";
import { memberNames } from "../../membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { cause, traceCause } from "../../model/trace.js";
import { GATE_MARGIN_MS } from "../../protocol/host-io.js";
import type { NodeState } from "../context/state.js";
import type { StepContext } from "../context/step-context.js";
import { recordLocalEvent } from "../journal/replication.js";
import type { LeaseState } from "./state.js";
import { setExecutorState } from "./writer.js";

/** The text travels in every heartbeat. */
const MAX_PROBLEM_LENGTH = 200;

export function setLeaseState(context: StepContext, changes: Partial<LeaseState>): void {
  setExecutorState(context, { leases: { ...context.state.executor.leases, ...changes } });
}

export function isGateConfirmed({ executor: { leases } }: NodeState): boolean {
  return leases.gate !== undefined && leases.gate.problem === undefined;
}

/** Sets up or removes the gate, and updates the claim. Called after every step. */
export function updateClaim(context: StepContext): void {
  const { leased, gate, claims, mayHaveInherited } = context.state.executor.leases;
  const enabled = leased.length > 0;
  if (enabled !== (gate !== undefined)) {
    setLeaseState(context, { gate: enabled ? { problem: "" } : undefined });
    context.emit({ kind: "use-lease-gate", enabled });
  }
  if (mayHaveInherited && !leased.some((resource) => mayBeInherited(context, resource)))
    setLeaseState(context, { mayHaveInherited: false });
  const lengthMs = enabled ? chooseClaimMs(context.state) : 0;
  if (lengthMs === (claims.at(-1)?.lengthMs ?? 0)) return;
  const since = context.now.mono;
  const oldestNeeded = Math.max(
    0,
    claims.findLastIndex((claim) => claim.since < since - EXTENDED_LEASE_MS),
  );
  setLeaseState(context, { claims: [...claims.slice(oldestNeeded), { since, lengthMs }] });
}

/** All members extend their leases before a restart, because the others may be without quorum until it is over. */
function chooseClaimMs(state: NodeState): Millis {
  const { status, stopping, timing } = state;
  const isRestartAnnounced =
    !stopping &&
    Object.values(status.nodes).some((node) => node.state === "member" && node.restartTimeoutMs !== undefined);
  if (isRestartAnnounced) return lifetimeClaimMs(Math.max(EXTENDED_LEASE_MS, leaseMs(timing.tokenMs)));
  return isGateConfirmed(state) ? timing.tokenMs + GATE_MARGIN_MS : lifetimeClaimMs(leaseMs(timing.tokenMs));
}

/** An address keeps the lease that the previous daemon gave it, until this one renews it or finds it inactive. */
function mayBeInherited({ state, self, now }: StepContext, resource: ResourceId): boolean {
  if (now.mono > state.startedAt + EXTENDED_LEASE_MS || state.executor.leases.held[resource]) return false;
  if (state.executor.execution.active[resource]) return true;
  const records = Object.values(state.status.nodes[self]?.operations ?? {});
  return !records.some((record) => record.resource === resource && provesInactive(record));
}

export function provesInactive({ outcome, operation, rc }: OperationRecord): boolean {
  return outcome === "complete" && rc === (operation === "stop" ? OcfRc.ok : OcfRc.notRunning);
}

/** Handles the host's report on the gate. Without it, the addresses answer until their lifetimes end. */
export function handleGateReport(context: StepContext, report: string | undefined): void {
  const problem = report?.slice(0, MAX_PROBLEM_LENGTH);
  const { gate, held, silentAt } = context.state.executor.leases;
  if (!gate || gate.problem === problem) return;
  if (problem === undefined) {
    setLeaseState(context, { gate: {} });
    if (gate.problem) context.trace("info", "operation.lease-gate-restored", {}, "the lease gate works again");
    return;
  }
  const lifetimeEnds = Object.values(held).map(({ lifetimeEndsAt = silentAt }) => lifetimeClaimMs(lifetimeEndsAt));
  setLeaseState(context, { gate: { problem }, silentAt: Math.max(silentAt, ...lifetimeEnds) });
  const message = traceCause(context, cause("lease-gate", [context.self], describeGateProblem(context.self, problem)));
  context.trace("warn", "operation.lease-gate-failed", { error: problem }, message);
  if (!gate.problem) recordLocalEvent(context, { kind: "fault", peer: context.self, message });
}

/** The members whose gate does not work, for the status. */
export function gateFaultReports({
  settings,
  membership,
  executor: { leases },
  peers: { peerInfo },
}: NodeState): readonly FaultReport[] {
  return memberNames(membership.view).flatMap((node) => {
    const problem = node === settings.self ? leases.gate?.problem : peerInfo[node]?.gateProblem;
    return problem ? { node, message: describeGateProblem(node, problem) } : [];
  });
}

function describeGateProblem(node: NodeName, problem: string): string {
  return `the lease gate on ${node} does not work, so its addresses fail over at least a second later: ${problem}`;
}
