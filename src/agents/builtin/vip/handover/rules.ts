/**
 * The nftables rules of a handover, in tables named `quorate-handover-ID`.
 *
 * Packets are passed on at the ingress hook, so the connection tracking, NAT, firewall and reverse path filter of the
 * forwarding node never see them.
 */
import { isIPv6 } from "node:net";
import {
  type Address,
  addressOf,
  type DrainId,
  type Forward,
  type Hold,
  type ListenerWait,
} from "../../../../core/handover/state.js";
import type { Millis } from "../../../../core/model/duration.js";
import { COUNTERS, deleteTable, tableNames, transaction } from "../../../../linux/netlink/nftables.js";
import { NETLINK_NETFILTER, sharedSocket } from "../../../../linux/netlink/socket.js";

const PREFIX = "quorate-handover-";
const FAMILIES = ["netdev", "inet"] as const;
/** Forwarded packets get this TTL. It ends any loop, and lets the old holder tell them from other packets. */
const FORWARD_TTL = 16;
const IS_SYN = "tcp flags & (syn | ack) == syn";

export function removeRules(ids: readonly DrainId[]): void {
  const tables = ids.flatMap((id) => FAMILIES.map((family) => ({ family, name: PREFIX + id })));
  sharedSocket(NETLINK_NETFILTER).requestAtOnce(transaction(tables.flatMap(deleteTable)));
}

export function listLoadedDrains(): DrainId[] {
  const names = FAMILIES.flatMap((family) => sharedSocket(NETLINK_NETFILTER).dump(tableNames(family)));
  return [...new Set(names)].filter((name) => name.startsWith(PREFIX)).map((name) => name.slice(PREFIX.length));
}

/** The packet counter of each hold and forward whose rules are loaded. */
export function readCounters(): Record<DrainId, number> {
  const own = sharedSocket(NETLINK_NETFILTER)
    .dump(COUNTERS)
    .filter((counter) => counter.table.startsWith(PREFIX));
  return Object.fromEntries(own.map((counter) => [counter.table.slice(PREFIX.length), counter.packets]));
}

/**
 * Old holder: relays new connections and UDP to whichever node answers ARP or NDP for the address. Until one does, they
 * wait in the kernel's neighbour queue. Also counts the forwarded packets that have passed this node's firewall.
 */
export function relayRules({ id, address, nic }: Hold): string {
  const { ip, ttl, connection, connectionType } = syntax(address);
  const relay = `fwd ${ip} to ${address} device "${nic}"`;
  const count = `iifname "${nic}" meta l4proto tcp ${ttl} ${FORWARD_TTL - 2}-${FORWARD_TTL - 1}`;
  const relayTable = table("netdev", id, [
    `set relayed { type ${connectionType}; flags dynamic, timeout; timeout 1m; size 65536; }`,
    ...chain("relay", [
      `${IS_SYN} update @relayed { ${connection} }`,
      `${IS_SYN} ${relay}`,
      `${connection} @relayed ${relay}`,
      `meta l4proto udp ${relay}`,
    ]),
    ...chain("ingress", [
      `type filter hook ingress device "${nic}" priority -10`,
      `${ip} daddr ${address} meta pkttype host fib daddr type != local jump relay`,
    ]),
  ]);
  const counterTable = table("inet", id, [
    "counter received {}",
    ...["input", "forward"].flatMap((hook) =>
      chain(`count_${hook}`, [`type filter hook ${hook} priority 1000`, `${count} counter name received`]),
    ),
  ]);
  return relayTable + counterTable;
}

/** New holder. A SYN or SYN-ACK starts a new connection, which replaces an old one with the same ports. */
export function forwardRules({ id, address, nic, nextHop, connections, deadline }: Forward, now: Millis): string {
  const { ip, ttl, connection, connectionType } = syntax(address);
  const options = `flags dynamic, timeout; timeout ${seconds(deadline - now)}; size ${connections.length + 1};`;
  return table("netdev", id, [
    "counter sent {}",
    `set held { type ${connectionType}; ${options} ${elements(connections)} }`,
    ...chain("pass_on", [
      `tcp flags & syn == syn delete @held { ${connection} }`,
      "tcp flags & syn == syn accept",
      `${ttl} > ${FORWARD_TTL} ${ttl} set ${FORWARD_TTL}`,
      `counter name sent fwd ${ip} to ${nextHop} device "${nic}"`,
    ]),
    ...chain("ingress", [
      `type filter hook ingress device "${nic}" priority -20`,
      `meta pkttype host ${connection} @held jump pass_on`,
    ]),
  ]);
}

/** New holder: drops SYNs to a port until a socket has been found for one of them. */
export function waitRules({ id, listeners, deadline }: ListenerWait, now: Millis): string {
  const families = [
    listeners.filter((each) => !isIPv6(addressOf(each))),
    listeners.filter((each) => isIPv6(addressOf(each))),
  ]
    .filter((family) => family.length > 0)
    .map((family) => ({ family, ...syntax(addressOf(family[0] ?? "")) }));
  const options = `flags dynamic, timeout; timeout ${seconds(deadline - now)}; size 65536;`;
  return table("inet", id, [
    ...families.map(
      ({ ip, type, family }) => `set awaited_${ip} { type ${type} . inet_service; ${options} ${elements(family)} }`,
    ),
    ...chain("prerouting", [
      "type filter hook prerouting priority raw",
      ...families.flatMap(({ ip }) => {
        const awaited = `${IS_SYN} ${ip} daddr . tcp dport @awaited_${ip}`;
        return [
          `${awaited} socket wildcard <= 1 delete @awaited_${ip} { ${ip} daddr . tcp dport } accept`,
          `${awaited} drop`,
        ];
      }),
    ]),
  ]);
}

function syntax(address: Address) {
  const [ip, type, ttl] = isIPv6(address) ? ["ip6", "ipv6_addr", "ip6 hoplimit"] : ["ip", "ipv4_addr", "ip ttl"];
  const connection = `${ip} daddr . tcp dport . ${ip} saddr . tcp sport`;
  return { ip, type, ttl, connection, connectionType: `${type} . inet_service . ${type} . inet_service` };
}

/** Replaces the table. Adding it first makes the deletion succeed if it does not exist. */
function table(family: string, id: DrainId, body: readonly string[]): string {
  const name = `${family} ${PREFIX}${id}`;
  return `add table ${name}\ndelete table ${name}\ntable ${name} {\n${body.join("\n")}\n}\n`;
}

const chain = (name: string, rules: readonly string[]) => [`chain ${name} {`, ...rules, "}"];
const seconds = (duration: Millis) => `${Math.max(1, Math.ceil(duration / 1000))}s`;

function elements(tuples: readonly string[]): string {
  return tuples.length > 0 ? `elements = { ${tuples.map((tuple) => tuple.replaceAll(" ", " . ")).join(", ")} };` : "";
}
