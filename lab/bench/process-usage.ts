/** Reads the resource usage of processes and the traffic of a node from /proc (see proc(5)). */
import { readdirSync, readFileSync } from "node:fs";

export interface Usage {
  readonly residentBytes: number;
  readonly peakResidentBytes: number;
  /** User and system time of all threads since the process started. */
  readonly cpuMs: number;
}

/** /proc counts CPU time in units of USER_HZ, which is 100 on current Linux. */
const TICK_MS = 10;

export function readUsage(pid: number): Usage {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  // Fields 14 and 15: utime and stime.
  const [user, system] = statFields(pid)?.slice(11, 13) ?? [];
  return {
    residentBytes: readBytesField(status, "VmRSS"),
    peakResidentBytes: readBytesField(status, "VmHWM"),
    cpuMs: (Number(user) + Number(system)) * TICK_MS,
  };
}

/** Returns the user and system time of a process and its reaped children, or 0 if it has exited. */
export function cpuMsWithChildren(pid: number): number {
  const counters = statFields(pid)?.slice(11, 15) ?? [];
  return counters.reduce((total, each) => total + Number(each) * TICK_MS, 0);
}

/** Returns the memory of a process, or 0 if it has exited. `Rss` counts shared pages fully, `Pss` proportionally. */
export function memoryBytes(pid: number, measure: "Rss" | "Pss"): number {
  const text = readIfExists(`/proc/${pid}/smaps_rollup`);
  return text === undefined ? 0 : readBytesField(text, measure);
}

/** Returns the resident set from the kernel's counters, which is quick. Returns 0 if the process has exited. */
export function residentBytes(pid: number): number {
  return readBytesField(readIfExists(`/proc/${pid}/status`) ?? "", "VmRSS") || 0;
}

/** Returns the number of open file descriptors of a process, or 0 if it has exited. */
export function descriptorCount(pid: number): number {
  return unlessExited(() => readdirSync(`/proc/${pid}/fd`).length) ?? 0;
}

/** Returns the fields from the third on. The second, the name in parentheses, may contain spaces. */
function statFields(pid: number): readonly string[] | undefined {
  return readIfExists(`/proc/${pid}/stat`)
    ?.replace(/^.*\) /s, "")
    .split(" ");
}

function readIfExists(file: string): string | undefined {
  return unlessExited(() => readFileSync(file, "utf8"));
}

function unlessExited<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH") return undefined;
    throw error;
  }
}

function readBytesField(status: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s*(\\d+) kB$`, "m").exec(status)?.[1]) * 1024;
}

export interface Traffic {
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** UDP datagrams, which carry the heartbeats. */
  readonly sentDatagrams: number;
  readonly receivedDatagrams: number;
}

/** Reads the counters of the process's network namespace. Bytes are those of eth0, including headers. */
export function readTraffic(pid: number): Traffic {
  const eth0 = /^\s*eth0:(.*)$/m.exec(readFileSync(`/proc/${pid}/net/dev`, "utf8"))?.[1] ?? "";
  const [receivedBytes = 0, , , , , , , , sentBytes = 0] = eth0.trim().split(/\s+/).map(Number);
  const [names = "", numbers = ""] = readFileSync(`/proc/${pid}/net/snmp`, "utf8")
    .split("\n")
    .filter((line) => line.startsWith("Udp: "));
  const column = (name: string) => Number(numbers.split(" ")[names.split(" ").indexOf(name)]);
  return {
    sentBytes,
    receivedBytes,
    sentDatagrams: column("OutDatagrams"),
    receivedDatagrams: column("InDatagrams"),
  };
}
