/** A loss is something that has worked with a node's old files, and fails with the new ones. */
import type { ReportedLoss } from "../../cib/files/canary-report.js";
import type { Backend } from "../../cib/health/backend-states.js";
import type { ResourceId } from "../../model/names.js";
import { isSameSubject, type Protocol, type Subject } from "../../model/subject.js";
import type { Endpoint } from "../survey/survey.js";

type ProxyLoss = "backend" | "server" | "listener" | "protocol" | "site" | "certificate";
type RequestLoss = "reply" | "check" | "address-probe";

export interface Loss extends ReportedLoss {
  readonly kind: ProxyLoss | RequestLoss | "limit" | "traffic";
  readonly subject: Subject;
  /** The resource that has the subject. Two proxies can use the same names. */
  readonly resource?: ResourceId;
  /** It is read from the status, which lags by some seconds. */
  readonly lags?: boolean;
  /** A sound proxy may have it for some seconds after a reload. */
  readonly mayEnd?: boolean;
}

/** Returns a loss that `--accept-loss` takes as `KIND:ID`. */
export function namedLoss(kind: Loss["kind"], subject: Extract<Subject, { id: string }>, reason: string): Loss {
  return { kind, subject, name: `${kind}:${subject.id}`, reason };
}

export function backendLoss({ resource, backend }: Pick<Backend, "resource" | "backend">, reason = ""): Loss {
  return { ...namedLoss("backend", { kind: "backend", id: backend }, reason), resource };
}

export function endpointSubject({ address, port }: Endpoint, protocol: Protocol = "tcp"): Subject {
  return { kind: "port", protocol, port, address };
}

export function includesLoss(losses: readonly Loss[], { kind, subject, resource }: Loss): boolean {
  return losses.some(
    (each) => each.kind === kind && each.resource === resource && isSameSubject(each.subject, subject),
  );
}
