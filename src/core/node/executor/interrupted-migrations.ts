/** Forces a new probe on nodes that an interrupted migration may have reached. cib/operations/migrations.ts finds those nodes. */

import { reprobeChanges, type UnconfirmedMigration } from "../../cib/operations/migrations.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { sortedNames } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";

/** Calls `reprobeMigrationTargets`, and replicates its changes. */
export function reprobeAndReplicate(context: StepContext, migrations: readonly UnconfirmedMigration[]): void {
  if (migrations.length > 0) changeStatus(context, reprobeMigrationTargets(context, migrations), { kind: "nothing" });
}

/** Aborts the transition, which could start a second instance. The caller must replicate the returned changes. */
export function reprobeMigrationTargets(
  context: StepContext,
  migrations: readonly UnconfirmedMigration[],
): readonly StatusChange[] {
  const nodes = sortedNames(new Set(migrations.map(({ node }) => node)));
  if (nodes.length > 0)
    context.abortTransition(cause("migration-uncertain", [nodes], `migration state on ${nodes.join(", ")} unknown`));
  return migrations.flatMap(reprobeChanges);
}
