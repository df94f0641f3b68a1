/**
 * The Apache HTTP Server (apache2 on Debian).
 *
 * A direct start sets the pid file with `-c PidFile`, which overrides the configuration, so two instances can share a node.
 * Like apache2ctl, it first sources the environment file that Debian's configuration needs.
 */
import { existsSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { SEARCH_PATH } from "../../agent-files.js";
import { optionValues } from "../../host-programs.js";
import { findExposure } from "../../path-audit.js";
import { readPidFile } from "../processes.js";
import { runProgram, SAFE_FILE } from "../programs.js";
import { listWorkers, makeDirectory, replaceWorkers, startDaemon } from "./control.js";
import { HTTPD_DESCRIPTION } from "./descriptions.js";
import { onDisk, statFile, toPath } from "./files.js";
import { parseListener } from "./ports.js";
import { checkCreatable } from "./readiness.js";
import { errorIn, type Server, type ServerKind, unitTestCommand } from "./server.js";
import { publishProxyAttributes } from "./server-attributes.js";
import { runValidation } from "./validation.js";
import { threadPool } from "./worker-threads.js";

/** Debian's, and Red Hat's. */
const DEFAULT_FILES = ["/etc/apache2/apache2.conf", "/etc/httpd/conf/httpd.conf"] as const;
const UNIT_PID_FILES = ["/run/apache2/apache2.pid", "/run/httpd/httpd.pid"];
/** These directories are gone after a reboot, and Apache does not create them. A test must not either. */
const DIRECTORIES = ["APACHE_RUN_DIR", "APACHE_LOCK_DIR", "APACHE_LOG_DIR"];
const PRINT_DIRECTORIES = `printf '\\0%s' ${DIRECTORIES.map((name) => `"$${name}"`).join(" ")}`;
const AVOID_MISSING_DIRECTORIES = DIRECTORIES.map((name) => `[ -d "\${${name}:-/}" ] || ${name}=/`).join("\n");
/** An include or a module whose path has a variable, or continues on the next line. */
const UNRESOLVED_PATH = /^[ \t]*(Include|LoadModule|LoadFile).*(\$|\\$)/im;
/** The arguments are the environment file and safe-file. */
const LOAD_ENVFILE = `if [ -f "$0" ] && [ -r "$0" ]; then
  "$1" trusted "$0" || { echo "$0 would run as root, but another user can change it: check 'namei -l $0'" >&2; exit 1; }
  . "$0"
fi
shift`;

export const HTTPD: ServerKind = {
  description: HTTPD_DESCRIPTION,
  debianPackage: "apache2",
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

  checkHost: ({ call, settings }) => checkCreatable(call, settings.pidfile),

  codeFiles: (text) => (text.match(/^[ \t]*Load(Module|File)[ \t].*/gim) ?? []).flatMap(splitWords).map(toPath),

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
