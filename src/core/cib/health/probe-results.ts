/** The results of the address probe, which the holder of a service reports. See docs/internals/service-health.md. */
import type { Name, ResourceId } from "../../model/names.js";
import type { PublicText } from "../../model/public-text.js";
import type { Protocol } from "../../model/subject.js";

/** `handshake`: a TCP handshake that is never completed. `check`: the service's own HTTP or DNS check, if it has one. */
export const PROBE_METHODS = ["handshake", "check"] as const;

export interface ProbedPort {
  readonly address: Name;
  readonly port: number;
  /** Only ever `udp`, and only for a stated port. Its method is `check`. */
  readonly protocol?: Protocol;
  readonly method: (typeof PROBE_METHODS)[number];
}

/**
 * A cause can explain those after it. The holder finds the first four itself.
 * - `duplicate`: another host has the address.
 * - `limit`: HAProxy has reached a `maxconn`.
 * - `not-accepting`: connections wait in the queue of the listener.
 * - `server-errors`: the servers of a backend pass their checks, but answer every request with a 5xx status.
 * - `no-listener`, `blocked`: the handshake fails, and nothing or something listens on the holder. For UDP, the
 *   holder finds `no-listener` itself.
 * - `check`: the check fails through the address.
 */
export const PROBE_CAUSES = [
  "duplicate",
  "limit",
  "not-accepting",
  "server-errors",
  "no-listener",
  "blocked",
  "check",
] as const;

export interface ProbeFailure {
  readonly cause: (typeof PROBE_CAUSES)[number];
  /** The primitive of the address, or for `limit` and `server-errors` that of the proxy. */
  readonly resource: ResourceId;
  readonly address?: Name;
  readonly port?: number;
  readonly protocol?: Protocol;
  /** Only for `server-errors`. */
  readonly backendName?: Name;
  /** A clause, such as `nothing listens on port 80 of 192.0.2.10`. */
  readonly reason: PublicText;
  /** When it was first seen, in milliseconds since 1970. */
  readonly since: number;
}

export interface ProbeResult {
  /** The ports that must answer. */
  readonly ports: readonly ProbedPort[];
  /** Those that have answered since this node took the service. */
  readonly answered: readonly ProbedPort[];
  /** Whether another node tries them. If none does, the failures that other nodes have found are the last known ones. */
  readonly isProbed: boolean;
  /** Only confirmed ones, in the order of `PROBE_CAUSES`. */
  readonly failures: readonly ProbeFailure[];
}

/** By the id of the service. A service without ports and failures has no entry. */
export type ProbeResults = Readonly<Record<ResourceId, ProbeResult>>;

/**
 * Why clients may be served although every port fails the probe of a single other node.
 * - `holder-answers`: the holder answers connections to those ports.
 * - `both-isolated`: neither node reaches any host in the network, so either may be the one that is cut off.
 */
export const PROBE_DOUBTS = ["holder-answers", "both-isolated"] as const;
export type ProbeDoubt = (typeof PROBE_DOUBTS)[number];

/** By the id of the service. */
export type ProbeDoubts = Readonly<Record<ResourceId, ProbeDoubt>>;

/** Any protocol but `udp` is TCP. */
type Place = Pick<ProbeFailure, "address" | "port"> & { readonly protocol?: string };

export function isUdp({ protocol }: Place): boolean {
  return protocol === "udp";
}

export function isSamePort(a: Place, b: Place): boolean {
  return a.address === b.address && a.port === b.port && isUdp(a) === isUdp(b);
}

export function includesEndpoint(places: readonly Place[], wanted: Place): boolean {
  return places.some((each) => isSamePort(each, wanted));
}

export function includesPort(ports: readonly ProbedPort[], wanted: ProbedPort): boolean {
  return ports.some((each) => isSamePort(each, wanted) && each.method === wanted.method);
}

/** Returns whether the holder finds such a failure, and its end, without another node. */
export function isFoundByHolder({ cause, protocol }: ProbeFailure): boolean {
  return cause === "no-listener" ? protocol === "udp" : cause !== "blocked" && cause !== "check";
}

/** Returns whether the probe has TCP ports to try on this holder, and none has passed or failed yet. */
export function awaitsFirstResult({ ports, answered, failures }: ProbeResult): boolean {
  return !ports.every(isUdp) && answered.length + failures.length === 0;
}

/** Returns the UDP ports that have neither passed nor failed. */
export function untestedPorts({ ports, answered, failures }: ProbeResult): ProbedPort[] {
  return ports.filter((port) => isUdp(port) && !includesEndpoint([...answered, ...failures], port));
}

/** Returns whether no port serves a new client. */
export function isUnreachable({ ports, failures }: ProbeResult): boolean {
  return ports.length > 0 && ports.every((port) => includesEndpoint(failures, port));
}

/** Returns whether every port fails, and the holder has found no cause by itself. The fault may then lie with the prober. */
export function isBlockedOnly(result: ProbeResult): boolean {
  return isUnreachable(result) && result.failures.every(({ cause }) => cause === "blocked");
}
