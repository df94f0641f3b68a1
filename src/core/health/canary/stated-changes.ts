/** Updates the stated ports and the expectations of backends, in the revision that commits a rollout. */

import { type Configuration, type Primitive, primitivesOf } from "../../cib/configuration.js";
import { applyEdit } from "../../cib/editing/edits.js";
import type { AddressPort, CanaryReport } from "../../cib/files/canary-report.js";
import { BACKEND_EXPECT, formatExpectations, isBackendName } from "../../cib/health/backend-expectations.js";
import { expectationsOf } from "../../cib/health/backend-states.js";
import { CLIENT_PORTS, formatStatedPort, MAX_CLIENT_PORTS } from "../../cib/health/client-ports.js";
import { includesEndpoint } from "../../cib/health/probe-results.js";
import type { ResourceId } from "../../model/names.js";
import { addressesWithPorts } from "../probe/service.js";

export interface StatedChange {
  readonly resource: ResourceId;
  readonly attribute: typeof CLIENT_PORTS | typeof BACKEND_EXPECT;
  /** Empty if the meta-attribute is removed. */
  readonly value: string;
}

/** Returns the meta-attributes that must change, so that the intended losses and renames raise no alarm. */
export function findStatedChanges(configuration: Configuration, report: CanaryReport): StatedChange[] {
  const ports = configuration.resources.flatMap(primitivesOf).flatMap((primitive): StatedChange | [] => {
    const value = changePorts(configuration, primitive, report);
    return value ? { resource: primitive.id, attribute: CLIENT_PORTS, value } : [];
  });
  const backends = [...Map.groupBy(report.expectations, ({ resource }) => resource)].map(
    ([resource, changes]): StatedChange => {
      const expectations = new Map(expectationsOf(configuration, resource));
      for (const { backend, expectation } of changes) {
        if (expectation === "all") expectations.delete(backend);
        else if (isBackendName(backend)) expectations.set(backend, expectation);
      }
      return { resource, attribute: BACKEND_EXPECT, value: formatExpectations(expectations) };
    },
  );
  return [...ports, ...backends];
}

/** Returns the configuration with `findStatedChanges` applied. A resource that has been deleted meanwhile is skipped. */
export function withStatedChanges(configuration: Configuration, report: CanaryReport): Configuration {
  let changed = configuration;
  for (const { resource, attribute, value } of findStatedChanges(configuration, report)) {
    const change = value ? { set: { [attribute]: value }, remove: [] } : { set: {}, remove: [attribute] };
    const edited = applyEdit(changed, { kind: "resource-meta", resource, ...change }, []);
    if (edited.kind !== "refused") changed = edited.configuration;
  }
  return changed;
}

/** Returns the stated ports of an address with the opened ports in place of the closed ones, or undefined if none has closed. */
function changePorts(
  configuration: Configuration,
  primitive: Primitive,
  { closedPorts, openedPorts }: CanaryReport,
): string | undefined {
  const own = addressesWithPorts(configuration, primitive);
  const before = own.flatMap(({ address, statedPorts = [] }) => statedPorts.map((each) => ({ ...each, address })));
  const isClosed = (port: AddressPort) => includesEndpoint(closedPorts, port);
  const kept = before.filter((port) => !isClosed(port) && !isClosed({ protocol: "udp", ...port }));
  if (kept.length === before.length) return undefined;
  const after = [...kept, ...openedPorts.filter(({ address }) => own.some((each) => each.address === address))];
  const words = after.map(({ address, ...port }) => {
    const isOnAll = own.every((each) => includesEndpoint(after, { ...port, address: each.address }));
    return formatStatedPort(isOnAll ? port : { ...port, address });
  });
  return [...new Set(words)].slice(0, MAX_CLIENT_PORTS).join(" ") || "none";
}
