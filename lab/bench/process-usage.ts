/** What a daemon costs and what its node sends, from the kernel's own counters (proc(5)). */
import { readdirSync, readFileSync } from "node:fs";

export interface Usage {
  readonly residentBytes: number;
  readonly mostResidentBytes: number;
  /** Of all its threads since its start, in user and kernel mode. */
  readonly cpuMs: number;
}

/** /proc counts processor time in hundredths of a second on every Linux of today (USER_HZ). */
const TICK_MS = 10;

export function usageOf(pid: number): Usage {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  // 14th and 15th field: utime and stime.
  const [user, system] = statFields(pid)?.slice(11, 13) ?? [];
  return {
    residentBytes: kibibytes(status, "VmRSS"),
    mostResidentBytes: kibibytes(status, "VmHWM"),
    cpuMs: (Number(user) + Number(system)) * TICK_MS,
  };
}

/** In user and kernel mode, of all its threads and of those of its children that have ended. 0: it has ended itself. */
export function familyCpuMs(pid: number): number {
  const counters = statFields(pid)?.slice(11, 15) ?? [];
  return counters.reduce((all, each) => all + Number(each) * TICK_MS, 0);
}

/** Its memory; of what it shares with others all (`Rss`), or its part (`Pss`). 0: it has ended. */
export function memoryBytes(pid: number, measure: "Rss" | "Pss"): number {
  const text = readIfThere(`/proc/${pid}/smaps_rollup`);
  return text === undefined ? 0 : kibibytes(text, measure);
}

/** How often its threads have gone to sleep since their start. 0: it has ended. */
export function wakeUps(pid: number): number {
  const threads = unlessGone(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  return threads.reduce((all, thread) => {
    const status = readIfThere(`/proc/${pid}/task/${thread}/status`) ?? "";
    return all + Number(/^voluntary_ctxt_switches:\s*(\d+)$/m.exec(status)?.[1] ?? 0);
  }, 0);
}

/** From the third on: the name in brackets before them may hold blanks. */
function statFields(pid: number): readonly string[] | undefined {
  return readIfThere(`/proc/${pid}/stat`)
    ?.replace(/^.*\) /s, "")
    .split(" ");
}

function readIfThere(file: string): string | undefined {
  return unlessGone(() => readFileSync(file, "utf8"));
}

function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH") return undefined;
    throw error;
  }
}

function kibibytes(status: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s*(\\d+) kB$`, "m").exec(status)?.[1]) * 1024;
}

export interface Traffic {
  readonly sentBytes: number;
  readonly receivedBytes: number;
  readonly sentPackets: number;
  /** UDP: heartbeats. */
  readonly sentDatagrams: number;
  readonly receivedDatagrams: number;
}

/** Of the network namespace in which that process lives; bytes and packets are those on eth0, with all headers. */
export function trafficOf(pid: number): Traffic {
  const eth0 = /^\s*eth0:(.*)$/m.exec(readFileSync(`/proc/${pid}/net/dev`, "utf8"))?.[1] ?? "";
  const [receivedBytes = 0, , , , , , , , sentBytes = 0, sentPackets = 0] = eth0.trim().split(/\s+/).map(Number);
  const [names = "", numbers = ""] = readFileSync(`/proc/${pid}/net/snmp`, "utf8")
    .split("\n")
    .filter((line) => line.startsWith("Udp: "));
  const column = (name: string) => Number(numbers.split(" ")[names.split(" ").indexOf(name)]);
  return {
    sentBytes,
    receivedBytes,
    sentPackets,
    sentDatagrams: column("OutDatagrams"),
    receivedDatagrams: column("InDatagrams"),
  };
}
