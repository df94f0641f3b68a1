/**
 * ocf:quorate:route: one entry of a routing table.
 *
 * The protocol number says that Quorate has added an entry, and a record says for which resource. Both are needed. IPv6
 * does not keep two identical entries, so the resource may have to run on the node's own. Two resources may also share
 * one entry.
 *
 * Never: a stop removes an entry that lacks the protocol number, or that another started resource uses.
 */
import { OcfRc } from "../../../core/model/ocf.js";
import { AF_INET6, familyOf } from "../../../linux/inet.js";
import { linkIndex } from "../../../linux/netlink/links.js";
import { addRoute, type ListedEntry, removeRoute } from "../../../linux/netlink/route-entries.js";
import { NETLINK_ROUTE, sharedSocket } from "../../../linux/netlink/socket.js";
import { type AgentCall, AgentFailure, type BuiltInAgent, failure } from "../agent.js";
import { readParameters } from "../parameters.js";
import { ROUTE_DESCRIPTION } from "./description.js";
import { type RouteSettings, readRoute } from "./settings.js";
import { describeRoute, findIdentical, isIdentical, OWN_PROTOCOL, RECORD, readRecords } from "./table.js";

export const ROUTE_AGENT: BuiltInAgent = {
  async run(call) {
    if (call.action === "stop") return stop(call);
    const route = readSettings(call);
    if (call.action === "start") start(call, route);
    if (call.action === "ready") findDevice(route);
    if (call.action === "monitor" && !isRunning(call, route)) throw new AgentFailure(OcfRc.notRunning);
  },
};

function readSettings(call: AgentCall): RouteSettings {
  return readRoute(readParameters(call, ROUTE_DESCRIPTION));
}

function findDevice({ device }: RouteSettings): number | undefined {
  const index = device === undefined ? undefined : linkIndex(device);
  if (device === undefined || index) return index;
  const reason = `parameter device: no interface ${device} on this node: list the interfaces with 'ip -br link'`;
  throw new AgentFailure(OcfRc.notInstalled, reason, { lacksInterface: true });
}

function start(call: AgentCall, route: RouteSettings): void {
  const index = findDevice(route);
  call.makeStateDirectory();
  call.saveState(RECORD, JSON.stringify(route));
  // The attempt to add it would make a route from a router advertisement permanent.
  if (familyOf(route.destination) === AF_INET6 && findIdentical(route).length > 0) return;
  const [error] = sharedSocket(NETLINK_ROUTE).request([addRoute({ ...route, index }, OWN_PROTOCOL, route.position)]);
  if (!error || findIdentical(route).length > 0) return;
  const advice =
    error.code === "EEXIST"
      ? "the node has that route with another source address: set the same source, or another metric"
      : `${error.message}: check that the interface is up, and that the node has the addresses which the route needs`;
  throw failure(`cannot add the route ${describeRoute(route)}: ${advice}`);
}

function isRunning(call: AgentCall, route: RouteSettings): boolean {
  // The kernel filters by protocol, which spares a router the listing of its whole table.
  const marked = findIdentical(route, OWN_PROTOCOL);
  if (call.loadState(RECORD)) return marked.length > 0 || findIdentical(route).length > 0;
  return marked.some((entry) => !entry.isPart && !isUsedByAnother(call, entry));
}

function stop(call: AgentCall): void {
  const record = call.loadState(RECORD);
  const route: RouteSettings | undefined = record ? JSON.parse(record) : readUnlessUnknown(call);
  const entries = route ? findIdentical(route).filter((entry) => !isUsedByAnother(call, entry)) : [];
  const errors = sharedSocket(NETLINK_ROUTE).request(entries.map((entry) => removeRoute(entry, OWN_PROTOCOL)));
  const error = errors.find((each) => each && each.code !== "ESRCH");
  if (route && error) throw failure(`cannot remove the route ${describeRoute(route)}: ${error.message}`);
  call.clearState(RECORD);
}

/** Returns undefined if this node does not know the table. The resource cannot have started then. */
function readUnlessUnknown(call: AgentCall): RouteSettings | undefined {
  try {
    return readSettings(call);
  } catch (error) {
    if (error instanceof AgentFailure && error.rc === OcfRc.notInstalled) return undefined;
    throw error;
  }
}

function isUsedByAnother(call: AgentCall, entry: ListedEntry): boolean {
  const own = call.stateFile(RECORD);
  return [...readRecords(call.stateDirectory)].some(([file, route]) => file !== own && isIdentical(route, entry));
}
