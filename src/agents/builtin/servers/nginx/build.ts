/** The options with which nginx was built. They decide the paths that its configuration does not name. */
import { isAbsolute, resolve } from "node:path";
import { findExposure } from "../../../path-audit.js";
import type { AgentCall } from "../../agent.js";
import { runProgram } from "../../programs.js";
import { onDisk, stampOf, statFile } from "../files.js";

/** The output of `nginx -V`, by the path and the stamp of the program. */
const buildOptions = new Map<string, string>();

/** Returns the output of `nginx -V`. It is empty if another user can change the program, which root must then not run. */
export async function readBuildOptions(call: AgentCall, binary: string): Promise<string> {
  const key = `${binary} ${stampOf(await statFile(call, binary))}`;
  const known = buildOptions.get(key);
  if (known !== undefined) return known;
  if (isAbsolute(binary) && (await onDisk(call, () => findExposure(binary)))) return "";
  const { rc, stderr } = await runProgram(call, [binary, "-V"]);
  if (rc === 0) buildOptions.set(key, stderr);
  return stderr;
}

/** Returns the value of an option such as `--prefix` in the output of `nginx -V`. */
function buildOption(build: string, name: string): string | undefined {
  return new RegExp(`--${name}=([^\\s']+)`).exec(build)?.[1];
}

export function builtInPrefix(build: string): string {
  return buildOption(build, "prefix") ?? "/usr/local/nginx";
}

/** Returns the files that nginx uses without `-c` and without a `pid` directive. */
export function builtInFiles(build: string): { readonly conf: string; readonly pidFile: string } {
  return {
    conf: resolve(builtInPrefix(build), buildOption(build, "conf-path") ?? "conf/nginx.conf"),
    pidFile: resolve(builtInPrefix(build), buildOption(build, "pid-path") ?? "logs/nginx.pid"),
  };
}
