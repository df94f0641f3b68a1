/** Asks HAProxy what a handshake cannot show: whether it has reached a limit, and how its servers answer clients. */

import { readIfPresent } from "../../agents/builtin/agent.js";
import { type Bind, listBinds, listStatisticsSections } from "../../agents/builtin/servers/haproxy-configuration.js";
import { parseReachedLimits, parseReplyCounts } from "../../agents/builtin/servers/haproxy-replies.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import { parseSavedUnit } from "../../agents/builtin/servers/unit-lookup.js";
import type { Inspection, InspectionRequest } from "../../core/address-probe/tasks.js";
import { groupBy } from "../../core/model/collections.js";
import type { ResourceId } from "../../core/model/names.js";
import { askWorker, stateFile } from "../diagnosis/haproxy.js";

const SHOW_FRONTENDS_AND_BACKENDS = "show stat -1 3 -1";
/** A worker, which is not root, chooses the number of rows. */
const MAX_ROWS = 100;

interface HaproxyReport extends Pick<Inspection, "limits" | "replies"> {
  readonly resource: ResourceId;
  /** By `frontend NAME`, the endpoints of its `bind` lines. Empty unless a limit is reached. */
  readonly binds: ReadonlyMap<string, readonly Bind[]>;
}

/** Resolves with an empty report if HAProxy does not answer. `directory` has the state files of its agent. */
export async function inspectHaproxy(resource: ResourceId, directory: string): Promise<HaproxyReport> {
  const read = (key: string) => readIfPresent(stateFile(resource, directory, key));
  const unit = parseSavedUnit(read("last-unit"));
  const ask = (command: string) => askWorker(resource, directory, unit, command);
  const [info, statistics] = await Promise.all([ask("show info"), ask(SHOW_FRONTENDS_AND_BACKENDS)]);
  const owned = <Row>(rows: readonly Row[]) => rows.slice(0, MAX_ROWS).map((row) => ({ ...row, resource }));
  const limits = owned(parseReachedLimits(info, statistics));
  const binds = groupBy(
    listBinds(limits.length > 0 ? (read("active") ?? "") : ""),
    ({ section }) => `frontend ${section}`,
  );
  return { resource, limits, binds, replies: owned(parseReplyCounts(statistics)) };
}

/** Returns the reached limits, without those of the frontends that are known to have other clients than the service's. */
export function limitsOf(
  { limits, binds }: HaproxyReport,
  { addresses, ports }: InspectionRequest,
): Inspection["limits"] {
  const mayServe = ({ endpoint }: Bind) => {
    const [listener] = parseListener(endpoint);
    // A name or a variable may stand for the address, but a Unix socket does not.
    if (!listener) return !/^(\/|unix@|abns@)/.test(endpoint);
    const [first, last] = listener.ports;
    const hasPort = ports.length === 0 || ports.some((port) => first <= port && port <= last);
    return hasPort && ["0.0.0.0", "::", ...addresses].includes(listener.address);
  };
  return limits.filter(({ section }) => binds.get(section)?.some(mayServe) ?? true);
}

/** Returns the ports that only show statistics. They are for operators, so they say nothing about the service's clients. */
export function statisticsPorts(resource: ResourceId, directory: string): number[] {
  const text = readIfPresent(stateFile(resource, directory, "active"));
  const sections = listStatisticsSections(text);
  const binds = listBinds(text);
  const portsOf = (some: readonly Bind[]) =>
    some.flatMap(({ endpoint }) => parseListener(endpoint)).map(({ ports: [first] }) => first);
  const serving = portsOf(binds.filter(({ section }) => !sections.includes(section)));
  return portsOf(binds).filter((port) => !serving.includes(port));
}
