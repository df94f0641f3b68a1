/** The things that a problem can be about. Decisions compare subjects, and only messages turn them into words. */
import type { Name, NodeName, ResourceId } from "./names.js";

export const PROTOCOLS = ["tcp", "udp"] as const;
export type Protocol = (typeof PROTOCOLS)[number];

export const ADDRESS_FAMILIES = ["IPv4", "IPv6"] as const;
export type AddressFamily = (typeof ADDRESS_FAMILIES)[number];

export type Subject =
  | { readonly kind: "cluster" }
  | { readonly kind: "node"; readonly id: NodeName }
  | { readonly kind: "resource"; readonly id: ResourceId }
  /** A standby's difference has an `address` only if the service has several. */
  | { readonly kind: "port"; readonly protocol: Protocol; readonly port: number; readonly address?: Name }
  /** All clients of a service, or with a `family`, only its clients in other networks. */
  | { readonly kind: "clients"; readonly family?: AddressFamily }
  /** `id` is a name. A server has `BACKEND/SERVER` or `HOST:PORT`, and a site its URL or its host name. */
  | { readonly kind: "frontend" | "backend" | "server" | "site" | "certificate"; readonly id: Name };

/** Returns a text that is equal for equal subjects. Journals store it in the ids of problems, so it must not change. */
export function subjectKey(subject: Subject): string {
  if (subject.kind === "port")
    return `port ${subject.port}/${subject.protocol}${subject.address ? ` ${subject.address}` : ""}`;
  if (subject.kind === "clients") return subject.family ? `clients ${subject.family}` : subject.kind;
  return subject.kind === "cluster" ? subject.kind : `${subject.kind} ${subject.id}`;
}

export function isSameSubject(a: Subject, b: Subject): boolean {
  return subjectKey(a) === subjectKey(b);
}

/** Returns a phrase such as `port 443` or `backend shop`. Metrics have it as a label, so it must not change. */
export function describeSubject(subject: Subject): Name {
  switch (subject.kind) {
    case "cluster":
      return "the cluster";
    case "node":
    case "resource":
      return subject.id;
    case "port": {
      const port = `${subject.protocol === "udp" ? "UDP port" : "port"} ${subject.port}`;
      return subject.address ? `${port} of ${subject.address}` : port;
    }
    case "clients":
      return subject.family ? `${subject.family} clients in other networks` : "the clients";
    default:
      return subject.id.includes("://") ? subject.id : `${subject.kind} ${subject.id}`;
  }
}
