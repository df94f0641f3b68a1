/** Finds keepalived and proxies that run outside the cluster, and reads their command lines. */
import { existsSync, realpathSync } from "node:fs";
import { basename, join } from "node:path";
import type { HostProgram } from "../core/protocol/host-tasks.js";
import { findProcesses, isOnHost } from "../linux/programs.js";
import { readProcess, readProcessFile } from "./builtin/processes.js";

export const DEFAULT_CONFIGURATIONS: Readonly<Record<HostProgram, string>> = {
  keepalived: "/etc/keepalived/keepalived.conf",
  haproxy: "/etc/haproxy/haproxy.cfg",
  nginx: "/etc/nginx/nginx.conf",
};

const CONFIGURATION_OPTIONS: Readonly<Record<HostProgram, readonly string[]>> = {
  keepalived: ["-f", "--use-file"],
  haproxy: ["-f"],
  nginx: ["-c"],
};

export const SEARCH_PATH = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

const NGINX_TITLE = "nginx: master process ";

/**
 * Root's processes of the program, except those in containers. Another user's could choose a command that root runs. The
 * installed program may be a link to an executable with a longer name, such as `haproxy-3.0`.
 */
export function findHostProcesses(program: HostProgram | "sbd", searchPath = SEARCH_PATH): number[] {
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

/** nginx replaces its command line with a title, in which the argument of `-g` has lost its quotes. */
export function readCommand(pid: number): string[] {
  const words = readProcessFile(pid, "cmdline").replace(/\0+$/, "").split("\0");
  if (!words[0]?.startsWith(NGINX_TITLE)) return words;
  const [, before = "", directives, after = ""] =
    /^(.*?)(?: -g (.*;)(.*))?$/.exec(words[0].slice(NGINX_TITLE.length)) ?? [];
  return [...before.split(" "), ...(directives ? ["-g", directives] : []), ...after.split(" ")].filter(Boolean);
}

/** The values of an option, which may be written as `-f VALUE`, `-fVALUE`, `--long VALUE` or `--long=VALUE`. */
export function optionValues(command: readonly string[], names: readonly string[]): string[] {
  return command.flatMap((word, index) => {
    if (names.includes(word)) return command[index + 1] ?? [];
    const prefix = names
      .map((name) => (name.startsWith("--") ? `${name}=` : name))
      .find((each) => word.startsWith(each));
    return prefix === undefined ? [] : word.slice(prefix.length);
  });
}

/** The configuration files that the command names, or else the default one. */
export function configurationPaths(program: HostProgram, command: readonly string[]): string[] {
  const paths = optionValues(command, CONFIGURATION_OPTIONS[program]);
  return paths.length > 0 ? paths : [DEFAULT_CONFIGURATIONS[program]];
}
