/** Tests the firewalls of other nodes, with a SYN to each port of their own addresses. */
import { Network } from "../../agents/builtin/vip/network.js";
import { ATTEMPT_TIMEOUT_MS } from "../../core/health/probe/tasks.js";
import type { FirewallResult, FirewallTest } from "../../core/health/survey/node-survey.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { tryHandshake } from "../../linux/half-open.js";
import { LOOPBACK_INDEX } from "../../linux/netlink/links.js";
import { routeTo } from "../../linux/netlink/routes.js";
import { NETLINK_ROUTE, sharedSocket } from "../../linux/netlink/socket.js";
import { findIsolated } from "../address-probe/isolation.js";

/** For all addresses together. Each handshake needs two descriptors. */
const MAX_HANDSHAKES = 256;

/** Resolves with the results within about `ATTEMPT_TIMEOUT_MS`. Omits an address that is local or has no route. */
export async function testFirewalls(tests: readonly FirewallTest[]): Promise<FirewallResult[]> {
  const maxPorts = Math.floor(MAX_HANDSHAKES / tests.length);
  const tried = await Promise.all(tests.map(({ address, ports }) => testFirewall(address, ports.slice(0, maxPorts))));
  const results = tried.filter((each) => each !== undefined);
  const silent = results.flatMap(({ address, accepted, refused }) => (accepted[0] || refused[0] ? [] : address));
  const isolated = await findIsolated(silent, new Network()).catch((): string[] => []);
  return results.map((each) => ({ ...each, isIsolated: isolated.includes(each.address) }));
}

async function testFirewall(
  address: string,
  ports: readonly number[],
): Promise<Omit<FirewallResult, "isIsolated"> | undefined> {
  const [route] = unlessThrown(() => sharedSocket(NETLINK_ROUTE).dump(routeTo(address))) ?? [];
  const [hop] = route?.nextHops ?? [];
  const source = route?.source;
  if (!hop || !source || hop.index === LOOPBACK_INDEX) return undefined;
  // A SYN that this node cannot send, as when its own firewall drops it, says nothing about the other node.
  const outcomes = await Promise.all(
    ports.map((port) => tryHandshake(source, { address, port }, ATTEMPT_TIMEOUT_MS).catch(() => undefined)),
  );
  const portsWith = (outcome: (typeof outcomes)[number]) => ports.filter((_, index) => outcomes[index] === outcome);
  return {
    address,
    isRouted: hop.gateway !== undefined,
    accepted: portsWith("accepted"),
    refused: portsWith("refused"),
    unanswered: portsWith("unanswered"),
  };
}
