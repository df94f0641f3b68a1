/** Derives from the configuration how each service is probed. The daemon, `crm setup` and `crm why` share it. */

import { traitsOf } from "../../cib/agent-traits.js";
import { type Configuration, type Primitive, primitivesOf, type Values } from "../../cib/configuration.js";
import { backendId, expectationsOf } from "../../cib/health/backend-states.js";
import {
  type CheckPort,
  type CheckSettings,
  type CheckTarget,
  passwordOrigin,
} from "../../cib/health/check-settings.js";
import { type ClientPort, formatClientPort, MAX_CLIENT_PORTS } from "../../cib/health/client-ports.js";
import { includesEndpoint, includesPort, isUdp, type ProbedPort } from "../../cib/health/probe-results.js";
import { primitiveValues } from "../../cib/options/attribute-sets.js";
import { addressesIn } from "../../cib/setups/setups.js";
import { type Millis, parseDuration } from "../../model/duration.js";
import type { Name, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { sha256 } from "../../model/sha256.js";
import type { Service } from "../../resources/scheduler/services.js";
import { addressesWithPorts, describeService, type ServiceAddress } from "./service.js";
import type { Inspection, InspectionRequest, PortRequest, ProbedServer } from "./tasks.js";

/** An HTTP check with a longer interval may be too expensive to repeat every few seconds. */
const MAX_REPEATED_INTERVAL_MS: Millis = 5000;
/** Bounds the packets of a round, and the size of the status. */
const MAX_PORTS_PER_SERVICE = 64;

interface ProbedAddress extends ServiceAddress {
  readonly isExclusive: boolean;
}

/** A check that asks a port of its own node. */
interface PortCheck extends CheckPort {
  readonly settings: CheckSettings;
}

export interface ProbePlan {
  readonly service: ResourceId;
  /** At least one. */
  readonly addresses: readonly ProbedAddress[];
  readonly servers: readonly ProbedServer[];
  readonly checks: readonly PortCheck[];
  /** By `backendId`. */
  readonly optionalBackends: readonly string[];
  /** Changes with anything that may give the service other ports. */
  readonly digest: Name;
}

/**
 * Returns a plan for each service that has an uncloned `vip` or `provider-vip`, or another address with stated ports.
 * `portChanges` are those of the managed files. They affect only the digest.
 */
export function planAddressProbes(
  configuration: Configuration,
  services: readonly Service[],
  portChanges?: Values,
): ProbePlan[] {
  const tops = new Map(configuration.resources.flatMap((top) => primitivesOf(top).map((each) => [each, top])));
  const serviceIds = new Set(services.map(({ id }) => id));
  return services.flatMap((service) => {
    const { vips, servers: programs, checks: allChecks } = describeService(configuration, service.parts);
    const addresses = vips.flatMap((vip) => {
      const { kind, id } = tops.get(vip) ?? vip;
      // An address that this service only follows is a service of its own.
      return kind === "clone" || (id !== service.id && serviceIds.has(id)) ? [] : probedAddresses(configuration, vip);
    });
    if (addresses.length === 0) return [];
    // A primary check asks the database's manager, which clients do not use.
    const own = allChecks.filter(({ passesOn }) => passesOn === "all");
    const checks = own.flatMap(({ settings, localPort }) => (settings && localPort ? { ...localPort, settings } : []));
    const units = own.flatMap(({ id, settings }): ProbedServer | [] =>
      settings?.target.kind === "systemd"
        ? { resource: id, agent: { class: "systemd", type: settings.target.unit } }
        : [],
    );
    const servers = [...programs.map(({ id, agent }) => ({ resource: id, agent })), ...units];
    const optionalBackends = programs.flatMap(({ id: resource }) =>
      [...expectationsOf(configuration, resource)].flatMap(([backend, expectation]) =>
        expectation === "optional" ? backendId({ resource, backend }) : [],
      ),
    );
    const definition = [
      addresses.map(({ address, statedPorts }) => [address, statedPorts?.map(digestOf)]),
      servers.map(({ agent }) => agent.type),
      programs.map((each) => primitiveValues(each, configuration).params.conf),
      checks.map(({ port, settings }) => [port, isRepeatable(settings) && settings.target]),
      ...service.parts.flatMap(({ id }) => getOwn(portChanges, id) ?? []),
    ];
    const digest = sha256(JSON.stringify(definition));
    return { service: service.id, addresses, servers, checks, optionalBackends, digest };
  });
}

/** Journals store the digest, so a port without a protocol stays a number. */
function digestOf({ port, protocol }: ClientPort): number | string {
  return protocol ? `${port}/${protocol}` : port;
}

function probedAddresses(configuration: Configuration, vip: Primitive): ProbedAddress[] {
  // An address that depends on a rule may differ from node to node.
  if (vip.params.some(({ rule, values }) => rule && addressesIn(values).length > 0)) return [];
  const { detectsConflicts = false, usesProvider } = traitsOf(vip.agent);
  const { params } = primitiveValues(vip, configuration);
  const isExclusive = detectsConflicts && parseDuration(params.conflict_wait ?? "") !== 0;
  return addressesWithPorts(configuration, vip)
    .filter(({ statedPorts }) => statedPorts || detectsConflicts || usesProvider)
    .map((each) => ({ ...each, isExclusive }));
}

/**
 * Returns whether the address probe may repeat this health check from another node. A TCP check would leave an aborted
 * connection in the server's log. A password, or a token in a query, must not leave its node.
 */
function isRepeatable({ target, intervalMs }: CheckSettings): boolean {
  if (target.kind !== "http") return target.kind === "dns";
  const mayHaveSecret = passwordOrigin({ target: target.url }) !== undefined || new URL(target.url).search !== "";
  return !mayHaveSecret && intervalMs <= MAX_REPEATED_INTERVAL_MS;
}

function repeatedCheck({ checks }: ProbePlan, { port, protocol }: ClientPort): CheckSettings | undefined {
  const asks = (check: PortCheck) => check.port === port && (protocol ?? check.protocol) === check.protocol;
  return checks.find((each) => asks(each) && isRepeatable(each.settings))?.settings;
}

/** Returns whether another node can try the port. UDP has no handshake, so it needs a check. */
export function isTestable(plan: ProbePlan, port: ProbedPort): boolean {
  return !isUdp(port) || repeatedCheck(plan, port) !== undefined;
}

function udpPort(address: Name, port: number): ProbedPort {
  return { address, port, protocol: "udp", method: "check" };
}

/** Returns the ways to try a port. The first must work if clients use the port; an HTTP check may be for its node alone. */
function methodsFor(plan: ProbePlan, address: Name, stated: ClientPort): [ProbedPort, ...ProbedPort[]] {
  if (isUdp(stated)) return [udpPort(address, stated.port)];
  const handshake = { address, port: stated.port, method: "handshake" } as const;
  const check = { ...handshake, method: "check" } as const;
  const kind = repeatedCheck(plan, stated)?.target.kind;
  if (kind === undefined) return [handshake];
  return kind === "dns" ? [check] : [handshake, check];
}

/** Returns the union of the lists, up to the limit for one service. */
export function mergePorts(...lists: readonly (readonly ProbedPort[])[]): ProbedPort[] {
  const merged: ProbedPort[] = [];
  for (const { address, port, protocol, method } of lists.flat()) {
    const plain = { address, port, ...(protocol && { protocol }), method };
    if (merged.length < MAX_PORTS_PER_SERVICE && !includesPort(merged, plain)) merged.push(plain);
  }
  return merged;
}

/** Returns the ports that must work: the stated ones, and the `learned` ones, which have answered or had a UDP listener. */
export function expectedPorts(plan: ProbePlan, learned: readonly ProbedPort[]): ProbedPort[] {
  const stated = plan.addresses.flatMap(({ address, statedPorts = [] }) =>
    statedPorts.flatMap((each) => {
      const isGuessed = isUndecided(plan, statedPorts, each) && includesPort(learned, udpPort(address, each.port));
      return isGuessed ? [] : methodsFor(plan, address, each)[0];
    }),
  );
  return mergePorts(stated, learned);
}

/** Returns whether neither the `stated` ports nor a check tell the protocol of this one. */
function isUndecided({ checks }: ProbePlan, stated: readonly ClientPort[], { port }: ClientPort): boolean {
  return ![...stated, ...checks].some((each) => each.port === port && each.protocol);
}

/**
 * Returns `learned` with the stated UDP ports that have a listener, or have had one. A port without a protocol counts as
 * UDP only if nothing listens on it for TCP, and it has never answered. A TCP listener that dies beside a UDP one
 * therefore stays a failure.
 */
export function learnUdpPorts(plan: ProbePlan, learned: readonly ProbedPort[], found: Inspection): ProbedPort[] {
  const { listeners, udpListeners } = found;
  const others = learned.filter((port) => !isUdp(port));
  if (!udpListeners) return others;
  const udp = plan.addresses.flatMap(({ address, statedPorts = [] }) =>
    statedPorts.flatMap((stated) => {
      const place = { address, port: stated.port };
      const mayBeUdp = isUndecided(plan, statedPorts, stated) && !includesEndpoint([...listeners, ...others], place);
      const port = udpPort(address, stated.port);
      const hasListened = includesPort(learned, port) || includesEndpoint(udpListeners, place);
      return (isUdp(stated) || mayBeUdp) && hasListened ? port : [];
    }),
  );
  return mergePorts(others, udp);
}

/**
 * Returns those of the ports of an earlier definition that may still apply. An HTTP check must pass again first, and a
 * UDP port must have a listener again.
 */
export function inheritedPorts(plan: ProbePlan, earlier: readonly ProbedPort[]): ProbedPort[] {
  const required = plan.addresses.flatMap(({ address, statedPorts }) =>
    (statedPorts ?? earlier).map((each) => methodsFor(plan, address, each)[0]),
  );
  return earlier.filter((port) => !isUdp(port) && includesPort(required, port));
}

/** Returns the ports that clients may use: the stated ones, or else those of the checks and the lowest of the servers. */
export function candidatePorts(plan: ProbePlan, { listeners }: Inspection): ProbedPort[] {
  return plan.addresses.flatMap(({ address, statedPorts }) => {
    const listening = listeners.flatMap((each) => (each.address === address ? each.port : [])).sort((a, b) => a - b);
    const found = [...new Set([...plan.checks.map(({ port }) => port), ...listening])].map((port) => ({ port }));
    return (statedPorts ?? found).slice(0, MAX_CLIENT_PORTS).flatMap((each) => methodsFor(plan, address, each));
  });
}

export function inspectionRequest(
  plan: ProbePlan,
  expected: readonly ProbedPort[],
  { discovers, testsNetwork }: Pick<InspectionRequest, "discovers" | "testsNetwork">,
): InspectionRequest {
  return {
    service: plan.service,
    addresses: plan.addresses.map(({ address }) => address),
    exclusive: plan.addresses.flatMap(({ address, isExclusive }) => (isExclusive ? address : [])),
    servers: plan.servers,
    ports: [...new Set([...expected, ...plan.checks].map(({ port }) => port))],
    discovers: discovers && plan.addresses.some(({ statedPorts }) => !statedPorts),
    testsNetwork,
  };
}

export function portRequest(plan: ProbePlan, port: ProbedPort): PortRequest {
  const settings = port.method === "check" ? repeatedCheck(plan, port) : undefined;
  const target = settings && aimedAt(settings.target, formatClientPort(port));
  return { ...port, service: plan.service, check: settings && target && { target, timeoutMs: settings.timeoutMs } };
}

/** Drops `user`, because another node cannot tell which user listens. */
function aimedAt(target: CheckTarget, endpoint: string): CheckTarget | undefined {
  if (target.kind === "dns") return { ...target, user: undefined, server: endpoint };
  if (target.kind !== "http") return undefined;
  const { protocol, host, pathname, search } = new URL(target.url);
  return { ...target, user: undefined, url: `${protocol}//${endpoint}${pathname}${search}`, host: target.host ?? host };
}
