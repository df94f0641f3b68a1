/** Finds the routes of resources in the kernel's tables, and the records of which resource has started which route. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { AF_INET6, familyOf } from "../../../linux/inet.js";
import { linkIndex } from "../../../linux/netlink/links.js";
import { ENTRY_TYPES, type ListedEntry, type RouteEntry, routeEntries } from "../../../linux/netlink/route-entries.js";
import { MAIN_TABLE } from "../../../linux/netlink/routes.js";
import { NETLINK_ROUTE, sharedSocket } from "../../../linux/netlink/socket.js";
import { readIfPresent } from "../agent.js";
import { defaultMetric, type RouteSettings } from "./settings.js";

/** The letter Q. Neither the kernel nor iproute2 assigns this number to a program. */
export const OWN_PROTOCOL = 81;
/** The key of the state file that holds a started resource's `RouteSettings`. */
export const RECORD = "route";

/** Returns the entries with the destination of the route, in its table. With `protocol`, only those marked with it. */
export function findSameDestination(route: RouteEntry, protocol?: number): ListedEntry[] {
  const dump = routeEntries(
    familyOf(route.destination),
    (header) => header.prefix === route.prefix && header.protocol === (protocol ?? header.protocol),
    protocol,
  );
  const isWanted = ({ table, destination }: ListedEntry) => table === route.table && destination === route.destination;
  const decode = (payload: Buffer) => {
    const entries = dump.decode(payload);
    return entries?.some(isWanted) ? entries : undefined;
  };
  return sharedSocket(NETLINK_ROUTE)
    .dump({ ...dump, decode })
    .flat();
}

/** Returns the entries that are the route, no matter who has added them. */
export function findIdentical(route: RouteSettings, protocol?: number): ListedEntry[] {
  return findSameDestination(route, protocol).filter((entry) => isIdentical(route, entry));
}

/** A route without a device is identical to an entry on any interface. */
export function isIdentical(route: RouteSettings, entry: ListedEntry): boolean {
  const keys = ["type", "table", "destination", "prefix", "metric", "gateway", "source"] as const;
  return (
    keys.every((key) => route[key] === entry[key]) &&
    (!entry.isPart || familyOf(entry.destination) === AF_INET6) &&
    (!route.device || linkIndex(route.device) === entry.index)
  );
}

/** Returns the routes of the resources that are started on this node, by the path of their records. */
export function readRecords(stateDirectory: string): Map<string, RouteSettings> {
  const files = globSync(`route-*.${RECORD}`, { cwd: stateDirectory }).map((name) => join(stateDirectory, name));
  return new Map(files.map((file) => [file, JSON.parse(readIfPresent(file))]));
}

/** Returns the route in the words of `ip route`. */
export function describeRoute(route: Omit<RouteSettings, "position">): string {
  const { type, destination, prefix, gateway, device, source, table, metric } = route;
  const [typeName] = Object.entries(ENTRY_TYPES).find(([, number]) => number === type) ?? [`type ${type}`];
  return [
    type !== ENTRY_TYPES.unicast && typeName,
    prefix === 0 && gateway ? "default" : `${destination}/${prefix}`,
    gateway && `via ${gateway}`,
    device && `dev ${device}`,
    source && `src ${source}`,
    table !== MAIN_TABLE && `table ${table}`,
    metric !== defaultMetric(destination) && `metric ${metric}`,
  ]
    .filter(Boolean)
    .join(" ");
}
