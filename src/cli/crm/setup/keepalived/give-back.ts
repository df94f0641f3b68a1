/**
 * `crm setup to-keepalived`, which is also the rollback of a takeover. It starts from what it finds on the nodes, so it
 * can follow any step of a takeover, or an interrupted run of its own.
 *
 * keepalived removes its addresses when it starts, and then waits for three advertisements. One node therefore keeps the
 * addresses until keepalived has claimed them on another. If the checks allow no such move, the addresses stay where they
 * are, and are unavailable during that wait.
 */

import { type Configuration, primitivesOf, type Resource } from "../../../../core/cib/configuration.js";
import { removeObjects } from "../../../../core/cib/editing/removal.js";
import { KEEPALIVED_TAG } from "../../../../core/cib/setups/setup-owner.js";
import { errorMessage } from "../../../../core/model/invariant.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import { HOST_PROGRAMS, HOST_PROXIES } from "../../../../core/protocol/host-tasks.js";
import { TAKEOVER_LVS_FILE } from "../../../../formats/keepalived/lvs.js";
import { commandFailed } from "../../../common/command-error.js";
import { ExitCode } from "../../../common/exit-codes.js";
import { describeChanges } from "../../../operations/changes/plan-text.js";
import type { Invocation } from "../../command.js";
import {
  describeRestores,
  type Host,
  inspectHost,
  inspectHosts,
  offlineNodes,
  refusal,
  refuseMaintenance,
  requireLiveCluster,
} from "../hosts.js";
import { addressesIn, completeAll, idsIn, runningNodes, Steps, section } from "../steps.js";
import { THIS_MACHINE } from "../surroundings.js";
import { clearLeftovers, inspectHoldings } from "./holdings.js";
import { importFromHosts } from "./hosts.js";
import { holdersOf, type Place, placesIn } from "./plan.js";

export const FORCED_RETURN = "crm --force setup to-keepalived";

export async function returnToKeepalived(
  { session, line: comment }: Invocation,
  surroundings = THIS_MACHINE,
): Promise<number> {
  requireLiveCluster(session);
  const { force } = session.options;
  const state = await session.state();
  refuseMaintenance(state);
  const offline = offlineNodes(state).join(", ");
  if (offline && !force) throw refusal(`${offline} is offline: start it, or use --force and repeat the command later`);
  const hosts = await inspectHosts(session, state);
  const { configuration: current, version: base } = state.revision;
  const retired = HOST_PROGRAMS.filter((program) => hosts.some(({ programs }) => programs[program].retiredCommand));
  if (retired.length === 0 && taggedResources(current).length === 0)
    throw refusal("the cluster has not taken over with `crm setup from-keepalived`");
  const imported = await importFromHosts(session, hosts.filter(usesKeepalived), { proxy: "none" });
  const addresses = addressesIn(imported.configuration.resources);
  const lost = addressesIn(taggedResources(current)).filter((address) => !addresses.includes(address));
  if (lost.length > 0 && !force)
    throw refusal(`keepalived's configuration lacks ${lost.join(", ")}: add that on every node, or use --force`);
  const places = placesIn(imported.configuration.resources);
  const { last, receivers } = splitHosts(state, hosts, places);
  const restart = (list: readonly Host[]) =>
    `Start and enable ${retired.toReversed().join(" and ")} on ${nodesOf(list).join(", ")}.`;
  const configuration = withoutTakeover(current);
  const hasProxy = taggedResources(current).some(isProxy);
  const adopted = hosts.filter((host) => hasProxy && usesKeepalived(host) && !hasRetiredProxy(host));
  const restores = hosts.flatMap((host) =>
    describeRestores(
      [host],
      retired.filter((program) => host.programs[program].retiredCommand),
    ),
  );
  session.print([
    ...(session.options.dryRun ? [] : describeChanges(current, configuration, session.options)),
    ...section("Steps:", [
      ...(receivers.length > 0
        ? [
            `Move all addresses to ${last.node}, and stop the resources on the other nodes.`,
            restart(receivers),
            "Wait until keepalived has claimed the addresses. This closes open connections.",
          ]
        : ["No other node can serve all addresses, so they are unavailable until keepalived has claimed them."]),
      "Stop the remaining resources, and delete them.",
      ...(adopted.length > 0 ? [`The proxy's unit keeps running on ${nodesOf(adopted).join(", ")}.`] : []),
      restart(hosts.filter((host) => usesKeepalived(host) && !receivers.includes(host))),
    ]),
    ...section("Commands that the nodes will run:", restores),
  ]);
  const send = await session.approveSteps(
    [{ kind: "replace-configuration", configuration, base, comment }],
    idsIn(taggedResources(current)),
    {
      question: "Do you want to go back to keepalived",
    },
  );
  const steps = new Steps(session, send, comment, surroundings);
  let before: readonly Host[] = hosts;
  await steps.transfer({
    forward: async () => {
      before = await withdraw(steps, places, { mayInterrupt: force });
    },
    backward: () => resume(steps, hosts),
    finish: async () => {
      await completeReturn(steps, before, places);
      await reportHolders(steps, places).catch(({ message }: Error) =>
        session.warn(`${message}; keepalived is in charge`),
      );
    },
    unfinished: `the cluster has released the addresses; to complete the return to keepalived, run: ${FORCED_RETURN}`,
    repair: FORCED_RETURN,
  });
  return ExitCode.ok;
}

async function reportHolders({ session }: Steps, places: readonly Place[]): Promise<void> {
  const now = await inspectHosts(session, await session.state());
  session.print(
    places.map(({ address, nics }) => {
      const holders = holdersOf(now, { address, nics }).join(", ");
      return holders ? `keepalived has ${address} on ${holders}.` : `keepalived has not claimed ${address} yet.`;
    }),
  );
}

/** Rolls a takeover back. `places` are keepalived's addresses. */
export async function giveBack(steps: Steps, places: readonly Place[]): Promise<void> {
  await completeReturn(steps, await withdraw(steps, places, { mayInterrupt: true }), places);
}

/**
 * Stops the resources, and returns the hosts as they were before. With `mayInterrupt`, it goes on even if no node serves
 * the addresses in the meantime.
 */
async function withdraw(steps: Steps, places: readonly Place[], { mayInterrupt }: { mayInterrupt: boolean }) {
  const { session } = steps;
  const attempt = (step: Promise<unknown>) =>
    step.catch((error: Error) => {
      if (!mayInterrupt) throw error;
      session.warn(error.message);
    });
  const state = await session.state();
  const hosts = await inspectHosts(session, state);
  const { last, others, receivers } = splitHosts(state, hosts, places);
  const resources = taggedResources(state.revision.configuration);
  const units = resources.filter(({ kind }) => kind !== "clone").map(({ id }) => id);
  const proxies = resources.filter(isProxy).map(({ id }) => id);
  const rest = resources.map(({ id }) => id).filter((id) => !proxies.includes(id));
  const untouched = hosts.filter((host) => proxies.some((id) => isOutsideCluster(state, id, host)));
  const unprobed = { kind: "ban", resources: proxies, nodes: nodesOf(untouched) } as const;
  // A ban would stop an adopted unit, whereas the deletion leaves it running.
  const banOn = (list: readonly Host[]) =>
    steps.restrict(
      { kind: "ban", resources: rest, nodes: nodesOf(list) },
      { kind: "ban", resources: proxies, nodes: nodesOf(list.filter(hasRetiredProxy)) },
      unprobed,
    );
  const waitForStop = (list: readonly Host[]) =>
    steps.settle((now) => haveStopped(rest, list)(now) ?? haveStopped(proxies, list.filter(hasRetiredProxy))(now));

  if (isRetired(last) && receivers.length > 0) {
    session.info(`moving the addresses to ${last.node}`);
    await attempt(steps.evacuate(units, nodesOf(others), unprobed));
    await banOn(others);
    await waitForStop(others);
  }
  if (receivers.some(isRetired)) session.info(`starting keepalived on ${nodesOf(receivers).join(", ")}`);
  await attempt(restoreAll(steps, receivers));
  if (isRetired(last) && receivers.length > 0) await attempt(waitForClaim(steps, receivers, places));

  await banOn(hosts);
  await steps.waitFor(haveStopped(units, hosts));
  // The cluster may have announced an address after keepalived did.
  if (isRetired(last))
    await attempt(steps.changeHosts(nodesOf(receivers), "announce", places.map(({ address }) => address).join(" ")));
  await waitForStop(hosts);
  return hosts;
}

/** Follows `withdraw`. The addresses are banned from all hosts, so keepalived can start even if they cannot be deleted. */
async function completeReturn(steps: Steps, hosts: readonly Host[], places: readonly Place[]): Promise<void> {
  await deleteResources(steps).finally(() => startKeepalived(steps, hosts, places));
  // An address that keepalived has left behind has no lease until a probe has found it.
  const risk = places.length > 0 ? `, and may still answer for ${places.map(({ address }) => address).join(", ")}` : "";
  for (const node of offlineNodes(await steps.session.state()))
    steps.session.warn(
      `${node} is offline${risk}; if keepalived does not run there when it is back, run: ${FORCED_RETURN}`,
    );
}

async function deleteResources(steps: Steps): Promise<void> {
  await releaseFiles(steps);
  await steps.configure(withoutTakeover);
  await steps.settle();
}

/**
 * Starts keepalived again on the hosts. The nodes that had the addresses go first, so that one with a failing check
 * does not win the election.
 */
async function startKeepalived(steps: Steps, hosts: readonly Host[], places: readonly Place[]): Promise<void> {
  const { session } = steps;
  const held = places.filter((place) => holdersOf(hosts, place).length > 0);
  const holders = hosts.filter((host) => held.some((place) => holdersOf([host], place).length > 0));
  if (holders.some(isRetired)) session.info(`starting keepalived on ${nodesOf(holders).join(", ")}`);
  try {
    await restoreAll(steps, holders);
    await waitForClaim(steps, hosts, held);
  } catch (error) {
    session.warn(errorMessage(error));
  }
  await restoreAll(steps, hosts);
}

function haveStopped(ids: readonly string[], hosts: readonly Host[]) {
  return (state: ClusterState) => {
    const active = ids.find((id) => runningNodes(state, id).some((node) => nodesOf(hosts).includes(node)));
    return active && `${active} does not stop`;
  };
}

/** Undoes an incomplete `withdraw`, and describes the result. `before` are the hosts as they were at its start. */
async function resume(steps: Steps, before: readonly Host[]): Promise<string> {
  const state = await steps.session.state();
  const offline = offlineNodes(state);
  const resources = taggedResources(state.revision.configuration);
  // An interrupted takeover may have added only the checks, or retired keepalived only on some nodes.
  const hasServices = resources.flatMap(primitivesOf).some(({ agent }) => agent.type !== "check");
  if (!hasServices || !before.filter(usesKeepalived).every(isRetired))
    throw commandFailed("the cluster had not taken over completely, so it cannot resume");
  const units = resources.filter(({ kind }) => kind !== "clone");
  const online = nodesOf(before.filter(isRetired)).filter((node) => !offline.includes(node));
  const holdings = await inspectHoldings(steps.session, state, { ...state.revision, units }, online);
  for (const program of HOST_PROGRAMS) {
    const hosts = before.filter(({ node, programs }) => programs[program].retiredCommand && !offline.includes(node));
    await steps.changeHosts(nodesOf(hosts), "retire", program);
  }
  // keepalived may have left addresses behind, which only a probe finds.
  for (const { id } of units) await steps.request({ kind: "refresh", resource: id });
  // A node that was lost meanwhile may return with keepalived and the proxy running.
  const lost = nodesOf(before).filter((node) => offline.includes(node));
  await steps.restrict({ kind: "ban", resources: resources.map(({ id }) => id), nodes: lost });
  await steps.settle();
  await clearLeftovers(steps, holdings);
  for (const node of lost)
    steps.session.warn(
      `${node} is offline, and stays banned because it may start keepalived; when it is back, run: ${FORCED_RETURN}`,
    );
  return "the cluster is still in charge";
}

/**
 * Restores the retired programs on the hosts. The proxy starts first, because keepalived's checks look for it. A
 * failure on one node does not hold up the others.
 */
async function restoreAll(steps: Steps, hosts: readonly Host[]): Promise<void> {
  const restore = async ({ node, programs }: Host) => {
    for (const program of HOST_PROGRAMS.toReversed())
      if (programs[program].retiredCommand) await steps.changeHosts([node], "restore", program);
  };
  await completeAll(hosts.map(restore));
}

async function waitForClaim(steps: Steps, receivers: readonly Host[], places: readonly Place[]): Promise<void> {
  await steps.waitFor(async () => {
    const hosts = await Promise.all(receivers.map(({ node }) => inspectHost(steps.session, node)));
    const missing = places.flatMap((place) => (holdersOf(hosts, place).length === 0 ? place.address : []));
    if (missing.length === 0) return undefined;
    return `keepalived on ${nodesOf(receivers).join(", ")} has not claimed ${missing.join(", ")}: check its log`;
  });
}

/** Stops managing the files that only the takeover's resources use. The files stay on the nodes. */
async function releaseFiles(steps: Steps): Promise<void> {
  const { configuration, files } = (await steps.session.state()).revision;
  const ids = idsIn(taggedResources(configuration));
  const paths = (files?.current ?? [])
    .filter((file) => file.resources.length > 0 || file.path === TAKEOVER_LVS_FILE)
    .filter((file) => file.resources.every((id) => ids.includes(id)))
    .map(({ path }) => path);
  if (paths.length > 0) await steps.request({ kind: "unregister-files", paths, comment: steps.comment });
}

/**
 * Returns the hosts by their role in the return to keepalived. `last` has the most addresses, and keeps serving until
 * keepalived does on one of the `receivers`. No address may move to a node that fails a check which its holder passes:
 * that may be the replica of a database.
 */
export function splitHosts(state: ClusterState, hosts: readonly Host[], places: readonly Place[]) {
  const { revision, status } = state;
  const count = (host: Host) => places.filter((place) => holdersOf([host], place).length > 0).length;
  // After an interrupted return, keepalived may hold the same addresses on another node.
  const serving = hosts.filter((host) => isRetired(host) && count(host) > 0);
  const last = (serving.length > 0 ? serving : hosts).reduce((best, host) => (count(host) > count(best) ? host : best));
  const others = hosts.filter((host) => host !== last);
  const result = ({ node }: Host, id: string) => status.nodes[node]?.conditions?.checks[id]?.state;
  const ids = idsIn(taggedResources(revision.configuration));
  const canMove = (from: Host, to: Host) =>
    !ids.some((id) => result(from, id) === "passing" && result(to, id) === "failing");
  const canGather = others.every((host) => count(host) === 0 || canMove(host, last));
  // An adopted unit that the cluster has stopped, as in standby, starts only when its resource is deleted.
  const hasProxy = (host: Host) =>
    taggedResources(revision.configuration)
      .filter(isProxy)
      .every(({ id }) => hasRetiredProxy(host) || runsOwnProxy(host) || runningNodes(state, id).includes(host.node));
  const receivers = others.filter((host) => canGather && usesKeepalived(host) && canMove(last, host) && hasProxy(host));
  return { last, others, receivers };
}

function taggedResources({ tags, resources }: Configuration): Resource[] {
  const members = tags?.find(({ id }) => id === KEEPALIVED_TAG)?.members ?? [];
  return resources.filter(({ id }) => members.includes(id));
}

/** Returns the configuration without the resources of the takeover and the alerts about them. */
function withoutTakeover(current: Configuration): Configuration {
  const ids = idsIn(taggedResources(current));
  const alerts = (current.alerts ?? []).filter(({ attributes }) => ids.includes(attributes.service ?? ""));
  return removeObjects(current, [KEEPALIVED_TAG, ...ids, ...alerts.map(({ id }) => id)]).configuration;
}

function isProxy(resource: Resource): boolean {
  return primitivesOf(resource).some(({ agent }) => HOST_PROXIES.some((program) => program === agent.type));
}

/** Returns whether the takeover has not reached the host's proxy, or has given it back. A probe would then claim it. */
function isOutsideCluster(state: ClusterState, proxy: string, host: Host): boolean {
  if (hasRetiredProxy(host) || runningNodes(state, proxy).includes(host.node)) return false;
  const isUnprobed = state.revision.configuration.constraints.some(
    (each) =>
      each.kind === "location" && each.resource === proxy && each.node === host.node && each.discovery === "never",
  );
  // Without that constraint, a probe may be adopting a unit at this moment.
  return (
    isUnprobed || HOST_PROXIES.some((each) => host.programs[each].commands.length > 0 && !host.programs[each].unit)
  );
}

function hasRetiredProxy({ programs }: Host): boolean {
  return HOST_PROXIES.some((program) => programs[program].retiredCommand);
}

function runsOwnProxy({ programs }: Host): boolean {
  return HOST_PROXIES.some((program) => programs[program].commands.length > 0);
}

function isRetired({ programs }: Host): boolean {
  return programs.keepalived.retiredCommand !== undefined;
}

function usesKeepalived(host: Host): boolean {
  return isRetired(host) || host.programs.keepalived.commands.length > 0;
}

function nodesOf(hosts: readonly Host[]): string[] {
  return hosts.map(({ node }) => node);
}
