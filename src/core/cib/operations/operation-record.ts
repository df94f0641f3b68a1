import type { Millis } from "../../model/duration.js";
import type { Name, NodeName, ResourceId } from "../../model/names.js";
import type { ExitCode } from "../../model/ocf.js";
import type { AgentName } from "../configuration.js";
import type { ImportedOperation } from "../imported-status.js";

/** How an operation ended, independent of its exit code. */
export type OperationOutcome = "pending" | "complete" | "timed-out" | "not-run";

export interface OperationRecord {
  /** The resource id on its node. Instances of an anonymous clone all use the id of the cloned resource. */
  readonly resource: ResourceId;
  readonly agent: AgentName;
  readonly operation: Name;
  /** 0 for an operation that does not recur. */
  readonly interval: Millis;
  /** Increases with each call on a node. In a CIB file, -1 if the node has not executed the operation. */
  readonly callId: number;
  readonly outcome: OperationOutcome;
  /** The agent's exit code. Meaningless while the operation is pending. */
  readonly rc: ExitCode;
  /** The exit code that the scheduler expected: 0, 7 (not running) or 8 (promoted). */
  readonly expectedRc: ExitCode;
  readonly exitReason: string;
  /** When this exit code was first returned, in milliseconds since 1970 by the node's clock. */
  readonly lastRcChange: number;
  readonly execMs: Millis;
  readonly queueMs: Millis;
  /** A digest of the operation's parameters, used to detect changes. */
  readonly digest: string;
  /** If the agent supports reload: the digest and names of the parameters whose change still requires a restart. */
  readonly restartDigest?: string;
  readonly restartNames?: readonly string[];
  /** Set for `migrate_to` and `migrate_from`. */
  readonly migrateSource?: NodeName;
  readonly migrateTarget?: NodeName;
  /** The operation failed for want of a precondition (cib/health/readiness.ts), so it causes no fail count and no ban. */
  readonly notReady?: boolean;
  /** The operation failed only because another host answered for the address. OCF has no exit code for this. */
  readonly isAddressConflict?: boolean;
  /** The monitor failed because the health check did not pass within a start period of this length. */
  readonly expiredStartPeriodMs?: Millis;
  /**
   * Set on a failed stop that blocks the resource instead of fencing the node, because the definition is probably
   * mistyped (docs/internals/changes.md, "Failed stops").
   */
  readonly neverStarted?: boolean;
  /** Set with `neverStarted` if the node has tried a start, which may have left a process behind. */
  readonly isExcused?: boolean;
  /** Set on a probe that has failed because only a stop can show that the resource is gone (node/executor/owed-stops.ts). */
  readonly owesStop?: boolean;
  /** Set on a stop that ran with `on-fail=block`, which a deletion or an undo may remove from the configuration. */
  readonly blocksOnFailure?: boolean;
  readonly imported?: ImportedOperation;
}
