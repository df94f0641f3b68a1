/** Describes a service: its addresses, servers and checks. The address probe, the canary test and the fitness plan from this. */

import { isAddressAgent, mayBeUnit, traitsOf } from "../../cib/agent-traits.js";
import { type Configuration, type Primitive, primitivesOf } from "../../cib/configuration.js";
import { type CheckPort, type CheckSettings, checkedPort, parseCheck } from "../../cib/health/check-settings.js";
import { type ConfiguredCheck, checksAffecting, isNeededBy } from "../../cib/health/checks.js";
import { CLIENT_PORTS, type ClientPort, parseClientPorts } from "../../cib/health/client-ports.js";
import { primitiveValues } from "../../cib/options/attribute-sets.js";
import { addressesIn } from "../../cib/setups/setups.js";
import type { Name, ResourceId } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { ServicePart } from "../../resources/scheduler/services.js";

const LOOPBACK = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/;

export interface ServiceAddress {
  readonly resource: ResourceId;
  readonly address: Name;
  /** Undefined unless the administrator has stated the ports. */
  readonly statedPorts: readonly ClientPort[] | undefined;
}

export interface ServiceCheck extends ConfiguredCheck {
  /** Undefined if its parameters are invalid. */
  readonly settings: CheckSettings | undefined;
  /** Undefined unless it asks a port of its own node. */
  readonly localPort: CheckPort | undefined;
}

/** Each list is in the order of the parts. */
export interface ServiceDescription {
  /** The primitives of the addresses. `addressesWithPorts` reads one. */
  readonly vips: readonly Primitive[];
  /** The proxies and the units. */
  readonly servers: readonly Primitive[];
  /** The checks that the parts need in their roles. */
  readonly checks: readonly ServiceCheck[];
}

const primitivesById = memoize(
  ({ resources }: Configuration) => new Map(resources.flatMap(primitivesOf).map((each) => [each.id, each])),
);

/** `parts` may be those of several services. */
export function describeService(configuration: Configuration, parts: readonly ServicePart[]): ServiceDescription {
  const primitives = [...new Set(parts.flatMap(({ id }) => primitivesById(configuration).get(id) ?? []))];
  const checks = [...new Set(parts.flatMap(({ id }) => checksAffecting(configuration, id)))];
  return {
    vips: primitives.filter(({ agent }) => isAddressAgent(agent)),
    servers: primitives.filter(({ agent }) => traitsOf(agent).role === "proxy" || mayBeUnit(agent)),
    checks: checks.filter((check) => parts.some((part) => isNeededBy(check, part.id, part.mustBePromoted))).map(parse),
  };
}

const parse = memoize((check: ConfiguredCheck): ServiceCheck => {
  const parsed = parseCheck(check.owner, check.id, check.params, check.monitorMs);
  const settings = parsed.ok ? parsed.settings : undefined;
  const port = settings && checkedPort(settings.target);
  return { ...check, settings, localPort: port && LOOPBACK.test(port.host) ? port : undefined };
});

export function addressesWithPorts(configuration: Configuration, vip: Primitive): ServiceAddress[] {
  const { params, meta } = primitiveValues(vip, configuration);
  const stated = parseClientPorts(meta[CLIENT_PORTS] ?? "");
  return addressesIn(params).map((address) => ({
    resource: vip.id,
    address,
    statedPorts: stated?.filter((each) => (each.address ?? address) === address),
  }));
}

/** A survey takes the stated ports by number, and so finds the listeners of both protocols. */
export function toSurveyed({ address, statedPorts }: ServiceAddress) {
  return { address, ports: statedPorts?.map(({ port }) => port) };
}
