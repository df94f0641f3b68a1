/**
 * The losses that the administrator has accepted, and what the cluster expects of a proxy after them.
 *
 * Never: the loss of a health check is accepted; the last backend of a proxy becomes optional.
 */

import { type CanaryReport, type ExpectationChange, portLossName } from "../../cib/files/canary-report.js";
import { backendId } from "../../cib/health/backend-states.js";
import { includesEndpoint, isUdp } from "../../cib/health/probe-results.js";
import { pick } from "../../model/records.js";
import { missingListeners, serves } from "../survey/compare.js";
import type { Endpoint } from "../survey/survey.js";
import { backendLoss, includesLoss, type Loss } from "./loss.js";
import type { CanaryPlan } from "./plan.js";
import type { Sample } from "./sample.js";

/** Returns the losses that `names` accept. The clients of a lost site or backend get errors, so those are accepted with it. */
export function acceptedLosses(losses: readonly Loss[], names: readonly string[], earlier: readonly Loss[]): Loss[] {
  const isNamed = ({ name }: Loss) => name !== undefined && names.includes(name);
  const explainsErrors = [...earlier, ...losses.filter(isNamed)].some(({ kind }) =>
    ["site", "reply", "protocol", "backend", "server"].includes(kind),
  );
  return losses.filter((loss) => isNamed(loss) || (explainsErrors && loss.kind === "traffic"));
}

/** Returns the ports that are new, and those that have closed with the administrator's consent or gave only errors. */
export function findPortChanges(
  { probedPorts }: CanaryPlan,
  before: Sample,
  after: Sample,
  names: readonly string[],
): Pick<CanaryReport, "closedPorts" | "openedPorts"> {
  const plain = (endpoint: Endpoint) => pick(endpoint, "address", "port");
  const udp = (endpoint: Endpoint) => ({ ...plain(endpoint), protocol: "udp" }) as const;
  const expected = [...before.listeners, ...probedPorts.filter((each) => !isUdp(each))];
  const closed = missingListeners(expected, after.listeners);
  const mayClose = (endpoint: Endpoint) =>
    names.includes(portLossName(endpoint.port)) || includesEndpoint(before.failingPorts ?? [], endpoint);
  const closedUdp = missingListeners(probedPorts.filter(isUdp), after.udpListeners).filter(({ port }) =>
    names.includes(portLossName(port, true)),
  );
  // A new UDP port matters only as the successor of a stated one.
  const openedUdp = closedUdp.length > 0 ? missingListeners(after.udpListeners, before.udpListeners) : [];
  const tcpPorts = ({ ports }: Sample) => ports.filter((each) => !isUdp(each));
  return {
    closedPorts: [...closed.filter(mayClose).map(plain), ...closedUdp.map(udp)],
    openedPorts: [...missingListeners(tcpPorts(after), tcpPorts(before)).map(plain), ...openedUdp.map(udp)],
  };
}

/**
 * Returns the expectations that follow renamed and removed backends. A new backend succeeds the removed ones with which it
 * shares a server, provided that those had the same expectation. One that may have an unknown successor is kept.
 */
export function followBackends(before: Sample, after: Sample): ExpectationChange[] {
  const onlyIn = (sample: Sample, other: Sample) => {
    const ids = new Set(other.allBackends.map(backendId));
    return sample.allBackends.filter((each) => other.reporting.includes(each.resource) && !ids.has(backendId(each)));
  };
  const serversOf = ({ upstreams }: Sample, id: string) =>
    upstreams.flatMap((each) => (backendId(each) === id && each.endpoint ? `${each.resource} ${each.endpoint}` : []));
  const removed = onlyIn(before, after);
  if (removed.every(({ stated }) => !stated)) return [];
  const added = onlyIn(after, before);
  const renames = added.flatMap((successor) => {
    const servers = serversOf(after, backendId(successor));
    const predecessors = removed.filter((each) =>
      serversOf(before, backendId(each)).some((server) => servers.includes(server)),
    );
    const expectation = predecessors[0]?.stated;
    const isClear = predecessors.every(({ stated }) => stated === expectation);
    return expectation && isClear ? { successor, predecessors, expectation } : [];
  });
  const obsolete = added.length === 0 ? removed : renames.flatMap(({ predecessors }) => predecessors);
  return [
    ...renames.flatMap(({ successor: { resource, backend, stated }, expectation }) =>
      stated ? [] : { resource, backend, expectation },
    ),
    ...obsolete.flatMap(({ resource, backend, stated }): ExpectationChange | [] =>
      stated ? { resource, backend, expectation: "all" } : [],
    ),
  ];
}

/** Returns the expectations with which the backends in the `accepted` losses raise no alarm. */
export function expectLosses(accepted: readonly Loss[], { backends }: Sample): ExpectationChange[] {
  return backends.flatMap((lost): ExpectationChange | [] => {
    const { resource, backend, state } = lost;
    const hasOther = backends.some((each) => each !== lost && each.resource === resource && serves(each));
    if (!includesLoss(accepted, backendLoss(lost))) return [];
    if (state === "backup-only") return { resource, backend, expectation: "one" };
    return state === "empty" && hasOther ? { resource, backend, expectation: "optional" } : [];
  });
}
