/**
 * nginx. It normally runs from the original file. After a fallback it runs from the active copy until it is stopped.
 *
 * nginx rejects a `pid` directive on the command line if the configuration has one. So the agent supplies it only for a
 * copy, in which it is disabled, or if nginx would not choose the right file by itself.
 */

import { dirname, isAbsolute, resolve } from "node:path";
import { sum } from "../../../../core/model/collections.js";
import type { Millis } from "../../../../core/model/duration.js";
import { argumentsOf, mainValues, readStatements } from "../../../../formats/nginx/parser.js";
import { userOf } from "../../../../linux/programs.js";
import { DEFAULT_CONFIGURATIONS, optionValues } from "../../../host-programs.js";
import { failure, notConfigured, waitUntil } from "../../agent.js";
import { listChildren, readProcessFile, type ServerProcess } from "../../processes.js";
import { readCopy } from "../configuration.js";
import { listWorkers, preparePidFile, replaceWorkers, startDaemon } from "../control.js";
import { NGINX_DESCRIPTION } from "../descriptions.js";
import { advisory, toPath } from "../files.js";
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
import { readBuildOptions } from "./build.js";
import { listWrittenPaths } from "./paths.js";
import { choosePidFile, readPidDirective } from "./pid-file.js";
import { isUnexpandedInclude, renderConfiguration, TLS_FILE } from "./render.js";

/** The directives that name a file which nginx loads, other than those of TLS. */
const DATA_FILE =
  /^(load_module|geoip2|geoip_(country|city|org)|modsecurity_rules_file|xslt_stylesheet|perl_require|\w+_by_lua_file)$/;
/** The directives whose code runs in a test, and may load other files. */
const SCRIPT = /^(perl\w*|init_by_lua\w*|js_import)$/;
/** To replace its binary, nginx executes the name with which it was started, without searching PATH. */
const WITH_FULL_PATH = ["/bin/sh", "-c", 'exec "$(command -v -- "$0")" "$@"'];
const IN_FOREGROUND = "it contains 'daemon off;': remove that line, because nginx must run in the background";
/** The time for the master to replace a worker that has crashed. */
const RESPAWN_MS: Millis = 1000;
/** The units of a time such as `1m 30s`. A limit with a larger unit is too long to matter. */
const UNIT_MS: Readonly<Record<string, Millis>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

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

  async defaults(call, settings) {
    if (settings.pidfile || call.loadState("pidfile") || call.loadState("unit")) return {};
    const choice = choosePidFile(call, settings);
    const chosen = await (call.action === "stop" ? advisory(call, `read ${settings.conf}`, choice) : choice);
    return { pidfile: chosen?.path ?? call.stateFile("pid") };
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

  render: ({ settings: { conf } }, reader) => renderConfiguration(conf, reader),

  async test(server, configuration, isRunning) {
    const { unit } = server;
    // The unit runs a script, which may pass unknown options.
    if (unit?.command.length === 0) return skipValidation(server.call, "unit-script");
    if (!unit && runsInForeground(configuration)) return IN_FOREGROUND;
    const command = unit ? unitTestCommand(unit, "-t") : [...(await planRun(server, configuration)).command, "-t"];
    const result = await runValidation(server, command);
    const problem = result?.rc ? errorIn(server, result.stdout + result.stderr) : undefined;
    // The last step of the test binds the listeners. A standby node does not have the virtual address yet.
    return !isRunning && /^bind\(\) to .*\(99: /.test(problem ?? "") ? undefined : problem;
  },

  findError: (lines) => /\[(?:emerg|alert|crit)\] *(?:\d+#\d+: *)?(.*)/.exec(lines.join("\n"))?.[1],

  listeners(text) {
    const tcp = argumentsOf("listen", text).filter((words) => !words.includes("udp") && !words.includes("quic"));
    // Every site repeats the same few, and each becomes a part of a filter for the kernel.
    const endpoints = new Set(tcp.map(([endpoint = ""]) => endpoint));
    return [...endpoints].flatMap((endpoint) =>
      parseListener(/^\d+$|:[\d-]+$/.test(endpoint) ? endpoint : `${endpoint}:80`),
    );
  },

  certificates: async (_server, text) => argumentsOf("ssl_certificate", text).map(([file = ""]) => toPath(file)),

  async referencedFiles({ settings: { conf } }, text) {
    const pathsOf = (name: string | RegExp, position = 0) =>
      argumentsOf(name, text).map((words) => resolve(dirname(conf), toPath(words.at(position) ?? "")));
    return [
      ...pathsOf(TLS_FILE).map((path): ServerInput => ({ path, type: "certificate" })),
      ...[...pathsOf(DATA_FILE), ...pathsOf("js_import", -1)].map((path): ServerInput => ({ path, type: "data" })),
      ...pathsOf("auth_basic_user_file").map((path): ServerInput => ({ path, type: "data", isReadPerRequest: true })),
    ];
  },

  codeFiles: (text) => argumentsOf("load_module", text).map(([file = ""]) => toPath(file)),

  async writtenPaths({ call, unit, settings: { binary } }, text) {
    return listWrittenPaths(text, unit?.command ?? [], await readBuildOptions(call, binary));
  },

  loadsUnknownFiles: (text) =>
    readStatements(text).some(
      (each) => SCRIPT.test(each.name) || isUnexpandedInclude(each) || each.body === "unreadable-lua",
    ),

  hasBackends: (text) => argumentsOf(/^[a-z]*_pass$/, text).length > 0,

  stopLimitMs(text) {
    // Every monitor calls this, so avoid parsing a configuration that lacks the directive.
    if (!text.includes("worker_shutdown_timeout")) return undefined;
    const parts = argumentsOf("worker_shutdown_timeout", text)
      .flat()
      .join(" ")
      .matchAll(/(\d+)([a-z]*)/gi);
    return sum([...parts].map(([, count, unit]) => Number(count) * Number(UNIT_MS[unit || "s"]))) || undefined;
  },

  async launch(server, configuration) {
    const { call } = server;
    if (runsInForeground(configuration)) throw failure(IN_FOREGROUND);
    let { command, pidFile } = await planRun(server, configuration);
    if (!(await preparePidFile(call, pidFile)) && readCopy(call)) {
      call.log(`cannot write ${pidFile}: using a copy of the configuration with another pid file`);
      pidFile = call.stateFile("pid");
      command = [server.settings.binary, "-c", call.stateFile("active"), "-g", `pid ${pidFile};`];
    }
    await startDaemon(server, [...WITH_FULL_PATH, ...command], pidFile);
  },

  backendTest({ call, settings: { url } }) {
    return url ? async () => Number(await requestUrl(url, call)) < 400 : undefined;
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

async function planRun({ call, settings }: Server, { file }: Configuration) {
  const { path: pidFile, isOwnChoice } = await choosePidFile(call, settings);
  const directive = isOwnChoice && file === settings.conf ? [] : ["-g", `pid ${pidFile};`];
  return { command: [settings.binary, "-c", file, ...directive], pidFile };
}

function runsInForeground({ text = "" }: Configuration): boolean {
  return mainValues("daemon", text).includes("off");
}
