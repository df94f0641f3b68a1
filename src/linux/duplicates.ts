/**
 * Finds the hosts that answer for an address, on Ethernet. It reads the answers from the wire. `probeNeighbours`
 * would reset the kernel's entry for the address, through which a handover that begins meanwhile forwards its packets.
 */
import { setTimeout as delay } from "node:timers/promises";
import { AF_INET, AF_INET6, addressBytes, addressText, familyOf, RawSocket } from "./inet.js";
import { close, receive, SOCK_CLOEXEC, SOCK_DGRAM, SOL_SOCKET, setSocketOption, socket } from "./libc.js";
import { ADVERTISEMENT, askForAddress, IPPROTO_ICMPV6, TARGET_LINK_LAYER_ADDRESS } from "./neighbour.js";
import type { Link } from "./netlink/links.js";
import { AF_PACKET, ETH_P_ARP } from "./packet-socket.js";
import { acceptOnly } from "./socket-filter.js";

const SO_BINDTOIFINDEX = 62;
const MAC_BYTES = 6;
/** The lengths of both kinds of address, and the operation "reply" (RFC 826). */
const ARP_REPLY_WORD = { hasIpv4Header: false, offset: 4, word: 0x0604_0002 };
/** Bounds the work that a flood of packets causes. */
const MAX_PACKETS = 1024;

interface Claim {
  readonly address: string;
  readonly hardware: Buffer;
}

interface HeldAddress {
  readonly address: string;
  readonly link: Link;
}

/**
 * Resolves with the answers for the addresses, which may come from this host's other interfaces. A question that cannot be
 * sent, as without CAP_NET_RAW, has no answer.
 */
export async function findClaims(held: readonly HeldAddress[], waitMs: number): Promise<Claim[]> {
  const onEthernet = held.filter(({ link }) => isActiveEthernet(link));
  const ipv4 = onEthernet.filter(({ address }) => familyOf(address) === AF_INET);
  const ipv6 = onEthernet.filter(({ address }) => familyOf(address) === AF_INET6);
  const claims = await Promise.allSettled([
    ipv4.length > 0 ? askWithArp(ipv4, waitMs) : [],
    ...ipv6.map((each) => askWithNdp(each, waitMs)),
  ]);
  return claims.flatMap((each) => (each.status === "fulfilled" ? each.value : []));
}

/** Returns whether `findClaims` can ask on the link. */
export function isActiveEthernet({ state, hardware }: Link): boolean {
  return state === "up" && hardware?.address.length === MAC_BYTES;
}

async function askWithArp(held: readonly HeldAddress[], waitMs: number): Promise<Claim[]> {
  // The protocol is in network byte order.
  const fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, Buffer.of(ETH_P_ARP >> 8, ETH_P_ARP).readUInt16LE());
  try {
    acceptOnly(fd, ARP_REPLY_WORD);
    return (await askAndCollect(fd, held, waitMs)).flatMap((packet) => {
      const address = addressText(packet.subarray(14, 18));
      const isForUs = held.some(
        (each) => each.address === address && each.link.hardware?.address.equals(packet.subarray(18, 24)),
      );
      return isForUs ? { address, hardware: packet.subarray(8, 14) } : [];
    });
  } finally {
    // Closing a packet socket takes many milliseconds.
    await close.inThread(fd);
  }
}

/**
 * Returns the answers to a neighbour solicitation for the address. An advertisement has its target at offset 8, and
 * then an option with the hardware address (RFC 4861, section 4.4).
 */
async function askWithNdp(held: HeldAddress, waitMs: number): Promise<Claim[]> {
  using raw = new RawSocket(AF_INET6, IPPROTO_ICMPV6);
  const target = addressBytes(held.address);
  setSocketOption(raw.fd, SOL_SOCKET, SO_BINDTOIFINDEX, held.link.index);
  acceptOnly(raw.fd, { hasIpv4Header: false, offset: 20, word: target.readUInt32BE(12) });
  return (await askAndCollect(raw.fd, [held], waitMs))
    .filter(
      (packet) =>
        packet[0] === ADVERTISEMENT &&
        target.equals(packet.subarray(8, 24)) &&
        packet[24] === TARGET_LINK_LAYER_ADDRESS,
    )
    .map((packet) => ({ address: held.address, hardware: packet.subarray(26, 32) }));
}

/** Resolves with the first 32 bytes of each packet that arrives in time. */
async function askAndCollect(fd: number, held: readonly HeldAddress[], waitMs: number): Promise<Buffer[]> {
  for (const { address, link } of held) if (link.hardware) askForAddress(link.index, link.hardware, address);
  await delay(waitMs);
  const packets: Buffer[] = [];
  while (packets.length < MAX_PACKETS) {
    const packet = Buffer.alloc(32);
    if (receive(fd, packet) === undefined) break;
    packets.push(packet);
  }
  return packets;
}
