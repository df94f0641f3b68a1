/** The resource table of the overview. */

import { traitsOf } from "../../core/cib/agent-traits.js";
import { formatAgent } from "../../core/cib/configuration.js";
import { namesNode, newestSighting, providerReport } from "../../core/cib/health/provider-reports.js";
import { isFailedOperation } from "../../core/cib/operations/operation-result.js";
import { expandResourceName, setupNamed } from "../../core/cib/setups/resource-names.js";
import { lastFailureKey, operationKey } from "../../core/cib/status.js";
import { describeRisk } from "../../core/health/forecast/node-loss.js";
import { passiveResources } from "../../core/health/forecast/passive-resources.js";
import { sum } from "../../core/model/collections.js";
import { primitiveId, sortedNames } from "../../core/model/names.js";
import { describeExitCode } from "../../core/model/ocf.js";
import { INFINITY } from "../../core/model/score.js";
import {
  type ActiveView,
  type InstanceView,
  instanceFlags,
  instanceViews,
} from "../../core/resources/scheduler/current.js";
import type { PrimitiveSettings } from "../../core/resources/scheduler/resolve/settings.js";
import { mayRunElsewhere } from "../cluster/membership.js";
import type { Assessment } from "../health/assessment.js";
import { checkRows } from "../health/checks.js";
import type { StatusModel } from "../model.js";
import { OUTCOME_LABELS, operationName, retriedFailures } from "../resources/history.js";
import type { CheckRow, Label, ResourceRow, ServiceRow, Standby, Tone } from "./schema.js";

export function resourceRows(model: StatusModel, services: Assessment): ResourceRow[] {
  const checks = checkRows(model);
  return model.view.resources.flatMap((resource) => {
    const byPrimitive = Map.groupBy(instanceViews(resource), ({ historyId }) => primitiveId(historyId));
    const rows = [...byPrimitive].map(([id, instances]) =>
      withFailingCheck(primitiveRow(id, instances, model, services), checks),
    );
    const group = rows[0]?.group;
    return group === undefined ? rows : [groupRow(group, rows), ...rows];
  });
}

/**
 * Returns the rows with one more for each set-up, at the position of its first part. Its addresses, its server and its
 * checks follow it. The row replaces that of a group with the same name.
 */
export function groupByService(
  { view }: StatusModel,
  rows: readonly ResourceRow[],
  services: readonly ServiceRow[],
): ResourceRow[] {
  const { configuration } = view.input;
  const byOutermost = Map.groupBy(rows, ({ id, group, clone }) => clone ?? group ?? id);
  const blocks = new Map<ResourceRow, readonly ResourceRow[]>();
  for (const { name, state, nodes } of services.filter((each) => setupNamed(configuration, each.name))) {
    const own = expandResourceName(configuration, name, "outermost").flatMap((id) => byOutermost.get(id) ?? []);
    const parts = own.filter(({ id }) => id !== name);
    const [first] = parts;
    if (!first) continue;
    const { serving, servingOn, disabled, since } = first;
    const failures = sumFailures(parts.filter(({ kind }) => kind !== "group"));
    const head = { id: name, kind: "service", agent: "", nodes, promoted: [], state, failures } as const;
    const block = [
      { ...head, serving, servingOn, disabled, ...(since !== undefined && { since }) },
      ...parts.map((part) => ({ ...part, service: name })),
    ];
    for (const row of own) blocks.set(row, block);
  }
  return [...new Set(rows.flatMap((row) => blocks.get(row) ?? row))];
}

function sumFailures(rows: readonly ResourceRow[]): number {
  return Math.min(INFINITY, sum(rows.map(({ failures }) => failures)));
}

function primitiveRow(id: string, instances: InstanceView[], model: StatusModel, services: Assessment): ResourceRow {
  const found = model.view.settings.resourcesById.get(id);
  const settings = found?.kind === "primitive" ? found : undefined;
  const locations = instances.flatMap(({ on }) => on);
  const nodesOf = (list: readonly ActiveView[]) => sortedNames([...new Set(list.map(({ node }) => node))]);
  const serving = nodesOf(locations.filter(isServing));
  const address = settings && addressOf(settings, locations[0]?.node, model);
  const standby = standbyOf(id, serving, services);
  const failCounts = (model.view.observation.instancesOf.get(id) ?? []).flatMap((instance) => instance.failCounts);
  const agent = instances[0]?.agent;
  return {
    id,
    kind: agent?.class === "stonith" ? "fence-device" : "primitive",
    ...(settings?.group && { group: settings.group.id }),
    ...(settings?.clone && { clone: settings.clone.id }),
    agent: agent ? formatAgent(agent) : "",
    ...(address && { address }),
    nodes: nodesOf(locations),
    promoted: nodesOf(locations.filter(({ role }) => role === "Promoted")),
    state: stateOf(id, instances, settings, model),
    serving: serving.length > 0,
    servingOn: deliveredTo(id, model) ?? serving,
    disabled: instances.every(({ disabled, orphan }) => disabled || orphan),
    ...sinceOf(instances, model),
    failures: Math.min(INFINITY, sum(failCounts.map(({ count }) => count))),
    ...lastFailureOf(instances, model),
    ...(standby && { standby }),
  };
}

/** A check counts as started whatever its result, which would look healthy. */
function withFailingCheck(row: ResourceRow, checks: readonly CheckRow[]): ResourceRow {
  const nodes = checks.flatMap(({ id, status, node }) => (id === row.id && status.tone === "bad" ? node : []));
  if (nodes.length === 0 || row.state.tone === "bad") return row;
  return { ...row, state: { text: `${row.state.text}, failing on ${nodes.join(" ")}`, tone: "warning" } };
}

/** Returns the node that has a provider's address and gets its packets. In a planned move, that is first the source. */
function deliveredTo(id: string, { view }: StatusModel): string[] | undefined {
  const sighting = newestSighting(view.settings.nodes, id);
  const isOnline = (node: string) => view.nodes.some(({ name, online }) => name === node && online);
  const owner = view.settings.nodes.find(
    (node) => namesNode(sighting, node.name) && isOnline(node.name) && providerReport(node, id)?.delivery,
  );
  return owner && [owner.name];
}

function isServing({ failed, unclean, pending }: ActiveView): boolean {
  return !failed && !unclean && pending !== "Starting" && pending !== "Stopping";
}

function addressOf(primitive: PrimitiveSettings, node: string | undefined, { view }: StatusModel): string | undefined {
  const parameter = traitsOf(primitive.agent).addressParameter;
  const nodeSettings = view.settings.nodesByName.get(node ?? "") ?? view.settings.nodes[0];
  const values = nodeSettings && primitive.parametersOn(nodeSettings);
  // A link-local address is unique only together with its interface (RFC 4007, section 11).
  const withZone = (address: string) => (values?.nic ? `${address}%${values.nic}` : address);
  return parameter && values?.[parameter]?.replace(/[\s,]+/g, " ").replace(/\bfe80::[\da-f:]+/gi, withZone);
}

interface PlainState extends Label {
  /** Set if the resource is sound, and only lacks a start or, with all instances running, a promotion. */
  readonly lacks?: "start" | "promotion";
}

function stateOf(
  id: string,
  instances: readonly InstanceView[],
  settings: PrimitiveSettings | undefined,
  model: StatusModel,
): Label {
  const plain = plainState(instances, settings);
  const flags = new Set(
    instances.flatMap((instance) => [
      ...instanceFlags(instance, instance.on[0]),
      ...(instance.orphan ? ["orphaned"] : []),
    ]),
  );
  flags.delete("UNCLEAN");
  if (flags.size === 0) return passiveState(id, plain, model);
  const { text, tone } = plain;
  const flagTone = flags.has("blocked") ? "bad" : "warning";
  return { text: `${text} (${[...flags].join(", ")})`, tone: tone === "good" || flagTone === "bad" ? flagTone : tone };
}

/**
 * Returns the label of a resource's state, adjusted for tickets and quorum. A resource that only lacks a ticket is in
 * its intended state. Without quorum, it may run in another partition.
 */
function passiveState(id: string, { lacks, ...state }: PlainState, model: StatusModel): Label {
  const { stopped, unpromoted } = passiveResources(model.state, model.now);
  const isPassive = (lacks === "start" && stopped.has(id)) || (lacks === "promotion" && unpromoted.has(id));
  if (isPassive) return { text: `${state.text} (no ticket)`, tone: "quiet" };
  return lacks === "start" && mayRunElsewhere(model) ? { ...state, text: "Stopped here" } : state;
}

function plainState(instances: readonly InstanceView[], settings: PrimitiveSettings | undefined): PlainState {
  const locations = instances.flatMap(({ on }) => on);
  const serving = locations.filter(isServing).length;
  if (locations.some(({ failed }) => failed)) return { text: "FAILED", tone: "bad" };
  if (serving === 0 && locations.some(({ unclean }) => unclean)) return { text: "UNCLEAN", tone: "bad" };
  const task = locations.find(({ pending }) => pending !== undefined && pending !== "Monitoring")?.pending;
  if (task) return { text: task, tone: "warning" };
  if (!settings?.isFenceDevice && instances.some(({ on }) => on.length > 1)) return { text: "MULTIPLE", tone: "bad" };
  if (locations.length === 0) {
    if (instances.every(({ disabled }) => disabled)) return { text: "Stopped", tone: "quiet" };
    return { text: "Stopped", tone: settings?.isFenceDevice ? "warning" : "bad", lacks: "start" };
  }
  if (!settings?.clone) return { text: "Started", tone: "good" };
  const count = `${serving}/${instances.length}`;
  const tone = serving < instances.length ? "warning" : "good";
  if (!settings.clone.promotable) return { text: `Started ${count}`, tone };
  const isPromoted = locations.some((location) => location.role === "Promoted" && isServing(location));
  if (isPromoted) return { text: `Promoted ${count}`, tone };
  return { text: `Unpromoted ${count}`, tone: "warning", ...(serving === instances.length && { lacks: "promotion" }) };
}

const STATE_CHANGES = ["start", "stop", "promote", "demote", "migrate_from"];

/**
 * Returns the time of the latest state change on the active nodes or, for a stopped resource, on any node. Empty if
 * none is recorded.
 */
function sinceOf(instances: readonly InstanceView[], { state }: StatusModel): Pick<ResourceRow, "since"> {
  const isStopped = instances.every(({ on }) => on.length === 0);
  const times = instances.flatMap(({ historyId, on }) => {
    const nodes = isStopped
      ? Object.keys(state.status.nodes)
      : on.flatMap(({ node, unclean }) => (unclean ? [] : node));
    const keys = STATE_CHANGES.map((operation) => operationKey(historyId, operation, 0));
    if (on.some(({ failed }) => failed)) keys.push(lastFailureKey(historyId));
    return nodes.flatMap((node) =>
      keys.flatMap((key) => state.status.nodes[node]?.operations[key]?.lastRcChange || []),
    );
  });
  return times.length > 0 ? { since: Math.max(...times) } : {};
}

function lastFailureOf(instances: readonly InstanceView[], model: StatusModel): Pick<ResourceRow, "lastFailure"> {
  const ids = [...new Set(instances.map(({ historyId }) => historyId))];
  const failures = Object.entries(model.state.status.nodes).flatMap(([node, { operations }]) => {
    const current = ids.flatMap((id) => operations[lastFailureKey(id)] ?? []);
    const retried = retriedFailures(model, node).filter(({ resource }) => ids.includes(resource));
    return [...current, ...retried].map((record) => ({ node, record }));
  });
  const latest = failures
    .filter(({ record }) => isFailedOperation(record))
    .sort((a, b) => b.record.lastRcChange - a.record.lastRcChange)[0];
  if (!latest) return {};
  const { node, record } = latest;
  const result = record.outcome === "complete" ? describeExitCode(record.rc) : OUTCOME_LABELS[record.outcome];
  const text = `${operationName(record)} on ${node}: ${record.exitReason || result}`;
  return { lastFailure: { time: record.lastRcChange, node, text } };
}

/**
 * Returns whether a standby is ready for the services that need the primitive, as a label. Undefined if there is no
 * prediction for the loss of their nodes. A replica only needs another replica.
 */
function standbyOf(id: string, serving: readonly string[], services: Assessment): Standby | undefined {
  const own = services.filter(({ parts }) => parts.some((part) => part.id === id));
  const mustBePromoted = own.some(({ parts }) => parts.some((part) => part.id === id && part.mustBePromoted));
  if (own.length > 0 && serving.length > 1 && !mustBePromoted) return { ready: true, text: "running", tone: "good" };
  const losses = own.flatMap(({ nodes, losses }) => losses.filter(({ node }) => nodes.includes(node)));
  const loss = losses.find(({ outcome }) => outcome === "survives") ?? losses[0];
  if (!loss) return undefined;
  if (loss.outcome === "fails") return { ready: false, text: "none", tone: "warning", reason: loss.reason };
  if (loss.outcome === "impaired")
    return { ready: false, text: "impaired", tone: "warning", reason: describeRisk(loss) };
  if (loss.outcome !== "survives") return { ready: false, text: loss.outcome, tone: "quiet", reason: loss.reason };
  const node = loss.nodes[0] ?? "";
  return { ready: true, text: `${node} ready`, tone: "good", node };
}

const SEVERITY: readonly Tone[] = ["bad", "warning", "quiet", "good"];

/** Returns the row of a group, given those of its members. A group has the state of its worst member. */
function groupRow(id: string, members: readonly ResourceRow[]): ResourceRow {
  const worst = members.reduce((a, b) => (SEVERITY.indexOf(b.state.tone) < SEVERITY.indexOf(a.state.tone) ? b : a));
  const union = (lists: readonly (readonly string[])[]) => sortedNames([...new Set(lists.flat())]);
  const standbys = members.flatMap(({ standby }) => standby ?? []);
  const standby = standbys.find(({ ready }) => !ready) ?? standbys[0];
  const times = members.flatMap(({ since }) => since ?? []);
  return {
    id,
    kind: "group",
    ...(worst.clone !== undefined && { clone: worst.clone }),
    agent: "",
    nodes: union(members.map(({ nodes }) => nodes)),
    promoted: union(members.map(({ promoted }) => promoted)),
    state: worst.state,
    serving: members.every(({ serving }) => serving),
    servingOn: worst.servingOn.filter((node) => members.every(({ servingOn }) => servingOn.includes(node))),
    disabled: members.every(({ disabled }) => disabled),
    ...(times.length > 0 && { since: Math.max(...times) }),
    failures: sumFailures(members),
    ...(standby && { standby }),
  };
}
