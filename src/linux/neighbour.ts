/** ARP and NDP: finds out whether another host has an address, and announces that this host has it. */
import { setTimeout as delay } from "node:timers/promises";
import { AF_INET, AF_INET6, addressBytes, addressText, familyOf, RawSocket } from "./inet.js";
import { setSocketOption } from "./libc.js";
import { ADDRESSES } from "./netlink/addresses.js";
import { LINKS, type Link, type LinkHardware } from "./netlink/links.js";
import {
  NEIGHBOURS,
  type Neighbour,
  type NeighbourEntry,
  removeNeighbour,
  setNeighbourState,
  useNeighbour,
} from "./netlink/neighbours.js";
import { NETLINK_ROUTE, sharedSocket } from "./netlink/socket.js";
import { ETH_P_ARP, ETH_P_IP, linkAddress, sendFrame } from "./packet-socket.js";
import { readSetting } from "./sysctl.js";

/**
 * Returns the targets for which another host answers within `waitMs`. The kernel resolves them afresh, so this works
 * on every type of interface. It leaves no cache entry behind. A target that cannot be probed counts as unanswered.
 */
export async function probeNeighbours(targets: readonly Neighbour[], waitMs: number): Promise<NeighbourEntry[]> {
  if (targets.length === 0) return [];
  const kernel = sharedSocket(NETLINK_ROUTE);
  // This probe resets entries that a running one has yet to read.
  if (runningProbes.size > 0) collectAnswers();
  kernel.request(targets.flatMap((target) => [setNeighbourState(target, "failed"), useNeighbour(target)]));
  solicitWithoutLinkLocal(targets);
  const probe: RunningProbe = { wanted: new Set(targets.map(keyOf)), answers: new Map() };
  runningProbes.add(probe);
  try {
    await delay(waitMs);
    collectAnswers();
    return [...probe.answers.values()];
  } finally {
    runningProbes.delete(probe);
    const unwanted = targets.filter((target) => ![...runningProbes].some(({ wanted }) => wanted.has(keyOf(target))));
    if (unwanted.length > 0) kernel.request(unwanted.map(removeNeighbour));
  }
}

interface RunningProbe {
  readonly wanted: ReadonlySet<string>;
  readonly answers: Map<string, NeighbourEntry>;
}

/** Probes of the same address share one entry in the kernel, which the last of them removes. */
const runningProbes = new Set<RunningProbe>();

function collectAnswers(): void {
  const entries = sharedSocket(NETLINK_ROUTE).dump(NEIGHBOURS);
  for (const entry of entries.filter(({ state }) => ANSWERED.includes(state)))
    for (const { wanted, answers } of runningProbes) if (wanted.has(keyOf(entry))) answers.set(keyOf(entry), entry);
}

/** A reachable entry becomes `delay` when it is used after its time has run out. */
const ANSWERED: readonly NeighbourEntry["state"][] = ["reachable", "delay"];
const keyOf = ({ index, address }: Neighbour) => `${index} ${address}`;

/**
 * Sends the neighbour solicitations that the kernel omits on an interface without an IPv6 link-local address. There, it
 * resolves a neighbour only for a packet from one of the interface's addresses: not for a probe, a forwarded packet or
 * a drained connection. It does accept the answer, if the neighbour has an entry. Other neighbours are ignored.
 */
export function solicitWithoutLinkLocal(neighbours: readonly Neighbour[]): void {
  const ipv6 = neighbours.filter(isIpv6);
  if (ipv6.length === 0) return;
  const kernel = sharedSocket(NETLINK_ROUTE);
  const linkLocal = kernel.dump(ADDRESSES).filter((each) => each.isLinkLocal && isIpv6(each));
  const omitted = ipv6.filter(({ index }) => !linkLocal.some((each) => each.index === index));
  if (omitted.length === 0) return;
  const links = kernel.dump(LINKS);
  for (const { index, address } of omitted) {
    const hardware = links.find((link) => link.index === index)?.hardware;
    try {
      if (hardware) askForAddress(index, hardware, address);
    } catch {
      // The interface is down or has no IPv6 address, so the neighbour stays unresolved.
    }
  }
}

const isIpv6 = ({ address }: Neighbour) => familyOf(address) === AF_INET6;

/**
 * Tells the hosts on the link that the addresses are on this interface. Does nothing if the interface does not resolve
 * addresses. Tries every address, and returns the errors. Needs CAP_NET_RAW.
 */
export function announceAddresses(link: Link, addresses: readonly string[]): unknown[] {
  const { index, name, hardware } = link;
  if (!hardware) return [];
  const errors: unknown[] = [];
  let isRouter: boolean | undefined;
  for (const address of addresses) {
    try {
      if (familyOf(address) === AF_INET) sendGratuitousArp(index, hardware, address);
      else {
        isRouter ??= (readSetting(`net/ipv6/conf/${name}/forwarding`) ?? 0) !== 0;
        sendNdp(index, ALL_NODES, neighbourAdvertisement(hardware, address, isRouter), address);
      }
    } catch (error) {
      errors.push(error);
    }
  }
  return errors;
}

const ARP_REQUEST = 1;
const ARP_REPLY = 2;

/** Sends both a reply and a request (RFC 5227, section 3), because some hosts accept only one form. */
function sendGratuitousArp(index: number, hardware: LinkHardware, address: string): void {
  const ip = addressBytes(address);
  for (const operation of [ARP_REPLY, ARP_REQUEST])
    broadcastArp(index, hardware, arpPacket(operation, hardware, ip, ip));
}

/** Asks who has the address. An ARP probe names no sender, so it changes no cache (RFC 5227, section 2.1.1). */
export function askForAddress(index: number, hardware: LinkHardware, address: string): void {
  if (familyOf(address) === AF_INET)
    broadcastArp(index, hardware, arpPacket(ARP_REQUEST, hardware, Buffer.alloc(4), addressBytes(address)));
  else sendNdp(index, solicitedNodeAddress(address), neighbourSolicitation(hardware, address));
}

function broadcastArp(index: number, hardware: LinkHardware, packet: Buffer): void {
  sendFrame(linkAddress(index, ETH_P_ARP, hardware.broadcast), packet);
}

/** Returns an ARP packet (RFC 826). Linux takes a reply for gratuitous only if both hardware addresses are the same. */
function arpPacket(
  operation: number,
  { type, address, broadcast }: LinkHardware,
  sender: Buffer,
  target: Buffer,
): Buffer {
  const header = Buffer.from([type >> 8, type, ETH_P_IP >> 8, 0, address.length, target.length, 0, operation]);
  return Buffer.concat([header, address, sender, operation === ARP_REPLY ? address : broadcast, target]);
}

const IPPROTO_IPV6 = 41;
export const IPPROTO_ICMPV6 = 58;
const IPV6_MULTICAST_HOPS = 18;
const IPV6_MULTICAST_LOOP = 19;
const ALL_NODES = "ff02::1";

/**
 * Sends an NDP packet to a multicast group. The kernel fills in the checksum. Receivers require a hop limit of 255 (RFC
 * 4861, section 7.1.2).
 */
function sendNdp(index: number, group: string, packet: Buffer, source?: string): void {
  using raw = new RawSocket(AF_INET6, IPPROTO_ICMPV6);
  setSocketOption(raw.fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 255);
  setSocketOption(raw.fd, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 0);
  if (source) raw.bind(source, index);
  raw.send(packet, group, index);
}

/** Returns the solicited-node multicast address of the target (RFC 4291, section 2.7.1). */
function solicitedNodeAddress(target: string): string {
  return addressText(
    Buffer.concat([addressBytes("ff02::1:ff00:0").subarray(0, 13), addressBytes(target).subarray(13)]),
  );
}

const SOLICITATION = 135;
export const ADVERTISEMENT = 136;
const ROUTER = 0x80;
const OVERRIDE = 0x20;
const SOURCE_LINK_LAYER_ADDRESS = 1;
export const TARGET_LINK_LAYER_ADDRESS = 2;
const ARPHRD_INFINIBAND = 32;

/**
 * Returns a Neighbor Advertisement (RFC 4861, section 4.4). A host that receives one without the Router flag deletes
 * its routes through that address (section 7.2.5).
 */
function neighbourAdvertisement(hardware: LinkHardware, target: string, isRouter: boolean): Buffer {
  const header = Buffer.from([ADVERTISEMENT, 0, 0, 0, OVERRIDE | (isRouter ? ROUTER : 0), 0, 0, 0]);
  return Buffer.concat([header, addressBytes(target), linkLayerOption(TARGET_LINK_LAYER_ADDRESS, hardware)]);
}

/** Returns a Neighbor Solicitation (RFC 4861, section 4.3). */
function neighbourSolicitation(hardware: LinkHardware, target: string): Buffer {
  const header = Buffer.from([SOLICITATION, 0, 0, 0, 0, 0, 0, 0]);
  return Buffer.concat([header, addressBytes(target), linkLayerOption(SOURCE_LINK_LAYER_ADDRESS, hardware)]);
}

function linkLayerOption(optionType: number, { type, address }: LinkHardware): Buffer {
  // RFC 4391, section 9.3, puts two reserved bytes before an InfiniBand address.
  const start = type === ARPHRD_INFINIBAND ? 4 : 2;
  const option = Buffer.alloc(Math.ceil((start + address.length) / 8) * 8);
  option.set([optionType, option.length / 8]);
  option.set(address, start);
  return option;
}
