/** Parses the options of `crm setup load-balancer`. */
import { BlockList, isIP } from "node:net";
import { canonicalAddress } from "../../../core/model/ip-address.js";
import { usageError } from "../../common/command-error.js";
import { requireTiming } from "../../operations/timing.js";
import type { Invocation } from "../command.js";

const PROXIES = ["haproxy", "nginx", "lvs"] as const;

export interface LoadBalancerOptions {
  readonly name: string;
  /** At least one. IPv4 comes first. */
  readonly families: readonly AddressFamily[];
  readonly nic: string | undefined;
  readonly proxy: (typeof PROXIES)[number];
  readonly config: string | undefined;
  /** Undefined leaves the timing of the cluster unchanged. */
  readonly timing: string | undefined;
}

export interface AddressFamily {
  readonly version: 4 | 6;
  /** In canonical form, sorted. */
  readonly addresses: readonly string[];
  readonly prefix: string | undefined;
}

/** Throws CommandError for a missing or invalid option. */
export function parseOptions(options: Invocation["options"]): LoadBalancerOptions {
  const { name = "lb", nic, config, timing, proxy: program } = options as Readonly<Record<string, string | undefined>>;
  const vips = ((options.vip ?? []) as readonly string[]).flatMap((value) => value.split(",")).map(parseVip);
  if (vips.length === 0) throw usageError("specify an unused address, for example --vip 192.0.2.10");
  const proxy = PROXIES.find((each) => each === program);
  if (!proxy) throw usageError("specify the proxy: --proxy haproxy, --proxy nginx or --proxy lvs");
  if (!/^[A-Za-z][\w.-]{0,39}$/.test(name))
    throw usageError(`--name '${name}' is invalid: use up to 40 letters, digits and hyphens, starting with a letter`);
  if (nic !== undefined && !/^[^\s/:]{1,15}$/.test(nic))
    throw usageError(`--nic '${nic}' is not an interface name: list the interfaces with 'ip -br link'`);
  if (config !== undefined && !config.startsWith("/"))
    throw usageError(`--config '${config}' must be an absolute path that exists on every node`);
  if (timing !== undefined) requireTiming(timing);
  const families = ([4, 6] as const).flatMap((version) => toFamily(version, vips));
  return { name, families, nic, proxy, config, timing };
}

function parseVip(text: string) {
  const [, address = "", prefix] = /^([^/%]*)(?:\/([1-9]\d*))?$/.exec(text) ?? [];
  const version = isIP(address);
  if (version === 0 || Number(prefix ?? 0) > (version === 4 ? 32 : 128))
    throw usageError(`--vip '${text}' is not an IP address with an optional prefix length, such as 192.0.2.10/24`);
  if (!isHostAddress(address, version, Number(prefix ?? 32)))
    throw usageError(`--vip '${text}' is a reserved address: choose an unused host address in the nodes' network`);
  return { version, address: canonicalAddress(address), prefix };
}

function isHostAddress(address: string, version: number, prefix: number): boolean {
  const reserved = new BlockList();
  if (version === 6) {
    reserved.addSubnet("::", 8, "ipv6");
    reserved.addSubnet("ff00::", 8, "ipv6");
    return !reserved.check(address, "ipv6");
  }
  reserved.addSubnet("0.0.0.0", 8);
  reserved.addSubnet("127.0.0.0", 8);
  reserved.addSubnet("224.0.0.0", 3);
  const size = 2 ** (32 - prefix);
  const host = address.split(".").reduce((sum, byte) => sum * 256 + Number(byte), 0) % size;
  return !reserved.check(address) && (size <= 2 || (host !== 0 && host !== size - 1));
}

function toFamily(version: 4 | 6, all: readonly ReturnType<typeof parseVip>[]): AddressFamily[] {
  const vips = all.filter((each) => each.version === version);
  const prefixes = [...new Set(vips.map(({ prefix }) => prefix))];
  if (prefixes.length > 1)
    throw usageError(`the IPv${version} addresses need the same prefix length; omit it to use that of each network`);
  const addresses = [...new Set(vips.map(({ address }) => address))].sort();
  return vips.length === 0 ? [] : [{ version, addresses, prefix: prefixes[0] }];
}
