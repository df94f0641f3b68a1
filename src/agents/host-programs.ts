/** Finds keepalived, Pacemaker and proxies that run outside the cluster, and reads their command lines. */
import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import type { HostProgram } from "../core/protocol/host-tasks.js";
import { findProcesses, isOnHost, sharesNamespace } from "../linux/programs.js";
import { readProcess, readProcessFile } from "./builtin/processes.js";

export const DEFAULT_CONFIGURATIONS: Readonly<Record<HostProgram, string>> = {
  keepalived: "/etc/keepalived/keepalived.conf",
  haproxy: "/etc/haproxy/haproxy.cfg",
  nginx: "/etc/nginx/nginx.conf",
  pacemakerd: "/etc/default/pacemaker",
  corosync: "/etc/corosync/corosync.conf",
  "corosync-qdevice": "/etc/corosync/corosync.conf",
};

const CONFIGURATION_OPTIONS: Partial<Record<HostProgram, readonly string[]>> = {
  keepalived: ["-f", "--use-file"],
  haproxy: ["-f"],
  nginx: ["-c"],
  corosync: ["-c"],
};

export const SEARCH_PATH = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

const NGINX_TITLE = "nginx: master process ";

/**
 * Returns root's processes of the program, except those in containers. Another user's could choose a command that root
 * runs. The installed program may be a link to an executable with a longer name, such as `haproxy-3.0`.
 */
export function findHostProcesses(program: string, searchPath = SEARCH_PATH): number[] {
  const installed = searchPath.map((folder) => join(folder, program)).filter(existsSync);
  const others = installed
    .map((path) => realpathSync(path))
    .filter((path) => basename(path) !== program && basename(path).startsWith(program));
  return [program, ...new Set(others)].flatMap((each) => findProcesses(each)).filter(isOnHost);
}

export function findMainProcesses(program: HostProgram): number[] {
  const all = findHostProcesses(program);
  return all.filter((pid) => !all.includes(readProcess(pid)?.parent ?? 0));
}

/**
 * Returns the path under which this host sees the configuration of a keepalived that root runs in a container with this
 * host's network, or undefined if there is none. A container may also share the host's pids, but then it has another
 * root directory or another file.
 */
export function findContainerizedKeepalived(): string | undefined {
  const identify = (path: string) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats && `${stats.dev} ${stats.ino}`;
  };
  for (const pid of findProcesses("keepalived").filter((each) => sharesNamespace(each, "net"))) {
    const root = `/proc/${pid}/root`;
    const path = join("/", configurationPaths("keepalived", readCommand(pid)).at(-1) ?? "");
    const hasOwnFiles = ["/", path].some((each) => identify(root + each) !== identify(each));
    // The process may have exited meanwhile.
    if ((hasOwnFiles || !isOnHost(pid)) && identify(root)) return root + path;
  }
  return undefined;
}

/**
 * Returns the words of a process's command line. nginx replaces its command line with a title, in which the argument of
 * `-g` has lost its quotes.
 */
export function readCommand(pid: number): string[] {
  const words = readProcessFile(pid, "cmdline").replace(/\0+$/, "").split("\0");
  if (!words[0]?.startsWith(NGINX_TITLE)) return words;
  const [, before = "", directives, after = ""] =
    /^(.*?)(?: -g (.*;)(.*))?$/.exec(words[0].slice(NGINX_TITLE.length)) ?? [];
  return [...before.split(" "), ...(directives ? ["-g", directives] : []), ...after.split(" ")].filter(Boolean);
}

/** Returns the values of an option, which may be written as `-f VALUE`, `-fVALUE`, `--long VALUE` or `--long=VALUE`. */
export function optionValues(command: readonly string[], names: readonly string[]): string[] {
  return command.flatMap((word, index) => {
    if (names.includes(word)) return command[index + 1] ?? [];
    const prefix = names
      .map((name) => (name.startsWith("--") ? `${name}=` : name))
      .find((each) => word.startsWith(each));
    return prefix === undefined ? [] : word.slice(prefix.length);
  });
}

/** Returns the configuration files that the command names, or else the default one. */
export function configurationPaths(program: HostProgram, command: readonly string[]): string[] {
  const paths = optionValues(command, CONFIGURATION_OPTIONS[program] ?? []);
  return paths.length > 0 ? paths : [DEFAULT_CONFIGURATIONS[program]];
}
