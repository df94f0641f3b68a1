/** The validated parameters of a vip resource. */
import { isIP } from "node:net";
import type { Millis } from "../../../core/model/duration.js";
import { addressBytes, addressText, familyOf, hostPrefix } from "../../../linux/inet.js";
import { type AgentCall, notConfigured } from "../agent.js";
import { readParameters, timeToMs } from "../parameters.js";
import { VIP_DESCRIPTION } from "./description.js";

export interface VipSettings {
  /** Distinct, and in the kernel's spelling. */
  readonly addresses: readonly string[];
  readonly nic: string | undefined;
  readonly prefix: number | undefined;
  readonly label: string | undefined;
  readonly conflictWaitMs: Millis;
  readonly drainTimeoutMs: Millis;
  /** 0 means no periodic announcements. */
  readonly announceIntervalMs: Millis;
  /** The resource has `requires=lease`. */
  readonly isLeased: boolean;
}

/** Throws an AgentFailure that names the invalid parameter. */
export function readSettings(call: AgentCall): VipSettings {
  const values = readParameters(call, VIP_DESCRIPTION);
  const { ip = "", nic, label, cidr_netmask: netmask, conflict_wait: wait = "", drain_timeout: drain = "" } = values;
  const addresses = readAddresses(ip);
  const prefix = netmask ? Number(netmask) : undefined;
  if (prefix !== undefined) checkPrefix(prefix, addresses);
  if (nic?.includes("/")) throw notConfigured(`parameter nic: '${nic}' is not a valid interface name`);
  if (label && !/^[\w.:-]{1,15}$/.test(label))
    throw notConfigured(`parameter label: '${label}' must be at most 15 letters, digits or characters of _.:-`);
  return {
    addresses,
    nic: nic || undefined,
    prefix,
    label: label || undefined,
    // In availability mode, the address of a peer whose daemon is dead is taken over before it expires there.
    conflictWaitMs: call.parameter("CRM_meta_abandoned") === "true" ? 0 : timeToMs(wait),
    drainTimeoutMs: timeToMs(drain),
    announceIntervalMs: timeToMs(values.announce_interval ?? ""),
    isLeased: call.parameter("CRM_meta_requires") === "lease",
  };
}

/** Parses the parameter `ip`. `advice` says what to do with a prefix length. */
export function readAddresses(ip: string, advice?: string): string[] {
  const addresses = parseAddresses(ip, advice);
  if (addresses.length === 0) throw notConfigured(`parameter ip: no address found in '${ip}'`);
  return addresses;
}

/** Parses a list in the form of the parameter `ip`, which may be empty. */
export function parseAddresses(list: string, advice = "put the prefix length in cidr_netmask"): string[] {
  const words = list.split(/[ ,]+/).filter((word) => word !== "");
  const invalid = words.find((word) => isIP(word) === 0 || word.includes("%"));
  if (invalid !== undefined)
    throw notConfigured(`parameter ip: '${invalid}' is neither an IPv4 nor an IPv6 address (${advice})`);
  return [...new Set(words.map((word) => addressText(addressBytes(word))))];
}

function checkPrefix(prefix: number, addresses: readonly string[]): void {
  const short = addresses.find((address) => prefix > hostPrefix(address));
  if (short)
    throw notConfigured(`parameter cidr_netmask: ${prefix} is more than the ${hostPrefix(short)} bits of ${short}`);
  if (new Set(addresses.map(familyOf)).size > 1)
    throw notConfigured("parameter cidr_netmask: cannot apply to both IPv4 and IPv6: omit it, or use two resources");
}
