/**
 * The matches and statements from which nftables rules are composed. Each is a list of the kernel's expressions, whose
 * attributes are numbered as in their `enum nft_NAME_attributes` (linux/netfilter/nf_tables.h).
 */
import { AF_INET6, addressBytes, type Family, familyOf } from "../inet.js";
import { attribute, bigEndian, cString, nested, uint32 } from "./message.js";

export type Rule = readonly Buffer[];

/** Loads a value into a register. A key is a list of values, all but the last of 16 bytes. */
export type Value = (register: Buffer) => Buffer;

/** Every value passes through this register. The next one holds the second part of a key. */
const REGISTER = bigEndian(1);
const NETWORK_HEADER = 1;
const TRANSPORT_HEADER = 2;
/** enum nft_meta_keys */
const META = { mark: 3, iif: 4, iifname: 6, oifname: 7, nfproto: 15, l4proto: 16, pkttype: 19 };

export type Direction = "source" | "destination";

export interface Field {
  /** From the start of the network header. */
  readonly offset: number;
  readonly length: number;
}

/** RFC 826, with Ethernet addresses. */
export const ARP_SENDER: Field = { offset: 14, length: 4 };

/** Returns the position of the source or destination address in an IP header (RFC 791 and RFC 8200). */
export function ipField(family: Family, direction: Direction): Field {
  const [source, length] = family === AF_INET6 ? [8, 16] : [12, 4];
  return { offset: direction === "source" ? source : source + length, length };
}

export function field({ offset, length }: Field): Value {
  return (register) => load(NETWORK_HEADER, offset, length, register);
}

export function metadata(key: keyof typeof META): Value {
  return (register) => expression("meta", { 1: register, 2: bigEndian(META[key]) });
}

export function constant(bytes: Buffer): Value {
  return (register) => expression("immediate", { 1: register, 2: data(bytes) });
}

/** Returns the match `VALUE BYTES`. */
export function is(value: Value, bytes: Buffer): Rule {
  return [value(REGISTER), equals(bytes)];
}

/** Returns the match `VALUE FIRST-LAST`. The kernel is faster at testing for a single value. */
export function isInRange(value: Value, first: Buffer, last: Buffer): Rule {
  if (first.equals(last)) return is(value, first);
  return [value(REGISTER), expression("range", { 1: REGISTER, 2: bigEndian(0), 3: data(first), 4: data(last) })];
}

/** Returns the match `meta nfproto FAMILY`, which must precede a field of an IP header in an `inet` table. */
export function hasFamily(family: Family): Rule {
  return is(metadata("nfproto"), Buffer.of(family));
}

/** Returns the match `KEY @SET`. */
export function isIn(set: string, key: readonly Value[]): Rule {
  return [...loadKey(key), expression("lookup", { 1: cString(set), 2: REGISTER })];
}

/** Returns the match `KEY != @SET`. */
export function isNotIn(set: string, key: readonly Value[]): Rule {
  return [...loadKey(key), expression("lookup", { 1: cString(set), 2: REGISTER, 5: bigEndian(1) })];
}

/** enum nft_dynset_ops */
const SET_OPERATIONS = { add: 0, update: 1, delete: 2 };

/**
 * Returns the statement `OPERATION @SET { KEY timeout TIMEOUT }`, which changes a set without a transaction. Only
 * `update` restarts the timeout of an existing element. The kernel rounds the timeout down to clock ticks, and an
 * element with 0 ticks never expires. The rule ends here if the set is full.
 */
export function changeSet(
  operation: keyof typeof SET_OPERATIONS,
  set: string,
  key: readonly Value[],
  timeoutMs?: number,
): Rule {
  const timeout: Record<number, Buffer> =
    timeoutMs === undefined ? {} : { 6: Buffer.concat([bigEndian(0), bigEndian(timeoutMs)]) };
  const attributes = { 1: cString(set), 3: bigEndian(SET_OPERATIONS[operation]), 4: REGISTER, ...timeout };
  return [...loadKey(key), expression("dynset", attributes)];
}

function loadKey(key: readonly Value[]): Rule {
  return key.map((value, index) => value(bigEndian(1 + index)));
}

/** Returns the statement `counter name COUNTER`. */
export function count(counter: string): Rule {
  const NFT_OBJECT_COUNTER = 1;
  return [expression("objref", { 1: bigEndian(NFT_OBJECT_COUNTER), 2: cString(counter) })];
}

/** NF_DROP and enum nft_verdicts */
const VERDICTS = { drop: 0, jump: -3, return: -5 };

/** Returns the statement `drop`, `return` or `jump CHAIN`. */
export function verdict(name: keyof typeof VERDICTS, chain?: string): Rule {
  const parts = [attribute(1, bigEndian(VERDICTS[name])), ...(chain ? [attribute(2, cString(chain))] : [])];
  // Register 0 holds the verdict.
  return [expression("immediate", { 1: bigEndian(0), 2: [nested(2, ...parts)] })];
}

/** Returns the match `ip saddr ADDRESS`, and likewise for the destination and for IPv6. */
export function hasAddress(direction: Direction, address: string): Rule {
  const family = familyOf(address);
  return [...hasFamily(family), ...is(field(ipField(family, direction)), addressBytes(address))];
}

/** Returns the match `fib daddr type local`. */
export function hasLocalDestination(): Rule {
  const RESULT_ADDRESS_TYPE = 3;
  const BY_DESTINATION = 2;
  const RTN_LOCAL = 2;
  const lookUp = expression("fib", { 1: REGISTER, 2: bigEndian(RESULT_ADDRESS_TYPE), 3: bigEndian(BY_DESTINATION) });
  return [lookUp, equals(uint32(RTN_LOCAL))];
}

const TRANSPORTS = { tcp: { number: 6, checksumOffset: 16 }, udp: { number: 17, checksumOffset: 6 } };

/** Returns the rule `tcp dport FROM tcp dport set TO`, and likewise for the source and for UDP. */
export function rewritePort(protocol: keyof typeof TRANSPORTS, direction: Direction, from: number, to: number): Rule {
  const { number, checksumOffset } = TRANSPORTS[protocol];
  const offset = direction === "source" ? 0 : 2;
  const port = (value: number) => bigEndian(value).subarray(2);
  const INTERNET_CHECKSUM = 1;
  const checksum = { 6: bigEndian(INTERNET_CHECKSUM), 7: bigEndian(checksumOffset) };
  return [
    ...is(metadata("l4proto"), Buffer.of(number)),
    load(TRANSPORT_HEADER, offset, 2),
    equals(port(from)),
    constant(port(to))(REGISTER),
    expression("payload", {
      2: bigEndian(TRANSPORT_HEADER),
      3: bigEndian(offset),
      4: bigEndian(2),
      5: REGISTER,
      ...checksum,
    }),
  ];
}

function load(header: number, offset: number, length: number, register = REGISTER): Buffer {
  return expression("payload", { 1: register, 2: bigEndian(header), 3: bigEndian(offset), 4: bigEndian(length) });
}

function equals(value: Buffer): Buffer {
  return expression("cmp", { 1: REGISTER, 2: bigEndian(0), 3: data(value) });
}

function data(value: Buffer): readonly Buffer[] {
  return [attribute(1, value)];
}

/** Returns an encoded expression, whose `values` are keyed by attribute type. A list of attributes is nested. */
function expression(name: string, values: Readonly<Record<number, Buffer | readonly Buffer[]>>): Buffer {
  const attributes = Object.entries(values).map(([type, value]) =>
    Buffer.isBuffer(value) ? attribute(Number(type), value) : nested(Number(type), ...value),
  );
  return nested(1, attribute(1, cString(name)), nested(2, ...attributes));
}
