/**
 * `crm_mon --external-agent`: runs a program for each completed operation and, with `--watch-fencing`, for each fencing
 * result, while this crm_mon runs. See crm_mon(8).
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AlertEvent, alertRuns } from "../../core/alerts/alert-runs.js";
import type { Alert } from "../../core/cib/configuration.js";
import { isLastFailureKey, type OperationRecord } from "../../core/cib/status.js";
import type { ClusterState } from "../../core/protocol/client-api.js";

export interface AgentOptions {
  readonly path: string;
  readonly recipient?: string;
  /** Whether to report fencing results too. */
  readonly fencing: boolean;
}

export class ExternalAgent {
  private readonly alert: Alert;
  private previous: ClusterState | undefined;
  private sequence = 0;

  constructor({ path, recipient, fencing }: AgentOptions) {
    const recipients = recipient === undefined ? [] : [{ value: recipient, attributes: {}, meta: {} }];
    const select = fencing ? (["resources", "fencing"] as const) : (["resources"] as const);
    this.alert = { id: "crm_mon", path, recipients, attributes: {}, meta: {}, select };
  }

  /** Runs the program, sequentially, for each event since the previous state. */
  async notify(state: ClusterState): Promise<void> {
    const events = this.previous ? eventsBetween(this.previous, state) : [];
    this.previous = state;
    const { cluster, version } = state;
    const { configuration } = state.revision;
    for (const event of events) {
      const context = { time: Date.now(), cluster, version, configuration, sequence: this.sequence, once: true };
      for (const run of alertRuns([this.alert], event, context)) {
        this.sequence++;
        const env = { ...process.env, ...run.environment };
        const program = spawn(run.path, { stdio: ["ignore", "inherit", "inherit"], env, timeout: run.timeoutMs });
        await once(program, "close").catch((error: Error) => console.error(`crm_mon: ${run.path}: ${error.message}`));
      }
    }
  }
}

/** Returns the operation and fencing results that are new in `after`. */
export function eventsBetween(before: ClusterState, after: ClusterState): readonly AlertEvent[] {
  const operations = Object.entries(after.status.nodes).flatMap(([node, { operations }]) =>
    Object.entries(operations)
      .filter(
        ([key, record]) => isNewResult(before.status.nodes[node]?.operations[key], record) && !isLastFailureKey(key),
      )
      .map(([, record]) => ({ kind: "resource" as const, node, record })),
  );
  const previousState = (id: string) => before.status.fencing.find((record) => record.id === id)?.state;
  const fencingResults = after.status.fencing.filter(
    ({ id, state }) => state !== "pending" && state !== previousState(id),
  );
  return [...operations, ...fencingResults.map((record) => ({ kind: "fencing" as const, record }))];
}

/**
 * Returns whether the record is a new result to report. Notifications and monitors with the expected result are not.
 */
function isNewResult(previousRecord: OperationRecord | undefined, record: OperationRecord): boolean {
  const { operation, outcome, rc, expectedRc, callId } = record;
  if (outcome === "pending" || operation === "notify") return false;
  if (previousRecord?.callId === callId) return previousRecord.rc !== rc || previousRecord.outcome !== outcome;
  return operation !== "monitor" || rc !== expectedRc || outcome !== "complete";
}
