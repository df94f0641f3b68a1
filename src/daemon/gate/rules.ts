/**
 * The nftables commands of the lease gate (docs/internals/lease-gate.md). An address is silent while it is in the set
 * `guarded` and not in the set `open`. No rule names an interface, so the gate covers all present and future ones.
 */
import { GATE_TABLE, gateSet } from "../../agents/builtin/vip/gate.js";
import type { Millis } from "../../core/model/duration.js";
import { AF_INET, AF_INET6, addressBytes, type Family, familyOf } from "../../linux/inet.js";
import { type Message, uint32 } from "../../linux/netlink/message.js";
import type { FilterChain, SetElement, Table } from "../../linux/netlink/nftables.js";
import {
  addElements,
  addTable,
  addTimeoutSet,
  deleteElements,
  deleteTable,
  setFilterChain,
} from "../../linux/netlink/nftables.js";
import { ARP_SENDER, dropDifference, ipField, type Rule } from "../../linux/netlink/nftables-rules.js";

/** One tick at 100 Hz. The kernel rounds a shorter timeout down to 0, which means that the element never expires. */
const MIN_TIMEOUT_MS: Millis = 10;

const VERSIONS = [AF_INET, AF_INET6] as const;

interface GateTable {
  readonly family: Table["family"];
  readonly versions: readonly Family[];
  readonly chains: readonly FilterChain[];
}

/**
 * The priorities are outside connection tracking and NAT. Neighbour advertisements have the address as their source.
 * Incoming ARP passes, because only the reply matters.
 */
const TABLES: readonly GateTable[] = [
  {
    family: "inet",
    versions: VERSIONS,
    chains: [
      {
        name: "prerouting",
        hook: "prerouting",
        priority: -500,
        rules: dropIp("destination"),
      },
      { name: "postrouting", hook: "postrouting", priority: 500, rules: dropIp("source") },
    ],
  },
  {
    family: "arp",
    versions: [AF_INET],
    chains: [
      { name: "output", hook: "arp output", priority: 0, rules: [dropDifference(ARP_SENDER, ...sets(AF_INET))] },
    ],
  },
];

/**
 * The tables of the session `owner`. An ordinary table survives the daemon, but not `flush ruleset`. An owned table
 * survives that, but not its socket. Its name is unique, because the kernel refuses a saved ruleset that mentions a
 * table which another process owns.
 */
function tables(owner: string) {
  return TABLES.flatMap((table) => [
    { ...table, name: GATE_TABLE, isOwned: false },
    { ...table, name: `${GATE_TABLE}-${owner}`, isOwned: true },
  ]);
}

/** In an ordinary table, so that adding a nonce also detects a flushed ruleset. */
const NONCES = [{ family: "inet", name: GATE_TABLE }, "nonces"] as const;

function sets(version: Family): [guarded: string, open: string] {
  return [gateSet("guarded", version), gateSet("open", version)];
}

function dropIp(direction: "source" | "destination"): Rule[] {
  return VERSIONS.map((version) => dropDifference(ipField(version, direction), ...sets(version)));
}

/** Idempotent. Keeps the elements of a previous daemon, whose addresses may still exist. */
export function installCommands(owner: string): readonly Message[] {
  const commands = tables(owner).flatMap((table) => [
    addTable(table, table.isOwned),
    ...table.versions.flatMap((version) =>
      sets(version).map((set) => addTimeoutSet(table, set, version === AF_INET ? "ipv4_addr" : "ipv6_addr")),
    ),
    ...table.chains.flatMap((chain) => setFilterChain(table, chain)),
  ]);
  return [...commands, addTimeoutSet(...NONCES, "mark")];
}

export function uninstallCommands(owner: string): readonly Message[] {
  return tables(owner).flatMap(deleteTable);
}

export function addNonceCommands(nonce: number, timeoutMs: Millis): readonly Message[] {
  return addElements(...NONCES, [{ key: uint32(nonce), timeoutMs }]);
}

export interface AddressTimeouts {
  readonly address: string;
  readonly openMs: Millis;
  /** Applies to the ordinary tables, which must not block the address for ever if nobody is left to clean up. */
  readonly guardedMs: Millis;
}

/** One transaction that fails as a whole once `nonce` has expired. Addresses must be distinct. */
export function updateCommands(
  owner: string,
  gated: readonly AddressTimeouts[],
  released: readonly string[],
  nonce: number,
): readonly Message[] {
  const commands = VERSIONS.flatMap((version) => {
    const present = gated.flatMap((each) =>
      familyOf(each.address) === version ? { ...each, ...keyOf(each.address) } : [],
    );
    const kept = present.map(({ key }) => ({ key }));
    const gone = released.filter((address) => familyOf(address) === version).map(keyOf);
    const all = [...kept, ...gone];
    const guardedFor = present.flatMap(({ key, guardedMs }) => expiring(key, guardedMs));
    const openFor = present.flatMap(({ key, openMs }) => expiring(key, openMs));
    const [guarded, open] = sets(version);
    return tables(owner)
      .filter(({ versions }) => versions.includes(version))
      .flatMap((table) => [
        ...remove(table, guarded, table.isOwned ? gone : all),
        ...addElements(table, guarded, table.isOwned ? kept : guardedFor),
        ...remove(table, open, all),
        ...addElements(table, open, openFor),
      ]);
  });
  // Last, so that the kernel has started all timeouts when it checks the nonce.
  return [...commands, ...deleteElements(...NONCES, [{ key: uint32(nonce) }])];
}

function keyOf(address: string): SetElement {
  return { key: addressBytes(address) };
}

function expiring(key: Buffer, timeoutMs: Millis): readonly SetElement[] {
  return timeoutMs < MIN_TIMEOUT_MS ? [] : [{ key, timeoutMs }];
}

/** Adding the elements first makes the deletion succeed if they have expired. */
function remove(table: Table, set: string, elements: readonly SetElement[]): readonly Message[] {
  return [...addElements(table, set, elements), ...deleteElements(table, set, elements)];
}
