/** The connection to etcd, as `crm cluster etcd set` and quorate.yaml state it. */
import type { EtcdConnection } from "../../cib/applied-file/declarations.js";
import { DEFAULT_ETCD_PREFIX } from "../../cib/membership/membership-config.js";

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
