/** Reads the lease gate, which the daemon maintains (docs/internals/lease-gate.md). */
import { AF_INET, addressText, type Family, familyOf } from "../../../linux/inet.js";
import { SystemError } from "../../../linux/libc.js";
import { setKeys, tableNames } from "../../../linux/netlink/nftables.js";
import { type Dump, NETLINK_NETFILTER, sharedSocket } from "../../../linux/netlink/socket.js";

/** The names of all the gate's tables begin with this. */
export const GATE_TABLE = "quorate-lease";

/** An address is silent while it is in the set `guarded` and not in the set `open`. */
export function gateSet(set: "guarded" | "open", family: Family): string {
  return `${set}${family === AF_INET ? 4 : 6}`;
}

/** Returns the addresses whose lease has ended, so that another node may have them. */
export function silencedAddresses(addresses: readonly string[]): ReadonlySet<string> {
  const tables = list(tableNames("inet")).filter((name) => name.startsWith(GATE_TABLE));
  const silenced = tables.flatMap((name) =>
    [...new Set(addresses.map(familyOf))].flatMap((family) => {
      const members = (set: "guarded" | "open") =>
        list(setKeys({ family: "inet", name }, gateSet(set, family)))
          .flat()
          .map(addressText);
      // `open` is read last, because it is the one that changes by itself.
      const [guarded, open] = [members("guarded"), new Set(members("open"))];
      return guarded.filter((address) => !open.has(address));
    }),
  );
  return new Set(silenced);
}

/** These errors mean that a table has just been removed, or that this kernel has no gate. */
const ABSENT = ["ENOENT", "EPROTONOSUPPORT", "EOPNOTSUPP", "ENOTSUP", "EINVAL"];

function list<T>(dump: Dump<T>): T[] {
  try {
    return sharedSocket(NETLINK_NETFILTER).dump(dump);
  } catch (error) {
    if (error instanceof SystemError && ABSENT.includes(error.code)) return [];
    throw error;
  }
}
