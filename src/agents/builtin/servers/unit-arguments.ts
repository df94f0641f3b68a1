/** Sorts the arguments with which a unit starts a server (haproxy(1), nginx(8)). */
import { DEFAULT_CONFIGURATIONS } from "../../host-programs.js";
import type { UnitArguments } from "./server.js";

/** The agent chooses the mode and the pid file. `-q` would hide the reason of a failed start. */
const HAPROXY_REPLACED = /^-(W|Ws|D|db|p|q)$/;
const HAPROXY_CARRIED = /^-([LmnNS]|d[eGkprRSVW])$/;
const HAPROXY_WITH_VALUE = /^-[CfLmnNpSx]$/;
const NGINX_REPLACED = /\b(daemon\s+(on|off)|master_process\s+on|pid\s[^;]+)\s*;/g;

export function readHaproxyArguments(words: readonly string[]): UnitArguments {
  const args: string[][] = [];
  const files: string[] = [];
  const unsupported: string[] = [];
  for (const option of groupOptions(words, HAPROXY_WITH_VALUE)) {
    const [name = "", value = ""] = option;
    if (name === "-f") files.push(value);
    else if (HAPROXY_CARRIED.test(name)) args.push(option);
    else if (!HAPROXY_REPLACED.test(name)) unsupported.push(`the option ${name}`);
  }
  return { args, files, unsupported };
}

export function readNginxArguments(words: readonly string[]): UnitArguments {
  const args: string[][] = [];
  let file = DEFAULT_CONFIGURATIONS.nginx;
  const unsupported: string[] = [];
  for (const [name = "", value = ""] of groupOptions(words, /^-[cegp]$/)) {
    if (name === "-c") file = value;
    else if (name === "-e" || name === "-p") args.push([name, value]);
    else if (name !== "-g" || value.replace(NGINX_REPLACED, "").trim()) unsupported.push(`the option ${name}`);
  }
  return { args, files: [file], unsupported };
}

function groupOptions(words: readonly string[], withValue: RegExp): string[][] {
  const remaining = [...words];
  const options: string[][] = [];
  while (remaining.length > 0) options.push(remaining.splice(0, withValue.test(remaining[0] ?? "") ? 2 : 1));
  return options;
}
