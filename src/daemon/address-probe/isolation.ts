/**
 * Finds out whether this node is cut off from a network although it has a carrier, as on a switch port in the wrong VLAN.
 * Silence from another node then says nothing about that node.
 */

import type { Network } from "../../agents/builtin/vip/network.js";
import type { Millis } from "../../core/model/duration.js";
import { findClaims, isActiveEthernet } from "../../linux/duplicates.js";
import { isInNetwork } from "../../linux/inet.js";
import { NEIGHBOURS } from "../../linux/netlink/neighbours.js";
import { NETLINK_ROUTE, sharedSocket } from "../../linux/netlink/socket.js";

const ANSWER_MS: Millis = 200;
/** For each network. */
const MAX_WITNESSES = 8;

/**
 * Resolves with those of the addresses in whose network no other host answers ARP or NDP. It asks for the addresses, the
 * default gateways and some hosts in the kernel's cache. An address outside this node's Ethernet networks is never returned.
 */
export async function findIsolated(addresses: readonly string[], network: Network): Promise<string[]> {
  const local = [...new Set(addresses)].flatMap((address) => {
    const found = network.localNetwork(address);
    return found && isActiveEthernet(found.link) ? { address, ...found } : [];
  });
  if (local.length === 0) return [];
  const cached = sharedSocket(NETLINK_ROUTE)
    .dump(NEIGHBOURS)
    .filter(({ state, hardwareAddress }) => hardwareAddress !== "" && state !== "noarp")
    .sort((a, b) => Number(b.state === "reachable") - Number(a.state === "reachable"));
  const tests = local.map(({ address, link, prefix }) => {
    const hosts = cached.flatMap((each) =>
      each.index === link.index && isInNetwork(each.address, address, prefix) ? each.address : [],
    );
    const witnesses = [...network.gateways(address, link), ...hosts].slice(0, MAX_WITNESSES);
    return { address, link, asked: [address, ...witnesses] };
  });
  const questions = tests.flatMap(({ link, asked }) => asked.map((address) => ({ address, link })));
  const distinct = new Map(questions.map((each) => [`${each.link.index} ${each.address}`, each]));
  const claims = await findClaims([...distinct.values()], ANSWER_MS);
  const answered = new Set(claims.flatMap(({ address, hardware }) => (network.hasHardware(hardware) ? [] : address)));
  return tests.flatMap(({ address, asked }) => (asked.some((each) => answered.has(each)) ? [] : address));
}
