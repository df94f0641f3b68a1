/** The losses that show in the routes of a proxy's configuration, without any request. */

import { backendId } from "../../cib/health/backend-states.js";
import { isSamePort } from "../../cib/health/probe-results.js";
import { serves } from "../survey/compare.js";
import { canGetWorse, type DeadEnd, type PortRoute, type Survey } from "../survey/survey.js";
import { backendLoss, endpointSubject, type Loss } from "./loss.js";
import type { Sample } from "./sample.js";

/** Returns a loss for each TCP port that now expects HTTP. Its clients can still connect, so no other test notices. */
export function portsTurnedHttp(before: Survey, after: Survey): Loss[] {
  return before.listeners.flatMap((listener): Loss | [] => {
    const routesIn = ({ ports }: Survey) => ports.findLast((each) => each.routes && isSamePort(each, listener))?.routes;
    if (!hasTurnedHttp(routesIn(before) ?? [], routesIn(after) ?? [])) return [];
    const reason = `port ${listener.port} of ${listener.address} answers in HTTP instead of passing TCP on`;
    return { kind: "protocol", subject: endpointSubject(listener), name: `reply:${listener.port}`, reason };
  });
}

function hasTurnedHttp(earlier: readonly PortRoute[], later: readonly PortRoute[]): boolean {
  const areHttp = (routes: readonly PortRoute[]) => routes.length > 0 && routes.every(({ isHttp }) => isHttp);
  return earlier.some(
    ({ backend, isHttp }) => !isHttp && (areHttp(later) || areHttp(later.filter((each) => each.backend === backend))),
  );
}

/** Returns whether the port of a `protocol` loss is tested with requests, none of which has failed. */
export function worksInHttp({ subject }: Loss, { ports, replies }: Survey): boolean {
  if (subject.kind !== "port") return false;
  const port = ports.find((each) => isSamePort(each, subject) && ["http", "https"].includes(each.protocol));
  return port !== undefined && replies.filter((each) => isSamePort(each, port)).every(canGetWorse);
}

/**
 * Returns a loss for each backend that cannot serve, and has more routes than before. A backend that has served before
 * is left to the comparison of its servers.
 */
export function newDeadEnds(before: Sample, after: Sample): Loss[] {
  const { deadEnds: earlier } = before;
  const { deadEnds: later } = after;
  if (!earlier || !later) return [];
  const gone = earlier.filter((each) => !findSame(later, each) && !findSame(after.allBackends, each));
  return later.flatMap((deadEnd): Loss | [] => {
    const { resource, backend, routes } = deadEnd;
    const surveyed = findSame(after.allBackends, deadEnd);
    const isOptional = surveyed !== undefined && !findSame(after.backends, deadEnd);
    const wasUnknown = after.reporting.includes(resource) && !before.reporting.includes(resource);
    const predecessor =
      findSame(earlier, deadEnd) ?? gone.find((each) => listServers(before, each) === listServers(after, deadEnd));
    if (isOptional || wasUnknown || hasServed(before, deadEnd) || routes <= (predecessor?.routes ?? 0)) return [];
    const { state, detail } = surveyed ?? {};
    const reason = `a new route leads to backend ${backend}, which has no usable server${detail ? `: ${detail}` : ""}`;
    // If no check has failed, HAProxy may still be resolving the names of the servers.
    return { ...backendLoss(deadEnd, reason), mayEnd: state === "empty" && detail === undefined };
  });
}

function findSame<T extends Omit<DeadEnd, "routes">>(list: readonly T[], wanted: DeadEnd): T | undefined {
  return list.find((each) => backendId(each) === backendId(wanted));
}

function listServers({ upstreams }: Survey, deadEnd: DeadEnd): string {
  const own = upstreams.filter((each) => backendId(each) === backendId(deadEnd));
  return [deadEnd.resource, ...own.map(({ endpoint }) => endpoint).sort()].join();
}

function hasServed({ backends, upstreams, reporting }: Sample, deadEnd: DeadEnd): boolean {
  if (reporting.includes(deadEnd.resource)) return findSame(backends.filter(serves), deadEnd) !== undefined;
  return upstreams.some((each) => backendId(each) === backendId(deadEnd) && each.state !== "closed");
}
