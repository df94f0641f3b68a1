/** Lists and signals the processes in a machine's PID namespace. */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";

export interface LabProcess {
  /** The pid in the lab's namespace, for `process.kill`. */
  readonly pid: number;
  /** The pid in the machine's namespace, as in its pid files. */
  readonly innerPid: number;
  /** The program's short name (`comm`), at most 15 characters. */
  readonly name: string;
  /** The command line, joined with spaces. */
  readonly command: string;
  /** The parent's pid in the lab's namespace. */
  readonly parentPid: number;
}

/** Matches by name but excludes shell scripts, because a resource agent may have the same name as its program. */
export function isProgram({ name, command }: LabProcess, program: string): boolean {
  return name === program && !/^\S*\/(ba|da)?sh /.test(command);
}

/** Returns the processes in the PID namespace of `initPid`, except those that exit during the scan. */
export function listProcesses(initPid: number): readonly LabProcess[] {
  const namespace = ignoreIfInaccessible(() => readlinkSync(`/proc/${initPid}/ns/pid`));
  if (namespace === undefined) return [];
  const pids = readdirSync("/proc").filter((entry) => /^\d+$/.test(entry));
  return pids.flatMap((pid) => readProcess(Number(pid), namespace) ?? []);
}

/** Returns whether the process still existed. */
export function signalProcess(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return false;
    throw error;
  }
}

function readProcess(pid: number, namespace: string): LabProcess | undefined {
  return ignoreIfInaccessible(() => {
    if (readlinkSync(`/proc/${pid}/ns/pid`) !== namespace) return undefined;
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    const command = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0").join(" ").trim();
    return {
      pid,
      innerPid: Number(statusField(status, "NSpid").split(/\s+/).at(-1)),
      name: statusField(status, "Name"),
      command,
      parentPid: Number(statusField(status, "PPid")),
    };
  });
}

function statusField(status: string, name: string): string {
  return new RegExp(`^${name}:\\s*(.*)$`, "m").exec(status)?.[1] ?? "";
}

function ignoreIfInaccessible<T>(operation: () => T): T | undefined {
  try {
    return operation();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH" || code === "EACCES") return undefined;
    throw error;
  }
}
