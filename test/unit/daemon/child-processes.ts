import { readdirSync, readFileSync } from "node:fs";

/** Lists the children of a process, each with its arguments joined by spaces. */
export function listChildProcesses(parent: number): { pid: number; commandLine: string }[] {
  return readdirSync("/proc")
    .map(Number)
    .filter((pid) => Number.isInteger(pid) && readProcessFile(pid, "status").includes(`\nPPid:\t${parent}\n`))
    .map((pid) => ({ pid, commandLine: readProcessFile(pid, "cmdline").replaceAll("\0", " ").trimEnd() }));
}

function readProcessFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch {
    // The process has exited.
    return "";
  }
}
