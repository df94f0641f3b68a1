/** Tries the driver of a provider before a change. The agent's own trial never calls it. See docs/internals/changes.md. */

import { type Driver, type DriverResult, driverOf } from "../addresses/providers/driver.js";
import { providerAddresses, SHIPPED_DRIVERS } from "../cib/addresses/provider-addresses.js";
import type { Configuration } from "../cib/configuration.js";
import { effectiveValues } from "../cib/options/attribute-sets.js";
import { deepEqual } from "../model/deep-equal.js";
import type { ResourceId } from "../model/names.js";

export interface DriverTrial {
  readonly driver: Driver;
  /** The addresses that the cluster has not asked this driver for yet. Only these must not belong to another server. */
  readonly newAddresses: readonly string[];
}

/** What the driver has answered on one node. */
export interface DriverAnswers {
  readonly ready: DriverResult;
  /** By address. Empty if `ready` has failed. */
  readonly owners: Readonly<Record<string, DriverResult>>;
}

/** `reason` is the problem with its cure, or else a note on what the driver cannot do. It may be empty. */
export interface DriverVerdict {
  readonly outcome: "passed" | "failed";
  readonly reason: string;
}

/** What the cluster cannot do if the driver lacks an optional operation. Each is a clause. */
export const DRIVER_LIMITS = {
  owner:
    "only the address probe notices a wrong assignment, and a lone node of a pair stops calling after one accepted call",
  ready: "the cluster takes the address even from a server outside the cluster",
  both: "no node tests its access before a failover",
} as const;

/**
 * Returns the trial of the primitive's driver, or undefined if it has none or the change leaves it as it is. Both
 * configurations have the values of their secrets.
 */
export function planDriverTrial(id: ResourceId, before: Configuration, after: Configuration): DriverTrial | undefined {
  const earlier = driversById(before);
  const driver = driversById(after).get(id);
  if (!driver || deepEqual(driver, earlier.get(id))) return undefined;
  const known = [...earlier.values()].flatMap(({ addresses }) => addresses);
  return { driver, newAddresses: driver.addresses.filter((address) => !known.includes(address)) };
}

function driversById(configuration: Configuration): Map<ResourceId, Driver> {
  return new Map(providerAddresses(configuration).map(({ id, params }) => [id, driverOf(effectiveValues(params))]));
}

/** Returns the verdict on one node's answers. `all` has those of every node that was asked. */
export function judgeDriver(trial: DriverTrial, own: DriverAnswers, all: readonly DriverAnswers[]): DriverVerdict {
  const owners = Object.values(own.owners);
  const problem =
    describeFailure(trial.driver, "ready", own.ready) ??
    owners.map((result) => describeFailure(trial.driver, "owner", result)).find(Boolean) ??
    trial.newAddresses.map((address) => describeForeignOwner(address, all)).find(Boolean);
  if (problem) return { outcome: "failed", reason: problem };
  const lacksOwner = owners.some(({ kind }) => kind === "unsupported");
  return { outcome: "passed", reason: describeLimits(lacksOwner, own.ready.kind === "unsupported") };
}

function describeFailure({ provider }: Driver, operation: string, result: DriverResult): string | undefined {
  if (result.kind === "refused") return result.reason;
  if (result.kind !== "unknown") return undefined;
  const hint = SHIPPED_DRIVERS.includes(provider) ? "" : `; a driver that lacks ${operation} must exit with 3`;
  return `${result.reason}: check that this node reaches the provider's API${hint}`;
}

function describeForeignOwner(address: string, all: readonly DriverAnswers[]): string | undefined {
  const results = all.flatMap(({ owners }) => owners[address] ?? []);
  if (results.some(({ kind }) => kind === "self")) return undefined;
  const owner = results.find((result) => result.kind === "server");
  if (!owner || all.some(({ ready }) => ready.kind === "ready" && ready.server === owner.server)) return undefined;
  return (
    `the provider delivers ${address} to the server ${owner.server}, which is not an online node: ` +
    "assign the address to a node or release it at the provider, or take it from that server with --force"
  );
}

function describeLimits(lacksOwner: boolean, lacksReady: boolean): string {
  if (lacksOwner && lacksReady)
    return `the driver lacks owner and ready: ${DRIVER_LIMITS.both}, ${DRIVER_LIMITS.owner}`;
  if (lacksOwner) return `the driver lacks owner: ${DRIVER_LIMITS.owner}`;
  return lacksReady ? `the driver lacks ready: ${DRIVER_LIMITS.ready}` : "";
}
