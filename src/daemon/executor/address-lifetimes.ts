/**
 * Sets the kernel lifetime of leased addresses, so that the kernel removes them unless they are renewed (see
 * core/lease/timing.ts).
 *
 * Commands go to one long-running `ip -batch`, so a renewal costs one line instead of one process. The process starts
 * with the daemon and is restarted on demand. If a command fails, the address expires with its previous lifetime.
 *
 * `ip` caches interface indexes, so it cannot reach an interface that was recreated. It is replaced after any error.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { trySpawn } from "../../agents/try-spawn.js";
import type { ResourceId } from "../../core/model/names.js";
import { PRIORITY } from "../system/priority.js";
import type { WatchedAddress } from "./address-watch.js";

export class AddressLifetimes {
  private ip: ChildProcessByStdio<Writable, null, Readable> | undefined;
  /** The interfaces whose indexes the current process has cached. */
  private readonly cachedNics = new Set<string>();
  private readonly addresses = new Map<ResourceId, readonly WatchedAddress[]>();

  /** Starting a process blocks the main thread, which must not happen in the middle of a failover. */
  constructor() {
    this.ensureProcess();
  }

  /** The list is emptied before each operation that may add or remove an address. */
  track(resource: ResourceId, addresses: readonly WatchedAddress[]): void {
    if (addresses.length > 0) {
      this.addresses.set(resource, addresses);
      return;
    }
    this.addresses.delete(resource);
    // Provoke the error of a stale index now, so that it does not cost a new address its first renewal.
    for (const nic of this.cachedNics) this.ip?.stdin.write(`link show dev ${nic}\n`);
  }

  /** Sets the remaining lifetime in whole seconds. 0 removes the addresses now; Infinity makes them permanent. */
  set(resource: ResourceId, seconds: number): void {
    const addresses = this.addresses.get(resource) ?? [];
    const lines = addresses.map((address) => lifetimeCommand(address, seconds));
    if (lines.length > 0) this.ensureProcess()?.stdin.write(lines.join(""));
    for (const { nic } of addresses) this.cachedNics.add(nic);
  }

  close(): void {
    this.ip?.stdin.end();
    this.ip = undefined;
  }

  private ensureProcess(): ChildProcessByStdio<Writable, null, Readable> | undefined {
    if (this.ip) return this.ip;
    this.cachedNics.clear();
    const ip = trySpawn(() =>
      spawn("sh", ["-c", `chrt --rr --pid ${PRIORITY} $$ 2>/dev/null; exec ip -force -batch -`], {
        stdio: ["pipe", "ignore", "pipe"],
        env: { PATH: SEARCH_PATH, LC_ALL: "C" },
      }),
    );
    if (ip instanceof Error) return undefined;
    const onExit = () => {
      if (this.ip === ip) this.ip = undefined;
    };
    ip.once("error", onExit).once("exit", onExit);
    ip.stdin.on("error", onExit);
    ip.stderr.on("data", () => {
      if (this.ip !== ip || this.cachedNics.size === 0) return;
      this.close();
      this.ensureProcess();
    });
    this.ip = ip;
    return ip;
  }
}

/** IPv6 addresses stay deprecated, as the agent added them, so that outgoing connections do not use them as source. */
function lifetimeCommand({ nic, address, prefix }: WatchedAddress, seconds: number): string {
  const target = `${address}${prefix === undefined ? "" : `/${prefix}`} dev ${nic}`;
  if (seconds === 0) return `address delete ${target}\n`;
  const valid = Number.isFinite(seconds) ? seconds : "forever";
  return `address change ${target} valid_lft ${valid} preferred_lft ${address.includes(":") ? 0 : valid}\n`;
}
