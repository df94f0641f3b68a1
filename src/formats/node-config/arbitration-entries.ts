/**
 * Parses the keys `etcd` and `tickets` of quorate.yaml, which have the options of `crm cluster etcd set` and
 * `crm site ticket add`.
 *
 *     etcd: { endpoints: [https://etcd1:2379], cacert: /etc/quorate/etcd/ca.crt }
 *     tickets:
 *       shop: { lease: 5s, preferred: east }
 */
import * as z from "zod/mini";
import type { DeclaredArbitration } from "../../core/cib/applied-file/declarations.js";
import {
  DEFAULT_TICKET_LEASE_MS,
  MAX_TICKET_LEASE_MS,
  MIN_TICKET_LEASE_MS,
  type TicketOptions,
} from "../../core/cib/membership/membership-config.js";
import { ticketNameError } from "../../core/cib/validation/tickets.js";
import { ETCD_FIELDS, type EtcdOption, etcdConnection } from "../../core/cluster/etcd/declaration.js";
import { validateEtcdOptions } from "../../core/cluster/etcd/validation.js";
import { isNodeName } from "../../core/model/names.js";
import { mapValues } from "../../core/model/records.js";
import { defined } from "../common/defined.js";
import { duration, mapping, type SettingsDocument, selected, textMatching } from "../common/settings-schema.js";

const TEXT = z.optional(z.string());
const URL_LIST = z.array(z.string());
const COMMA_SEPARATED = z.pipe(
  z.string(),
  z.transform((text) => text.split(",")),
);

const ETCD = mapping({
  endpoints: selected<string[]>((value) => (Array.isArray(value) ? URL_LIST : COMMA_SEPARATED)),
  ...(mapValues(ETCD_FIELDS, () => TEXT) as Record<EtcdOption, typeof TEXT>),
});

const TICKET = mapping({
  lease: z.optional(duration(MIN_TICKET_LEASE_MS, MAX_TICKET_LEASE_MS)),
  preferred: z.optional(textMatching("the name of a cluster", isNodeName)),
});

const ENTRIES = z.object({ etcd: z.optional(ETCD), tickets: z.nullish(z.record(z.string(), z.nullable(TICKET))) });

/** Returns the declarations, or undefined if there are none. Reports the invalid ones. */
export function readArbitration(document: SettingsDocument): DeclaredArbitration | undefined {
  const entries = document.validate(ENTRIES);
  const tickets = mapValues(
    entries?.tickets ?? {},
    (entry): TicketOptions => ({
      leaseMs: entry?.lease ?? DEFAULT_TICKET_LEASE_MS,
      ...defined({ preferredSite: entry?.preferred }),
    }),
  );
  for (const name of Object.keys(tickets)) {
    const error = entries?.etcd ? ticketNameError(name) : `the automatic ticket ${name} needs the key "etcd"`;
    if (error !== undefined) document.report(["tickets", name], error);
  }
  const values = entries?.etcd;
  if (!values) return undefined;
  const etcd = etcdConnection(values.endpoints, (option) => values[option]);
  for (const problem of validateEtcdOptions(etcd)) document.report(["etcd"], problem);
  return { etcd, tickets };
}
