/** Chooses the pid file for a direct start of nginx. */
import { constants } from "node:fs";
import { dirname, resolve } from "node:path";
import { mainValues } from "../../../../formats/nginx/parser.js";
import { optionValues } from "../../../host-programs.js";
import { findExposure } from "../../../path-audit.js";
import type { AgentCall } from "../../agent.js";
import { readPidFile, readProcess, readProcessFile } from "../../processes.js";
import { canAccess, onDisk, readText, SourceReader, toPath } from "../files.js";
import { type Server, unlessFailed } from "../server.js";
import { builtInFiles, readBuildOptions } from "./build.js";
import { listDisabledDirectives, renderConfiguration } from "./render.js";

export interface PidFile {
  readonly path: string;
  /** nginx writes this file by itself, if it runs from the original configuration. */
  readonly isOwnChoice: boolean;
}

/** Returns the argument of the `pid` directive. The includes are read only if the main file has none. */
export async function readPidDirective(call: AgentCall, conf: string): Promise<string | undefined> {
  const findIn = (text = "") => toPath(mainValues("pid", text)[0] ?? "") || undefined;
  const inMainFile = findIn(await readText(call, conf));
  if (inMainFile) return inMainFile;
  const text = await unlessFailed(renderConfiguration(conf, new SourceReader(call)));
  return findIn(listDisabledDirectives(text ?? "").join("\n"));
}

export async function choosePidFile(call: AgentCall, settings: Server["settings"]): Promise<PidFile> {
  const directive = await readPidDirective(call, settings.conf);
  const named = call.parameter("pidfile") || directive;
  if (named) return { path: named, isOwnChoice: directive !== undefined };
  const builtIn = await unlessFailed(findBuiltInPidFile(call, settings));
  return { path: builtIn ?? call.stateFile("pid"), isOwnChoice: builtIn !== undefined };
}

/**
 * Returns the file in which `nginx -s` and log rotation look for the pid, if this instance may use it. It belongs to the
 * instance with the built-in configuration file, even while that one is stopped.
 */
async function findBuiltInPidFile(call: AgentCall, { binary, conf }: Server["settings"]): Promise<string | undefined> {
  if (findMaster(call.stateFile("pid"))) return undefined;
  const { conf: builtInConf, pidFile } = builtInFiles(await readBuildOptions(call, binary));
  if (resolve(conf) !== builtInConf) return undefined;
  if (!(await canAccess(call, dirname(pidFile), constants.W_OK))) return undefined;
  if (await onDisk(call, () => findExposure(pidFile))) return undefined;
  const running = optionValues(findMaster(pidFile) ?? [], ["-c"]).at(-1);
  return running === undefined || [conf, builtInConf, call.stateFile("active")].includes(running) ? pidFile : undefined;
}

/** Returns the command line of the master process that a pid file names, or undefined if there is none. */
function findMaster(pidFile: string): string[] | undefined {
  const pid = readPidFile(pidFile);
  const title = pid !== undefined && readProcess(pid) ? readProcessFile(pid, "cmdline") : "";
  return title.includes("master process") ? title.split(/[ \0]/) : undefined;
}
