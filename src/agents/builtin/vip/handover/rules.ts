/**
 * The nftables rules of a handover. The name of each chain, set and counter is `PURPOSE-ID`. All drains share one table
 * in each family, because nft(8) spends time and memory on every table that it adds or finds.
 *
 * Packets are passed on at the ingress hook, so the connection tracking, NAT, firewall and reverse path filter of the
 * forwarding node never see them.
 *
 * No script contains the name of an interface, because nft(8) cannot escape a quote, and takes a final `*` for a wildcard.
 * Rules use the index. A hook needs the name, so it is added through netlink.
 */
import { isIPv6 } from "node:net";
import {
  type Address,
  addressOf,
  type DrainId,
  type Forward,
  type Hold,
  type ListenerWait,
} from "../../../../core/addresses/handover/state.js";
import type { Millis } from "../../../../core/model/duration.js";
import {
  addChain,
  addTable,
  counters,
  deleteEmptyTable,
  type Table,
  type TableMember,
  tableMembers,
  transaction,
} from "../../../../linux/netlink/nftables.js";
import { NETLINK_NETFILTER, sharedSocket } from "../../../../linux/netlink/socket.js";

const TABLE_NAME = "quorate-handover-rules";
const NETDEV: Table = { family: "netdev", name: TABLE_NAME };
const INET: Table = { family: "inet", name: TABLE_NAME };
/** Forwarded packets get this TTL. It ends any loop, and lets the old holder tell them from other packets. */
const FORWARD_TTL = 16;
const IS_SYN = "tcp flags & (syn | ack) == syn";

/** The rules of one drain. `addIngressHooks` must precede the script. */
export interface DrainRules {
  readonly ingress?: IngressHook;
  readonly script: string;
}

interface IngressHook {
  readonly name: string;
  readonly device: string;
  readonly priority: number;
  /** The chain to which it jumps. `removeRules` needs that to be the older one. */
  readonly target: string;
}

/** Adds the chains that the scripts expect. They are empty, and so have no effect until a script has been loaded. */
export function addIngressHooks(rules: readonly DrainRules[]): void {
  const chains = rules
    .flatMap(({ ingress }) => ingress ?? [])
    .flatMap(({ name, device, priority, target }) => [
      ...addChain(NETDEV, { name: target, rules: [] }),
      ...addChain(NETDEV, { name, filter: { hook: "netdev ingress", device, priority }, rules: [] }),
    ]);
  if (chains.length > 0) sharedSocket(NETLINK_NETFILTER).requestAtOnce(transaction([addTable(NETDEV), ...chains]));
}

/** Removes the nftables rules of the drains, and any table that becomes empty. */
export function removeRules(ids: readonly DrainId[]): void {
  const kernel = sharedSocket(NETLINK_NETFILTER);
  const ended = new Set(ids);
  for (const table of [NETDEV, INET]) {
    const members = listMembers(table);
    // A chain refers only to members that were created before it.
    const removals = members.filter(({ name }) => ended.has(idOf(name))).reverse();
    if (removals.length === 0) continue;
    kernel.requestAtOnce(transaction(removals.map(({ remove }) => remove())));
    // Another process may add or remove rules at the same time.
    if (listMembers(table).length === 0) kernel.requestAtOnce(transaction([deleteEmptyTable(table)]));
  }
}

export function listLoadedDrains(): DrainId[] {
  return [...new Set([NETDEV, INET].flatMap(listMembers).map(({ name }) => idOf(name)))];
}

function listMembers(table: Table): TableMember[] {
  const kinds = ["counter", "set", "chain"] as const;
  return kinds.flatMap((kind) => sharedSocket(NETLINK_NETFILTER).dump(tableMembers(table, kind)));
}

/** Returns the packet counter of each hold and forward whose rules are loaded. */
export function readCounters(): Record<DrainId, number> {
  const own = sharedSocket(NETLINK_NETFILTER).dump(counters(TABLE_NAME));
  return Object.fromEntries(own.map(({ name, packets }) => [idOf(name), packets]));
}

const idOf = (name: string): DrainId => name.slice(name.indexOf("-") + 1);

/**
 * Returns the old holder's rules, which relay new connections and UDP to whichever node answers ARP or NDP for the
 * address. Until one does, the packets wait in the kernel's neighbour queue. The rules also count the forwarded packets
 * that have passed this node's firewall.
 */
export function relayRules({ id, address, nic }: Hold, nicIndex: number): DrainRules {
  const ingress = { name: `ingress-${id}`, device: nic, priority: -10, target: `relay-${id}` };
  const { ip, ttl, connection, connectionType } = syntax(address);
  const relay = `fwd ${ip} to ${address} device ${byIndex(nicIndex)}`;
  const count = `${ttl} ${FORWARD_TTL - 2}-${FORWARD_TTL - 1} iif ${byIndex(nicIndex)} meta l4proto tcp`;
  const relayTable = inTable(NETDEV, [
    ["add set", `relayed-${id} { type ${connectionType}; flags dynamic, timeout; timeout 1m; size 65536; }`],
    ...replaceRules(ingress.target, [
      `${IS_SYN} update @relayed-${id} { ${connection} }`,
      `${IS_SYN} ${relay}`,
      `${connection} @relayed-${id} ${relay}`,
      `meta l4proto udp ${relay}`,
    ]),
    ...replaceRules(ingress.name, [
      `${ip} daddr ${address} meta pkttype host fib daddr type != local jump ${ingress.target}`,
    ]),
  ]);
  const counterTable = inTable(INET, [
    ["add counter", `received-${id}`],
    ...["input", "forward"].flatMap((hook) =>
      baseChain(`count_${hook}-${id}`, `${hook} priority 1000`, [`${count} counter name received-${id}`]),
    ),
  ]);
  return { ingress, script: relayTable + counterTable };
}

/**
 * Returns the new holder's rules, which forward established connections to the old holder. A SYN or SYN-ACK starts a
 * new connection, which replaces an old one with the same ports.
 */
export function forwardRules(forward: Forward, nicIndex: number, now: Millis): DrainRules {
  const { id, address, nic, nextHop, connections, deadline } = forward;
  const ingress = { name: `ingress-${id}`, device: nic, priority: -20, target: `pass_on-${id}` };
  const { ip, ttl, connection, connectionType } = syntax(address);
  const options = `flags dynamic, timeout; timeout ${seconds(deadline - now)}; size ${connections.length + 1};`;
  const script = inTable(NETDEV, [
    ["add counter", `sent-${id}`],
    ["add set", `held-${id} { type ${connectionType}; ${options} ${elements(connections)} }`],
    ...replaceRules(ingress.target, [
      `tcp flags & syn == syn delete @held-${id} { ${connection} }`,
      "tcp flags & syn == syn accept",
      `${ttl} > ${FORWARD_TTL} ${ttl} set ${FORWARD_TTL}`,
      `counter name sent-${id} fwd ${ip} to ${nextHop} device ${byIndex(nicIndex)}`,
    ]),
    // The packets of all other addresses pass this chain too, and a comparison costs less than a lookup.
    ...replaceRules(ingress.name, [
      `${ip} daddr ${address} meta pkttype host ${connection} @held-${id} jump ${ingress.target}`,
    ]),
  ]);
  return { ingress, script };
}

/** Returns the new holder's rules that drop SYNs to a port until a socket has been found for one of them. */
export function waitRules({ id, listeners, deadline }: ListenerWait, now: Millis): DrainRules {
  const families = [
    listeners.filter((each) => !isIPv6(addressOf(each))),
    listeners.filter((each) => isIPv6(addressOf(each))),
  ]
    .filter((family) => family.length > 0)
    .map((family) => ({ family, ...syntax(addressOf(family[0] ?? "")) }));
  const options = `flags dynamic, timeout; timeout ${seconds(deadline - now)}; size 65536;`;
  const sets = families.map(({ ip, type, family }): Command => {
    return ["add set", `awaited_${ip}-${id} { type ${type} . inet_service; ${options} ${elements(family)} }`];
  });
  const rules = families.flatMap(({ ip }) => {
    const set = `@awaited_${ip}-${id}`;
    const awaited = `${IS_SYN} ${ip} daddr . tcp dport ${set}`;
    return [`${awaited} socket wildcard <= 1 delete ${set} { ${ip} daddr . tcp dport } accept`, `${awaited} drop`];
  });
  return { script: inTable(INET, [...sets, ...baseChain(`prerouting-${id}`, "prerouting priority raw", rules)]) };
}

/** nft(8) first tries a number as the name of an interface. No name has 16 characters. */
const byIndex = (index: number): string => `"${String(index).padStart(16, "0")}"`;

function syntax(address: Address) {
  const [ip, type, ttl] = isIPv6(address) ? ["ip6", "ipv6_addr", "ip6 hoplimit"] : ["ip", "ipv4_addr", "ip ttl"];
  const connection = `${ip} daddr . tcp dport . ${ip} saddr . tcp sport`;
  return { ip, type, ttl, connection, connectionType: `${type} . inet_service . ${type} . inet_service` };
}

/** The parts of a command before and after the name of its table. */
type Command = readonly [verb: string, operands: string];

function inTable({ family, name }: Table, commands: readonly Command[]): string {
  const lines = commands.map(([verb, operands]) => `${verb} ${family} ${name} ${operands}\n`);
  return `add table ${family} ${name}\n${lines.join("")}`;
}

function replaceRules(chain: string, rules: readonly string[]): Command[] {
  return [["flush chain", chain], ...rules.map((rule): Command => ["add rule", `${chain} ${rule}`])];
}

function baseChain(name: string, hook: string, rules: readonly string[]): Command[] {
  return [["add chain", `${name} { type filter hook ${hook}; }`], ...replaceRules(name, rules)];
}

const seconds = (duration: Millis) => `${Math.max(1, Math.ceil(duration / 1000))}s`;

function elements(tuples: readonly string[]): string {
  return tuples.length > 0 ? `elements = { ${tuples.map((tuple) => tuple.replaceAll(" ", " . ")).join(", ")} };` : "";
}
