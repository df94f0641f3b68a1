/** Decides what a takeover from keepalived adds to the configuration, and refuses what it cannot take over safely. */

import { DEFAULT_CONFIGURATIONS, optionValues } from "../../../../agents/host-programs.js";
import {
  type Clone,
  type Configuration,
  type Primitive,
  primitivesOf,
  type Resource,
} from "../../../../core/cib/configuration.js";
import { mapChildren } from "../../../../core/cib/editing/map-resources.js";
import { removeObjects } from "../../../../core/cib/editing/removal.js";
import { checkAgentType } from "../../../../core/cib/health/check-settings.js";
import { effectiveValues, possibleValues } from "../../../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../../../core/cib/options/changes.js";
import { KEEPALIVED_TAG } from "../../../../core/cib/setups/setup-owner.js";
import { addressesOf, withSetupOwner } from "../../../../core/cib/setups/setups.js";
import { canonicalAddress } from "../../../../core/model/ip-address.js";
import type { NodeName } from "../../../../core/model/names.js";
import { INFINITY } from "../../../../core/model/score.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import {
  HOST_PROGRAMS,
  HOST_PROXIES,
  type HostProxy,
  type ProgramReport,
} from "../../../../core/protocol/host-tasks.js";
import type { ImportedCluster } from "../../../../formats/keepalived/translation.js";
import { buildProxy } from "../../../../formats/setups/objects.js";
import { DEFAULT_NAMES } from "../../../../formats/setups/options.js";
import { usageError } from "../../../common/command-error.js";
import { objectIds } from "../../../operations/object-names.js";
import type { Session } from "../../../operations/session.js";
import { type Host, offlineNodes, refusal } from "../hosts.js";
import { addressesIn } from "../steps.js";
import { importFromHosts } from "./hosts.js";

export interface Takeover {
  /** The hosts on which keepalived runs. */
  readonly hosts: readonly Host[];
  readonly imported: ImportedCluster;
  /** Only what the takeover adds. */
  readonly additions: Configuration;
  /** The resources that stand for an instance or a sync group. */
  readonly units: readonly Resource[];
  /** Absent if the proxy, if any, stays outside the cluster. */
  readonly proxy?: ProxyTakeover;
}

export interface ProxyTakeover {
  readonly program: HostProxy;
  readonly clone: Clone & { readonly child: Primitive };
  /** The units that run only with the proxy. */
  readonly served: readonly string[];
  /** The ids of the constraints that say so. */
  readonly ties: readonly string[];
  /** The nodes on which it runs outside a systemd unit, and so cannot be adopted. */
  readonly restarted: readonly NodeName[];
}

/**
 * Returns the plan for taking over from keepalived. `choice` is the option `--proxy`. Throws CommandError if a takeover
 * is not possible.
 */
export async function planTakeover(session: Session, state: ClusterState, all: readonly Host[], choice: unknown) {
  const hosts = selectHosts(session, state, all);
  const needsMajority = !state.membership.quorum.twoNode;
  const importWith = (proxy: HostProxy | undefined) =>
    importFromHosts(session, hosts, {
      needsMajority,
      proxy: proxy ?? "none",
      isProxyChosen: proxy === choice,
      inspectsScripts: true,
    });
  let program = await chooseProxy(session, hosts, choice, importWith);
  let imported = await importWith(program);
  if (program && imported.proxyScript) {
    const { file, line } = imported.proxyScript.at;
    const reason = `${file}:${line}: this script starts, stops or reloads ${program}`;
    if (choice) throw refusal(`${reason}: remove that part and reload keepalived, or use --proxy none`);
    session.warn(`${reason}, so the cluster will not manage ${program}`);
    program = undefined;
    imported = await importWith(undefined);
  }
  const takeover = buildTakeover(all, hosts, imported, program);
  checkKeepalived(takeover, all);
  refuseConflicts(state.revision.configuration, takeover);
  return takeover;
}

/** Adds the takeover's objects, except for `later`. Options that the cluster has already keep their values. */
export function withTakeover(current: Configuration, { additions }: Takeover, later: readonly string[] = []) {
  const merge = <T extends { id: string }>(items: readonly T[] = [], added: readonly T[] = []) => [
    ...items,
    ...added.filter(({ id }) => !items.some((item) => item.id === id)),
  ];
  const withDefaults = (section: "properties" | "rscDefaults") => {
    const set = { ...effectiveValues(additions[section]) };
    for (const name of Object.keys(effectiveValues(current[section]))) delete set[name];
    return changeOptions(current[section], { set, remove: [] });
  };
  const merged = {
    ...current,
    properties: withDefaults("properties"),
    rscDefaults: withDefaults("rscDefaults"),
    resources: merge(current.resources, additions.resources),
    constraints: merge(current.constraints, additions.constraints),
    alerts: merge(current.alerts, additions.alerts),
    tags: merge(additions.tags, current.tags),
  };
  return removeObjects(merged, later).configuration;
}

function selectHosts(session: Session, state: ClusterState, all: readonly Host[]): Host[] {
  const [offline] = offlineNodes(state);
  if (offline) throw refusal(`${offline} is offline: run 'crm cluster start' on it`);
  for (const { node, programs, containerFile } of all) {
    if (containerFile)
      throw refusal(
        `keepalived on ${node} runs in a container, which this command can neither stop nor restore: copy ${containerFile} ` +
          "and its scripts to the host, remove the containers on all nodes, and run `crm configure import --apply` with those files",
      );
    const { commands, isEnabled } = programs.keepalived;
    if (HOST_PROGRAMS.some((program) => programs[program].retiredCommand))
      throw refusal(`the cluster has taken over on ${node} already: to undo that, run \`crm setup to-keepalived\``);
    if (commands.length > 1)
      throw refusal(`keepalived runs ${commands.length} times on ${node}, which is not supported`);
    if (commands.length === 0 && isEnabled)
      throw refusal(`keepalived is enabled on ${node}, but does not run: start it or disable it`);
    const [id = node] = optionValues(commands[0] ?? [], ["-i", "--config-id"]);
    if (id !== node)
      throw refusal(`keepalived on ${node} has the configuration id ${id}: change it, and the @ lines, to ${node}`);
  }
  const hosts = all.filter(({ programs }) => programs.keepalived.commands.length > 0);
  if (hosts.length === 0) throw refusal("keepalived does not run on any node: use `crm configure import` instead");
  if (hosts.length === 1 && !session.options.force)
    throw refusal(
      `keepalived runs only on ${hosts[0]?.node}: add its peers to the cluster and start it there, or use --force if it has none`,
    );
  for (const { node } of all.filter((host) => !hosts.includes(host)))
    session.warn(`keepalived does not run on ${node}, so that node will not get the addresses`);
  return hosts;
}

/**
 * Returns the proxy that the cluster will manage, or undefined for none. Unless the user names a proxy, only one that
 * keepalived tracks is a candidate.
 */
async function chooseProxy(
  session: Session,
  hosts: readonly Host[],
  choice: unknown,
  importWith: (proxy: HostProxy) => Promise<ImportedCluster>,
): Promise<HostProxy | undefined> {
  if (choice === "none") return undefined;
  const runs = ({ commands, listeners }: ProgramReport) => commands.length > 0 || listeners.length > 0;
  const candidates = HOST_PROXIES.filter((program) => program === choice);
  const running = HOST_PROXIES.filter((program) => hosts.some(({ programs }) => runs(programs[program])));
  for (const each of choice ? [] : running) {
    if ((await importWith(each)).units.some(({ usesProxy }) => usesProxy)) candidates.push(each);
    else session.info(`keepalived does not track the process of ${each}, so the cluster leaves ${each} alone`);
  }
  const [program, other] = candidates;
  if (choice && !program) throw usageError(`--proxy must be ${HOST_PROXIES.join(", ")} or none`);
  if (other)
    throw usageError(`keepalived tracks both ${program} and ${other}: choose one with --proxy, or use --proxy none`);
  const obstacle = program && findProxyObstacle(hosts, program);
  if (obstacle && choice) throw refusal(`${obstacle}: repair that, or use --proxy none`);
  if (obstacle) session.warn(`${obstacle}, so the cluster will not manage ${program}`);
  return obstacle ? undefined : program;
}

function findProxyObstacle(hosts: readonly Host[], program: HostProxy): string | undefined {
  for (const { node, programs } of hosts) {
    const { length } = programs[program].commands;
    const { untrustedPath, unit } = programs[program];
    if (untrustedPath && !unit) return `another user can change ${untrustedPath} on ${node}`;
    if (length !== 1)
      return `${program} has ${length === 0 ? "no" : "more than one"} master process of root on ${node}`;
  }
  const units = proxyUnits(hosts, program);
  if (units.length > 1) return `${program} does not run in the same unit on all nodes, but in ${units.join(", ")}`;
  if (hosts.every(({ programs }) => programs[program].unit)) return undefined;
  if (hosts.length === 1) return `no other node can serve while ${program} restarts`;
  const paths = proxyPaths(hosts, program);
  if (paths.length === 1 && paths[0]?.startsWith("/")) return undefined;
  return `${program} does not read one absolute path on all nodes, but ${paths.join(", ")}`;
}

function proxyUnits(hosts: readonly Host[], program: HostProxy): string[] {
  return [...new Set(hosts.flatMap(({ programs }) => programs[program].unit ?? []))];
}

/** Returns the clone and its constraints, with the parameters by which the agent finds the proxy that runs now. */
function buildRunningProxy(hosts: readonly Host[], program: HostProxy, served: readonly string[]) {
  const [path = ""] = proxyPaths(hosts, program);
  const isCommon = path.startsWith("/") && hosts.every(({ programs }) => programs[program].configurations[0] === path);
  const config = isCommon && path !== DEFAULT_CONFIGURATIONS[program] ? path : undefined;
  const owner = { kind: "load-balancer", name: DEFAULT_NAMES["load-balancer"] } as const;
  const { clone, constraints } = buildProxy(owner, { proxy: program, config }, served);
  const [unit] = proxyUnits(hosts, program);
  // With only `conf`, the agent would take a unit that runs a script for that of another instance.
  if (!unit || (unit === `${program}.service` && !config)) return { clone, constraints };
  const params = changeOptions(clone.child.params, { set: { unit }, remove: [] });
  return { clone: { ...clone, child: { ...clone.child, params } }, constraints };
}

function proxyPaths(hosts: readonly Host[], program: HostProxy): string[] {
  return [...new Set(hosts.flatMap(({ programs }) => programs[program].configurations))];
}

function buildTakeover(
  all: readonly Host[],
  hosts: readonly Host[],
  imported: ImportedCluster,
  program: HostProxy | undefined,
): Takeover {
  const { configuration } = imported;
  const isUnit = ({ id }: Resource) => imported.units.some((unit) => unit.id === id);
  const served = imported.units.flatMap(({ id, usesProxy }) => (usesProxy ? id : []));
  const others = all.filter((host) => !hosts.includes(host)).map(({ node }) => node);
  const proxy = program && buildRunningProxy(hosts, program, served);
  const resources = [
    ...(proxy ? [proxy.clone] : []),
    ...configuration.resources.map((each) =>
      markAsSetup(isUnit(each) ? adaptUnit(each) : mapChildren(each, asStrictCheck), served.includes(each.id)),
    ),
  ];
  const additions = {
    ...configuration,
    properties: changeOptions(configuration.properties, { set: { "two-node-mode": "auto" }, remove: [] }),
    resources,
    constraints: [
      ...configuration.constraints,
      ...(proxy ? [...proxy.constraints, ...others.map((node) => ban(proxy.clone.id, node))] : []),
    ],
    tags: [{ id: KEEPALIVED_TAG, members: resources.map(({ id }) => id) }],
  };
  const takeover = { hosts, imported, additions, units: resources.filter(isUnit) };
  if (!proxy) return takeover;
  const ties = proxy.constraints.map(({ id }) => id);
  const restarted = hosts.filter(({ programs }) => !programs[program].unit).map(({ node }) => node);
  return { ...takeover, proxy: { program, clone: proxy.clone, served, ties, restarted } };
}

function ban(resource: string, node: NodeName) {
  return {
    kind: "location",
    id: `${resource}-not-on-${node}`,
    resource,
    node,
    score: -INFINITY,
    discovery: "never",
  } as const;
}

/**
 * Returns the resource with a stickiness of 0 wherever it sets none. Clones are unchanged. The imported scores assume
 * no default stickiness.
 */
function adaptUnit(unit: Resource): Resource {
  const adapt = (primitive: Primitive): Primitive => {
    const set = { "resource-stickiness": effectiveValues(primitive.meta)["resource-stickiness"] ?? "0" };
    return { ...primitive, meta: changeOptions(primitive.meta, { set, remove: [] }) };
  };
  if (unit.kind === "group") return { ...unit, members: unit.members.map(adapt) };
  return unit.kind === "clone" ? unit : adapt(unit);
}

/**
 * Returns a check with `strict=true`, and any other resource unchanged. keepalived gives up an address when a script
 * without a weight fails, even if it fails on every node.
 */
function asStrictCheck<R extends Resource>(resource: R): R {
  if (resource.kind !== "primitive" || checkAgentType(resource.agent) !== "check") return resource;
  return { ...resource, params: changeOptions(resource.params, { set: { strict: "true" }, remove: [] }) };
}

/** Marks a resource that the import has named like one of a set-up, so that `crm setup` can change and remove it. */
function markAsSetup(resource: Resource, usesProxy: boolean): Resource {
  const pattern = usesProxy ? /^lb(?=-vip6?$)/ : /^.+(?=-vip6?$)|^address(?=-check\d*(-clone)?$)/;
  const name = pattern.exec(resource.id)?.[0];
  if (resource.kind === "group" || name === undefined) return resource;
  const owner = { kind: usesProxy ? "load-balancer" : "address", name } as const;
  return mapChildren(withSetupOwner(resource, owner), (child) => withSetupOwner(child, owner));
}

/**
 * Throws unless keepalived has something to take over, all its peers are nodes, and each address is on exactly one. A
 * keepalived outside the cluster would claim the addresses as soon as the others are silent.
 */
function checkKeepalived({ hosts, imported, units }: Takeover, all: readonly Host[]): void {
  if (units.length + imported.files.length === 0)
    throw refusal("keepalived's configuration has neither a vrrp_instance nor a virtual_server");
  for (const { keyword, at } of imported.peers) {
    if (!all.some(({ addresses }) => addresses.includes(canonicalAddress(keyword))))
      throw refusal(`${at.file}:${at.line}: the peer ${keyword} is not a node: add that machine to the cluster first`);
  }
  for (const { address, nics } of placesIn(units)) {
    const holders = holdersOf(hosts, { address, nics });
    if (holders.length === 0)
      throw refusal(
        `no node has ${address}: repair keepalived, or add the machine that has the address to the cluster`,
      );
    if (holders.length > 1) throw refusal(`${address} is on ${holders.join(" and ")} at once: repair keepalived first`);
  }
}

/** An address of keepalived, and the names that its interface has on the nodes. */
export interface Place {
  readonly address: string;
  readonly nics: readonly string[];
}

export function placesIn(resources: readonly Resource[]): Place[] {
  return resources
    .flatMap(primitivesOf)
    .flatMap((each) => addressesOf(each).map((address) => ({ address, nics: possibleValues(each.params, "nic") })));
}

export function holdersOf(hosts: readonly Host[], { address, nics }: Place): NodeName[] {
  const holds = ({ addresses }: Host) => nics.some((nic) => addresses.includes(`${address}%${nic}`));
  return hosts.filter(holds).map(({ node }) => node);
}

function refuseConflicts(current: Configuration, { additions, units }: Takeover): void {
  const takenIds = objectIds(current);
  const id = objectIds(additions).find((each) => takenIds.includes(each));
  if (id) throw refusal(`the configuration already has an object named ${id}: rename or delete it`);
  const address = addressesIn(current.resources).find((each) => addressesIn(units).includes(each));
  if (address) throw refusal(`${address} already belongs to a resource: delete that resource`);
}
