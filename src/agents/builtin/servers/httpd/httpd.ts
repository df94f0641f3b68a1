/**
 * The Apache HTTP Server (apache2 on Debian).
 *
 * A direct start sets the pid file with `-c PidFile`, which overrides the configuration, so two instances can share a node.
 * Like apache2ctl, it first sources the environment file that Debian's configuration needs.
 */

import { existsSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { programsOf } from "../../../../core/model/shell-programs.js";
import { SEARCH_PATH } from "../../../agent-files.js";
import { optionValues } from "../../../host-programs.js";
import { findExposure } from "../../../path-audit.js";
import { readPidFile } from "../../processes.js";
import { runProgram, SAFE_FILE } from "../../programs.js";
import { listWorkers, makeDirectory, replaceWorkers, startDaemon } from "../control.js";
import { HTTPD_DESCRIPTION } from "../descriptions.js";
import { fromPath, onDisk, statFile, toPath } from "../files.js";
import { parseListener } from "../ports.js";
import { checkCreatable } from "../readiness.js";
import { errorIn, type Server, type ServerInput, type ServerKind, unitTestCommand } from "../server.js";
import { publishProxyAttributes } from "../server-attributes.js";
import { runValidation } from "../validation.js";
import { threadPool } from "../worker-threads.js";

/** Debian's, and Red Hat's. */
const DEFAULT_FILES = ["/etc/apache2/apache2.conf", "/etc/httpd/conf/httpd.conf"] as const;
const UNIT_PID_FILES = ["/run/apache2/apache2.pid", "/run/httpd/httpd.pid"];
/** These directories are gone after a reboot, and Apache does not create them. A test must not either. */
const DIRECTORIES = ["APACHE_RUN_DIR", "APACHE_LOCK_DIR", "APACHE_LOG_DIR"];
const PRINT_DIRECTORIES = `printf '\\0%s' ${DIRECTORIES.map((name) => `"$${name}"`).join(" ")}`;
const AVOID_MISSING_DIRECTORIES = DIRECTORIES.map((name) => `[ -d "\${${name}:-/}" ] || ${name}=/`).join("\n");
/** An include or a module whose path has a variable, or continues on the next line. */
const UNRESOLVED_PATH = /^[ \t]*(Include|LoadModule|LoadFile).*(\$|\\$)/im;
/** The directives that name a log which the main process opens as root. The last three belong to mod_jk and ModSecurity. */
const LOG_DIRECTIVE = /^((error|custom|transfer|global|forensic)log|jklogfile|secauditlog|secdebuglog)$/;
/** The directives that name a certificate, a key or the like, or a directory of them. */
const TLS_DIRECTIVE = /^ssl\w*(file|path)$/;
const DATA_DIRECTIVE = /^(typesconfig|mimemagicfile|loadfile|jkworkersfile|jkmountfile)$/;
const ACCOUNTS_DIRECTIVE = /^auth(dbm)?(user|group)file$/;
const MAP_FILE = /^(?:txt|rnd|dbm(?:=\w+)?):(.*)/;
/** The start of a piped log, whose command runs as root. */
const PIPE = /^\|[|$]?/;
/** A command of a piped log whose absolute arguments are files that it writes. */
const LOG_WRITER = /^\s*(\S*\/)?(rotatelogs|cronolog|tee)\s/;
const VARIABLE = /\$\{([^${}]+)\}/g;
/** Another user may write the text, and definitions that refer to each other can grow exponentially. */
const MAX_EXPANSION = 4096;
const MAX_ENVIRONMENT_BYTES = 2 ** 20;
/** The arguments are the environment file and safe-file. */
const LOAD_ENVFILE = `if [ -f "$0" ] && [ -r "$0" ]; then
  "$1" trusted "$0" || { echo "$0 would run as root, but another user can change it: check 'namei -l $0'" >&2; exit 1; }
  . "$0"
fi
shift`;

export const HTTPD: ServerKind = {
  description: HTTPD_DESCRIPTION,
  packages: ["apache2", "httpd"],
  stopSignal: "SIGWINCH",
  units: {
    names: ["apache2.service", "httpd.service"],
    defaultFiles: DEFAULT_FILES,
    reloadSignal: "SIGUSR1",
    filesIn: (command) => optionValues(command, ["-f"]).filter(isAbsolute),
  },

  async defaults({ environment }, { binary, conf }) {
    const directories = `${SEARCH_PATH}:${environment.PATH ?? ""}`.split(":");
    const isInstalled = (name: string) => directories.some((directory) => existsSync(join(directory, name)));
    return {
      binary: binary || ["apache2", "httpd"].find(isInstalled) || "apache2",
      conf: conf || DEFAULT_FILES.find(existsSync) || DEFAULT_FILES[0],
    };
  },

  /**
   * Returns the configuration with its includes expanded. An include stays in place for Apache if it matches no file or
   * contains a variable.
   */
  render(server, reader) {
    const root = new ServerRoot(server);
    const convert = async (line: string): Promise<string> => {
      const [directive = "", argument = "", extra] = root.observe(line);
      const pattern = /^include(optional)?$/.test(directive) && !extra ? await root.resolve(argument) : "";
      const files = isAbsolute(pattern) && !pattern.includes("$") ? await reader.glob(pattern, true) : [];
      return files.length > 0 ? reader.expand(files, convert) : `${line}\n`;
    };
    return reader.expand([server.settings.conf], convert);
  },

  async test(server, { file }) {
    const { unit } = server;
    const test = unit?.command.length ? unitTestCommand(unit, "-t") : [...apache(server, file), "-t"];
    const command = withEnvironment(server, `${AVOID_MISSING_DIRECTORIES}\nexec "$@"`, ...test);
    const result = await runValidation(server, command);
    return result?.rc ? errorIn(server, result.stdout + result.stderr) : undefined;
  },

  /** Returns the first error, skipping common warnings. A syntax error (AH00526) spans two lines. */
  findError: (lines) =>
    /^AH00526:.*\n.*/m.exec(lines.join("\n"))?.[0].replace("\n", " ") ??
    lines.find((line) => !/^AH00(558|112):/.test(line)),

  listeners(text) {
    let depth = 0;
    return text.split("\n").flatMap((line) => {
      const [directive = "", endpoint = ""] = splitWords(line);
      depth += Number(directive.startsWith("<if")) - Number(directive.startsWith("</if"));
      return directive === "listen" && depth === 0 ? parseListener(endpoint) : [];
    });
  },

  async certificates(server, text) {
    const root = new ServerRoot(server);
    const files: string[] = [];
    for (const line of text.split("\n")) {
      const [directive, file = ""] = root.observe(line);
      if (directive === "sslcertificatefile") files.push(await root.resolve(file));
    }
    return files;
  },

  async referencedFiles(server, text, reader) {
    const root = new ServerRoot(server);
    const variables = new Map<string, string>();
    const { envfile } = server.settings;
    const files: ServerInput[] = envfile ? [{ path: envfile, type: "data" }] : [];
    for (const line of splitDirectives(text)) {
      const [directive = "", argument = "", value = ""] = root.observe(expandVariables(line, variables));
      if (directive === "define") variables.set(argument, value);
      const input = findInput(directive, argument, value);
      if (!input) continue;
      const path = await root.resolve(input.path);
      const paths = directive.endsWith("path") ? await reader.glob(`${path}/*`) : [path];
      for (const each of paths) files.push({ ...input, path: each });
    }
    return files;
  },

  checkHost: ({ call, settings }) => checkCreatable(call, settings.pidfile),

  codeFiles: (text) =>
    splitDirectives(text)
      .map(splitWords)
      .flatMap(([directive = "", ...values]) => {
        if (/^load(module|file)$/.test(directive)) return values;
        const [target = ""] = values;
        const isPipedLog = LOG_DIRECTIVE.test(directive) && PIPE.test(target);
        return isPipedLog ? programsOf(target.replace(PIPE, "")) : [];
      })
      .map(toPath),

  async writtenPaths(server, text) {
    const root = new ServerRoot(server);
    const variables = await readVariables(server, text);
    const paths = new Set<string>();
    for (const line of splitDirectives(text)) {
      const [directive = "", argument = "", value] = root.observe(expandVariables(line, variables));
      if (directive === "define" && value !== undefined) variables.set(argument, value);
      for (const name of listWrittenNames(server, directive, argument)) paths.add(await root.resolve(name));
    }
    return [...paths].filter(isAbsolute);
  },

  loadsUnknownFiles: (text) => /^[ \t]*<?Perl/im.test(text) || UNRESOLVED_PATH.test(text),

  hasBackends: (text) => /^[ \t]*(ProxyPass|JkMount|SetHandler.*proxy:|RewriteRule.*[[,]P[\],])/im.test(text),

  stopLimitMs(text) {
    const [, seconds] = splitWords(text.match(/^[ \t]*GracefulShutdownTimeout[ \t].*/gim)?.at(-1) ?? "");
    return 1000 * Number(seconds) || undefined;
  },

  listThreadGroups: ({ main }) => listWorkers(main).map(({ pid }) => threadPool(pid)),

  async check(inspection) {
    publishProxyAttributes(inspection);
    return { isResponsive: false, hasServed: async () => true };
  },

  async launch(server, { file }) {
    const { call, settings } = server;
    const { stdout } = await runProgram(call, withEnvironment(server, PRINT_DIRECTORIES));
    for (const directory of stdout.split("\0").slice(1).filter(Boolean)) await makeDirectory(call, directory);
    await startDaemon(
      server,
      withEnvironment(server, 'exec "$@"', ...apache(server, file), "-k", "start"),
      settings.pidfile,
    );
  },

  reload: (server) => replaceWorkers(server, "SIGUSR1"),

  /** Returns the latest start or reload, judged by the pid file, which Apache writes again at every reload. */
  async lastLoad({ call, settings }, main) {
    const file = [settings.pidfile, ...UNIT_PID_FILES].find((each) => readPidFile(each) === main.pid);
    const stats = file ? await statFile(call, file) : undefined;
    return stats && { id: String(stats.mtimeMs), time: stats.mtimeMs };
  },
};

function apache({ settings }: Server, file: string): string[] {
  return [settings.binary, "-f", file, "-c", `PidFile ${settings.pidfile}`];
}

/** Returns the command that runs a shell script after the environment file. */
function withEnvironment({ settings }: Server, script: string, ...args: string[]): string[] {
  return ["/bin/sh", "-c", `${LOAD_ENVFILE}\n${script}`, settings.envfile ?? "", SAFE_FILE, ...args];
}

/** Returns the path that a directive makes Apache read, if any. It may be relative to ServerRoot. */
function findInput(directive: string, argument: string, value: string): ServerInput | undefined {
  if (TLS_DIRECTIVE.test(directive)) return { path: argument, type: "certificate" };
  if (DATA_DIRECTIVE.test(directive)) return { path: argument, type: "data" };
  if (directive === "loadmodule") return { path: value, type: "data" };
  if (ACCOUNTS_DIRECTIVE.test(directive)) return { path: argument, type: "data", isReadPerRequest: true };
  const map = directive === "rewritemap" && MAP_FILE.exec(value)?.[1];
  return map ? { path: map, type: "data", isReadPerRequest: true } : undefined;
}

/** Returns the files that a directive makes root write. They may be relative to ServerRoot. */
function listWrittenNames({ unit }: Server, directive: string, argument: string): string[] {
  // A direct start overrides PidFile.
  if (directive === "scoreboardfile" || (directive === "pidfile" && unit)) return [argument];
  if (!LOG_DIRECTIVE.test(directive) || /^syslog(:|$)/i.test(argument)) return [];
  if (!PIPE.test(argument)) return [argument];
  const command = argument.replace(PIPE, "");
  return LOG_WRITER.test(command) ? splitWords(command).slice(1).filter(isAbsolute) : [];
}

/**
 * Returns the environment variables that `text` can use, one character per byte. The shell does not get the unit's
 * variables, because another user may be able to change those.
 */
async function readVariables(server: Server, text: string): Promise<Map<string, string>> {
  if (text.search(VARIABLE) < 0) return new Map();
  const command = withEnvironment(server, "printf '\\0'; exec env -0");
  const { stdout } = await runProgram(server.call, command, { keptBytes: MAX_ENVIRONMENT_BYTES });
  const exported = [...stdout.matchAll(/\0(\w+)=([^\0]*)/g)].map(([, name = "", value = ""]) => [name, value] as const);
  const variables = [...Object.entries(server.unit?.environment ?? {}), ...exported];
  return new Map(variables.map(([name, value]) => [name, fromPath(value)]));
}

/** Returns the line with the values of its variables. Like Apache, it leaves an unknown variable in place. */
function expandVariables(line: string, variables: ReadonlyMap<string, string>): string {
  let added = 0;
  return line.replace(VARIABLE, (reference, name) => {
    const value = variables.get(name) ?? reference;
    added += value.length;
    return added > MAX_EXPANSION ? reference : value;
  });
}

/** Returns the lines of a configuration. A line that ends with a backslash is joined with the next. */
function splitDirectives(text: string): string[] {
  return text.replace(/\\\r?\n/g, "").split("\n");
}

/** Returns the directive in lower case, and its arguments without quotes. */
function splitWords(line: string): string[] {
  const [directive = "", ...values] = line.match(/"[^"]*"|'[^']*'|[^ \t\r]+/g) ?? [];
  return [directive.toLowerCase(), ...values.map((value) => value.replace(/["']/g, ""))];
}

/** The directory at which relative paths start, at one point of a configuration. */
class ServerRoot {
  private path: string | undefined;

  constructor(private readonly server: Server) {}

  /** Takes note of the next line, and returns its words. */
  observe(line: string): string[] {
    const words = splitWords(line);
    if (words[0] === "serverroot") this.path = toPath(words[1] ?? "");
    return words;
  }

  async resolve(argument: string): Promise<string> {
    if (isAbsolute(argument)) return toPath(argument);
    this.path ??= (await this.readDefault()) ?? ".";
    return `${this.path}/${toPath(argument)}`;
  }

  /** Returns the compiled-in default. Undefined if another user can change the program, which root must then not run. */
  private async readDefault(): Promise<string | undefined> {
    const { call, settings } = this.server;
    const { binary } = settings;
    if (isAbsolute(binary) && (await onDisk(call, () => findExposure(binary)))) return undefined;
    // The configuration may be invalid, so the default is read without it.
    const { stdout } = await runProgram(call, [binary, "-V", "-f", "/dev/null"]);
    return /HTTPD_ROOT="(.*)"/.exec(stdout)?.[1];
  }
}
