/**
 * Stores the results of the comparison. The status has the comparisons, and ends with its node. The journal has the
 * records of the holders, because a node that was rebooted is no better for it.
 */

import { allResources } from "../../cib/configuration.js";
import type { Comparison, Comparisons, Difference, HolderRecord } from "../../cib/health/comparisons.js";
import { memberNames } from "../../cluster/membership/view.js";
import { describeDifference } from "../../health/forecast/fault-texts.js";
import { afterCleanup, newRecord } from "../../health/standbys/holder-records.js";
import { recalledComparison } from "../../health/standbys/judge.js";
import { KEPT_ENTRIES } from "../../journal/entries.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn, mapValues } from "../../model/records.js";
import { cause } from "../../model/trace.js";
import type { OneShotMove } from "../../resources/scheduler/move-request.js";
import { newestRevision } from "../context/queries.js";
import { requestRevalidation } from "../controller/revalidation.js";
import { recordLocalEvent } from "../journal/replication.js";
import { setCondition } from "../replication/broadcast.js";
import { currentPlan } from "./plan.js";
import type { StepContext } from "./state.js";
import { setStandbysState } from "./writer.js";

/** Bounds the size of the entry. */
const MAX_RECORDS = 500;

/** Returns the newest records, which may still be on their way into the journal. */
export function holderRecords({ state, entries: unsent }: StepContext, maxAge = KEPT_ENTRIES): readonly HolderRecord[] {
  const { entries, notes } = state.journal;
  const last = [...entries.slice(-maxAge), ...unsent, ...notes].findLast(
    ({ event }) => event.kind === "holders",
  )?.event;
  return last?.kind === "holders" ? last.records : [];
}

/** Journals the records of the services and nodes that still exist, if they have changed or are about to be dropped. */
export function saveRecords(context: StepContext, all: readonly HolderRecord[]): void {
  const { configuration } = newestRevision(context.state);
  const ids = new Set(allResources(configuration).map(({ id }) => id));
  const keyOf = ({ service, node }: HolderRecord) => `${service} ${node}`;
  const records = all
    .filter(({ service, node }) => ids.has(service) && Object.hasOwn(context.state.nodeIds, node))
    .sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
    .slice(0, MAX_RECORDS);
  const isSaved = [KEPT_ENTRIES, KEPT_ENTRIES / 2].every((age) => deepEqual(records, holderRecords(context, age)));
  if (!isSaved) recordLocalEvent(context, { kind: "holders", records });
}

/** Replaces the comparisons of a member, and runs the scheduler if they steer an address differently. */
export function storeComparisons(context: StepContext, node: NodeName, comparisons: Comparisons): void {
  const stored = context.state.status.nodes[node]?.conditions?.comparisons ?? {};
  if (!setCondition(context, node, "comparisons", comparisons)) return;
  const changed: ResourceId[] = [];
  for (const service of Object.keys({ ...stored, ...comparisons })) {
    const before = getOwn(stored, service);
    const after = getOwn(comparisons, service);
    logChange(context, node, service, before, after);
    if (!deepEqual(steeringOf(before), steeringOf(after))) changed.push(service);
  }
  if (changed.length === 0) return;
  const text = `the comparison of ${node} for ${changed.join(", ")} changed`;
  requestRevalidation(context, cause("comparison", [node], text));
}

function steeringOf(comparison: Comparison | undefined) {
  const { differences = [], servesNobody = false, leavesFor = [] } = comparison ?? {};
  return [differences.length > 0, servesNobody, leavesFor];
}

function logChange(
  context: StepContext,
  node: NodeName,
  service: ResourceId,
  before: Comparison | undefined,
  after: Comparison | undefined,
): void {
  const confirmed = (each: Comparison | undefined) => each?.differences.filter(({ isConfirmed }) => isConfirmed) ?? [];
  const differences = confirmed(after);
  if (!after || deepEqual(confirmed(before), differences)) return;
  const fields = { service, node, differences: differences.map(({ kind }) => kind) };
  const text = differences[0]
    ? `${node} cannot serve all of ${service}: ${differences.map(describeDifference).join("; ")}`
    : `${node} no longer lacks anything for ${service}`;
  context.trace(differences[0] ? "warn" : "info", "dc.standby-compared", fields, text);
}

/** Puts the recorded outages of the members that have just joined into the status, before the scheduler prefers one. */
export function recallOutages(context: StepContext): void {
  const blamed = holderRecords(context).filter(({ outage }) => outage?.isBlamed);
  if (blamed.length === 0) return;
  const { services } = currentPlan(context);
  for (const node of memberNames(context.dc.view)) {
    const { comparisons = {}, probes = {} } = context.state.status.nodes[node]?.conditions ?? {};
    const recalled = blamed.flatMap((record) => {
      const plan = services.find(({ service }) => service === record.service);
      const isStandby = record.node === node && plan?.nodes.includes(node) && !getOwn(probes, record.service);
      return plan && isStandby ? [[record.service, recalledComparison(plan, record)]] : [];
    });
    storeComparisons(context, node, { ...Object.fromEntries(recalled), ...comparisons });
  }
}

/**
 * Forgets the outages and inherited differences of the services that need one of `ids`, on these nodes. Without `ids`,
 * forgets those of all services.
 */
export function forgetOutages(
  context: StepContext,
  ids: readonly ResourceId[] | undefined,
  nodes: readonly NodeName[],
): void {
  const records = holderRecords(context);
  const comparisonsOn = (node: NodeName) => context.state.status.nodes[node]?.conditions?.comparisons ?? {};
  const hasInherited = nodes
    .flatMap((node) => Object.values(comparisonsOn(node)))
    .some(({ isInherited }) => isInherited);
  if (!hasInherited && !records.some(({ outage }) => outage)) return;
  const needing = currentPlan(context).services.filter(({ parts }) => parts.some(({ id }) => ids?.includes(id)));
  const isNamed = (id: ResourceId) => !ids || ids.includes(id) || needing.some(({ service }) => service === id);
  saveRecords(
    context,
    records.map((each) => (isNamed(each.service) && nodes.includes(each.node) ? afterCleanup(each) : each)),
  );
  for (const node of memberNames(context.dc.view).filter((each) => nodes.includes(each))) {
    const comparisons = mapValues(comparisonsOn(node), (comparison, service) => {
      const isForgotten = ({ kind }: Difference) =>
        isNamed(service) && (kind === "experience" || comparison.isInherited);
      const differences = comparison.differences.filter((each) => !isForgotten(each));
      return { ...comparison, differences, servesNobody: comparison.servesNobody && differences.length > 0 };
    });
    storeComparisons(context, node, comparisons);
  }
  setStandbysState(context, { due: context.now.mono });
}

/** Notes where an administrator has sent a service. A move leaves no constraint, but the DC must not undo it. */
export function noteRequestedMove(context: StepContext, { resource, to, from }: OneShotMove): void {
  const records = holderRecords(context);
  const requested = currentPlan(context)
    .services.filter(({ service, parts }) => service === resource || parts.some(({ id }) => id === resource))
    .flatMap((plan) =>
      plan.nodes.flatMap((node) => (node === (to ?? node) && node !== from ? newRecord(plan, node) : [])),
    );
  if (requested.length === 0) return;
  const isSame = (a: HolderRecord, b: HolderRecord) => a.service === b.service && a.node === b.node;
  saveRecords(context, [
    ...records.filter((each) => !requested.some((other) => isSame(each, other))),
    ...requested.map((each) => ({ ...each, ...records.find((other) => isSame(each, other)), isRequested: true })),
  ]);
}
