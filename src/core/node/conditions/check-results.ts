/** The DC's side of health checks: stores a member's results, together with the node attributes that follow from them. */

import type { Values } from "../../cib/configuration.js";
import { type CheckResult, type CheckResults, checkAttributes } from "../../cib/health/check-results.js";
import { listChecks } from "../../cib/health/checks.js";
import { LISTENER_RECORDS_LEVEL } from "../../cib/revisions/feature-level.js";
import type { NodeStatus } from "../../cib/status.js";
import { conditionsChange } from "../../cib/status-changes.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName } from "../../model/names.js";
import { getOwn, mapValues, memoize, memoizeRecent, pick } from "../../model/records.js";
import { cause } from "../../model/trace.js";
import { newestRevision } from "../context/queries.js";
import { cancelDampening, dampenChange } from "../controller/attribute-dampening.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { journalCheckResults } from "../journal/dc-events.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";

/** Returns whether the node's status has these results and their attributes. */
export function showsCheckResults(status: NodeStatus | undefined, checks: CheckResults): boolean {
  return matchesStatus({ checks, stored: status?.conditions?.checks, attributes: status?.attributes });
}

/** Returns the results without the fields that an older DC would drop, because the node would report those for ever. */
export function storableResults({ peers }: StepContext["state"], dc: NodeName, checks: CheckResults): CheckResults {
  const level = peers.peerInfo[dc]?.featureLevel ?? LISTENER_RECORDS_LEVEL;
  return level < LISTENER_RECORDS_LEVEL ? withoutListeners(checks) : checks;
}

const withoutListeners = memoize((checks: CheckResults) =>
  mapValues(checks, ({ listener: _listener, hasStranger: _hasStranger, ...result }) => result),
);

interface Comparison {
  readonly checks: CheckResults;
  readonly stored: CheckResults | undefined;
  readonly attributes: Values | undefined;
}

/** Returns whether the status shows the check results. Cached, because few steps change the answer. */
const matchesStatus = memoizeRecent(
  ({ checks, stored, attributes }: Comparison) => [checks, stored, attributes],
  ({ checks, stored = {}, attributes }) =>
    deepEqual(stored, checks) &&
    Object.entries(checkAttributes(checks)).every(([name, value]) => getOwn(attributes, name) === value),
);

export function storeCheckResults(context: StepContext, node: NodeName, checks: CheckResults): void {
  const status = context.state.status.nodes[node];
  if (!status) return;
  const stored = status.conditions?.checks ?? {};
  const { set, remove } = dampenAttributes(context, node, status, checks);
  const hasNewAttributes = Object.keys(set).length + remove.length > 0;
  if (!hasNewAttributes && deepEqual(stored, checks)) return;
  const attributes = hasNewAttributes ? [{ kind: "attributes" as const, node, set, remove }] : [];
  changeStatus(context, [conditionsChange(context.state.status, node, { checks }), ...attributes], { kind: "nothing" });
  journalCheckResults(context, node, stored, checks, context.state.peers.peerInfo[node]?.skew?.aheadMs ?? 0);
  const changed = Object.keys({ ...stored, ...checks }).filter((id) =>
    affectsPlacement(getOwn(stored, id), getOwn(checks, id)),
  );
  if (context.dc.phase !== "ready" || (changed.length === 0 && !hasNewAttributes)) return;
  const names = (changed.length > 0 ? changed : Object.keys(set)).join(", ");
  requestRevalidation(context, cause("check", [node], `the result of ${names} on ${node} changed`));
}

function affectsPlacement(before: CheckResult | undefined, after: CheckResult | undefined): boolean {
  if (before?.state !== after?.state || before?.hasStranger !== after?.hasStranger) return true;
  if (!after?.evidence) return before?.evidence !== undefined;
  return after.evidence.after.some((series) => !before?.evidence?.after.includes(series));
}

/** Passes the changes of a ping's attribute to dampening, except its first value. Returns the changes to apply now. */
function dampenAttributes(context: StepContext, node: NodeName, status: NodeStatus, checks: CheckResults) {
  const wanted = checkAttributes(checks);
  const before = checkAttributes(status.conditions?.checks ?? {});
  const remove = Object.keys(before).filter((name) => !Object.hasOwn(wanted, name));
  cancelDampening(context, { node, set: {}, remove });
  const dampened = listChecks(newestRevision(context.state).configuration).filter(({ dampenMs }) => dampenMs > 0);
  const immediate = Object.entries(wanted).flatMap(([name, value]) => {
    const current = getOwn(status.attributes, name);
    const delayMs = dampened.find(({ attribute }) => attribute === name)?.dampenMs ?? 0;
    if (delayMs === 0 || current === undefined) return current === value ? [] : name;
    dampenChange(context, { node, set: { [name]: value }, remove: [] }, delayMs);
    return [];
  });
  return { set: pick(wanted, ...immediate), remove };
}
