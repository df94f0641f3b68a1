/** What the canary test of a rollout has found: what passed, what was lost, and what it could not test. */
import type { Name, ResourceId } from "../../model/names.js";
/**
 * - `tls`: the proxy terminates TLS, and passes another protocol than HTTP on.
 * - `passthrough`: the proxy's servers terminate TLS.
 * - `tcp`, `udp`: the configuration does not say what the port speaks.
 */
import type { Protocol } from "../../model/subject.js";
import type { Expectation } from "../health/backend-expectations.js";
export const PORT_PROTOCOLS = ["http", "https", "tls", "passthrough", "tcp", "udp"] as const;
export type PortProtocol = (typeof PORT_PROTOCOLS)[number];

/**
 * What has not been tested on a port.
 * - `unstated`: everything, because the stated ports exclude it.
 * - `replies`: whether its clients get any reply.
 * - `failing-sites`: the sites that answer `/` with an error, or fail the TLS handshake.
 * - `other-sites`: the sites that were not asked for, because there are too many or they are patterns.
 * - `paths`: the paths that have rules of their own.
 * - `removed-paths`: the paths that had such rules with the old files, and have none now.
 * - `client-addresses`: which clients its rules admit, because every test comes from the node itself.
 */
export const GAP_KINDS = [
  "unstated",
  "replies",
  "failing-sites",
  "other-sites",
  "paths",
  "removed-paths",
  "client-addresses",
] as const;

export interface Gap {
  readonly kind: (typeof GAP_KINDS)[number];
  /** The first few of its `count` sites or paths. Empty if the gap concerns the whole port. */
  readonly examples: readonly Page[];
  readonly count: number;
}

/** Either part may be a pattern. */
export interface Page {
  readonly host?: string | undefined;
  readonly path?: string | undefined;
  /** What the test got, such as `HTTP status 502`. */
  readonly reply?: string | undefined;
}

export interface AddressPort {
  readonly address: Name;
  readonly port: number;
  /** Absent for TCP. */
  readonly protocol?: Protocol;
}

export interface PortCoverage extends Omit<AddressPort, "protocol"> {
  readonly protocol: PortProtocol;
  /** It has no wildcard socket, so a check cannot reach it on a standby. */
  readonly isBoundToAddress: boolean;
  /** The number of sites that have served `/`, and of those that have completed a TLS handshake. */
  readonly roots: number;
  readonly handshakes: number;
  /** The health checks that ask the port for a reply, and pass. */
  readonly checks: readonly ResourceId[];
  readonly gaps: readonly Gap[];
}

export interface ReportedLoss {
  /** What `--accept-loss` takes, such as `port:80`. Absent for a health check, whose loss cannot be accepted. */
  readonly name?: string | undefined;
  /** A clause, such as `nothing listens on port 80 of 192.0.2.10`. */
  readonly reason: string;
}

export interface ExpectationChange {
  readonly resource: ResourceId;
  readonly backend: Name;
  readonly expectation: Expectation;
}

/** It quotes the files, so the public view omits it. */
export interface CanaryReport {
  /** The services that were tested. */
  readonly services: readonly ResourceId[];
  /** Empty if the test has failed. */
  readonly ports: readonly PortCoverage[];
  /** The command checks that pass. It is unknown which ports they ask. */
  readonly commandChecks: readonly ResourceId[];
  /** The servers that nothing has connected to, as `HOST:PORT`. */
  readonly untriedUpstreams: readonly string[];
  /** The losses that have failed the test, or else the accepted ones. */
  readonly losses: readonly ReportedLoss[];
  /** The ports that have closed on purpose or gave only errors, and the TCP ports that are new. */
  readonly closedPorts: readonly AddressPort[];
  readonly openedPorts: readonly AddressPort[];
  readonly expectations: readonly ExpectationChange[];
}

export const EMPTY_REPORT: CanaryReport = {
  services: [],
  ports: [],
  commandChecks: [],
  untriedUpstreams: [],
  losses: [],
  closedPorts: [],
  openedPorts: [],
  expectations: [],
};

/** For each list in a report, and for the losses that one rollout accepts. */
export const MAX_REPORTED = 300;

export const LOSS_NAME_SYNTAX = "KIND:NAME, as a rolled-back push prints it, such as port:80 or site:old.example.com";

export function isLossName(text: string): boolean {
  return /^(port:\d{1,5}(\/udp)?|(site|certificate|reply|tls|backend|server|traffic|limit):[^\s,]{1,260})$/.test(text);
}

export function isTcpPortLoss(name: string): boolean {
  return /^port:\d+$/.test(name);
}

export function portLossName(port: number, isUdp = false): string {
  return `port:${port}${isUdp ? "/udp" : ""}`;
}

/** Returns the union of the nodes' reports. A standby cannot reach every listener, so the best result of a port counts. */
export function mergeReports(reports: readonly CanaryReport[]): CanaryReport {
  const union = <T>(listOf: (report: CanaryReport) => readonly T[]) =>
    distinct(reports.flatMap(listOf), JSON.stringify);
  const passes = ({ roots, handshakes }: PortCoverage) => roots + handshakes;
  const bestFirst = reports.flatMap(({ ports }) => ports).sort((a, b) => passes(b) - passes(a));
  return {
    services: union(({ services }) => services),
    ports: distinct(bestFirst, ({ address, port, protocol }) => [address, port, protocol === "udp"].join()),
    commandChecks: union(({ commandChecks }) => commandChecks),
    untriedUpstreams: union(({ untriedUpstreams }) => untriedUpstreams),
    losses: distinct(
      reports.flatMap(({ losses }) => losses),
      ({ name, reason }) => name ?? reason,
    ),
    closedPorts: union(({ closedPorts }) => closedPorts),
    openedPorts: union(({ openedPorts }) => openedPorts),
    expectations: union(({ expectations }) => expectations),
  };
}

/** Returns the first item with each key, up to the limit of a list. */
function distinct<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  return [...Map.groupBy(items, keyOf).values()].flatMap((same) => same.slice(0, 1)).slice(0, MAX_REPORTED);
}
