/** The things that a problem can be about. Decisions compare subjects, and only messages turn them into words. */
import type { Name, NodeName, ResourceId } from "./names.js";

export const PROTOCOLS = ["tcp", "udp"] as const;
export type Protocol = (typeof PROTOCOLS)[number];

export type Subject =
  | { readonly kind: "cluster" }
  | { readonly kind: "node"; readonly id: NodeName }
  | { readonly kind: "resource"; readonly id: ResourceId }
  | { readonly kind: "port"; readonly protocol: Protocol; readonly port: number }
  /** `id` is the name of a backend, `BACKEND/SERVER`, the URL of a site, or the name of a certificate. */
  | { readonly kind: "backend" | "server" | "site" | "certificate"; readonly id: Name };

/** Returns a text that is equal for equal subjects. Journals store it in the ids of problems, so it must not change. */
export function subjectKey(subject: Subject): string {
  if (subject.kind === "port") return `port ${subject.port}/${subject.protocol}`;
  return subject.kind === "cluster" ? subject.kind : `${subject.kind} ${subject.id}`;
}
