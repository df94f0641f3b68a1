/**
 * The addresses and routes of a held address.
 *
 * The kernel answers ARP for every address with a route in the `local` table, so a held address has none there. A
 * policy rule that matches only arriving TCP packets selects its route in HOLD_TABLE instead. For ARP, NDP, UDP and
 * local programs the address is therefore remote, and it stays remote if any rule is lost.
 */
import { writeFileSync } from "node:fs";
import { BlockList, isIPv6 } from "node:net";
import type { Address, Forward, Hold, Placement } from "../../core/handover/state.js";
import type { Millis } from "../../core/model/duration.js";
import { run, spawnCommand, tryRun } from "./commands.js";

/** `ip -4 route show table 5405` and `ip -6 route show table 5405` list the addresses being drained on a node. */
const HOLD_TABLE = "5405";
/** `ip` looks up protocol names in /etc/protocols, which minimal installations lack. */
const TCP = 6;
/** Leaves the drain process time to reset the connections before the kernel removes the address. */
const LIFETIME_MARGIN_S = 5;

export interface InterfaceAddress extends Placement {
  readonly prefix: number;
  readonly scope: string;
}

/** Omits the loopback interface. */
export function listAddresses(): readonly InterfaceAddress[] {
  type Link = { ifname: string; addr_info?: { local: string; prefixlen: number; scope: string }[] };
  return json<Link>(run(["ip", "-json", "address", "show"]))
    .filter(({ ifname }) => ifname !== "lo")
    .flatMap(({ ifname: nic, addr_info = [] }) =>
      addr_info.map(({ local, prefixlen, scope }) => ({ nic, address: local, prefix: prefixlen, scope })),
    );
}

/**
 * This node's own address on the placement's interface. Undefined if there is none, or if the route to the network
 * would disappear together with the virtual addresses.
 */
export function findNextHop(
  { address, nic }: Placement,
  virtual: readonly Address[],
  all: readonly InterfaceAddress[],
): Address | undefined {
  const family = isIPv6(address) ? "ipv6" : "ipv4";
  const onNic = all.filter((each) => each.nic === nic && isIPv6(each.address) === isIPv6(address));
  const own = onNic.filter((each) => !virtual.includes(each.address));
  const inNetwork = own.find((each) => {
    const network = new BlockList();
    network.addSubnet(each.address, each.prefix, family);
    return network.check(address, family);
  });
  const hasHostPrefix = onNic.some((each) => each.address === address && each.prefix === hostBits(address));
  if (!inNetwork && !hasHostPrefix) return undefined;
  return (own.find(({ scope }) => family === "ipv6" && scope === "link") ?? inNetwork ?? own[0])?.address;
}

export function addRoutes(hold: Hold, now: Millis): void {
  const { address, nic, deadline } = hold;
  const lifetime = Math.ceil((deadline - now) / 1000) + LIFETIME_MARGIN_S;
  // IPv4 sockets can send only from an address that is on some interface. IPv6 sockets do not care.
  const source = [
    `address replace ${address}/32 dev lo scope host valid_lft ${lifetime} preferred_lft ${lifetime}`,
    `route delete local ${address} dev lo table local`,
  ];
  const commands = [
    ...(isIPv6(address) ? [] : source),
    `route replace local ${address} dev lo table ${HOLD_TABLE}`,
    ...policyRules(hold).map((rule) => `rule add ${rule}`),
    // An entry from an earlier move would send relayed packets to a node that does not have the address yet.
    `neighbour flush to ${address} dev ${nic}`,
  ];
  run(["ip", familyOption(address), "-batch", "-"], lines(commands));
}

export function removeRoutes(hold: Hold): void {
  const { address } = hold;
  const commands = [
    ...policyRules(hold).map((rule) => `rule delete ${rule}`),
    `route delete local ${address} dev lo table ${HOLD_TABLE}`,
    ...(isIPv6(address) ? [] : [`address delete ${address}/32 dev lo`]),
  ];
  tryRun(["ip", familyOption(address), "-force", "-batch", "-"], lines(commands));
}

export function removeAddresses(holds: readonly Hold[], all: readonly InterfaceAddress[]): void {
  const present = all.filter((each) => holds.some(({ address }) => address === each.address));
  for (const nic of new Set(present.filter(({ address }) => !isIPv6(address)).map((each) => each.nic))) {
    try {
      writeFileSync(`/proc/sys/net/ipv4/conf/${nic}/promote_secondaries`, "1");
    } catch {
      // Read-only in some containers. It matters only if a virtual address is the first in its network.
    }
  }
  run(
    ["ip", "-batch", "-"],
    lines(present.map(({ address, prefix, nic }) => `address delete ${address}/${prefix} dev ${nic}`)),
  );
}

/** False if a network restart has removed a rule or route, or has restored the route that makes the node answer ARP. */
export function isRouted({ address, nic }: Hold): boolean {
  const queries = [
    `rule show to ${address} iif ${nic} table ${HOLD_TABLE}`,
    `route show table all type local ${address}`,
  ];
  const output = run(["ip", familyOption(address), "-json", "-batch", "-"], lines(queries));
  const [rules = [], routes = []] = output.split("\n").map((line) => json<{ table?: string }>(line));
  // An administrator may have given the table a name.
  return rules.length > 0 && routes.length === 1 && routes[0]?.table !== "local";
}

/** Also starts the next probe, because the kernel would trust a dead neighbour's entry for up to a minute. */
export function isResolved({ nextHop, nic }: Forward): boolean {
  const neighbour = [nextHop, "dev", nic];
  const [entry] = json<{ state?: string[] }>(tryRun(["ip", "-json", "neighbour", "show", ...neighbour]) ?? "");
  const state = entry?.state?.[0] ?? "NONE";
  const resolved = !["NONE", "INCOMPLETE", "FAILED"].includes(state);
  if (!resolved) spawnCommand(["ip", "neighbour", "replace", ...neighbour, "use"]);
  else if (["REACHABLE", "STALE", "DELAY"].includes(state))
    spawnCommand(["ip", "neighbour", "change", ...neighbour, "nud", "probe"]);
  return resolved;
}

/** The second rule keeps the connections that local programs had already opened to the address. */
function policyRules({ address, nic }: Hold): readonly string[] {
  return [`iif ${nic}`, `from ${address} iif lo`].map(
    (from) => `priority 1 ${from} to ${address} ipproto ${TCP} table ${HOLD_TABLE}`,
  );
}

const hostBits = (address: Address) => (isIPv6(address) ? 128 : 32);
const familyOption = (address: Address) => (isIPv6(address) ? "-6" : "-4");
const lines = (commands: readonly string[]) => commands.map((command) => `${command}\n`).join("");
const json = <T>(text: string): T[] => (text.trim() === "" ? [] : JSON.parse(text));
