/** Asks HAProxy for its backends now. Its monitor reports later, and calls a server up that has not been checked yet. */
import { isIP } from "node:net";
import { readIfPresent } from "../../agents/builtin/agent.js";
import {
  describeDownServers,
  type HaproxyServer,
  isUp,
  parseReachedLimits,
  parseSections,
  parseServerTable,
  parseStatistics,
  type ServerStatistics,
} from "../../agents/builtin/servers/haproxy-replies.js";
import { nameOf, surveyServers } from "../../agents/builtin/servers/haproxy-servers.js";
import { countServers } from "../../agents/builtin/servers/server-attributes.js";
import { parseSavedUnit } from "../../agents/builtin/servers/unit-lookup.js";
import { backendState } from "../../core/cib/health/backend-states.js";
import { formatClientPort } from "../../core/cib/health/client-ports.js";
import { groupBy } from "../../core/model/collections.js";
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";
import { printable } from "../../core/model/printable.js";
import type { Endpoint, Survey, SurveyedBackend } from "../../core/survey/survey.js";
import { sourceAddress, tryHandshake } from "../../linux/half-open.js";
import { askWorker, stateFile } from "../diagnosis/haproxy.js";

/** A worker, which is not root, chooses the number of rows and the addresses in them. */
const MAX_SECTIONS = 2000;
const MAX_HANDSHAKES = 64;
const MAX_DETAILS = 50;
const MAX_DETAIL_LENGTH = 200;
const HANDSHAKE_MS: Millis = 1000;
/** The values of `check_status` for a check that has passed: L4OK, L6OK, L7OK, L7OKC and PROCOK. */
const PASSED = /OKC?$/;

interface HaproxySurvey extends Pick<Survey, "backends" | "frontends" | "limits"> {
  readonly resource: ResourceId;
}

/** Resolves with undefined if HAProxy does not answer. `directory` has the state files of its agent. */
export async function surveyHaproxy(resource: ResourceId, directory: string): Promise<HaproxySurvey | undefined> {
  const unit = parseSavedUnit(readIfPresent(stateFile(resource, directory, "last-unit")));
  const ask = (command: string) => askWorker(resource, directory, unit, command);
  const [info, statistics, states] = await Promise.all([ask("show info"), ask("show stat"), ask("show servers state")]);
  if (!statistics.startsWith("#") || !states.includes("be_name")) return undefined;
  const owned = <Row>(rows: readonly Row[]) => rows.slice(0, MAX_SECTIONS).map((row) => ({ ...row, resource }));
  const frontends = parseSections(statistics, "FRONTEND").filter(({ isHttp }) => isHttp);
  return {
    resource,
    backends: owned(await rateBackends(statistics, parseServerTable(states))),
    frontends: owned(frontends.map(({ name, replies }) => ({ frontend: name, ...replies }))),
    limits: owned(parseReachedLimits(info, statistics)),
  };
}

async function rateBackends(statistics: string, table: readonly HaproxyServer[]) {
  const obstacles = await findObstacles(table);
  const servers = parseStatistics(statistics).map((each) =>
    obstacles.has(nameOf(each)) ? { ...each, status: "DOWN" } : each,
  );
  const serversByBackend = groupBy(servers, ({ backend }) => backend);
  const counted = groupBy(surveyServers(servers, table, new Map()).counted, ({ backend }) => backend);
  const details = [...describeDownServers(statistics, MAX_DETAILS), ...[...obstacles.values()].slice(0, MAX_DETAILS)];
  return parseSections(statistics, "BACKEND")
    .slice(0, MAX_SECTIONS)
    .map(({ name: backend }): Omit<SurveyedBackend, "resource"> => {
      const categories = counted.get(backend)?.map(({ category }) => category);
      if (!categories) return { backend, state: "serverless" };
      const state = backendState(countServers(backend, categories));
      if (state === "up") return { backend, state: isTested(serversByBackend.get(backend) ?? []) ? state : "untested" };
      const detail = details.find((each) => each.startsWith(`${backend}/`));
      return { backend, state, detail: detail && printable(detail.slice(0, MAX_DETAIL_LENGTH)) };
    });
}

/** Returns whether a server that gets clients has passed its last check, or has none. */
function isTested(servers: readonly ServerStatistics[]): boolean {
  const regular = servers.filter(({ isBackup }) => !isBackup);
  return (regular.length > 0 ? regular : servers).some(
    (each) => isUp(each) && (each.check === "" || PASSED.test(each.check)),
  );
}

/** Resolves with the reasons why servers that HAProxy calls up would serve no client, by `BACKEND/SERVER`. */
async function findObstacles(table: readonly HaproxyServer[]): Promise<Map<string, string>> {
  const usable = table.filter(({ admin, health }) => admin === "ready" && (health === "up" || health === "unchecked"));
  const weightless = usable.filter(({ weight }) => weight === "0").map(nameOf);
  const obstacles = new Map(weightless.map((name) => [name, `${name} has the weight 0`]));
  const targets = usable.flatMap((server) => (server.unchecked ? { ...server.unchecked, name: nameOf(server) } : []));
  await Promise.all(
    targets.slice(0, MAX_HANDSHAKES).map(async ({ name, ...target }) => {
      if (await isClosed(target)) obstacles.set(name, `${name} (${formatClientPort(target)}) accepts no connection`);
    }),
  );
  return obstacles;
}

/**
 * Returns whether a TCP handshake with the server fails. A server without a fixed address and port, or one to which
 * this node cannot send, counts as open.
 */
async function isClosed({ address, port }: Endpoint): Promise<boolean> {
  if (!isIP(address) || ["0.0.0.0", "::"].includes(address) || !port) return false;
  try {
    return (await tryHandshake(sourceAddress(address), { address, port }, HANDSHAKE_MS)) !== "accepted";
  } catch {
    return false;
  }
}
