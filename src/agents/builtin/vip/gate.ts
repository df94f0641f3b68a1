/** Reads the lease gate, which the daemon maintains (docs/internals/lease-gate.md). */

import { AF_INET, AF_INET6, addressBytes, type Family } from "../../../linux/inet.js";
import { SystemError } from "../../../linux/libc.js";
import { setKeys, tableNames } from "../../../linux/netlink/nftables.js";
import { type Dump, NETLINK_NETFILTER, sharedSocket } from "../../../linux/netlink/socket.js";
import { sharedWithinBatch } from "../batch.js";

/** The names of all the gate's tables begin with this. */
export const GATE_TABLE = "quorate-lease";

/** A kind of element. One with an interface silences the address only there. */
export interface GateScope {
  readonly family: Family;
  readonly hasNic: boolean;
}

export const GATE_SCOPES: readonly GateScope[] = [false, true].flatMap((hasNic) =>
  ([AF_INET, AF_INET6] as const).map((family) => ({ family, hasNic })),
);

/**
 * Returns the name of an nftables set of the gate. An address is silent while it is in the set `guarded` and not in the
 * set `open`.
 */
export function gateSet(set: "guarded" | "open", { family, hasNic }: GateScope): string {
  return `${set}${family === AF_INET ? 4 : 6}${hasNic ? "_nic" : ""}`;
}

/** Returns the key of an element: the name of the interface, if any, and then the address. */
function gateKey(address: string, nic?: string): Buffer {
  if (nic === undefined) return addressBytes(address);
  return Buffer.concat([interfaceKey(nic), addressBytes(address)]);
}

/** IFNAMSIZ */
export const INTERFACE_KEY_BYTES = 16;

export function interfaceKey(nic: string): Buffer {
  const name = Buffer.alloc(INTERFACE_KEY_BYTES);
  name.write(nic);
  return name;
}

/** Returns whether the lease of one of the addresses has ended, so that another node may have it. */
export function isSilenced(places: readonly { readonly address: string; readonly nic: string }[]): boolean {
  const keys = toHex(places.flatMap(({ address, nic }) => [gateKey(address), gateKey(address, nic)]));
  const silenced = readSilencedKeys();
  return keys.some((key) => silenced.has(key));
}

const readSilencedKeys = sharedWithinBatch(() => {
  const tables = list(tableNames("inet")).filter((name) => name.startsWith(GATE_TABLE));
  return new Set(tables.flatMap((name) => GATE_SCOPES.flatMap((scope) => listSilencedKeys(name, scope))));
});

function listSilencedKeys(name: string, scope: GateScope): string[] {
  const members = (set: "guarded" | "open") =>
    toHex(list(setKeys({ family: "inet", name }, gateSet(set, scope))).flat());
  // `open` is read last, because it is the one that changes by itself.
  const guarded = members("guarded");
  const open = new Set(guarded.length > 0 ? members("open") : []);
  return guarded.filter((key) => !open.has(key));
}

const toHex = (keys: readonly Buffer[]) => keys.map((key) => key.toString("hex"));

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
