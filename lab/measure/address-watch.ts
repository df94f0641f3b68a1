/**
 * Who holds an address, looked up every 50 ms in the kernels' own tables of all machines that have power. The promise
 * that it guards: never two holders at once.
 *
 * A look is not instantaneous: one machine could release the address after it was looked at, and another take it before
 * its turn. So a second holder counts only if the first one still holds it when it is looked at again afterwards: then
 * both held it when the second was seen. A machine without power holds nothing, and neither does one that has kept the address on its
 * loopback interface for connections that began there (resource-agents/lib/handover.sh): nobody else finds it.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import type { Millis } from "../../src/core/model/duration.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Machine } from "../namespaces/machine.js";

export interface Sharing {
  readonly atMs: Millis;
  readonly holders: readonly string[];
}

export interface Holding {
  readonly atMs: Millis;
  /** Undefined: nobody. */
  readonly holder: string | undefined;
}

export class AddressWatch {
  /** Every look that found two holders, oldest first. */
  readonly sharings: Sharing[] = [];
  /** Every change of the holder, oldest first. */
  readonly holdings: Holding[] = [];
  private readonly timer: NodeJS.Timeout;

  constructor(
    private readonly address: string,
    private readonly machines: readonly Machine[],
    periodMs: Millis = 50,
  ) {
    this.timer = setInterval(() => this.look(), periodMs);
  }

  /** Who holds it now. */
  holder(): string | undefined {
    return this.holders()[0]?.name;
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private look(): void {
    const first = this.holders();
    const holders = first.length < 2 ? first : first.filter((machine) => isFound(machine, this.address));
    const names = holders.map((machine) => machine.name);
    if (names.length >= 2) this.sharings.push({ atMs: monotonicMs(), holders: names });
    if (this.holdings.at(-1)?.holder !== names[0]) this.holdings.push({ atMs: monotonicMs(), holder: names[0] });
  }

  /** The tables say it at once, but not on which interface: that is asked only when there are several. */
  private holders(): readonly Machine[] {
    const having = this.machines.filter((machine) => holdsAddress(machine, this.address));
    return having.length < 2 ? having : having.filter((machine) => isFound(machine, this.address));
  }
}

/** Whether the machine's kernel takes packets to this IPv4 address for its own. */
export function holdsAddress(machine: Machine, address: string): boolean {
  if (!machine.powered) return false;
  const leaf = new RegExp(`\\|-- ${address.replaceAll(".", "\\.")}\\n(?:\\s+/.*\\n)*?\\s+/32 host LOCAL`);
  return leaf.test(localTable(machine.initPid));
}

/** On an interface where neighbours find it. */
function isFound(machine: Machine, address: string): boolean {
  if (!machine.powered) return false;
  const ask = ["-t", String(machine.initPid), "-n", "ip", "-o", "-4", "address", "show", "to", address];
  try {
    return execFileSync("nsenter", ask, { encoding: "utf8", stdio: "pipe" })
      .split("\n")
      .some((line) => /^\d+: (?!lo )/.test(line));
  } catch {
    // It dies at this moment.
    return false;
  }
}

/** Empty while the machine dies: its network namespace goes before `powered` does. */
function localTable(initPid: number): string {
  try {
    return readFileSync(`/proc/${initPid}/net/fib_trie`, "utf8");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH" || code === "EINVAL") return "";
    throw error;
  }
}
