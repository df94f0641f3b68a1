/**
 * Finds live migrations that may have reached their target without the status showing it.
 *
 * `migrate_to` runs on the source, so the resource can be active on the target even though the target ran no operation.
 * If the source is fenced, restarts or is partitioned away, the target's records for the resource are unreliable.
 * Clearing them makes the scheduler probe the target again. That is unnecessary if the target has since acted on the
 * resource.
 *
 * The outcome depends on the target's records for the resource since `migrate_to` began:
 *
 * | Later records of the target                  | Conclusion                           | Test                   |
 * |----------------------------------------------|--------------------------------------|------------------------|
 * | None, or only pending ones                   | It has not looked for the resource   | `lacksLaterResult`     |
 * | Only stops, and monitors that found nothing  | It may have looked too early         | `mayHaveMissedArrival` |
 * | Any other result                             | Its records are right                |                        |
 */
import { type NodeName, type ResourceId, sortedNames } from "../../model/names.js";
import { OcfRc } from "../../model/ocf.js";
import { type NodeStatus, type OperationRecord, operationKey } from "../status.js";
import { clearingChanges, type RecordsToClear, type StatusChange } from "../status-changes.js";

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

/** A `migrate_to` in the history of its source. */
interface Migration {
  readonly resource: ResourceId;
  readonly target: NodeName;
  readonly callId: number;
  readonly isPending: boolean;
}

/** Returns whether the target's records are outdated, given those that are newer than the migration. */
type OutdatedTest = (laterRecords: readonly OperationRecord[]) => boolean;

/**
 * Returns the unconfirmed migrations of a source that will not report again, including those probed before they
 * arrived.
 */
export function unconfirmedFromSource(nodes: NodeStatuses, source: NodeStatus): readonly UnconfirmedMigration[] {
  return unconfirmedWithoutSource(nodes, migrationsFrom(source));
}

/** Returns the finished migrations that may have arrived while `target` was stopping the resource. */
export function arrivedDuringStop(
  nodes: NodeStatuses,
  target: NodeName,
  resource: ResourceId,
): readonly UnconfirmedMigration[] {
  const key = operationKey(resource, "migrate_to", 0);
  const records = Object.values(nodes).flatMap(({ operations }) => operations[key] ?? []);
  const finished = migrationsIn(records).filter((migration) => migration.target === target && !migration.isPending);
  return findUnconfirmed(nodes, finished, mayHaveMissedArrival);
}

/**
 * Returns the migration that has just ended with `record`, if it is unconfirmed. Any monitor or stop on the target
 * since it began is outdated.
 */
export function unconfirmedOnCompletion(nodes: NodeStatuses, record: OperationRecord): readonly UnconfirmedMigration[] {
  return findUnconfirmed(nodes, migrationsIn([record]), hasOnlyMonitorsAndStops);
}

/**
 * Returns the unconfirmed migrations that a new view inherits. There are two cases:
 * - The source has since run another operation on the resource, such as a stop. The scheduler uses only that latest
 *   record, which does not show the migration.
 * - The target was probed before the resource arrived, and may have missed the request to probe again.
 */
export function unconfirmedAtViewChange(nodes: NodeStatuses): readonly UnconfirmedMigration[] {
  return Object.values(nodes).flatMap((source) => {
    const records = recordsOf(source);
    const migrations = migrationsIn(records);
    const superseded = migrations.filter((migration) => recordsAfter(migration, records).length > 0);
    // A source outside the view cannot report the result of a pending migration until it rejoins.
    const isOutsideView = source.state !== "member";
    const ended = migrations.filter((each) => isOutsideView || !each.isPending || superseded.includes(each));
    return [
      ...findUnconfirmed(nodes, superseded, lacksLaterResult),
      ...findUnconfirmed(nodes, ended, mayHaveMissedArrival),
    ];
  });
}

/** Returns the unconfirmed migrations to `target`. Checked before that node leaves the cluster. */
export function unconfirmedAtTarget(nodes: NodeStatuses, target: NodeName): readonly UnconfirmedMigration[] {
  return findUnconfirmed(nodes, migrationsTo(nodes, target), lacksLaterResult);
}

/** Returns the unconfirmed migrations to this node. `nodes` must contain this node's own, authoritative records. */
export function incomingMigrations(self: NodeName, nodes: NodeStatuses): readonly IncomingMigration[] {
  return Object.entries(nodes).flatMap(([node, source]) =>
    unconfirmedFromSource(nodes, source)
      .filter((arrival) => arrival.node === self)
      .map(({ operations }) => ({ node, incarnation: source.incarnation, operations })),
  );
}

/**
 * Returns the migrations that only their target still knows about. The source's records are lost if it was fenced, left
 * or restarted, or had cleared them for a shutdown when the network split.
 */
export function migrationsUnknownToSource(
  nodes: NodeStatuses,
  target: NodeName,
  incoming: readonly IncomingMigration[],
): readonly UnconfirmedMigration[] {
  return incoming
    .filter((migration) => !isKnownToSource(nodes, target, migration))
    .map(({ operations }) => ({ node: target, operations }));
}

function isKnownToSource(nodes: NodeStatuses, target: NodeName, incoming: IncomingMigration): boolean {
  const source = nodes[incoming.node];
  if (source?.incarnation !== incoming.incarnation) return false;
  if (source.state === "fenced" || source.state === "left") return false;
  const resources = incoming.operations.map((key) => nodes[target]?.operations[key]?.resource);
  return migrationsFrom(source).some((each) => each.target === target && resources.includes(each.resource));
}

/**
 * Returns the resources with a pending migration to `target` that no monitor has found there, including from lost
 * nodes.
 */
export function pendingMigrationsTo(nodes: NodeStatuses, target: NodeName): readonly ResourceId[] {
  const records = recordsOf(nodes[target]);
  return migrationsTo(nodes, target)
    .filter((migration) => migration.isPending && !recordsAfter(migration, records).some(foundResource))
    .map(({ resource }) => resource);
}

/** Returns whether `target` may be running a migrated resource on which it has completed no operation since. */
function mayHaveArrived(nodes: NodeStatuses, target: NodeName): boolean {
  const records = recordsOf(nodes[target]);
  return migrationsTo(nodes, target).some((migration) => lacksLaterResult(recordsAfter(migration, records)));
}

/** Returns the status changes that clear the outdated records, so that the scheduler probes the target again. */
export function reprobeChanges({ node, operations }: UnconfirmedMigration): readonly StatusChange[] {
  return clearingChanges(node, { attributes: [], operations });
}

/**
 * Returns the status changes that clear a node's history, as a cleanup does. If that erases the only record of a
 * migration, its target is probed again too.
 */
export function forgettingChanges(
  nodes: NodeStatuses,
  node: NodeName,
  records: RecordsToClear,
): readonly StatusChange[] {
  const source = nodes[node];
  if (!source) return [];
  const erased = records.operations.flatMap((key) => source.operations[key] ?? []);
  const unconfirmed = unconfirmedWithoutSource(nodes, migrationsIn(erased));
  return [...clearingChanges(node, records), ...unconfirmed.flatMap(reprobeChanges)];
}

/** Returns the migrations that nothing would show once their source's records are gone. */
function unconfirmedWithoutSource(nodes: NodeStatuses, migrations: readonly Migration[]): UnconfirmedMigration[] {
  return [
    ...findUnconfirmed(nodes, migrations, lacksLaterResult),
    ...findUnconfirmed(nodes, migrations, mayHaveMissedArrival),
  ];
}

/**
 * Returns the records to clear on the target of each migration, if `isOutdated` holds for them. Omits a migration whose
 * target has no record to clear.
 */
function findUnconfirmed(
  nodes: NodeStatuses,
  migrations: readonly Migration[],
  isOutdated: OutdatedTest,
): UnconfirmedMigration[] {
  return migrations.flatMap((migration) => {
    const history = nodes[migration.target]?.operations ?? {};
    const keys = Object.keys(history).filter((key) => isClearable(history[key], migration.resource));
    const records = keys.flatMap((key) => history[key] ?? []);
    if (records.length === 0 || !isOutdated(recordsAfter(migration, records))) return [];
    return { node: migration.target, operations: sortedNames(keys) };
  });
}

/**
 * Returns whether the record belongs to the resource and may be cleared. The record of a pending operation must stay,
 * unless it is a monitor.
 */
function isClearable(record: OperationRecord | undefined, resource: ResourceId): boolean {
  return record?.resource === resource && (record.outcome !== "pending" || record.operation === "monitor");
}

/**
 * Returns whether none of the later operations has a result. A pending operation does not count, because its node may
 * never have received it.
 */
function lacksLaterResult(laterRecords: readonly OperationRecord[]): boolean {
  return laterRecords.every(({ outcome }) => outcome === "pending");
}

function mayHaveMissedArrival(laterRecords: readonly OperationRecord[]): boolean {
  return laterRecords.length > 0 && laterRecords.every(mayPrecedeArrival);
}

function mayPrecedeArrival({ operation, outcome, rc }: OperationRecord): boolean {
  if (operation === "monitor") return outcome === "pending" || rc === OcfRc.notRunning;
  return operation === "stop";
}

function hasOnlyMonitorsAndStops(records: readonly OperationRecord[]): boolean {
  return records.length > 0 && records.every(({ operation }) => operation === "monitor" || operation === "stop");
}

function foundResource({ operation, rc }: OperationRecord): boolean {
  return operation === "monitor" && rc === OcfRc.ok;
}

/** Returns the records of the migrated resource that are newer than the migration. */
function recordsAfter(migration: Migration, records: readonly OperationRecord[]): OperationRecord[] {
  return records.filter(({ resource, callId }) => resource === migration.resource && callId > migration.callId);
}

function migrationsTo(nodes: NodeStatuses, target: NodeName): Migration[] {
  return Object.values(nodes)
    .flatMap(migrationsFrom)
    .filter((migration) => migration.target === target);
}

function migrationsFrom(source: NodeStatus): Migration[] {
  return migrationsIn(recordsOf(source));
}

function migrationsIn(records: readonly OperationRecord[]): Migration[] {
  const migrations: Migration[] = [];
  for (const { operation, migrateTarget: target, resource, callId, outcome } of records) {
    if (operation === "migrate_to" && target !== undefined)
      migrations.push({ resource, target, callId, isPending: outcome === "pending" });
  }
  return migrations;
}

function recordsOf(node: NodeStatus | undefined): OperationRecord[] {
  return Object.values(node?.operations ?? {});
}

/** Returns whether a migration may have brought a resource to the node, or may still do so even after a stop there. */
export function isMigrationTarget(nodes: NodeStatuses, node: NodeName): boolean {
  return mayHaveArrived(nodes, node) || pendingMigrationsTo(nodes, node).length > 0;
}
