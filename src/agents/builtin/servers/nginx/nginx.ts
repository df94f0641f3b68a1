/**
 * nginx. It normally runs from the original file. After a fallback it runs from the active copy until it is stopped.
 *
 * nginx rejects a `pid` directive on the command line if the configuration has one. So the agent supplies it only for a
 * copy, in which it is disabled, or if the configuration has none.
 */

import { dirname, isAbsolute, resolve } from "node:path";
import { sum } from "../../../../core/model/collections.js";
import type { Millis } from "../../../../core/model/duration.js";
import { userOf } from "../../../../linux/programs.js";
import { DEFAULT_CONFIGURATIONS, optionValues } from "../../../host-programs.js";
import { findExposure } from "../../../path-audit.js";
import { type AgentCall, failure, notConfigured, waitUntil } from "../../agent.js";
import { listChildren, readProcessFile, type ServerProcess } from "../../processes.js";
import { runProgram } from "../../programs.js";
import { readCopy } from "../configuration.js";
import { listWorkers, preparePidFile, replaceWorkers, startDaemon } from "../control.js";
import { NGINX_DESCRIPTION } from "../descriptions.js";
import { advisory, fromPath, onDisk, readText, stampOf, statFile, toPath } from "../files.js";
import { parseListener } from "../ports.js";
import { requestUrl } from "../requests.js";
import {
  type Configuration,
  errorIn,
  type Server,
  type ServerInput,
  type ServerKind,
  unitTestCommand,
} from "../server.js";
import { publishProxyAttributes } from "../server-attributes.js";
import { runValidation, skipValidation } from "../validation.js";
import { eventLoops } from "../worker-threads.js";
import { findInLine, listWrittenPaths, withoutComment } from "./paths.js";

/** Another user may write the text, so the patterns in this file must take linear time. */
const INCLUDE = /^(.*?[;{}])??[ \t]*include[ \t]([^;{}]+);/s;
/** An `include` that continues on the next line. `render` does not expand it. */
const UNFINISHED_INCLUDE = /(^|[;{}])[ \t]*include(\s[^;{}\n]*)?$/m;
/** A directive up to its argument, if that is a path relative to the configuration's directory. */
const RELATIVE_PATH =
  /(^|[ \t;{])(([a-z]+_)?ssl_((client_|trusted_)?certificate(_key)?|crl|dhparam|password_file|session_ticket_key|stapling_file)|auth_basic_user_file)[ \t]+["']?(?![\s"'/$]|[a-z]+:)/g;
/** The directives that name a certificate, a key or the like, and those that name other files which nginx loads. */
const TLS_FILE =
  "(?:[a-z]+_)?ssl_(?:(?:client_|trusted_)?certificate(?:_key)?|crl|dhparam|password_file|session_ticket_key|stapling_file)";
const DATA_FILE =
  "(?:load_module|geoip2|geoip_(?:country|city|org)|modsecurity_rules_file|xslt_stylesheet|perl_require|\\w+_by_lua_file)";
/** To replace its binary, nginx executes the name with which it was started, without searching PATH. */
const WITH_FULL_PATH = ["/bin/sh", "-c", 'exec "$(command -v -- "$0")" "$@"'];
/** Turns the `pid` directive into a comment in a copy, where the audit of written paths still finds it. */
const DISABLED_PID = "# Set by the agent: ";
const IN_FOREGROUND = "it contains 'daemon off;': remove that line, because nginx must run in the background";
/** The time for the master to replace a worker that has crashed. */
const RESPAWN_MS: Millis = 1000;
/** The units of a time such as `1m 30s`. A limit with a larger unit is too long to matter. */
const UNIT_MS: Readonly<Record<string, Millis>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** The output of `nginx -V`, by the path and the stamp of the program. */
const buildOptions = new Map<string, string>();

export const NGINX: ServerKind = {
  description: NGINX_DESCRIPTION,
  packages: ["nginx"],
  stopSignal: "SIGQUIT",
  drainsInReload: true,
  units: {
    names: ["nginx.service"],
    defaultFiles: [DEFAULT_CONFIGURATIONS.nginx],
    reloadSignal: "SIGHUP",
    filesIn: (command) => optionValues(command, ["-c"]).slice(-1),
  },

  async defaults(call, { conf, pidfile }) {
    if (pidfile || call.loadState("pidfile") || call.loadState("unit")) return {};
    const reading = readPidDirective(call, conf);
    const directive = await (call.action === "stop" ? advisory(call, `read ${conf}`, reading) : reading);
    return { pidfile: directive ?? call.stateFile("pid") };
  },

  async validateSettings({ call, unit, settings: { conf } }) {
    if (unit) return;
    const directive = await readPidDirective(call, conf);
    const pidFile = call.parameter("pidfile") || directive || call.stateFile("pid");
    if (!isAbsolute(conf) || !isAbsolute(pidFile))
      throw notConfigured(`parameters conf and pidfile: '${conf}' and '${pidFile}' must be absolute paths`);
    if (directive && directive !== pidFile)
      throw notConfigured(
        `parameter pidfile: ${conf} contains 'pid ${directive};', so nginx will not write ${pidFile}`,
      );
  },

  render({ settings: { conf } }, reader) {
    const directory = dirname(conf);
    const relocate = (text: string) =>
      `${disablePid(text).replace(RELATIVE_PATH, (start) => `${start}${fromPath(directory)}/`)}\n`;
    const convert = async (line: string): Promise<string> => {
      const [all, before = "", argument = ""] = (line.includes("include") && INCLUDE.exec(withoutComment(line))) || [];
      if (!all) return relocate(line);
      const name = toPath(argument.trim().replace(/["']/g, ""));
      const pattern = isAbsolute(name) ? name : `${directory}/${name}`;
      const files = await reader.glob(pattern);
      // nginx reports a missing file.
      const missing = files.length === 0 && !/[*?[]/.test(pattern) ? `include "${fromPath(pattern)}";\n` : "";
      return (
        relocate(before) + missing + (await reader.expand(files, convert)) + (await convert(line.slice(all.length)))
      );
    };
    return reader.expand([conf], convert);
  },

  async test(server, configuration, isRunning) {
    const { unit } = server;
    // The unit runs a script, which may pass unknown options.
    if (unit?.command.length === 0) return skipValidation(server.call, "unit-script");
    if (!unit && mainDirective("daemon", configuration.text) === "off") return IN_FOREGROUND;
    const command = unit ? unitTestCommand(unit, "-t") : [...(await planRun(server, configuration)).command, "-t"];
    const result = await runValidation(server, command);
    const problem = result?.rc ? errorIn(server, result.stdout + result.stderr) : undefined;
    // The last step of the test binds the listeners. A standby node does not have the virtual address yet.
    return !isRunning && /^bind\(\) to .*\(99: /.test(problem ?? "") ? undefined : problem;
  },

  findError: (lines) => /\[(?:emerg|alert|crit)\] *(?:\d+#\d+: *)?(.*)/.exec(lines.join("\n"))?.[1],

  listeners: (text) =>
    directives("listen", text)
      .filter((words) => !words.includes("udp") && !words.includes("quic"))
      .flatMap(([endpoint = ""]) => parseListener(/^\d+$|:[\d-]+$/.test(endpoint) ? endpoint : `${endpoint}:80`)),

  certificates: async (_server, text) => directives("ssl_certificate", text).map(([file = ""]) => toPath(file)),

  async referencedFiles({ settings: { conf } }, text) {
    const pathsOf = (name: string, position = 0) =>
      directives(name, text).map((words) => resolve(dirname(conf), toPath(words.at(position) ?? "")));
    return [
      ...pathsOf(TLS_FILE).map((path): ServerInput => ({ path, type: "certificate" })),
      ...[...pathsOf(DATA_FILE), ...pathsOf("js_import", -1)].map((path): ServerInput => ({ path, type: "data" })),
      ...pathsOf("auth_basic_user_file").map((path): ServerInput => ({ path, type: "data", isReadPerRequest: true })),
    ];
  },

  codeFiles: (text) => directives("load_module", text).map(([file = ""]) => toPath(file)),

  async writtenPaths(server, text) {
    const withPidFile = text.replaceAll(DISABLED_PID, "");
    return listWrittenPaths(withPidFile, server.unit?.command ?? [], await readBuildOptions(server));
  },

  loadsUnknownFiles: (text) =>
    directives("(?:perl\\w*|init_by_lua\\w*|js_import)", text).length > 0 ||
    UNFINISHED_INCLUDE.test(text.replace(/#.*/g, "")),

  hasBackends: (text) => directives("[a-z]*_pass", text).length > 0,

  stopLimitMs(text) {
    // Every monitor calls this, so avoid parsing a configuration that lacks the directive.
    if (!text.includes("worker_shutdown_timeout")) return undefined;
    const parts = directives("worker_shutdown_timeout", text)
      .flat()
      .join(" ")
      .matchAll(/(\d+)([a-z]*)/gi);
    return sum([...parts].map(([, count, unit]) => Number(count) * Number(UNIT_MS[unit || "s"]))) || undefined;
  },

  async launch(server, configuration) {
    const { call } = server;
    if (mainDirective("daemon", configuration.text) === "off") throw failure(IN_FOREGROUND);
    let { command, pidFile } = await planRun(server, configuration);
    if (!(await preparePidFile(call, pidFile)) && readCopy(call)) {
      call.log(`cannot write ${pidFile}: using a copy of the configuration with another pid file`);
      pidFile = call.stateFile("pid");
      command = [server.settings.binary, "-c", call.stateFile("active"), "-g", `pid ${pidFile};`];
    }
    await startDaemon(server, [...WITH_FULL_PATH, ...command], pidFile);
  },

  backendTest({ call, settings: { url } }) {
    return url ? async () => Number(await requestUrl(url, call.signal)) < 400 : undefined;
  },

  reload: (server) => replaceWorkers(server, "SIGHUP"),

  selectOldWorkers: (workers) => workers.filter(isDraining),

  listThreadGroups({ main }) {
    const workers = listWorkers(findSuccessor(main) ?? main).filter((worker) => !isDraining(worker));
    return [eventLoops(workers.map(({ pid }) => pid))];
  },

  findSuccessor,

  /**
   * Returns the health of nginx, and throws if it is shutting down. A master that has been told to quit lives as long
   * as its longest connection.
   */
  async check(inspection) {
    const { call, main } = inspection;
    const acceptsConnections = () => {
      const workers = listWorkers(main);
      return workers.length === 0 || !workers.every(isDraining);
    };
    if (!(await waitUntil(call, RESPAWN_MS, acceptsConnections)))
      throw failure(`nginx (pid ${main.pid}) is shutting down, and accepts no connections`);
    publishProxyAttributes(inspection);
    return { isResponsive: false, hasServed: async () => true };
  },
};

/** Returns the output of `nginx -V`. It is empty if another user can change the program, which root must then not run. */
async function readBuildOptions({ call, settings: { binary } }: Server): Promise<string> {
  const key = `${binary} ${stampOf(await statFile(call, binary))}`;
  const known = buildOptions.get(key);
  if (known !== undefined) return known;
  if (isAbsolute(binary) && (await onDisk(call, () => findExposure(binary)))) return "";
  const { rc, stderr } = await runProgram(call, [binary, "-V"]);
  if (rc === 0) buildOptions.set(key, stderr);
  return stderr;
}

function isDraining({ pid }: ServerProcess): boolean {
  return readProcessFile(pid, "cmdline").includes("shutting down");
}

/**
 * Returns the new master that a binary upgrade has started, if any. The process title alone proves nothing: a worker
 * can set it, and inherits it at first.
 */
function findSuccessor(main: ServerProcess): ServerProcess | undefined {
  return listWorkers(main).find(
    ({ pid }) =>
      readProcessFile(pid, "cmdline").includes("master process") &&
      userOf(pid) === userOf(main.pid) &&
      listChildren(pid).length > 0,
  );
}

async function planRun({ call, settings: { binary, conf } }: Server, { file }: Configuration) {
  const inMainFile = await readPidDirective(call, conf);
  const pidFile = call.parameter("pidfile") || inMainFile || call.stateFile("pid");
  const plain = [binary, "-c", file];
  const directive = ["-g", `pid ${pidFile};`];
  const isInIncludedFile = async () =>
    call.parameter("pidfile") !== "" &&
    (await runProgram(call, [...plain, ...directive, "-t"])).stderr.includes('"pid" directive is duplicate');
  const hasDirective = file === conf && (inMainFile !== undefined || (await isInIncludedFile()));
  return { command: hasDirective ? plain : [...plain, ...directive], pidFile };
}

async function readPidDirective(call: AgentCall, conf: string): Promise<string | undefined> {
  return toPath(mainDirective("pid", await readText(call, conf)) ?? "") || undefined;
}

/** Returns the line with its `pid` directive as a comment, which has a line of its own. */
function disablePid(line: string): string {
  const found = findInLine("pid", line);
  if (!found) return line;
  const before = line.slice(0, found.start).trimEnd();
  return `${before && `${before}\n`}${DISABLED_PID}${line.slice(found.start, found.end)}\n${line.slice(found.end)}`;
}

/** Returns the argument of the first such directive. It must end on the line on which it begins. */
function mainDirective(name: string, text = ""): string | undefined {
  for (const line of text.split("\n")) {
    const found = findInLine(name, line);
    if (found) return found.value;
  }
  return undefined;
}

/** Returns the arguments of each directive whose name matches the pattern. */
function directives(name: string, text: string): string[][] {
  const matches = text.replace(/#.*|["']/g, "").matchAll(new RegExp(`(?:^|[;{}])\\s*${name}\\s+([^;{}]*)`, "g"));
  return [...matches].map(([, values = ""]) => values.trim().split(/\s+/));
}
