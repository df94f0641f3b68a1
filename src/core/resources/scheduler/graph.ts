/** The output of the scheduler: a graph of actions for the DC to execute, and the lines that summarize it. */

import type { AgentName, Values } from "../../cib/configuration.js";
import type { RetryCount } from "../../cib/operations/failure-attributes.js";
import type { FencingAction } from "../../cib/status.js";
import type { Millis } from "../../model/duration.js";
import type { Name, NodeName, ResourceId } from "../../model/names.js";
import type { ExitCode } from "../../model/ocf.js";
import type { PublicText } from "../../model/public-text.js";
import type { Cause } from "../../model/trace.js";
import type { Reason } from "./reason.js";

export interface TransitionGraph {
  /** The actions form no cycle. Their ids are small unique integers. */
  readonly actions: readonly Action[];
  /** `batch-limit`: the maximum number of concurrent agent operations. Absent means unlimited. */
  readonly batchLimit?: number;
  /** `migration-limit`: the maximum number of concurrent migrations per node. Absent means unlimited. */
  readonly migrationLimit?: number;
}

export type Action = ResourceAction | PseudoAction | FenceAction | ClearAction;

interface ActionBase {
  readonly id: number;
  /** Actions that must have succeeded before this one may start. */
  readonly after: readonly number[];
  /** Runs even after the transition is aborted. Set on notifications of completed steps. */
  readonly urgent?: true;
}

/** An operation of an agent on a node. */
export interface ResourceAction extends ActionBase {
  readonly kind: "resource";
  readonly node: NodeName;
  /** The instance's display name, such as `api:1`. */
  readonly instance: string;
  /** The id in the node's operation history (see OperationRecord). */
  readonly resource: ResourceId;
  readonly agent: AgentName;
  /** `start`, `stop`, `monitor`, `promote`, `demote`, `cancel` (of the recurring operation in `CRM_meta_name`)... */
  readonly operation: string;
  readonly interval: Millis;
  readonly timeoutMs: Millis;
  readonly expectedRc: ExitCode;
  /** The agent's environment, without the `OCF_RESKEY_` prefix: `ip`, `CRM_meta_timeout`, `OCF_CHECK_LEVEL`. */
  readonly params: Values;
  readonly digest: string;
  /** On a stop that locks the resource to its node: when (seconds since the epoch) the node's shutdown began. */
  readonly shutdownLock?: number;
  /** On the stop that ends a planned move: the node to which a provider must first have switched the address. */
  readonly successor?: NodeName;
}

/** A barrier that executes nothing. It lets many actions wait for many others with few edges. */
export interface PseudoAction extends ActionBase {
  readonly kind: "pseudo";
  /** A label for logs and DOT graphs. */
  readonly task: string;
}

export interface FenceAction extends ActionBase {
  readonly kind: "fence";
  readonly node: NodeName;
  readonly action: FencingAction;
  readonly reason: PublicText;
  /** `priority-fencing-delay`, if the node runs the resources with the highest priority. */
  readonly delayMs?: Millis;
  /** For unfencing: digests of the devices' definitions, which the node stores. */
  readonly digests?: { readonly all: string; readonly secure: string };
}

/** Deletes obsolete entries from the status. The DC executes it itself. */
export interface ClearAction extends ActionBase {
  readonly kind: "clear";
  readonly node: NodeName;
  /** The id in the node's operation history (see OperationRecord). */
  readonly resource: ResourceId;
  /** `failures`: the fail counts and the last failure. `history`: those and all operation records. */
  readonly scope: "failures" | "history";
  /** Set if this is a retry. It is stored on the node in place of what is cleared. */
  readonly retry?: RetryCount;
}

export const CHANGE_KINDS = [
  "fence",
  "unfence",
  "start",
  "stop",
  "move",
  "restart",
  "recover",
  "promote",
  "demote",
  "leave",
  "migrate",
  "reload",
] as const;

export type ChangeKind = (typeof CHANGE_KINDS)[number];

/** The number of summary lines that carry reasons. */
export const MAX_EXPLAINED_LINES = 100;

/** Why a service is not sound on a node: this check or this primitive has failed there (diff/service-faults.ts). */
export interface ServiceFault {
  readonly kind: "check" | "resource";
  readonly id: ResourceId;
}

/** One line of the transition summary: the change to one instance or node, and the reasons for it. */
export interface SummaryLine {
  readonly change: ChangeKind;
  /** An instance, or the node that is fenced. */
  readonly subject: Name;
  readonly from?: NodeName;
  readonly to?: NodeName;
  /** Set if the change is a recovery from a fault on `from`. Otherwise it is planned, or that node was lost. */
  readonly fault?: ServiceFault;
  /** Empty beyond `MAX_EXPLAINED_LINES`. */
  readonly because: readonly Reason[];
  /** The same reasons without agents' output and attribute values. If absent, the public view has no reasons. */
  readonly publicBecause?: readonly PublicText[];
}

export function describeAction(action: Action): string {
  switch (action.kind) {
    case "resource": {
      const interval = action.interval > 0 ? `=${action.interval}` : "";
      return `${action.operation}${interval} ${action.instance} on ${action.node}`;
    }
    case "pseudo":
      return action.task;
    case "clear":
      if (action.retry) return `retry ${action.resource} on ${action.node}`;
      return `clear ${action.scope} of ${action.resource} on ${action.node}`;
    case "fence":
      return `fence ${action.node} (${action.action})`;
  }
}

/** A summary line with the codes of its reasons. The codes are for trace events, and are not stored. */
export interface ExplainedLine extends SummaryLine {
  readonly causes: readonly Cause[];
}

/** Returns the change for trace events: `start:db@lb1`, `move:db@lb1>lb2`, `fence:lb1`. */
export function changeCode({ change, subject, from, to }: SummaryLine): string {
  const route = [...new Set([from, to])].filter(Boolean).join(">");
  return `${change}:${subject}${route && `@${route}`}`;
}
