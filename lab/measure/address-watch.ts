/**
 * Samples which machines hold an address, from their kernels' tables, to check that two never hold it at once.
 *
 * A sample is not atomic: the address could move between reading one machine and the next. A conflict therefore counts
 * only if both holders still have the address on a second read. An address kept on the loopback interface for
 * established connections (docs/internals/handover.md) does not count, because neighbours cannot reach it. Nor does one
 * behind a closed lease gate.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import type { Millis } from "../../src/core/model/duration.js";
import { monotonicMs } from "../common/monotonic.js";
import { recordViolation } from "../common/safety.js";
import type { Machine } from "../namespaces/machine.js";

export interface AddressConflict {
  readonly atMs: Millis;
  readonly holders: readonly string[];
}

export interface HolderChange {
  readonly atMs: Millis;
  /** Undefined if no machine holds the address. */
  readonly holder: string | undefined;
}

export class AddressWatch {
  /** Every sample that found two holders, oldest first. */
  readonly conflicts: AddressConflict[] = [];
  /** Every change of the holder, oldest first. */
  readonly holderChanges: HolderChange[] = [];
  private readonly timer: NodeJS.Timeout;

  constructor(
    private readonly address: string,
    private readonly machines: readonly Machine[],
    periodMs: Millis = 50,
  ) {
    this.timer = setInterval(() => this.sample(), periodMs);
  }

  /** Returns the current holder. */
  holder(): string | undefined {
    return this.holders()[0]?.name;
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private sample(): void {
    const candidates = this.holders();
    const holders =
      candidates.length < 2 ? candidates : candidates.filter((machine) => isReachable(machine, this.address));
    const names = holders.map((machine) => machine.name);
    if (names.length >= 2) {
      this.conflicts.push({ atMs: monotonicMs(), holders: names });
      recordViolation(`${names.join(" and ")} held ${this.address} at once`);
    }
    if (this.holderChanges.at(-1)?.holder !== names[0])
      this.holderChanges.push({ atMs: monotonicMs(), holder: names[0] });
  }

  /** Reads the routing table, which is cheap. It does not name the interface, so conflicts are checked with `ip`. */
  private holders(): readonly Machine[] {
    const holdingMachines = this.machines.filter((machine) => holdsAddress(machine, this.address));
    return holdingMachines.length < 2
      ? holdingMachines
      : holdingMachines.filter((machine) => isReachable(machine, this.address));
  }
}

/** Returns true if this IPv4 address is local to the machine's kernel. */
export function holdsAddress(machine: Machine, address: string): boolean {
  return heldAddresses(machine, [address]).length > 0;
}

/** Returns the IPv4 addresses among these that are local to the machine's kernel. */
export function heldAddresses(machine: Machine, addresses: readonly string[]): string[] {
  if (!machine.powered) return [];
  const entries = localTable(machine.initPid).matchAll(/\|-- (\S+)\n(?:\s+\/.*\n)*?\s+\/32 host LOCAL/g);
  const local = new Set([...entries].map(([, address]) => address));
  return addresses.filter((address) => local.has(address));
}

/** Returns true if the address is on an interface other than loopback, and its lease gate is not closed. */
function isReachable(machine: Machine, address: string): boolean {
  if (!machine.powered) return false;
  const addresses = tryRun(machine, ["ip", "-o", "-4", "address", "show", "to", address]) ?? "";
  const gateHas = (set: string) =>
    tryRun(machine, ["nft", "get", "element", "inet", "quorate-lease", set, `{ ${address} }`]) !== undefined;
  return (
    /^\d+: (?!lo )/m.test(addresses) && (gateHas("open4") || (!gateHas("guarded4") && holdsAddress(machine, address)))
  );
}

/** Runs a command in the machine's network. Returns undefined if it fails, as it does while the machine powers off. */
function tryRun({ initPid }: Machine, command: readonly string[]): string | undefined {
  try {
    return execFileSync("nsenter", ["-t", String(initPid), "-n", ...command], { encoding: "utf8", stdio: "pipe" });
  } catch {
    return undefined;
  }
}

/** Returns "" while the machine powers off: its network namespace disappears before `powered` becomes false. */
function localTable(initPid: number): string {
  try {
    return readFileSync(`/proc/${initPid}/net/fib_trie`, "utf8");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH" || code === "EINVAL") return "";
    throw error;
  }
}
