/**
 * The matches and statements from which nftables rules are composed. Each is a list of the kernel's expressions, whose
 * attributes are numbered as in their `enum nft_NAME_attributes` (linux/netfilter/nf_tables.h).
 */
import { AF_INET, AF_INET6, addressBytes, type Family, familyOf } from "../inet.js";
import { attribute, bigEndian, cString, nested, uint32 } from "./message.js";

export type Rule = readonly Buffer[];

/** Every value passes through this register. */
const REGISTER = bigEndian(1);
/** Follows the 16 bytes of the first, and so holds the second part of a key. */
const NEXT_REGISTER = bigEndian(2);
const NETWORK_HEADER = 1;
const TRANSPORT_HEADER = 2;
const META_INTERFACE_NAME = { in: 6, out: 7 };
const META_NFPROTO = 15;
const META_L4PROTO = 16;

type Direction = "source" | "destination";

/** An address in a packet. `family` selects the packets that have the field, in an `inet` table. */
export interface AddressField {
  readonly family?: Family;
  readonly offset: number;
  readonly length: number;
}

/** RFC 826, with Ethernet addresses. */
export const ARP_SENDER: AddressField = { offset: 14, length: 4 };

/** Returns the position of the source or destination address in an IP header (RFC 791 and RFC 8200). */
export function ipField(family: Family, direction: Direction): AddressField {
  const [source, length] = family === AF_INET6 ? [8, 16] : [12, 4];
  return { family, offset: direction === "source" ? source : source + length, length };
}

/**
 * Returns the rule `KEY @INCLUDED KEY != @EXCLUDED drop`. The key is the field, or with `side`, `iifname . FIELD` or
 * `oifname . FIELD`.
 */
export function dropDifference(field: AddressField, included: string, excluded: string, side?: "in" | "out"): Rule {
  const { family, offset, length } = field;
  const lookUp = (set: string, isInverted: boolean) => [
    ...(side ? [expression("meta", { 1: REGISTER, 2: bigEndian(META_INTERFACE_NAME[side]) })] : []),
    load(NETWORK_HEADER, offset, length, side ? NEXT_REGISTER : REGISTER),
    expression("lookup", { 1: cString(set), 2: REGISTER, 5: bigEndian(Number(isInverted)) }),
  ];
  // Register 0 is the verdict, and code 0 is "drop".
  const drop = expression("immediate", { 1: bigEndian(0), 2: [nested(2, attribute(1, bigEndian(0)))] });
  return [...(family ? meta(META_NFPROTO, family) : []), ...lookUp(included, false), ...lookUp(excluded, true), drop];
}

/** Returns the match `ip saddr ADDRESS`, and likewise for the destination and for IPv6. */
export function hasAddress(direction: Direction, address: string): Rule {
  const { family = AF_INET, offset, length } = ipField(familyOf(address), direction);
  return [...meta(META_NFPROTO, family), load(NETWORK_HEADER, offset, length), equals(addressBytes(address))];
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
    ...meta(META_L4PROTO, number),
    load(TRANSPORT_HEADER, offset, 2),
    equals(port(from)),
    expression("immediate", { 1: REGISTER, 2: data(port(to)) }),
    expression("payload", {
      2: bigEndian(TRANSPORT_HEADER),
      3: bigEndian(offset),
      4: bigEndian(2),
      5: REGISTER,
      ...checksum,
    }),
  ];
}

function meta(key: number, value: number): Rule {
  return [expression("meta", { 1: REGISTER, 2: bigEndian(key) }), equals(Buffer.from([value]))];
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
