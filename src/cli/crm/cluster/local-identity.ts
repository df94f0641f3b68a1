/** Determines the node name and link addresses of the local machine. */
import { hostname, networkInterfaces } from "node:os";
import { findSourceAddresses } from "../../../client/join-client.js";
import { isHostAddress, parseIpAddress } from "../../../core/model/ip-address.js";
import type { NodeName } from "../../../core/model/names.js";
import { nearestName } from "../../../core/model/nearest-name.js";
import { isNodeName } from "../../../core/quorum/membership-validation.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";

/** An arbitrary external address, used only to look up the source address of the default route. No packet is sent. */
const EXTERNAL_TARGET = { addresses: ["192.0.2.1"], port: 9 };

interface OwnAddress {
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
  const own = ownAddresses();
  if (interfaces.length > 0) return interfaces.map((word) => resolveInterface(word, own));
  const [only, ...more] = own;
  if (only && more.length === 0) return [only.address];
  const defaultRouteAddresses = await findSourceAddresses(EXTERNAL_TARGET).catch(() => []);
  if (defaultRouteAddresses.length > 0) return defaultRouteAddresses;
  const found = own.map(({ device, address }) => `${device} (${address})`).join(", ") || "none";
  throw new CommandError(
    ExitCode.error,
    `cannot choose an address for the cluster link; specify one with -i (available: ${found})`,
  );
}

function resolveInterface(word: string, own: readonly OwnAddress[]): string {
  const found = own.find(({ device, address }) => word === device || word === address);
  if (found) return found.address;
  const names = own.flatMap(({ device, address }) => [device, address]);
  const nearest = nearestName(word, names);
  throw usageError(
    `'${word}' is not an interface or address of this machine${nearest ? ` (did you mean "${nearest}"?)` : `, available: ${names.join(" ")}`}`,
  );
}

/** Lists the usable addresses, IPv4 first. Link-local addresses are excluded, because they need a scope. */
function ownAddresses(): readonly OwnAddress[] {
  const all = Object.entries(networkInterfaces()).flatMap(([device, each = []]) => {
    return each.filter(({ internal }) => !internal).map(({ address, family }) => ({ device, address, family }));
  });
  const usable = all.filter(({ address }) => {
    const parsed = parseIpAddress(address);
    return parsed !== undefined && isHostAddress(parsed) && !/^fe[89ab]|^169\.254\./i.test(address);
  });
  return usable.sort((a, b) => a.family.localeCompare(b.family));
}
