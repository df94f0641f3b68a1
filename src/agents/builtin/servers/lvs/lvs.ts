/**
 * The Linux Virtual Server (IPVS), with the health checker of keepalived and without its VRRP part.
 *
 * keepalived fills the kernel's table, keeps it across reloads, and empties it when it stops. It runs from a copy of its
 * configuration. It skips a line that it does not understand, and would then serve something other than what the file
 * says, so a start validates first.
 */
import { existsSync, readdirSync } from "node:fs";
import { hostname } from "node:os";
import { dirname, isAbsolute } from "node:path";
import type { Millis } from "../../../../core/model/duration.js";
import { canonicalAddress } from "../../../../core/model/ip-address.js";
import { readStatements, type Statement } from "../../../../formats/keepalived/statements.js";
import { readVirtualServers, type VirtualServer } from "../../../../formats/keepalived/virtual-servers.js";
import { readSetting } from "../../../../linux/sysctl.js";
import { type AgentCall, failure, notConfigured, waitUntil } from "../../agent.js";
import { runProgram } from "../../programs.js";
import { requireCopy } from "../configuration.js";
import { listWorkers, signalMain, startDaemon, stopServer } from "../control.js";
import { LVS_DESCRIPTION } from "../descriptions.js";
import { fromPath, readText, type SourceReader, toPath } from "../files.js";
import { checkCreatable, enableSetting } from "../readiness.js";
import {
  type Configuration,
  type Inspection,
  problemOf,
  type Server,
  type ServerHealth,
  type ServerKind,
} from "../server.js";
import { countAttributes, resourceOf, type ServerState, stateAttributes } from "../server-attributes.js";
import { backendName, compareWithTable, parseIpvsTable, type TableComparison } from "./ipvs-table.js";

const IPVS_TABLE = "/proc/net/ip_vs";
/** keepalived may have to load kernel modules first. */
const TABLE_WAIT_MS: Millis = 8000;
const RELOAD_MS: Millis = 5000;
/** Messages about a file that works as it was meant to. */
const HARMLESS =
  /set, setting default| is deprecated|protocol will be ignored|script_security not enabled|ports don't match - resetting|has port specified - clearing/;

export class Lvs implements ServerKind {
  readonly description = LVS_DESCRIPTION;
  readonly packages = ["keepalived"];
  readonly stopSignal = "SIGTERM";
  /** A checker that has lost its main process empties the kernel's table, and then exits. */
  readonly orphanGraceMs = 2000;
  private parsed: { readonly text: string; readonly servers: readonly VirtualServer[] } = { text: "", servers: [] };

  async validateSettings({ settings: { conf } }: Server): Promise<void> {
    if (!isAbsolute(conf)) throw notConfigured(`parameter conf: '${conf}' must be an absolute path`);
  }

  /**
   * Returns the configuration with its includes expanded, and without the lines for other nodes. A relative include
   * starts at the including file (keepalived.conf(5)).
   */
  render({ call, settings }: Server, reader: SourceReader): Promise<string> {
    const convert = async (original: string, file: string): Promise<string> => {
      const [condition = "", negation, node] = /^[ \t]*@(\^?)([^ \t\r]*)/.exec(original) ?? [];
      if (condition && (node === nodeName(call)) === (negation === "^")) return "";
      const line = original.slice(condition.length).replace(/\$\{_PWD\}|\r$/g, (match) => {
        return match === "\r" ? "" : fromPath(dirname(file));
      });
      const name = /^[ \t]*include[rmwba]?[ \t]+([^ \t]+)/.exec(line)?.[1]?.replaceAll('"', "");
      if (name === undefined) return `${line}\n`;
      if (/[${}]/.test(name)) throw failure(`cannot expand ${name}`);
      const pattern = isAbsolute(name) ? toPath(name) : `${dirname(file)}/${toPath(name)}`;
      return reader.expand(await reader.glob(pattern), convert);
    };
    return reader.expand([settings.conf], convert);
  }

  async test({ call, settings, name }: Server, { file, text }: Configuration): Promise<string | undefined> {
    const options = ["--check", "--config-test", "--config-id", nodeName(call), "--use-file", file];
    const { rc, stdout, stderr } = await runProgram(call, [settings.binary, ...options]);
    const output = (stdout + stderr).trim() || `${name} has failed without a message`;
    const error = rc === 0 ? undefined : this.findError(output.split("\n"));
    if (error) return error;
    if (text === undefined) return "cannot expand an include: use only the wildcards *, ? and [...], and no cycle";
    return findUnsupported(parse(call, text));
  }

  findError(lines: readonly string[]): string | undefined {
    return lines.find((line) => line && !HARMLESS.test(line));
  }

  /** Returns no listeners. IPVS takes its packets before they reach a socket, so no other listener is in its way. */
  listeners() {
    return [];
  }

  async checkHost({ call, settings, warnings }: Server, text: string): Promise<void> {
    for (const family of natFamilies(parse(call, text))) {
      const interfaces = existsSync(`/proc/sys/net/${family}`) ? readdirSync(`/proc/sys/net/${family}/conf`) : [];
      if (interfaces.some((each) => readSetting(`net/${family}/conf/${each}/forwarding`))) continue;
      const remedy = enableSetting(`net.${family}.conf.all.forwarding`);
      warnings.push(`${settings.conf} uses NAT, but this node does not forward packets: run '${remedy}'`);
    }
    await checkCreatable(call, settings.pidfile);
    // keepalived loads the module itself.
    if (!existsSync(IPVS_TABLE) && (await runProgram(call, ["modprobe", "--dry-run", "--quiet", "ip_vs"])).rc !== 0)
      throw failure(
        "this kernel has no IPVS: install the kernel module ip_vs, or load it on the host of this container",
      );
  }

  /**
   * Adds a warning if none of the addresses has a virtual server. One match is enough: with NAT, another address is the
   * real servers' gateway.
   */
  checkAddresses({ call, warnings }: Server, { file, text = "" }: Configuration, addresses: readonly string[]): void {
    const isServed = readVirtualServers(parse(call, text)).some(({ group, keys: [key] }) => {
      return group !== undefined || key?.kind !== "address" || addresses.includes(canonicalAddress(key.address));
    });
    if (!isServed && addresses.length > 0) warnings.push(`${file} has no virtual_server for ${addresses.join(" ")}`);
  }

  async launch(server: Server, configuration: Configuration): Promise<void> {
    const { call, settings } = server;
    const { text = "" } = configuration;
    const invalidity = await this.test(server, configuration);
    if (invalidity) throw failure(invalidity);
    await this.checkHost(server, text);
    const options = ["--check", "--config-id", nodeName(call), "--use-file", writeLaunchFile(call, text)];
    const pidFiles = ["--pid", settings.pidfile, "--checkers_pid", call.stateFile("checker.pid")];
    await startDaemon(server, [settings.binary, ...options, ...pidFiles], settings.pidfile);
    const problem = await problemOf(this.waitForTable(call, text));
    if (!problem) return;
    await stopServer(server, text);
    throw failure(problem);
  }

  backendTest({ call }: Server, text: string) {
    return async () => (await this.compare(call, text)).servers.some(isUsable);
  }

  async reload(server: Server, text: string, previous: string): Promise<void> {
    const problem = await problemOf(load(server, text).then(() => this.waitForTable(server.call, text)));
    if (!problem) return;
    // keepalived may have applied a part of the change.
    if (previous) await problemOf(load(server, previous));
    throw failure(problem);
  }

  async check({ call, main, configuration, warnings }: Inspection): Promise<ServerHealth> {
    const { missing, servers } = await this.compare(call, configuration);
    // A reload would not restore them: keepalived compares the new file with the old one, not with the kernel.
    if (missing.length > 0) throw failure(describeMissing(missing));
    const checkers = listWorkers(main);
    const suspended = checkers.find(({ isSuspended }) => isSuspended);
    if (suspended) throw failure(`the health checker (pid ${suspended.pid}) was suspended by a signal`);
    if (checkers.length === 0) warnings.push(`the health checker has exited, and ${main.name} has yet to restart it`);
    if (call.action === "monitor") publish(call, servers, this.parsed.servers);
    return { isResponsive: true, hasServed: async () => servers.some(isUsable) };
  }

  async report({ call, configuration }: Inspection): Promise<void> {
    publish(call, (await this.compare(call, configuration)).servers, this.parsed.servers);
  }

  private async waitForTable(call: AgentCall, text: string): Promise<void> {
    const findMissing = async () => (await this.compare(call, text)).missing;
    if (!(await waitUntil(call, TABLE_WAIT_MS, async () => (await findMissing()).length === 0)))
      throw failure(`${describeMissing(await findMissing())}: check keepalived's log`);
  }

  private async compare(call: AgentCall, text: string): Promise<TableComparison> {
    if (text !== this.parsed.text) this.parsed = { text, servers: readVirtualServers(parse(call, text)) };
    return compareWithTable(this.parsed.servers, parseIpvsTable((await readText(call, IPVS_TABLE)) ?? ""));
  }
}

function nodeName(call: AgentCall): string {
  return call.parameter("CRM_meta_on_node") || hostname();
}

/** Returns the statements of a text that keepalived has accepted, and whose includes and conditions are expanded. */
function parse(call: AgentCall, text: string): readonly Statement[] {
  return readStatements({ file: "", text }, { node: nodeName(call), include: () => [], reportError: () => undefined });
}

/** Returns the first reason why the agent cannot use a file that keepalived accepts. */
function findUnsupported(statements: readonly Statement[]): string | undefined {
  for (const { keyword, values } of statements.flatMap((each) => [each, ...(each.block ?? [])])) {
    if (keyword === "lvs_sync_daemon" && !/^(id|maxlen|port|ttl|group)$/.test(values[1] ?? "id"))
      return `lvs_sync_daemon names a VRRP instance, so it would never start: write 'lvs_sync_daemon ${values[0]} id NUMBER'`;
    if (/^(process_name|net_namespace|net_namespace_ipvs)$/.test(keyword))
      return `${keyword} would hide keepalived or its table from the cluster: remove it`;
  }
  return readVirtualServers(statements).length > 0 ? undefined : "there is no virtual_server for this node";
}

/** Returns the address families in which a real server is reached through NAT. */
function natFamilies(statements: readonly Statement[]): Set<"ipv4" | "ipv6"> {
  const methodOf = ({ block = [] }: Statement) =>
    block.findLast(({ keyword }) => keyword === "lb_kind" || keyword === "lvs_method")?.values[0];
  const servers = statements.flatMap((service) =>
    (service.block ?? []).filter(
      (each) => each.keyword === "real_server" && (methodOf(each) ?? methodOf(service) ?? "NAT") === "NAT",
    ),
  );
  return new Set(servers.map(({ values }) => (values[0]?.includes(":") ? "ipv6" : "ipv4")));
}

/**
 * Writes the configuration with a reload_file added, and returns its path. keepalived removes the reload_file when it
 * has read its configuration (keepalived.conf(5)).
 */
function writeLaunchFile(call: AgentCall, text: string): string {
  return requireCopy(
    call,
    "launch",
    `${text}global_defs {\n  reload_file ${fromPath(call.stateFile("reloading"))}\n}\n`,
  );
}

async function load(server: Server, text: string): Promise<void> {
  const { call, name } = server;
  writeLaunchFile(call, text);
  const marker = requireCopy(call, "reloading", "");
  await signalMain(server, "SIGHUP");
  const limitMs = call.limitToTimeout(RELOAD_MS);
  if (!(await waitUntil(call, limitMs, () => !existsSync(marker))))
    throw failure(`${name} did not read its configuration within ${limitMs / 1000} s of SIGHUP: check its log`);
}

function describeMissing(names: readonly string[]): string {
  return `the kernel's IPVS table lacks the virtual server ${names.join(", ")}`;
}

function isUsable({ admin, health }: ServerState): boolean {
  return admin === "ready" && health !== "down";
}

function publish(call: AgentCall, servers: readonly ServerState[], configured: readonly VirtualServer[]): void {
  const intervals = new Map(configured.map((each) => [backendName(each), each.checkIntervalMs]));
  call.publishAttributes({
    ...countAttributes(resourceOf(call), servers, (server) => (isUsable(server) ? "up" : "down"), intervals),
    ...stateAttributes(resourceOf(call), servers),
  });
}
