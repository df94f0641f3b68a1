/**
 * The nftables rules of the lease gate (docs/internals/lease-gate.md). An address is silent while it is in the set
 * `guarded` and not in the set `open`. Other rules change those sets when a frame of the daemon passes them.
 */
import { GATE_SCOPES, GATE_TABLE, gateSet, interfaceKey } from "../../agents/builtin/vip/gate.js";
import { AF_INET } from "../../linux/inet.js";
import { bigEndian, type Message, uint32 } from "../../linux/netlink/message.js";
import {
  addChain,
  addCounter,
  addTable,
  addTimeoutSet,
  type Chain,
  flushRules,
  type Table,
} from "../../linux/netlink/nftables.js";
import {
  ARP_SENDER,
  changeSet,
  constant,
  count,
  type Direction,
  field,
  hasFamily,
  ipField,
  is,
  isIn,
  isInRange,
  isNotIn,
  metadata,
  type Rule,
  type Value,
  verdict,
} from "../../linux/netlink/nftables-rules.js";
import { LOOPBACK_INDEX } from "../../linux/packet-socket.js";
import type { AddressRange, Coverage } from "./coverage.js";
import { FIELDS, type Order, type TableFamily } from "./frames.js";
import { NONCE_STEPS_MS } from "./nonce-lifetimes.js";
import { GUARD_STEPS_MS, OPEN_STEPS_MS } from "./timeouts.js";

export interface GateTable extends Table {
  readonly family: TableFamily;
  readonly isOwned: boolean;
}

/**
 * Returns the tables of the session `owner`. An ordinary table survives the daemon, but not `flush ruleset`. An owned
 * table survives that, but not its socket. Its name is unique, because the kernel refuses a saved ruleset that mentions
 * a table which another process owns.
 */
export function gateTables(owner: string): readonly GateTable[] {
  return (["inet", "arp"] as const).flatMap((family) => [
    { family, name: `${GATE_TABLE}-${owner}`, isOwned: true },
    { family, name: GATE_TABLE, isOwned: false },
  ]);
}

export const NONCES = "nonces";
/** The named counter with which the rules confirm a frame. */
export const RECEIPTS = "receipts";

/** Returns the number by which the frame of an order raises the counter of each table, if it has its full effect. */
export function receiptsFor({ openMs, guardedMs }: Order): number {
  return 1 + Number(openMs > 0) + Number(guardedMs > 0);
}

/** Frames pass the ordinary table and then the owned one, before any chain of the host. */
const RENEWAL_PRIORITY = -1_000_000;
const PACKET_OTHERHOST = 3;
const NONCE = [metadata("mark")];
const RECEIPT = count(RECEIPTS);

/**
 * Returns the messages that give a table its rules. They keep the elements of a previous daemon, whose addresses may
 * still exist. They leave `existingSets` alone, because a set that a saved ruleset has restored has other flags.
 */
export function installCommands(
  table: GateTable,
  secret: Buffer,
  coverage: Coverage,
  existingSets: readonly string[],
): readonly Message[] {
  const hasRoom = ({ family }: Pick<AddressRange, "family">) => table.family === "inet" || family === AF_INET;
  const addressSets = GATE_SCOPES.filter(hasRoom).flatMap((scope) => {
    const address = scope.family === AF_INET ? "ipv4_addr" : "ipv6_addr";
    const types = scope.hasNic ? (["ifname", address] as const) : ([address] as const);
    return [gateSet("guarded", scope), gateSet("open", scope)].map((name) => ({ name, types }));
  });
  const sets = [...addressSets, { name: NONCES, types: ["mark"] as const }];
  const ranges = coverage.filter(hasRoom);
  return [
    addTable(table, table.isOwned),
    flushRules(table),
    addCounter(table, RECEIPTS),
    ...sets.flatMap(({ name, types }) => (existingSets.includes(name) ? [] : addTimeoutSet(table, name, types))),
    ...[...gateChains(table, ranges), ...renewalChains(table, ranges, secret)].flatMap((each) => addChain(table, each)),
  ];
}

/**
 * The priorities are outside connection tracking and NAT. Neighbour advertisements have the address as their source.
 * Incoming ARP passes, because only the reply matters. No rule names an interface, so the gate covers all present and
 * future ones, unless the element itself names one.
 */
function gateChains(table: GateTable, ranges: Coverage): Chain[] {
  const rules = (direction: Direction) =>
    ranges.map((range): Rule => {
      const { address, isCovered, guarded, open } = partsOf(table, range, direction);
      const nic = metadata(direction === "source" ? "oifname" : "iifname");
      const key = range.nic === undefined ? [address] : [nic, address];
      // An open address, which is the usual case, needs only the first lookup.
      return [...isCovered, ...isNotIn(open, key), ...isIn(guarded, key), ...verdict("drop")];
    });
  if (table.family === "arp")
    return [{ name: "output", filter: { hook: "arp output", priority: 0 }, rules: rules("source") }];
  return [
    { name: "prerouting", filter: { hook: "prerouting", priority: -500 }, rules: rules("destination") },
    { name: "postrouting", filter: { hook: "postrouting", priority: 500 }, rules: rules("source") },
  ];
}

/** Returns the chains that execute the daemon's frames, each before the chain that jumps to it. */
function renewalChains(table: GateTable, ranges: Coverage, secret: Buffer): Chain[] {
  const chains = ranges.map((range, index) => ({
    range,
    name: `renew${index}`,
    rules: cachedOrderRules(table, range),
  }));
  const addNonce = NONCE_STEPS_MS.map((ms) => [
    ...has("nonceMs", ms),
    ...changeSet("add", NONCES, NONCE, ms),
    ...verdict("return"),
  ]);
  // A frame for an address that the table would not silence gets no receipt.
  const dispatch = chains.map(({ range, name }) => [
    ...has("nonceMs", 0),
    ...partsOf(table, range, "destination").isCovered,
    ...is(field(FIELDS.nic), interfaceKey(range.nic ?? "")),
    ...isIn(NONCES, NONCE),
    ...verdict("jump", name),
  ]);
  const priority = RENEWAL_PRIORITY + Number(table.isOwned);
  const isInet = table.family === "inet";
  const filter = isInet
    ? ({ hook: "ingress", device: "lo", priority } as const)
    : ({ hook: "arp input", priority } as const);
  // Only a packet socket can send these frames. The secret covers frames that the host redirects to the loopback interface.
  const isLocal = isInet
    ? is(metadata("pkttype"), Buffer.of(PACKET_OTHERHOST))
    : is(metadata("iif"), uint32(LOOPBACK_INDEX));
  const isOwn = [...isLocal, ...is(field(FIELDS.secret), secret)];
  const receive = [[...isOwn, ...verdict("jump", "renew")], ...(table.isOwned ? [[...isOwn, ...verdict("drop")]] : [])];
  return [
    ...chains,
    { name: "renew", rules: [...addNonce, ...dispatch] },
    { name: "loopback", filter, rules: receive },
  ];
}

/** These are most of the rules. Encoding them again for a repair would take a large part of a short lease. */
const orderRulesByKind = new Map<string, readonly Rule[]>();

function cachedOrderRules(table: GateTable, range: AddressRange): readonly Rule[] {
  const kind = [table.family, table.isOwned, range.family, range.nic].join();
  return orderRulesByKind.getOrInsertComputed(kind, () =>
    orderRules(table, range).map((rule) => [Buffer.concat(rule)]),
  );
}

/** Returns the rules that execute an `Order` whose nonce has just been found. */
function orderRules(table: GateTable, range: AddressRange): Rule[] {
  const { address, isOfFamily, guarded, open } = partsOf(table, range, "destination");
  const key = range.nic === undefined ? [address] : [constant(interfaceKey(range.nic)), address];
  const change = (operation: "add" | "update" | "delete", set: string, timeoutMs?: number) => [
    ...isOfFamily,
    ...changeSet(operation, set, key, timeoutMs),
  ];
  const steps = (name: "openMs" | "guardedMs", set: string, stepsMs: readonly number[]) =>
    stepsMs.map((ms) => [...has(name, ms), ...change("update", set, ms), ...RECEIPT]);
  // Only the guard of an ordinary table expires, because nobody may be left to release its address.
  const unguard = table.isOwned ? has("guardedMs", 0) : has("isFresh", 1);
  const isGuarded = isInRange(field(FIELDS.guardedMs), bigEndian(1), bigEndian(Math.max(...GUARD_STEPS_MS)));
  const guard = table.isOwned
    ? [[...isGuarded, ...change("add", guarded), ...RECEIPT]]
    : steps("guardedMs", guarded, GUARD_STEPS_MS);
  return [
    [...unguard, ...change("delete", guarded)],
    [...has("isFresh", 1), ...change("delete", open)],
    ...steps("openMs", open, OPEN_STEPS_MS),
    ...guard,
    // A hypervisor may have paused the processor since the first test of the nonce.
    [...isIn(NONCES, NONCE), ...RECEIPT, ...verdict("return")],
    change("delete", open),
  ];
}

function has(name: "nonceMs" | "isFresh" | "openMs" | "guardedMs", value: number): Rule {
  return is(field(FIELDS[name]), bigEndian(value));
}

interface RuleParts {
  readonly address: Value;
  readonly isOfFamily: Rule;
  readonly isCovered: Rule;
  readonly guarded: string;
  readonly open: string;
}

function partsOf(table: GateTable, { family, nic, first, last }: AddressRange, direction: Direction): RuleParts {
  const address = field(table.family === "arp" ? ARP_SENDER : ipField(family, direction));
  const isOfFamily = table.family === "arp" ? [] : hasFamily(family);
  const scope = { family, hasNic: nic !== undefined };
  const isCovered = [...isOfFamily, ...isInRange(address, first, last)];
  return { address, isOfFamily, isCovered, guarded: gateSet("guarded", scope), open: gateSet("open", scope) };
}
