/** Determines the node name and link addresses of the local machine. */
import { hostname, networkInterfaces } from "node:os";
import { findSourceAddresses } from "../../../client/join-client.js";
import { isHostAddress, parseIpAddress } from "../../../core/model/ip-address.js";
import type { NodeName } from "../../../core/model/names.js";
import { isNodeName } from "../../../core/model/names.js";
import { nearestName } from "../../../core/model/nearest-name.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";

/** An arbitrary external address, used only to look up the source address of the default route. No packet is sent. */
const EXTERNAL_TARGET = { addresses: ["192.0.2.1"], port: 9 };

interface InterfaceAddress {
  readonly device: string;
  readonly address: string;
}

/** The host name without its domain. Throws CommandError if it is `localhost` or not a valid node name. */
export function machineName(): NodeName {
  const name = hostname().split(".")[0] ?? "";
  if (isNodeName(name) && name !== "localhost") return name;
  const remedy = "set a unique one, for example: hostnamectl set-hostname lb1";
  throw new CommandError(ExitCode.error, `the host name "${name}" cannot be used as a node name; ${remedy}`);
}

/**
 * Returns one address per link. `interfaces` holds the names or addresses given with `-i`. If it is empty, uses the
 * machine's only address, or else the source address of the default route.
 */
export async function chooseAddresses(interfaces: readonly string[]): Promise<readonly string[]> {
  const localAddresses = listLocalAddresses();
  if (interfaces.length > 0) return interfaces.map((nameOrAddress) => resolveInterface(nameOrAddress, localAddresses));
  const [firstAddress, ...otherAddresses] = localAddresses;
  if (firstAddress && otherAddresses.length === 0) return [firstAddress.address];
  const defaultRouteAddresses = await findSourceAddresses(EXTERNAL_TARGET).catch(() => []);
  if (defaultRouteAddresses.length > 0) return defaultRouteAddresses;
  const available = localAddresses.map(({ device, address }) => `${device} (${address})`).join(", ") || "none";
  throw new CommandError(
    ExitCode.error,
    `cannot choose an address for the cluster link; specify one with -i (available: ${available})`,
  );
}

function resolveInterface(nameOrAddress: string, localAddresses: readonly InterfaceAddress[]): string {
  const match = localAddresses.find(({ device, address }) => nameOrAddress === device || nameOrAddress === address);
  if (match) return match.address;
  const names = localAddresses.flatMap(({ device, address }) => [device, address]);
  const nearest = nearestName(nameOrAddress, names);
  throw usageError(
    `'${nameOrAddress}' is not an interface or address of this machine${nearest ? ` (did you mean "${nearest}"?)` : `, available: ${names.join(" ")}`}`,
  );
}

/** Lists the usable addresses, IPv4 first. Link-local addresses are excluded, because they need a scope. */
function listLocalAddresses(): readonly InterfaceAddress[] {
  const external = Object.entries(networkInterfaces()).flatMap(([device, deviceAddresses = []]) => {
    return deviceAddresses
      .filter(({ internal }) => !internal)
      .map(({ address, family }) => ({ device, address, family }));
  });
  const usable = external.filter(({ address }) => {
    const parsed = parseIpAddress(address);
    return parsed !== undefined && isHostAddress(parsed) && !/^fe[89ab]|^169\.254\./i.test(address);
  });
  return usable.sort((a, b) => a.family.localeCompare(b.family));
}
