/** Checks HAProxy through its stats socket, and reports its servers. lib/haproxy-servers.sh applies `server_states`. */
import { existsSync } from "node:fs";
import { serverChangeAttribute } from "../../../core/cib/backend-attributes.js";
import { parseServerStates } from "../../../core/cib/server-states.js";
import type { Millis } from "../../../core/model/duration.js";
import type { AgentCall } from "../agent.js";
import { failure, waitUntil } from "../agent.js";
import type { ServerProcess } from "../processes.js";
import { readOrEmpty } from "./configuration.js";
import { ServerOutageWatch } from "./haproxy-outages.js";
import {
  countSessions,
  countTraffic,
  type HaproxyServer,
  isBackendKnownUp,
  isUp,
  parseServerTable,
  parseStatistics,
  type ServerStatistics,
} from "./haproxy-replies.js";
import { type NoReply, querySocket } from "./requests.js";
import type { Inspection, ServerHealth, ServerKind } from "./server-agent.js";
import { countAttributes, resourceOf, stateAttributes } from "./server-attributes.js";
import type { Settings } from "./settings.js";
import { TrafficLog } from "./traffic-log.js";

const SHOW_SERVERS = "show stat -1 4 -1";
const SHOW_FRONTENDS_AND_SERVERS = "show stat -1 5 -1";
/** The master drops its connections when it executes itself again, shortly after every start and reload. */
const MASTER_WAIT_MS: Millis = 500;

export class Haproxy implements ServerKind {
  readonly traffic = new TrafficLog();
  private readonly outages = new ServerOutageWatch();
  private configured = { configuration: "", socket: "" };
  /** The overrides and the servers' settings at the time when the script last found that they agree. */
  private enforced = "";

  async locate(_call: AgentCall, { binary = "", pidfile = "" }: Settings) {
    return { program: binary, pidFile: pidfile };
  }

  hasBackends(): boolean {
    return true;
  }

  selectOldWorkers(workers: readonly ServerProcess[], main: ServerProcess): readonly ServerProcess[] {
    return workers.filter(({ name }) => name === main.name).slice(0, -1);
  }

  async check(inspection: Inspection): Promise<ServerHealth> {
    const { call, level } = inspection;
    const socket = this.statsSocket(inspection);
    // Asked first, so that a worker that hangs costs only one time limit.
    const servers = socket && level >= 10 ? await checkSocket(inspection, socket, this.traffic) : undefined;
    if (call.action === "monitor") {
      const table = await this.enforceStates(inspection);
      const current = table.hasChanged && servers ? await readServers(call, socket) : servers;
      await publish(inspection, this.outages, typeof current === "object" ? current : [], table.servers);
    }
    const hasServed = async () => {
      const reply = socket ? (servers ?? (await readServers(call, socket))) : [];
      return typeof reply === "object" && isBackendKnownUp(reply);
    };
    return { isResponsive: servers !== undefined, hasServed };
  }

  async report(inspection: Inspection): Promise<void> {
    const socket = this.statsSocket(inspection);
    const servers = socket ? await readServers(inspection.call, socket) : [];
    if (typeof servers === "object")
      await publish(inspection, this.outages, servers, await readServerTable(inspection.call));
  }

  /** Empty if there is no usable one. */
  private statsSocket({ settings, configuration }: Inspection): string {
    if (configuration !== this.configured.configuration) {
      const [, path = ""] = /^[ \t]*stats[ \t]+socket[ \t]+"?(?:unix@)?(\/[^ \t\r\n"$]*)/m.exec(configuration) ?? [];
      this.configured = { configuration, socket: Buffer.from(path, "latin1").toString() };
    }
    return settings.stats_socket || this.configured.socket;
  }

  /** Has the script apply the stored overrides, if they or the servers have changed. Resolves with the servers. */
  private async enforceStates({ call, settings, warnings }: Inspection) {
    const requested = (settings.server_states ?? "").split(/\s+/).filter(Boolean).join(" ");
    if (call.isProbe && requested !== (call.loadState("states") ?? "")) await call.runScript("store-server-states");
    const [states, released] = [storedStates(call, settings), call.loadState("released")];
    const malformed = states.split(/\s+/).find((entry) => entry && parseServerStates(entry).size === 0);
    const summarize = (table: readonly HaproxyServer[] | undefined) =>
      table
        ? JSON.stringify([states, table.map((each) => [each.backend, each.server, each.adminFlags, each.weight])])
        : "";
    let servers = await readServerTable(call);
    const hasChanged = released !== undefined || (states !== "" && (!servers || summarize(servers) !== this.enforced));
    if (hasChanged) {
      const before = summarize(servers);
      const { warning } = await call.runScript("apply-server-states");
      if (warning) warnings.push(warning);
      // If the script has changed a server, the next monitor has it confirm the result.
      this.enforced = warning ? "" : before;
      servers = await readServerTable(call);
      if (summarize(servers) !== before) this.enforced = "";
    }
    if (malformed) warnings.push(`parameter server_states: ignoring the invalid entry '${malformed}'`);
    return { servers, hasChanged };
  }
}

function storedStates(call: AgentCall, settings: Settings): string {
  return call.loadState("states") ?? settings.server_states ?? "";
}

/** Undefined, with a warning, if the socket is lost. */
async function checkSocket({ call, main, warnings }: Inspection, socket: string, traffic: TrafficLog) {
  const servers = await readServers(call, socket, traffic);
  if (typeof servers === "object") return servers;
  if (servers !== "refused" || !(await hasListener(call, socket)))
    throw failure(`haproxy (pid ${main.pid}) is running, but its stats socket ${socket} did not respond within 1 s`);
  warnings.push(`the stats socket ${socket} was removed or replaced: run 'crm resource restart ${resourceOf(call)}'`);
  return undefined;
}

/**
 * Another HAProxy with the same configuration replaces the socket file, and a reload does not restore it. The kernel
 * still lists the socket, under the temporary name that HAProxy has bound it to (proc_net(5)).
 */
async function hasListener(call: AgentCall, socket: string): Promise<boolean> {
  const ACCEPTS_CONNECTIONS = " 00010000 ";
  const lines = (await readOrEmpty(call, "/proc/net/unix")).split("\n");
  return lines.some((line) => line.includes(ACCEPTS_CONNECTIONS) && line.includes(` ${socket}`));
}

async function readServers(
  call: AgentCall,
  socket: string,
  traffic?: TrafficLog,
): Promise<ServerStatistics[] | NoReply> {
  const reply = await querySocket(socket, SHOW_FRONTENDS_AND_SERVERS, call.signal);
  if (typeof reply === "string") return reply;
  if (!/^#/m.test(reply.text)) return "invalid";
  const servers = parseStatistics(reply.text);
  traffic?.record(countTraffic(reply.text, servers), Date.now());
  return servers;
}

/** Empty if the master CLI does not answer. */
async function queryMaster(call: AgentCall, command: string): Promise<string> {
  const reply = await querySocket(call.stateFile("sock"), command, call.signal);
  return typeof reply === "string" ? "" : reply.text;
}

/** The servers of the current worker. Undefined if the master CLI does not answer. */
async function readServerTable(call: AgentCall): Promise<HaproxyServer[] | undefined> {
  if (!existsSync(call.stateFile("sock"))) return undefined;
  let reply = "";
  const isAnswered = await waitUntil(call, MASTER_WAIT_MS, async () => {
    reply = await queryMaster(call, "@1 show servers state");
    return reply.includes("be_name");
  });
  return isAnswered ? parseServerTable(reply) : undefined;
}

/** If a worker does not answer, the sessions are left out rather than underestimated. */
async function publish(
  { call, settings, configuration, oldWorkers }: Inspection,
  outages: ServerOutageWatch,
  servers: readonly ServerStatistics[],
  table: readonly HaproxyServer[] = [],
): Promise<void> {
  const change = outages.observe(servers, configuration, Date.now());
  const overrides = parseServerStates(storedStates(call, settings));
  const request = ["@1", ...oldWorkers.map((pid) => `@!${pid}`)]
    .map((worker) => `${worker} ${SHOW_SERVERS}`)
    .join("; ");
  const needsSessions = table.length > 0 && [...overrides.values()].some(({ state }) => state);
  const statistics = needsSessions ? parseStatistics(await queryMaster(call, request)) : [];
  call.publishAttributes({
    ...countAttributes(resourceOf(call), servers, isUp),
    ...stateAttributes(resourceOf(call), table, countSessions(overrides, statistics)),
    ...(change && serverChangeAttribute(resourceOf(call), change)),
  });
}
