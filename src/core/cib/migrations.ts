/**
 * Finds live migrations that may have reached their target without the status showing it.
 *
 * `migrate_to` runs on the source, so the resource can be active on the target even though the target ran no operation.
 * If the source is fenced, restarts or is partitioned away, the target's records for the resource are unreliable.
 * Clearing them makes the scheduler probe the target again. That is unnecessary if the target has since acted on the
 * resource.
 */
import { type NodeName, type ResourceId, sortedNames } from "../model/names.js";
import { OcfRc } from "../model/ocf.js";
import { type NodeStatus, type OperationRecord, operationKey } from "./status.js";
import { clearingChanges, type RecordsToClear, type StatusChange } from "./status-changes.js";

/** A migration to this node that it has not confirmed. `node` and `incarnation` identify the source. */
export interface IncomingMigration {
  readonly node: NodeName;
  readonly incarnation: number;
  /** The keys of the target's records for the resource. */
  readonly operations: readonly string[];
}

/** A migration that may have reached `node` without its records showing it. */
export interface UnconfirmedMigration {
  readonly node: NodeName;
  /** The keys of the target's outdated records for the resource. */
  readonly operations: readonly string[];
}

type NodeStatuses = Readonly<Record<NodeName, NodeStatus>>;

/** The migrations from `source` whose target has completed no operation on the resource since. */
function migrationsWithoutLaterResult(nodes: NodeStatuses, source: NodeStatus): readonly UnconfirmedMigration[] {
  return Object.values(source.operations).flatMap((migration) => {
    const target = migration.operation === "migrate_to" ? migration.migrateTarget : undefined;
    const targetStatus = target === undefined ? undefined : nodes[target];
    if (target === undefined || !targetStatus) return [];
    const operations = clearableRecordKeys(targetStatus, migration.resource);
    const hasActed = (key: string) => completedAfter(migration, targetStatus.operations[key] as OperationRecord);
    return operations.length === 0 || operations.some(hasActed) ? [] : [{ node: target, operations }];
  });
}

/** The unconfirmed migrations of a source that will not report again, including those probed before they arrived. */
export function unconfirmedFromSource(nodes: NodeStatuses, source: NodeStatus): readonly UnconfirmedMigration[] {
  return [
    ...migrationsWithoutLaterResult(nodes, source),
    ...Object.values(source.operations).flatMap((migration) => arrivedAfterProbe(nodes, migration)),
  ];
}

/** Finished migrations that may have arrived while `target` was stopping the resource. */
export function arrivedDuringStop(
  nodes: NodeStatuses,
  target: NodeName,
  resource: ResourceId,
): readonly UnconfirmedMigration[] {
  const key = operationKey(resource, "migrate_to", 0);
  const migrations = Object.values(nodes).flatMap(({ operations }) => operations[key] ?? []);
  return migrations
    .filter(({ migrateTarget, outcome }) => migrateTarget === target && outcome !== "pending")
    .flatMap((each) => arrivedAfterProbe(nodes, each));
}

/**
 * The unconfirmed migrations that a new view inherits. There are two cases:
 * - The source has since run another operation on the resource, such as a stop. The scheduler uses only that latest
 *   record, which does not show the migration.
 * - The target was probed before the resource arrived, and may have missed the request to probe again.
 */
export function unconfirmedAtViewChange(nodes: NodeStatuses): readonly UnconfirmedMigration[] {
  return Object.values(nodes).flatMap((source) => {
    const sourceRecords = Object.entries(source.operations);
    // Filter first: few of possibly tens of thousands of records are migrations, and the new view waits for this.
    const migrations = sourceRecords.filter(([, each]) => each.operation === "migrate_to");
    const isSuperseded = ([, { resource, callId }]: (typeof migrations)[number]) =>
      sourceRecords.some(([, other]) => other.resource === resource && other.callId > callId);
    const superseded = Object.fromEntries(migrations.filter(isSuperseded));
    // A source outside the view cannot report the result of a pending migration until it rejoins.
    const isOutsideView = source.state !== "member";
    const ended = migrations.filter(
      ([key, { outcome }]) => isOutsideView || outcome !== "pending" || Object.hasOwn(superseded, key),
    );
    const withoutLaterResult = migrationsWithoutLaterResult(nodes, { ...source, operations: superseded });
    return [...withoutLaterResult, ...ended.flatMap(([, each]) => arrivedAfterProbe(nodes, each))];
  });
}

/** The unconfirmed migrations to `target`. Checked before that node leaves the cluster. */
export function unconfirmedAtTarget(nodes: NodeStatuses, target: NodeName): readonly UnconfirmedMigration[] {
  return Object.values(nodes).flatMap((source) =>
    migrationsWithoutLaterResult(nodes, source).filter(({ node }) => node === target),
  );
}

/** The unconfirmed migrations to this node. `nodes` must contain this node's own, authoritative records. */
export function incomingMigrations(self: NodeName, nodes: NodeStatuses): readonly IncomingMigration[] {
  return Object.entries(nodes).flatMap(([node, source]) =>
    unconfirmedFromSource(nodes, source)
      .filter((arrival) => arrival.node === self)
      .map(({ operations }) => ({ node, incarnation: source.incarnation, operations })),
  );
}

/**
 * The migrations that only their target still knows about. The source's records are lost if it was fenced, left or
 * restarted, or had cleared them for a shutdown when the network split.
 */
export function migrationsUnknownToSource(
  nodes: NodeStatuses,
  target: NodeName,
  incoming: readonly IncomingMigration[],
): readonly UnconfirmedMigration[] {
  const isUnknownToSource = ({ node, incarnation, operations }: IncomingMigration) => {
    const source = nodes[node];
    if (source?.incarnation !== incarnation || source.state === "fenced" || source.state === "left") return true;
    const resources = operations.map((key) => nodes[target]?.operations[key]?.resource);
    return !Object.values(source.operations).some(({ operation, resource, migrateTarget }) => {
      return operation === "migrate_to" && migrateTarget === target && resources.includes(resource);
    });
  };
  return incoming.filter(isUnknownToSource).map(({ operations }) => ({ node: target, operations }));
}

/**
 * For a migration that ended outside this view: the target's later records are outdated if they are all stops, or
 * monitors that did not find the resource, because those may have run before it arrived.
 */
function arrivedAfterProbe(nodes: NodeStatuses, migration: OperationRecord): readonly UnconfirmedMigration[] {
  return arrivedAfterRecords(nodes, migration, ({ operation, outcome, rc }) => {
    return operation === "stop" || (operation === "monitor" && (outcome === "pending" || rc === OcfRc.notRunning));
  });
}

/** For a migration that has just ended: any monitor or stop on the target since it began is outdated. */
export function unconfirmedOnCompletion(
  nodes: NodeStatuses,
  migration: OperationRecord,
): readonly UnconfirmedMigration[] {
  return arrivedAfterRecords(nodes, migration, ({ operation }) => operation === "monitor" || operation === "stop");
}

/** Reports the migration if the target has newer records for the resource and all of them are inconclusive. */
function arrivedAfterRecords(
  nodes: NodeStatuses,
  { operation, migrateTarget: target, resource, callId }: OperationRecord,
  isInconclusive: (operation: OperationRecord) => boolean,
): readonly UnconfirmedMigration[] {
  const targetStatus = operation === "migrate_to" && target !== undefined ? nodes[target] : undefined;
  if (target === undefined || !targetStatus) return [];
  const operations = clearableRecordKeys(targetStatus, resource);
  const newerRecords = operations
    .flatMap((key) => targetStatus.operations[key] ?? [])
    .filter((each) => each.callId > callId);
  return newerRecords.length > 0 && newerRecords.every(isInconclusive) ? [{ node: target, operations }] : [];
}

function migrationsTo(nodes: NodeStatuses, target: NodeName): readonly OperationRecord[] {
  const isToTarget = (each: OperationRecord) => each.operation === "migrate_to" && each.migrateTarget === target;
  return Object.values(nodes).flatMap(({ operations }) => Object.values(operations).filter(isToTarget));
}

/** The resources with a pending migration to `target` that no monitor has found there, including from lost nodes. */
export function pendingMigrationsTo(nodes: NodeStatuses, target: NodeName): readonly ResourceId[] {
  const targetRecords = Object.values(nodes[target]?.operations ?? {});
  const wasFound = ({ resource, callId }: OperationRecord) =>
    targetRecords.some((each) => {
      return each.resource === resource && each.callId > callId && each.operation === "monitor" && each.rc === OcfRc.ok;
    });
  return migrationsTo(nodes, target)
    .filter((each) => each.outcome === "pending" && !wasFound(each))
    .map(({ resource }) => resource);
}

/** Whether `target` may be running a migrated resource on which it has completed no operation since. */
export function mayHaveArrived(nodes: NodeStatuses, target: NodeName): boolean {
  const targetRecords = Object.values(nodes[target]?.operations ?? {});
  return migrationsTo(nodes, target).some(
    (each) => !targetRecords.some((other) => other.resource === each.resource && completedAfter(each, other)),
  );
}

/** A pending operation does not count, because its node may never have received it. */
function completedAfter(migration: OperationRecord, { callId, outcome }: OperationRecord): boolean {
  return callId > migration.callId && outcome !== "pending";
}

/** The keys of a node's records for a resource, except pending operations other than monitors. */
function clearableRecordKeys({ operations }: NodeStatus, resource: ResourceId): readonly string[] {
  const isClearable = (each: OperationRecord | undefined) =>
    each?.resource === resource && (each.outcome !== "pending" || each.operation === "monitor");
  return sortedNames(Object.keys(operations).filter((key) => isClearable(operations[key])));
}

/** The status changes that clear the outdated records, so that the scheduler probes the target again. */
export function reprobeChanges({ node, operations }: UnconfirmedMigration): readonly StatusChange[] {
  return clearingChanges(node, { attributes: [], operations });
}

/**
 * The status changes that clear a node's history, as a cleanup does. If that erases the only record of a migration,
 * its target is probed again too.
 */
export function forgettingChanges(
  nodes: NodeStatuses,
  node: NodeName,
  records: RecordsToClear,
): readonly StatusChange[] {
  const source = nodes[node];
  if (!source) return [];
  const erased = records.operations.flatMap((key) =>
    source.operations[key] ? [[key, source.operations[key]] as const] : [],
  );
  const migrations = unconfirmedFromSource(nodes, { ...source, operations: Object.fromEntries(erased) });
  return [...clearingChanges(node, records), ...migrations.flatMap(reprobeChanges)];
}
