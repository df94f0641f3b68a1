/** Decides which ports a change must keep reachable. See docs/internals/changes.md. */

import { traitsOf } from "../cib/agent-traits.js";
import { includesPort, type ProbedPort } from "../cib/health/probe-results.js";
import { expectedPorts, inheritedPorts, mergePorts, type ProbePlan } from "../health/probe/plan.js";
import type { Millis } from "../model/duration.js";

const PROXY_GRACE_MS: Millis = 3000;
/** The default `start_period` of a unit's check. A unit can count as started long before it listens. */
const SERVER_GRACE_MS: Millis = 30_000;

/**
 * Returns the ports that must answer after a change, given those that were `reached` before it. A new address inherits
 * the ports of those that it replaces. The change gives a port up if it states others, or moves a check to another port.
 */
export function portsToKeep(before: ProbePlan, after: ProbePlan, reached: readonly ProbedPort[]): ProbedPort[] {
  const hasAddress = (plan: ProbePlan, address: string) => plan.addresses.some((each) => each.address === address);
  const hasCheck = (plan: ProbePlan, port: number) => plan.checks.some((each) => each.port === port);
  const added = after.addresses.filter(({ address }) => !hasAddress(before, address));
  const ports = reached.flatMap((port) =>
    hasAddress(after, port.address) ? port : added.map(({ address }) => ({ ...port, address })),
  );
  const checksNewPort = after.checks.some(({ port }) => !hasCheck(before, port));
  const hasMoved = ({ port }: ProbedPort) => checksNewPort && hasCheck(before, port) && !hasCheck(after, port);
  // A port without a protocol may be a UDP port.
  const stated = expectedPorts(after, []).flatMap((port) => [
    port,
    { ...port, protocol: "udp", method: "check" } as const,
  ]);
  return mergePorts(
    ports.filter((port) => includesPort(stated, port)),
    inheritedPorts(after, ports).filter((port) => !hasMoved(port)),
  );
}

/** Returns for how long a port may stay unreachable although its service is up. */
export function portGrace({ servers }: ProbePlan): Millis {
  const isProxy = servers.length > 0 && servers.every(({ agent }) => traitsOf(agent).role === "proxy");
  return isProxy ? PROXY_GRACE_MS : SERVER_GRACE_MS;
}
