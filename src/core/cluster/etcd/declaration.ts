/** The connection to etcd and the automatic tickets, as `crm cluster etcd set`, `crm site ticket add` and quorate.yaml state them. */
import type { DeclaredArbitration, EtcdConnection } from "../../cib/applied-file/declarations.js";
import { DEFAULT_ETCD_PREFIX, type MembershipConfig } from "../../cib/membership/membership-config.js";
import { deepEqual } from "../../model/deep-equal.js";
import { getOwn, pick } from "../../model/records.js";
import type { MembershipEdit } from "../quorum/membership-edits.js";

/** The stored field of each option that has one value. An option has the same name in the command and in the file. */
export const ETCD_FIELDS = {
  prefix: "prefix",
  cacert: "caFile",
  cert: "certFile",
  key: "keyFile",
  user: "user",
  "password-file": "passwordFile",
} as const satisfies Record<string, keyof EtcdConnection>;

export type EtcdOption = keyof typeof ETCD_FIELDS;

/** Returns the connection with these endpoints. `read` returns the value of an option. An empty value is no value. */
export function etcdConnection(
  endpoints: readonly string[],
  read: (option: EtcdOption) => string | undefined,
): EtcdConnection {
  const fields = Object.entries(ETCD_FIELDS).map(([option, field]) => [field, read(option as EtcdOption)]);
  return {
    endpoints: endpoints.map((url) => url.trim().replace(/\/$/, "")),
    prefix: DEFAULT_ETCD_PREFIX,
    ...Object.fromEntries(fields.filter(([, value]) => value)),
  };
}

/**
 * Returns the edits that give the cluster what a file declares. They remove nothing, because the loss of a ticket stops
 * its services. `newClusterId` applies if the cluster does not use etcd yet.
 */
export function arbitrationEdits(
  membership: MembershipConfig,
  { etcd, tickets }: DeclaredArbitration,
  newClusterId: string,
): MembershipEdit[] {
  const identity = membership.etcd ? pick(membership.etcd, "clusterId", "replacesOwner") : { clusterId: newClusterId };
  const connection = { ...etcd, ...identity };
  const edits: MembershipEdit[] = deepEqual(connection, membership.etcd) ? [] : [{ kind: "etcd", options: connection }];
  for (const [ticket, options] of Object.entries(tickets))
    if (!deepEqual(options, getOwn(membership.tickets ?? {}, ticket))) edits.push({ kind: "ticket", ticket, options });
  return edits;
}
