/** The certificates that a node's proxies show to clients, as far as they expire soon. The DC stores this after each survey. */
import type { Millis } from "../../model/duration.js";
import type { Name, ResourceId } from "../../model/names.js";

/** A certificate is a problem for this long before it expires. */
export const EXPIRY_WARNING_MS: Millis = 14 * 86_400_000;

export interface ServedCertificate {
  /** A site for which it is valid, such as `www.example.com`. */
  readonly site: Name;
  /** In milliseconds since 1970. */
  readonly expiresAt: number;
}

export interface ServiceCertificates {
  /** Begins with the first to expire. */
  readonly expiring: readonly ServedCertificate[];
}

/** By the id of the service. A service without an expiring certificate has no entry. */
export type ServedCertificates = Readonly<Record<ResourceId, ServiceCertificates>>;
