/** Lets a reinstalled machine start from a quorate.yaml that was written before it joined, or before it got its address. */

import { createSocket } from "node:dgram";
import { on } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isEmptyVersion } from "../../core/cib/revisions/history.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { LISTEN_MS, mayAdoptFrom } from "../../core/protocol/announcement.js";
import type { QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { AnnouncementSeal } from "../links/announcement-seal.js";
import { findLocalNode, type Machine } from "./local-node.js";

/**
 * Returns `config` with the node list that the cluster announces to this machine, if the machine has no state and the file
 * does not fit it. Returns `config` itself if nothing is heard within `LISTEN_MS`, or the port is in use.
 */
export async function withAnnouncedNodes(
  config: QuorateConfig,
  clusterKey: Buffer,
  machine: Machine,
): Promise<QuorateConfig> {
  if (fitsMachine(config, machine) || existsSync(join(config.stateDir, "epoch"))) return config;
  const self = findLocalNode(config, machine);
  const seal = new AnnouncementSeal(config.cluster);
  const hasIpv6 = machine.addresses.some((address) => address.includes(":"));
  // An IPv6 socket also receives IPv4.
  const socket = createSocket(hasIpv6 ? "udp6" : "udp4").bind(config.port);
  try {
    for await (const [datagram] of on(socket, "message", { signal: AbortSignal.timeout(LISTEN_MS) })) {
      const announcement = seal.open(datagram, { clusterKey }, [])?.announcement;
      if (announcement?.content.kind !== "node-list" || isEmptyVersion(announcement.revision)) continue;
      if (self.ok && !mayAdoptFrom(config.membership, self.name, announcement.from)) continue;
      const announced = { ...config, membership: announcement.content.membership };
      if (fitsMachine(announced, machine)) return announced;
    }
  } catch {
    // The caller reports that the file does not fit.
  } finally {
    socket.close();
  }
  return config;
}

function fitsMachine(config: QuorateConfig, machine: Machine): boolean {
  const self = findLocalNode(config, machine);
  const addresses = (self.ok && config.membership.nodes[self.name]?.addresses) || [];
  // The whole loopback network is local, although the interface lists one address.
  return addresses.some((each) => each.startsWith("127.") || machine.addresses.includes(canonicalAddress(each)));
}
