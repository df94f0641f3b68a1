/**
 * Ends the offered connections that the new holder cannot forward: those of its own programs, and of its containers and
 * other networks. Their packets do not arrive on the address's interface, and the kernel discards the old holder's, which
 * come from a local address. A client that only listens would never notice.
 */
import { BlockList, isIPv6 } from "node:net";
import { type Connection, clientOf, type Forward } from "../../../../core/addresses/handover/state.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import { type Network, readNetwork } from "../network.js";
import { tickleClients } from "./tickles.js";

/**
 * Sends tickle ACKs to the local clients whose connections are not forwarded. Call it after the addresses have been
 * added. Never throws.
 */
export function tickleUnforwardedClients(forwards: readonly Forward[]): void {
  void readNetwork().then((network) =>
    unlessThrown(() => tickleClients(forwards.flatMap((forward) => findUnforwarded(forward, network)))),
  );
}

export function findUnforwarded({ address, nic, connections }: Forward, network: Network): Connection[] {
  const own = new Set(network.addresses.map((each) => each.address));
  const family = isIPv6(address) ? "ipv6" : "ipv4";
  const otherNetworks = new BlockList();
  for (const { destination, prefix } of network.otherNetworks(address, nic))
    otherNetworks.addSubnet(destination, prefix, family);
  const clients = [...new Set(connections.map(clientOf))];
  const unforwarded = new Set(clients.filter((client) => own.has(client) || otherNetworks.check(client, family)));
  return connections.filter((connection) => unforwarded.has(clientOf(connection)));
}
