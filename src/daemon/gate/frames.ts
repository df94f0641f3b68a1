/**
 * The frames with which the daemon renews the lease gate, on the loopback interface (docs/internals/lease-gate.md).
 * No I/O.
 *
 * The address is a field of a real IP or ARP header, because nft(8) cannot load a saved rule that takes it from anywhere
 * else. The nonce is the frame's mark.
 */
import { INTERFACE_KEY_BYTES, interfaceKey } from "../../agents/builtin/vip/gate.js";
import type { Millis } from "../../core/model/duration.js";
import { AF_INET, AF_INET6, type Family } from "../../linux/inet.js";
import { ARP_SENDER, type Field, ipField } from "../../linux/netlink/nftables-rules.js";
import { ETH_P_ARP, ETH_P_IP, ETH_P_IPV6, LOOPBACK_INDEX, linkAddress } from "../../linux/packet-socket.js";
import type { GateElement } from "./coverage.js";
import type { Renewal } from "./timeouts.js";

/** The fields after the header, which is padded to the 40 bytes of IPv6. Numbers are big-endian. */
export const FIELDS = {
  secret: { offset: 40, length: 8 },
  /** Empty for an element without an interface. */
  nic: { offset: 48, length: INTERFACE_KEY_BYTES },
  /** Only a frame that adds the nonce has it. */
  nonceMs: { offset: 64, length: 4 },
  isFresh: { offset: 68, length: 4 },
  openMs: { offset: 72, length: 4 },
  guardedMs: { offset: 76, length: 4 },
} as const satisfies Record<string, Field>;
const FRAME_BYTES = 80;

/** The families of the gate's tables. Tables share no sets, so each family needs its own frames. */
export type TableFamily = "inet" | "arp";

export interface Frame {
  readonly table: TableFamily;
  /** A `linkAddress`. */
  readonly destination: Buffer;
  readonly packet: Buffer;
}

/** The change of one element. Without a guard, the address is released. */
export type Order = Pick<Renewal, "isFresh" | "openMs" | "guardedMs"> & { readonly element: GateElement };

/** The numbers for experiments (RFC 3692 and RFC 5494). */
const IP_PROTOCOL = 253;
const ARP_OPERATION = 24;
/** An IP frame is for another host, so that it is discarded even without the gate. ARP has no hook for such frames. */
const OTHER_HOST = Buffer.of(2, 0, 0, 0, 0, 0);
const BROADCAST = Buffer.alloc(6, 255);

interface Format extends Omit<Frame, "packet"> {
  readonly header: readonly number[];
  readonly address: Field;
}

const IPV4: Format = {
  table: "inet",
  destination: linkAddress(LOOPBACK_INDEX, ETH_P_IP, OTHER_HOST),
  header: [0x45, 0, 0, FRAME_BYTES, 0, 0, 0, 0, 0, IP_PROTOCOL],
  address: ipField(AF_INET, "destination"),
};
const IPV6: Format = {
  table: "inet",
  destination: linkAddress(LOOPBACK_INDEX, ETH_P_IPV6, OTHER_HOST),
  header: [0x60, 0, 0, 0, 0, FRAME_BYTES - 40, IP_PROTOCOL],
  address: ipField(AF_INET6, "destination"),
};
const ARP: Format = {
  table: "arp",
  destination: linkAddress(LOOPBACK_INDEX, ETH_P_ARP, BROADCAST),
  header: [0, 1, ETH_P_IP >> 8, 0, 6, 4, 0, ARP_OPERATION],
  address: ARP_SENDER,
};

const FORMATS: Readonly<Record<Family, readonly Format[]>> = { [AF_INET]: [IPV4, ARP], [AF_INET6]: [IPV6] };

/** Returns the frames that add the nonce to all tables. */
export function nonceFrames(secret: Buffer, nonceMs: Millis): Frame[] {
  return [IPV4, ARP].map((format) => {
    const frame = emptyFrame(format, secret);
    frame.packet.writeUInt32BE(nonceMs, FIELDS.nonceMs.offset);
    return frame;
  });
}

export function orderFrames(secret: Buffer, { element, isFresh, openMs, guardedMs }: Order): Frame[] {
  return FORMATS[element.family].map((format) => {
    const frame = emptyFrame(format, secret);
    const { packet } = frame;
    packet.set(element.address, format.address.offset);
    if (element.nic !== undefined) packet.set(interfaceKey(element.nic), FIELDS.nic.offset);
    packet.writeUInt32BE(Number(isFresh), FIELDS.isFresh.offset);
    packet.writeUInt32BE(openMs, FIELDS.openMs.offset);
    packet.writeUInt32BE(guardedMs, FIELDS.guardedMs.offset);
    return frame;
  });
}

function emptyFrame({ table, destination, header }: Format, secret: Buffer): Frame {
  const packet = Buffer.allocUnsafe(FRAME_BYTES).fill(0);
  packet.set(header);
  packet.set(secret, FIELDS.secret.offset);
  return { table, destination, packet };
}
