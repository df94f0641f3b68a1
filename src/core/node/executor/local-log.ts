/** Logs what happens to this node's checks, resources and addresses, with or without a DC. Failures are warnings. */

import { addsAddress } from "../../cib/addresses/address-operations.js";
import { isAddressAgent } from "../../cib/agent-traits.js";
import type { CheckResult } from "../../cib/health/check-results.js";
import { checksAffecting, findCheck, isNeededBy } from "../../cib/health/checks.js";
import { isDegraded, isFailedOperation } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import type { OperationRecord } from "../../cib/status.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { describeExitCode } from "../../model/ocf.js";
import { getOwn } from "../../model/records.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import type { NodeState, StepContext } from "./state.js";

const CHANGES: Readonly<Record<string, string>> = {
  start: "started",
  stop: "stopped",
  promote: "was promoted",
  demote: "was demoted",
  migrate_from: "arrived",
};

/** Logs a check's first result, and each change of its state. Call it before the result is stored. */
export function logCheckResult(context: StepContext, id: ResourceId, result: CheckResult): void {
  const previous = getOwn(context.state.executor.checks.results, id);
  const check = findCheck(newestRevision(context.state).configuration, id);
  if (!check || check.isTimer || previous?.state === result.state) return;
  if (result.state === "passing") {
    context.trace("info", "local.check-passed", { check: id }, `check ${id} passes on this node`);
    return;
  }
  const isExpected = check.isReversed || (check.passesOn === "one" && !previous);
  const text = [`check ${id} fails on this node`, result.reason, result.output].filter(Boolean).join(": ");
  context.trace(isExpected ? "info" : "warn", "local.check-failed", { check: id }, text);
}

/**
 * Logs the failure, recovery or change of state that a local result shows. `previous` is the last result of the same
 * recurring operation, if `record` is that of a repetition.
 */
export function logOperationResult(
  context: StepContext,
  spec: OperationSpec,
  record: OperationRecord,
  previous?: OperationRecord,
): void {
  if (previous?.outcome === record.outcome && previous.rc === record.rc) return;
  const { resource, operation } = record;
  const fields = { resource, operation };
  const reason = record.exitReason || (record.outcome === "timed-out" ? "timed out" : describeExitCode(record.rc));
  const change = getOwn(CHANGES, operation);
  if (isFailedOperation(record))
    context.trace(
      "warn",
      "local.resource-failed",
      fields,
      `${operation} of ${resource} failed on this node: ${reason}`,
    );
  else if (isDegraded(record))
    context.trace("warn", "local.resource-degraded", fields, `${resource} is degraded on this node: ${reason}`);
  else if (previous && (isFailedOperation(previous) || isDegraded(previous)))
    context.trace("info", "local.resource-recovered", fields, `${resource} works again on this node`);
  else if (isAddressAgent(spec.agent)) logAddressChange(context, spec);
  else if (change) context.trace("info", "local.resource-changed", fields, `${resource} ${change} on this node`);
}

function logAddressChange(context: StepContext, spec: OperationSpec): void {
  const { resource, operation, params } = spec;
  const address = params.ip ? `address ${params.ip} (${resource})` : `address ${resource}`;
  if (addsAddress(spec)) context.trace("info", "local.address-added", { resource }, `${address} is now on this node`);
  if (operation !== "stop") return;
  const fault = describeLocalFault(context.state, primitiveId(resource));
  const text = `${address} was removed from this node${fault ? `: ${fault}` : ""}`;
  context.trace(fault ? "warn" : "info", "local.address-removed", { resource }, text);
}

/** Returns the reason why the address is not here, as far as the node can tell without the scheduler. */
function describeLocalFault(state: NodeState, address: ResourceId): string | undefined {
  if (state.fenced) return "the node was fenced";
  if (state.stopping) return undefined;
  if (currentQuorum(state)?.quorate === false) return "the node has no quorum";
  const failing = checksAffecting(newestRevision(state).configuration, address).find(
    (check) =>
      getOwn(state.executor.checks.results, check.id)?.state === "failing" && isNeededBy(check, address, false),
  );
  return failing && `check ${failing.id} fails`;
}
