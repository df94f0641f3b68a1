/** The certificates that have expired or will soon, and the services whose clients get them. */

import { findFile, type ManagedFile, type ManagedFiles, NO_FILES } from "../../cib/files/managed-files.js";
import { EXPIRY_WARNING_MS } from "../../cib/health/served-certificates.js";
import { at } from "../../model/collections.js";
import type { Millis } from "../../model/duration.js";
import type { Name, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { shellQuote } from "../../model/shell.js";
import type { ClusterState } from "../../protocol/client-api.js";
import type { Service } from "../../resources/scheduler/services.js";

export interface ExpiringCertificate {
  /** `site`: only the survey knows it, because it is not the current version of a managed file. */
  readonly source: FileSource | { readonly kind: "site"; readonly site: Name };
  /** In milliseconds since 1970. */
  readonly expiresAt: number;
  readonly services: readonly ResourceId[];
}

interface FileSource {
  readonly kind: "file";
  readonly path: string;
  /** The cluster has settings for quorate-certbot. Its state lacks their contents, and so the certificates that they name. */
  readonly mayUseCertbot: boolean;
}

/** The files that bin/quorate-certbot reads. */
const CERTBOT_SETTINGS = /^\/etc\/quorate-certbot\/[^/]+\.conf$/;

/** Returns the source of the certificate in a managed file. */
export function fileSource({ current }: ManagedFiles, path: string): FileSource {
  const mayUseCertbot = current.some((file) => CERTBOT_SETTINGS.test(file.path) && file.special?.kind !== "deleted");
  return { kind: "file", path, mayUseCertbot };
}

/** For this long after a rollout, the last survey may still show the previous version of a file. */
const SURVEY_DELAY_MS: Millis = 60_000;

type LocatedService = Service & { readonly nodes: readonly string[] };

/**
 * Returns the expiring certificates in managed files, and those that the nodes of `services` show. A file and a surveyed
 * certificate are the same if they expire at the same time. A file that the survey has not seen concerns all services
 * that need one of its resources. `now` is in milliseconds since 1970.
 */
export function listExpiringCertificates(
  { revision: { files = NO_FILES }, status }: ClusterState,
  services: readonly LocatedService[],
  now: number,
): ExpiringCertificate[] {
  const served = services.flatMap(({ id, nodes }) =>
    nodes
      .flatMap((node) => getOwn(getOwn(status.nodes, node)?.conditions?.certificates, id)?.expiring ?? [])
      .map((each) => ({ ...each, service: id })),
  );
  const readersOf = ({ resources }: ManagedFile) =>
    services.flatMap(({ id, parts }) => (parts.some((part) => resources.includes(part.id)) ? id : []));
  const idsOf = (all: typeof served) => [...new Set(all.map(({ service }) => service))];
  const managed = files.current.flatMap((file): ExpiringCertificate | [] => {
    const { path, expires: expiresAt } = file;
    if (expiresAt === undefined) return [];
    const showing = idsOf(served.filter((each) => each.expiresAt === expiresAt));
    return { source: fileSource(files, path), expiresAt, services: showing.length > 0 ? showing : readersOf(file) };
  });
  const justReplaced = files.previous.filter(
    ({ path }) => now - (findFile(files.current, path)?.time ?? 0) < SURVEY_DELAY_MS,
  );
  const known = [...files.current, ...justReplaced].map(({ expires }) => expires);
  const others = served.filter(({ expiresAt }) => !known.includes(expiresAt));
  const unmanaged = [...Map.groupBy(others, ({ site, expiresAt }) => `${site} ${expiresAt}`).values()].map(
    (group): ExpiringCertificate => {
      const { site, expiresAt } = at(group, 0);
      return { source: { kind: "site", site }, expiresAt, services: idsOf(group) };
    },
  );
  return [...managed, ...unmanaged].filter(({ expiresAt }) => expiresAt < now + EXPIRY_WARNING_MS);
}

/** Returns the day in UTC, as certificates state it. */
export function formatExpiry(expires: number): string {
  return new Date(expires).toISOString().slice(0, 10);
}

type Expiry = Pick<ExpiringCertificate, "source" | "expiresAt">;

/** Returns a clause such as `certificate /etc/haproxy/site.pem expired on 2030-01-15`. */
export function describeExpiry({ source, expiresAt }: Expiry, hasExpired: boolean): string {
  const name = source.kind === "file" ? source.path : `for ${source.site}`;
  return `certificate ${name} ${hasExpired ? "expired" : "expires"} on ${formatExpiry(expiresAt)}`;
}

export function adviseRenewal({ source }: Expiry): string {
  if (source.kind === "site")
    return "renew it, and load it on every node, for example with `crm file add PATH --resource PROXY`";
  const byHand = `renew it, and run \`crm file push ${shellQuote(source.path)}\``;
  if (!source.mayUseCertbot) return byHand;
  return `if certbot renews it, run \`quorate-certbot\` on the node that has the address, to see what fails; otherwise ${byHand}`;
}
