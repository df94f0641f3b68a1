/** Finds keepalived and proxies that run outside the cluster, and reads their command lines. */
import { readlinkSync } from "node:fs";
import type { HostProgram } from "../core/protocol/host-tasks.js";
import { listPids, readProcess, readProcessFile } from "./builtin/servers/processes.js";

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

const NGINX_TITLE = "nginx: master process ";

/** The program's processes, except those in containers. keepalived can rename them (`process_names`). */
export function findProcesses(program: HostProgram): number[] {
  const isHere = (pid: number) => ["ns/pid", "ns/net"].every((link) => readLink(pid, link) === readLink("self", link));
  const names = (pid: number) => [readProcess(pid)?.name, /([^/]*?)( \(deleted\))?$/.exec(readLink(pid, "exe"))?.[1]];
  return listPids().filter((pid) => names(pid).includes(program) && isHere(pid));
}

/** Leaves out the processes of other users, who could otherwise choose a command that root runs later. */
export function findMainProcesses(program: HostProgram): number[] {
  const all = findProcesses(program);
  const userOf = (pid: number) => Number(/^Uid:\s+(\d+)/m.exec(readProcessFile(pid, "status"))?.[1]);
  return all.filter((pid) => !all.includes(readProcess(pid)?.parent ?? 0) && userOf(pid) === process.geteuid?.());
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

/** Empty if the process has exited, or belongs to another user. */
function readLink(pid: number | "self", name: string): string {
  try {
    return readlinkSync(`/proc/${pid}/${name}`);
  } catch {
    return "";
  }
}
