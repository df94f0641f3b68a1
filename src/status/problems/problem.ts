/**
 * A problem as data. The list has one for each subject and node, and texts.ts has the words.
 * See docs/internals/service-health.md.
 */

import type { Consequence } from "../../core/change/consequence.js";
import type { Configuration } from "../../core/cib/configuration.js";
import type { Difference } from "../../core/cib/health/comparisons.js";
import type { AlertFailure } from "../../core/cib/health/conditions.js";
import type { OperationRecord } from "../../core/cib/status.js";
import type { ServiceAssessment } from "../../core/health/forecast/assessment.js";
import type { ExpiringCertificate } from "../../core/health/forecast/certificates.js";
import type { LocatedFault } from "../../core/health/forecast/faults.js";
import { type Effect, isCriticalEffect } from "../../core/journal/verdict-message.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { type Subject, subjectKey } from "../../core/model/subject.js";
import type { ClusterState, Mismatch, StallReport } from "../../core/protocol/client-api.js";
import type { InstanceView } from "../../core/resources/scheduler/current.js";
import type { Assessment } from "../health/assessment.js";
import type { BackendServer } from "../health/backends.js";
import type { FaultOf } from "../health/faults.js";
import type { StatusModel } from "../model.js";

type ProblemSubject =
  Subject | { readonly kind: "alert" | "file" | "revision" | "setting" | "ticket"; readonly id: string };

interface ProblemBase {
  readonly subject: ProblemSubject;
  /** Tells equal subjects apart. It is the service of a port, the proxy of a backend, or the code of a fault. */
  readonly scope?: string;
  /** The node that has the problem. */
  readonly node?: NodeName;
  readonly effect: Effect;
  /** When it began or last happened, in milliseconds since 1970, if that is known. */
  readonly since?: number;
  /** The resources that it concerns, which may be none. Absent for a problem of a whole node, or of the cluster. */
  readonly resources?: readonly ResourceId[];
  /** An administrator's work causes it. If absent, the problem is planned while someone works on its `node`. */
  readonly isPlanned?: boolean;
  /** Only `crm why` shows it, because another problem stands for it, or because it is no alarm. */
  readonly isDetail?: boolean;
}

/** These need no facts besides their subject, their node and the cluster state. */
type PlainKind =
  | "no-quorum"
  | "scheduler-error"
  | "no-dc"
  | "forced-quorum"
  | "unclean-node"
  | "offline-node"
  | "left-running"
  | "failed-link"
  | "several-primaries"
  | "maintenance-mode"
  | "banned-resource"
  | "address-conflict"
  | "ban-constraint"
  | "pinned-resource"
  | "vacant-ticket"
  | "unmerged-revision"
  | "unreachable-gateway"
  | "address-in-use"
  | "slow-voter"
  | "slow-link"
  | "slow-witness"
  | "key-rotation";

/** Other commands print the messages of these too, so their sources write them. */
type QuotedKind = "node-fault" | "etcd" | "unknown-expectation" | "unsafe-option" | "witness" | "ticket" | "file";

/** The kind of a problem, and the facts that its words need. */
type ProblemFacts =
  | { readonly kind: PlainKind }
  | { readonly kind: QuotedKind; readonly message: string; readonly remedy?: string }
  | {
      readonly kind: Exclude<LocatedFault["kind"], "address-probe" | "readiness" | "difference">;
      readonly fault: LocatedFault;
    }
  | { readonly kind: "address-probe"; readonly fault: FaultOf<"address-probe"> }
  | { readonly kind: "readiness"; readonly fault: FaultOf<"readiness"> }
  | {
      readonly kind: "difference";
      readonly scope: ResourceId;
      readonly node: NodeName;
      readonly difference: Difference;
    }
  | { readonly kind: "stopping-node"; readonly blocks: readonly Consequence[] }
  | { readonly kind: "mismatch"; readonly mismatch: Mismatch }
  | { readonly kind: "clock"; readonly aheadMs: number }
  | { readonly kind: "service"; readonly service: ServiceAssessment }
  | {
      readonly kind: "multiply-active" | "failed-resource" | "blocked-resource" | "stopped-resource";
      readonly instances: readonly InstanceView[];
    }
  | { readonly kind: "failed-action" | "degraded-resource"; readonly record: OperationRecord }
  | { readonly kind: "pending-operation"; readonly operation: "start" | "stop" | "stop-after-failure" }
  | { readonly kind: "disabled-server"; readonly server: BackendServer; readonly isDrained: boolean }
  | { readonly kind: "certificate"; readonly certificate: ExpiringCertificate; readonly service?: ResourceId }
  | { readonly kind: "worse-restart"; readonly loss: string; readonly isReload: boolean }
  | { readonly kind: "halted-restart" | "no-third-vote"; readonly nodes: readonly NodeName[] }
  /** `message` is about the whole cluster, and `ownMessage` about the subject. */
  | { readonly kind: "fencing"; readonly message: string; readonly ownMessage: string }
  | { readonly kind: "failing-alert"; readonly failure: AlertFailure }
  | { readonly kind: "stall"; readonly stall: StallReport };

export type Problem = ProblemBase & ProblemFacts;
export type ProblemKind = Problem["kind"];
export type ProblemOf<Kind extends ProblemKind> = Problem & { readonly kind: Kind };

/** Says why a resource is stopped. It runs the scheduler again, so the callers that need no advice omit it. */
export type Explainer = (resource: ResourceId) => string | undefined;

/** The problems that share a line, and everything else that its words may need. */
export interface LineFacts<P> {
  readonly all: readonly P[];
  /** The ids of the subjects, and the first of them. */
  readonly names: readonly string[];
  readonly name: string;
  /** Separated by spaces. */
  readonly nodes: string;
  readonly model: StatusModel;
  readonly state: ClusterState;
  readonly configuration: Configuration;
  readonly services: Assessment;
  /** Returns the newest failure of these instances, with the program's own error and the next step. */
  failureOf(instances: readonly ResourceId[]): string | undefined;
  /** Returns the line of a check, if it fails. */
  checkLine(check: ResourceId): { text: string; advice?: string; nodes: readonly NodeName[] } | undefined;
  explain: Explainer;
}

export const CLUSTER = { subject: { kind: "cluster" } } as const;

/** Returns the fields of a problem of a whole node. */
export function ofNode(node: NodeName): Pick<Problem, "subject" | "node"> {
  return { subject: { kind: "node", id: node }, node };
}

/** Returns the fields of a problem of a resource, optionally on one node. */
export function ofResource(id: ResourceId, node?: NodeName): Pick<Problem, "subject" | "node" | "resources"> {
  return { subject: { kind: "resource", id }, node, resources: [id] };
}

export function isCritical({ effect }: Problem): boolean {
  return isCriticalEffect(effect);
}

export function keyOf(subject: ProblemSubject): string {
  return "id" in subject ? `${subject.kind} ${subject.id}` : subjectKey(subject);
}

/**
 * Returns the identity of a problem, which stays the same while its figures and its words change. Journals store it. A
 * server that is down is one problem, however many proxies have noticed. So is a backend whose clients are not served.
 */
export function problemId(problem: Problem): string {
  const { kind, subject, scope, node } = problem;
  const isShared = kind === "server-down" || (subject.kind === "backend" && isCritical(problem));
  return [kind, keyOf(subject), scope, isShared ? undefined : node].filter(Boolean).join("; ");
}
