/** Runs the probes of `two-node-mode=availability`: pings the gateway, and looks for a host that has the addresses. */

import { batched } from "../../agents/builtin/batch.js";
import { probeTogether } from "../../agents/builtin/vip/addresses.js";
import { type Network, readNetwork } from "../../agents/builtin/vip/network.js";
import type { Millis } from "../../core/model/duration.js";
import { parseIpAddress } from "../../core/model/ip-address.js";
import type { NetworkProbe, NetworkProbeResult, ProbeTarget } from "../../core/protocol/host-io.js";
import { sourceAddress, tryHandshake } from "../../linux/half-open.js";
import { addressBytes, addressText } from "../../linux/inet.js";
import type { Link } from "../../linux/netlink/links.js";
import type { Neighbour } from "../../linux/netlink/neighbours.js";
import { ping } from "../../linux/ping.js";

export class NetworkProber {
  /** A default route that has disappeared is remembered, so that its loss counts as an unreachable gateway. */
  private readonly knownGateways = new Map<string, readonly Neighbour[]>();

  /** Rejects if the kernel cannot be asked. */
  async probe(probe: Exclude<NetworkProbe, { kind: "carrier" }>): Promise<NetworkProbeResult> {
    const network = await readNetwork();
    const addresses = kernelSpelling(probe.addresses);
    if (probe.kind === "delivery") return probeDelivery(addresses, probe.ports, probe.waitMs, network);
    const linkOf = (address: string) => findLink(address, probe, network);
    if (probe.kind === "gateway") {
      const { index = 0, carrierChanges, state } = (addresses[0] && linkOf(addresses[0])) || {};
      const gateways =
        probe.gateways.length > 0
          ? kernelSpelling(probe.gateways).map((address) => ({ address, index }))
          : addresses.flatMap((address) => this.gateways(network, address, linkOf(address), probe.nic));
      const answers = await Promise.all(gateways.map((each) => pingOnce(each, probe.waitMs)));
      return {
        carrierChanges,
        ...(state !== "up" && { isLinkDown: true }),
        ...(answers.length > 0 && { responded: answers.includes(true) }),
      };
    }
    return probeAddresses(probe, probe.peer, network);
  }

  private gateways(network: Network, address: string, link: Link | undefined, nic: string): readonly Neighbour[] {
    const key = `${address} ${nic}`;
    const found = link
      ? network.gateways(address, link).map((gateway) => ({ address: gateway, index: link.index }))
      : [];
    if (found.length > 0) this.knownGateways.set(key, found);
    const known = this.knownGateways.get(key) ?? [];
    if (found.length > 0 || link?.state !== "up") return known;
    if (network.holders([address]).some(({ index }) => index === link.index)) return known;
    // A router's only address on this network may have moved to the peer. Without one, no gateway can answer.
    return known.filter((gateway) => network.localNetwork(gateway.address, link));
  }
}

/** Asks whether another host has one of the probe's addresses, or one of `peerAddresses`. */
export async function probeAddresses(
  probe: ProbeTarget & { readonly waitMs: Millis },
  peerAddresses: readonly string[],
  network: Network,
): Promise<NetworkProbeResult> {
  const addresses = kernelSpelling(probe.addresses);
  const peer = kernelSpelling(peerAddresses);
  const targets = addresses.flatMap((own) => {
    const link = findLink(own, probe, network);
    return link ? [own, ...peer].map((address) => ({ address, index: link.index })) : [];
  });
  const answered = new Set((await probeTogether(targets, probe.waitMs)).map(({ address }) => address));
  const hasAnswered = (address: string) => answered.has(address);
  return { responded: addresses.some(hasAnswered), peerResponded: peer.some(hasAnswered) };
}

export function findLink(address: string, { nic, isRouted }: ProbeTarget, network: Network): Link | undefined {
  if (nic) return network.link(nic);
  return isRouted ? network.deliveryLink(address) : network.localNetwork(address)?.link;
}

async function probeDelivery(
  addresses: readonly string[],
  ports: readonly number[],
  waitMs: Millis,
  network: Network,
): Promise<NetworkProbeResult> {
  if (addresses.length === 0 || addresses.some((address) => network.isLocal(address))) return {};
  const answersOn = async (address: string, port: number) =>
    (await tryHandshake(sourceAddress(address), { address, port }, waitMs)) !== "unanswered";
  const answers = await Promise.all(
    addresses.flatMap((address) => [
      ping(address, 0, waitMs),
      // As for the ping, a packet that cannot be sent gets no response.
      ...ports.map((port) => answersOn(address, port).catch(() => false)),
    ]),
  );
  return { responded: answers.includes(true) };
}

const pingsOfBatch = batched(() => new Map<string, Promise<boolean>>());

/**
 * Returns whether the neighbour answers a ping. The addresses of one network share a ping, because a router limits its
 * replies.
 */
async function pingOnce({ address, index }: Neighbour, waitMs: Millis): Promise<boolean> {
  const pings = await pingsOfBatch(undefined);
  const key = `${index} ${address} ${waitMs}`;
  return pings.getOrInsertComputed(key, () => ping(address, index, waitMs));
}

function kernelSpelling(words: readonly string[]): string[] {
  return words.filter(parseIpAddress).map((word) => addressText(addressBytes(word)));
}
