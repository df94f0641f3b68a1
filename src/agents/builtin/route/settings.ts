/** Reads the parameters of ocf:quorate:route. */
import { globSync } from "node:fs";
import { parseBoolean } from "../../../core/model/boolean.js";
import { parseIpAddress } from "../../../core/model/ip-address.js";
import { getOwn } from "../../../core/model/records.js";
import { AF_INET6, addressBytes, familyOf, hostPrefix } from "../../../linux/inet.js";
import { ENTRY_TYPES, type RouteEntry } from "../../../linux/netlink/route-entries.js";
import { LOCAL_TABLE, MAIN_TABLE } from "../../../linux/netlink/routes.js";
import { notConfigured, notInstalled, readIfPresent } from "../agent.js";

const MAX_NUMBER = 2 ** 32 - 1;
const RESERVED_TABLES: Readonly<Record<string, number>> = { main: MAIN_TABLE, local: LOCAL_TABLE, default: 253 };
/** ip-route(8) reads these. The administrator's files come first. */
const TABLE_FILES = ["/etc", "/usr/share", "/usr/lib"].map((root) => `${root}/iproute2/{rt_tables,rt_tables.d/*.conf}`);

export interface RouteSettings extends Omit<RouteEntry, "index"> {
  readonly device?: string | undefined;
  readonly position: "first" | "last";
}

/** Throws an AgentFailure if a value is invalid, or if this node does not know the table. */
export function readRoute(values: Readonly<Record<string, string | undefined>>): RouteSettings {
  const [gateway, source] = ["gateway", "source"].map((name) => readAddress(name, values[name]));
  const network = readDestination(values.destination ?? "", gateway ?? source);
  const family = familyOf(network.destination);
  for (const [name, address] of Object.entries({ gateway, source }))
    if (address && familyOf(address) !== family)
      throw notConfigured(`parameter ${name}: ${address} is not in the address family of the destination`);
  const type = getOwn<number>(ENTRY_TYPES, values.type || "unicast");
  const device = values.device || undefined;
  const isOnLink = parseBoolean(values.onlink ?? "") === true;
  if (!type) throw notConfigured(`parameter type: '${values.type}' is not ${Object.keys(ENTRY_TYPES).join(", ")}`);
  if (type === ENTRY_TYPES.unicast && !gateway && !device) throw notConfigured("set gateway, device or both");
  if (type !== ENTRY_TYPES.unicast && (gateway || device))
    throw notConfigured(`a route of the type ${values.type} takes neither gateway nor device`);
  if (!device && (isOnLink || /^fe[89ab].:/.test(gateway ?? "")))
    throw notConfigured(`parameter device is required with ${isOnLink ? "onlink" : "a link-local gateway"}`);
  const metric = readNumber("metric", values.metric || "0") || defaultMetric(network.destination);
  const position = parseBoolean(values.first ?? "") ? "first" : "last";
  const table = readTable(values.table || "main");
  return { ...network, type, table, metric, gateway, device, source, isOnLink, position };
}

/** Returns the metric that the kernel gives a route without one. */
export function defaultMetric(destination: string): number {
  return familyOf(destination) === AF_INET6 ? 1024 : 0;
}

function readAddress(name: string, text: string | undefined): string | undefined {
  if (!text) return undefined;
  const address = parseIpAddress(text);
  if (!address) throw notConfigured(`parameter ${name}: '${text}' is not an IP address`);
  return address.canonical;
}

function readDestination(text: string, relative: string | undefined): Pick<RouteEntry, "destination" | "prefix"> {
  if (text === "default") return { destination: relative?.includes(":") ? "::" : "0.0.0.0", prefix: 0 };
  const [, host = "", length] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const destination = parseIpAddress(host)?.canonical;
  const prefix = Number(length ?? (destination && hostPrefix(destination)));
  if (!destination || prefix > hostPrefix(destination))
    throw notConfigured(`parameter destination: '${text}' is not a network, an address or default`);
  const hostBits = (index: number) => 0xff >> Math.min(8, Math.max(0, prefix - 8 * index));
  if (addressBytes(destination).some((byte, index) => byte & hostBits(index)))
    throw notConfigured(`parameter destination: '${text}' is not the first address of its network`);
  return { destination, prefix };
}

function readNumber(name: string, text: string): number {
  if (/^(0x[\da-f]+|\d+)$/i.test(text) && Number(text) <= MAX_NUMBER) return Number(text);
  throw notConfigured(`parameter ${name}: '${text}' is not a number from 0 to ${MAX_NUMBER}`);
}

function readTable(text: string): number {
  if (/^(0x[\da-f]+|\d+)$/i.test(text)) return readNumber("table", text) || MAIN_TABLE;
  const named = () =>
    TABLE_FILES.flatMap((pattern) => globSync(pattern).sort())
      .flatMap((file) => [...readIfPresent(file).matchAll(/^\s*(0x[\da-f]+|\d+)[ \t]+([^\s#]+)/gim)])
      .find(([, , name]) => name === text)?.[1];
  const number = getOwn(RESERVED_TABLES, text) ?? named();
  if (number === undefined)
    throw notInstalled(`parameter table: this node has no table '${text}': add it to /etc/iproute2/rt_tables`);
  return Number(number);
}
