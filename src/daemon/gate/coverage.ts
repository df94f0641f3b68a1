/**
 * The addresses for which the lease gate has rules. Every packet of the host passes those rules, so they consult the
 * sets only for a range of addresses, and exist only for the kinds of addresses that are in use. No I/O.
 */
import { INTERFACE_KEY_BYTES } from "../../agents/builtin/vip/gate.js";
import { AF_INET, AF_INET6, addressBytes, type Family } from "../../linux/inet.js";
import { decodeString } from "../../linux/netlink/message.js";

/** A member of the gate's sets. With an interface, it silences the address only there. */
export interface GateElement {
  readonly family: Family;
  readonly address: Buffer;
  readonly nic: string | undefined;
}

export interface AddressRange extends Omit<GateElement, "address"> {
  readonly first: Buffer;
  readonly last: Buffer;
}

/** At most one range for each family and interface. */
export type Coverage = readonly AddressRange[];

/** Parses `ADDRESS` or `ADDRESS%INTERFACE`. */
export function parseElement(key: string): GateElement {
  const [address = "", nic] = key.split("%");
  return element(addressBytes(address), nic);
}

/** Decodes the key of a set. */
export function decodeElement(key: Buffer, hasNic: boolean): GateElement {
  return hasNic ? element(key.subarray(INTERFACE_KEY_BYTES), decodeString(key)) : element(key, undefined);
}

function element(address: Buffer, nic: string | undefined): GateElement {
  return { family: address.length === 4 ? AF_INET : AF_INET6, address, nic };
}

export function covers(coverage: Coverage, wanted: GateElement): boolean {
  const range = rangeOf(coverage, wanted);
  return range !== undefined && range.first.compare(wanted.address) <= 0 && wanted.address.compare(range.last) <= 0;
}

/** Returns a coverage that includes the element: `coverage` itself, if it does already. */
export function widen(coverage: Coverage, wanted: GateElement): Coverage {
  if (covers(coverage, wanted)) return coverage;
  const { family, nic, address } = wanted;
  const range = rangeOf(coverage, wanted);
  if (!range) return [...coverage, { family, nic, first: address, last: address }];
  const end = address.compare(range.first) < 0 ? { first: address } : { last: address };
  return coverage.map((each) => (each === range ? { ...range, ...end } : each));
}

function rangeOf(coverage: Coverage, { family, nic }: GateElement): AddressRange | undefined {
  return coverage.find((range) => range.family === family && range.nic === nic);
}
