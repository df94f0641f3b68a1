/**
 * The nftables commands of the lease gate (docs/internals/lease-gate.md). An address is silent while it is in the set
 * `guarded` and not in the set `open`. No rule names an interface, so the gate covers all present and future ones.
 *
 * resource-agents/lib/announce reads the sets too.
 */
import { isIPv6 } from "node:net";
import type { Millis } from "../../core/model/duration.js";

/** Survives the death of nft and of the daemon, but not `flush ruleset`. */
const ORDINARY = "quorate-lease";

/** One tick at 100 Hz. The kernel rounds a shorter timeout down to 0, which means that the element never expires. */
const MIN_TIMEOUT_MS: Millis = 10;

const IPV4 = { suffix: "4", type: "ipv4_addr", includes: (address: string) => !isIPv6(address) };
const IPV6 = { suffix: "6", type: "ipv6_addr", includes: isIPv6 };

/**
 * The priorities are outside connection tracking and NAT. Neighbour advertisements have the address as their source.
 * Incoming ARP passes, because only the reply matters.
 */
const FAMILIES = [
  {
    family: "inet",
    versions: [IPV4, IPV6],
    chains: [
      { hook: "prerouting", priority: -500, rules: [drop("ip daddr", "4"), drop("ip6 daddr", "6")] },
      { hook: "postrouting", priority: 500, rules: [drop("ip saddr", "4"), drop("ip6 saddr", "6")] },
    ],
  },
  { family: "arp", versions: [IPV4], chains: [{ hook: "output", priority: 0, rules: [drop("arp saddr ip", "4")] }] },
];

/**
 * The tables of the nft process `owner`. An owned table survives `flush ruleset`, but not the death of nft. Its name is
 * unique, because the kernel refuses a saved ruleset that mentions a table which another process owns.
 */
function tables(owner: string) {
  return FAMILIES.flatMap((family) => [
    { ...family, table: `${family.family} ${ORDINARY}`, isOwned: false },
    { ...family, table: `${family.family} ${ORDINARY}-${owner}`, isOwned: true },
  ]);
}

/** In an ordinary table, so that adding a nonce also detects a flushed ruleset. */
const NONCES = `inet ${ORDINARY} nonces`;

function drop(field: string, suffix: string): string {
  return `${field} @guarded${suffix} ${field} != @open${suffix} drop`;
}

/** Idempotent. Keeps the elements of a previous daemon, whose addresses may still exist. */
export function installCommands(owner: string): readonly string[] {
  const commands = tables(owner).flatMap(({ table, isOwned, versions, chains }) => [
    `add table ${table}${isOwned ? " { flags owner; }" : ""}`,
    ...versions.flatMap(({ suffix, type }) =>
      ["guarded", "open"].map((set) => `add set ${table} ${set}${suffix} { type ${type}; flags timeout; }`),
    ),
    ...chains.flatMap(({ hook, priority, rules }) => [
      `add chain ${table} ${hook} { type filter hook ${hook} priority ${priority}; }`,
      `flush chain ${table} ${hook}`,
      ...rules.map((rule) => `add rule ${table} ${hook} ${rule}`),
    ]),
  ]);
  return [...commands, `add set ${NONCES} { type mark; flags timeout; }`];
}

/** The owned tables go with the process. */
export function uninstallCommands(owner: string): readonly string[] {
  return tables(owner).flatMap(({ table, isOwned }) =>
    isOwned ? [] : [`add table ${table}`, `delete table ${table}`],
  );
}

export function disownCommands(owner: string): readonly string[] {
  return tables(owner).flatMap(({ table, isOwned }) => (isOwned ? [`delete table ${table}`] : []));
}

export function addNonceCommand(nonce: number, timeoutMs: Millis): string {
  return `add element ${NONCES} { ${nonce} timeout ${Math.floor(timeoutMs)}ms }`;
}

export interface AddressTimeouts {
  readonly address: string;
  readonly openMs: Millis;
  /** Applies to the ordinary tables, which must not block the address for ever if nobody is left to clean up. */
  readonly guardedMs: Millis;
}

/** One transaction that fails as a whole once `nonce` has expired. Addresses must be canonical and distinct. */
export function updateCommands(
  owner: string,
  gated: readonly AddressTimeouts[],
  released: readonly string[],
  nonce: number,
): readonly string[] {
  const commands = tables(owner).flatMap(({ table, isOwned, versions }) =>
    versions.flatMap(({ suffix, includes }) => {
      const [guarded, open] = [`${table} guarded${suffix}`, `${table} open${suffix}`];
      const present = gated.filter(({ address }) => includes(address));
      const kept = present.map(({ address }) => address);
      const gone = released.filter(includes);
      return [
        ...remove(guarded, isOwned ? gone : [...kept, ...gone]),
        ...add(guarded, isOwned ? kept : present.flatMap((each) => expiring(each.address, each.guardedMs))),
        ...remove(open, [...kept, ...gone]),
        ...add(
          open,
          present.flatMap((each) => expiring(each.address, each.openMs)),
        ),
      ];
    }),
  );
  // Last, so that the kernel has started all timeouts when it checks the nonce.
  return [...commands, `delete element ${NONCES} { ${nonce} }`];
}

function expiring(address: string, timeoutMs: Millis): readonly string[] {
  return timeoutMs < MIN_TIMEOUT_MS ? [] : [`${address} timeout ${Math.floor(timeoutMs)}ms`];
}

function add(set: string, elements: readonly string[]): readonly string[] {
  return elements.length > 0 ? [`add element ${set} { ${elements.join(", ")} }`] : [];
}

/** Adding the elements first makes the deletion succeed if they have expired. */
function remove(set: string, keys: readonly string[]): readonly string[] {
  return keys.length > 0 ? [...add(set, keys), `delete element ${set} { ${keys.join(", ")} }`] : [];
}
