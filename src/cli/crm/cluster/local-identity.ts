/** Determines the node name and link addresses of the local machine. */
import { BlockList, isIPv4 } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { findSourceAddresses } from "../../../client/join-client.js";
import { canonicalAddress, isHostAddress, parseIpAddress } from "../../../core/model/ip-address.js";
import { isNodeName, type NodeName } from "../../../core/model/names.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import { commandFailed, usageError } from "../../common/command-error.js";
import { findKeepalivedAddresses } from "./keepalived-addresses.js";

/** An arbitrary external address, used only to look up the source address of the default route. No packet is sent. */
const EXTERNAL_TARGET = { addresses: ["192.0.2.1"], port: 9 };

interface InterfaceAddress {
  readonly device: string;
  readonly address: string;
  /** The address with its prefix length. */
  readonly cidr: string;
}

/** Returns the host name without its domain. Throws CommandError if it is `localhost` or not a valid node name. */
export function machineName(): NodeName {
  const name = hostname().split(".")[0] ?? "";
  if (isNodeName(name) && name !== "localhost") return name;
  const remedy = "set a unique one, for example: hostnamectl set-hostname lb1";
  throw commandFailed(`the host name "${name}" cannot be used as a node name; ${remedy}`);
}

/**
 * Returns one address per link. `interfaces` holds the names or addresses given with `-i`. If it is empty, uses the
 * machine's only address, or else the source address of the default route. Never returns an address of keepalived.
 */
export async function chooseAddresses(interfaces: readonly string[]): Promise<readonly string[]> {
  await refuseVirtualAddresses(interfaces);
  const virtual = await findKeepalivedAddresses();
  const isOwn = (address: string) => !virtual.includes(canonicalAddress(address));
  const allAddresses = listLocalAddresses().filter(({ address }) => isOwn(address));
  const localAddresses = allAddresses.filter((each) => !isAdditional(each, allAddresses));
  if (interfaces.length > 0)
    return interfaces.map((nameOrAddress) => resolveInterface(nameOrAddress, [...localAddresses, ...allAddresses]));
  const [firstAddress, ...otherAddresses] = localAddresses;
  if (firstAddress && otherAddresses.length === 0) return [firstAddress.address];
  const defaultRouteAddresses = await findSourceAddresses(EXTERNAL_TARGET).catch(() => []);
  if (defaultRouteAddresses.length > 0 && defaultRouteAddresses.every(isOwn)) return defaultRouteAddresses;
  const available = localAddresses.map(({ device, address }) => `${device} (${address})`).join(", ") || "none";
  throw commandFailed(`cannot choose an address for the cluster link; specify one with -i (available: ${available})`);
}

/** Throws CommandError if keepalived can move one of the addresses to another machine. */
export async function refuseVirtualAddresses(addresses: readonly string[]): Promise<void> {
  const virtual = await findKeepalivedAddresses();
  const address = addresses.find((each) => parseIpAddress(each) && virtual.includes(canonicalAddress(each)));
  if (address) throw usageError(`${address} is a virtual address of keepalived; specify this machine's own with -i`);
}

/**
 * Returns whether the interface has another IPv4 address in whose network this one lies, and which the kernel prefers.
 */
function isAdditional(candidate: InterfaceAddress, all: readonly InterfaceAddress[]): boolean {
  const prefixOf = ({ cidr }: InterfaceAddress) => Number(cidr.split("/")[1]);
  return all.some((other, index) => {
    if (other.device !== candidate.device || !isIPv4(other.address) || !isIPv4(candidate.address)) return false;
    const network = new BlockList();
    network.addSubnet(other.address, prefixOf(other));
    const isPreferred =
      prefixOf(other) === prefixOf(candidate) ? index < all.indexOf(candidate) : prefixOf(candidate) === 32;
    return isPreferred && network.check(candidate.address);
  });
}

function resolveInterface(nameOrAddress: string, localAddresses: readonly InterfaceAddress[]): string {
  const match = localAddresses.find(({ device, address }) => nameOrAddress === device || nameOrAddress === address);
  if (match) return match.address;
  const names = [...new Set(localAddresses.flatMap(({ device, address }) => [device, address]))];
  throw usageError(
    `'${nameOrAddress}' is not an interface or address of this machine${suggestName(nameOrAddress, names, `, available: ${names.join(" ")}`)}`,
  );
}

/** Lists the usable addresses, IPv4 first. Link-local addresses are excluded, because they need a scope. */
function listLocalAddresses(): readonly InterfaceAddress[] {
  const external = Object.entries(networkInterfaces()).flatMap(([device, deviceAddresses = []]) => {
    return deviceAddresses
      .filter(({ internal }) => !internal)
      .map(({ address, family, cidr }) => ({ device, address, family, cidr: cidr ?? `${address}/32` }));
  });
  const usable = external.filter(({ address }) => {
    const parsed = parseIpAddress(address);
    return parsed !== undefined && isHostAddress(parsed) && !/^fe[89ab]|^169\.254\./i.test(address);
  });
  return usable.sort((a, b) => a.family.localeCompare(b.family));
}
