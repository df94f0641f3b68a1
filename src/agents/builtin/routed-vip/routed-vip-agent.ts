/**
 * ocf:quorate:routed-vip: virtual IP addresses that BIRD announces to routers (docs/internals/routed-addresses.md).
 *
 * The agent only adds the addresses to `lo` and removes them. BIRD's direct protocol turns them into routes, so a route
 * also disappears when the kernel removes an address whose lease has expired.
 *
 * `monitor` succeeds if all addresses are on `lo` and exported over an established BGP session, reports "not running" if
 * none is present, and fails otherwise. `stop` never asks BIRD, so it succeeds whatever state BIRD is in.
 */
import { setTimeout as delay } from "node:timers/promises";
import { parseBoolean } from "../../../core/model/boolean.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import { OcfRc } from "../../../core/model/ocf.js";
import { familyOf } from "../../../linux/inet.js";
import { LOCAL_TABLE, removeLocalRoute, routes, setLocalRoute } from "../../../linux/netlink/routes.js";
import { NETLINK_ROUTE, sharedSocket } from "../../../linux/netlink/socket.js";
import { isSystemUser, runsProgram } from "../../../linux/programs.js";
import { type AgentCall, AgentFailure, type BuiltInAgent, failure, notConfigured, waitUntil } from "../agent.js";
import { readParameters, timeToMs } from "../parameters.js";
import { removeAddresses, watchLines } from "../vip/addresses.js";
import { addToLoopback, findOnLoopback, readHostAddresses, requireOnLoopback } from "../vip/loopback.js";
import { Network, type PresentAddress } from "../vip/network.js";
import { Bird } from "./bird.js";
import { ROUTED_VIP_DESCRIPTION } from "./description.js";

const EXPORT_WAIT_MS: Millis = 2000;
const REFRESH_MS: Millis = 100;
/** Tells the local route of a stop from the one that the kernel adds with an address. */
const LINGERING_METRIC = 5405;

type Settings = ReturnType<typeof readSettings>;

export const ROUTED_VIP_AGENT: BuiltInAgent = {
  async run(call) {
    const settings = readSettings(call);
    switch (call.action) {
      case "start":
        return start(call, settings);
      case "stop":
        return stop(call, settings);
      case "monitor":
        return monitor(call, settings);
      case "ready":
        return checkReadiness(call, settings);
      // The addresses stay until the stop that follows migrate_from.
      case "migrate_to":
        return call.tryTo("record the migration", () => {
          call.makeStateDirectory();
          call.saveState("migrated", "true");
        });
      case "migrate_from":
        return start(call, settings, settings.convergenceMs);
      // The other actions have nothing to do: BIRD announces the routes again when a session recovers, and reloadable
      // parameters are read when they are used.
    }
  },
};

function readSettings(call: AgentCall) {
  const values = readParameters(call, ROUTED_VIP_DESCRIPTION);
  const { socket = "", protocols = "", bfd = "", convergence_time: convergence = "" } = values;
  const addresses = readHostAddresses(call);
  // A stop must remove the addresses even if the rest is invalid.
  if (call.action !== "stop" && !/^[\w, ]*$/.test(protocols))
    throw notConfigured(`parameter protocols: '${protocols}' is not a list of protocol names`);
  if (call.action !== "stop" && call.parameter("CRM_meta_globally_unique") === "true")
    throw notConfigured("the instances of a clone share the addresses: set globally-unique=false and clone-node-max=1");
  return {
    addresses,
    socket,
    protocols: protocols.match(/\w+/g) ?? [],
    expectsBfd: parseBoolean(bfd) === true,
    convergenceMs: call.limitToTimeout(timeToMs(convergence)),
  };
}

/** Waits `holdMs` after the routes have been exported. */
async function start(call: AgentCall, settings: Settings, holdMs: Millis = 0): Promise<void> {
  call.tryTo("forget the migration", () => call.clearState("migrated"));
  refuseLocalNetworks(settings);
  const refresh = () => addToLoopback(call, settings.addresses);
  // Add first and ask BIRD afterwards, because clients are waiting.
  await refresh();
  const bird = new Bird(call, settings);
  for (const address of settings.addresses) {
    const isExported = async () => (await bird.isExported(address)) || refresh().then(() => false);
    if (!(await waitUntil(call, EXPORT_WAIT_MS, isExported))) throw await bird.exportFailure(address);
  }
  for (const end = performance.now() + holdMs; performance.now() < end;) {
    await refresh();
    await delay(Math.min(REFRESH_MS, holdMs), undefined, { signal: call.signal });
  }
  watch(call, await refresh(), bird);
}

async function monitor(call: AgentCall, settings: Settings): Promise<void> {
  const present = requireOnLoopback(settings.addresses);
  const bird = new Bird(call, settings);
  for (const address of settings.addresses) {
    if (!(await bird.isExported(address))) throw await bird.exportFailure(address);
    if (settings.expectsBfd) await bird.checkBfd(address);
  }
  watch(call, present, bird);
  reportWarnings(bird);
}

/**
 * Throws unless BIRD could announce every address. The filters cannot be checked, because BIRD has no route before the
 * address exists.
 */
async function checkReadiness(call: AgentCall, settings: Settings): Promise<void> {
  refuseLocalNetworks(settings);
  const bird = new Bird(call, settings);
  for (const address of settings.addresses)
    await (settings.expectsBfd ? bird.checkBfd(address) : bird.sessionsFor(address));
  reportWarnings(bird);
}

async function stop(call: AgentCall, settings: Settings): Promise<void> {
  const socket = sharedSocket(NETLINK_ROUTE);
  const present = findOnLoopback(settings.addresses);
  // A local route accepts the packets that are still routed here after the address has gone. BIRD does not see it.
  const lingering = shouldLinger(call) ? present : [];
  const errors = socket.request(lingering.map(({ address }) => setLocalRoute(address, LOCAL_TABLE, LINGERING_METRIC)));
  removeAddresses(present, (warning) => call.log(warning));
  if (lingering.some((_, position) => !errors[position]))
    await delay(settings.convergenceMs, undefined, { signal: call.signal });
  // This also removes the route of a stop that was killed halfway.
  for (const address of settings.addresses) {
    const [error] = socket.request([removeLocalRoute(address, LOCAL_TABLE, LINGERING_METRIC)]);
    if (!error || error.code === "ESRCH") continue;
    if (socket.dump(routes(familyOf(address), "local")).some(({ destination }) => destination === address))
      throw failure(`cannot remove the local route of ${address}: ${errorSummary(error)}`);
  }
  call.tryTo("forget the migration", () => call.clearState("migrated"));
}

/**
 * Returns whether a stop should still accept packets for a time. That is so only if another node already serves them,
 * and this one still can. Otherwise a delay adds to the outage.
 */
function shouldLinger(call: AgentCall): boolean {
  if (call.parameter("CRM_meta_recovery") === "true") return false;
  return call.parameter("CRM_meta_clone_max") !== "" || call.loadState("migrated") !== undefined;
}

/**
 * Throws if an address is in a directly connected network. The node would answer ARP for such an address, and could no
 * longer reach a neighbour that has it, such as its router.
 */
function refuseLocalNetworks({ addresses }: Settings): void {
  const network = new Network();
  for (const address of addresses) {
    const link = network.connectedLink(address);
    if (link)
      throw failure(`${address} is in the network of ${link.name}, where it is not routed: use ocf:quorate:vip`);
  }
}

/**
 * Asks the daemon to watch the addresses and BIRD's process. When BIRD exits, the routers drop its routes at once, so
 * the monitor must not wait for its interval.
 */
function watch(call: AgentCall, present: readonly PresentAddress[], { pid }: Bird): void {
  // If BIRD has forked since it opened its socket, that pid may now be another user's.
  const isBird = pid !== undefined && runsProgram(pid, "bird", isSystemUser);
  call.writeWatchFile([...watchLines(present), ...(isBird ? [String(pid)] : [])]);
}

function reportWarnings({ warnings }: Bird): void {
  if (warnings.size > 0) throw new AgentFailure(OcfRc.degraded, [...warnings].join("; "));
}
