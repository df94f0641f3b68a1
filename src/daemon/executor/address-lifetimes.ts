/**
 * Lifetimes of leased addresses: tells the kernel when to take them away by itself (core/lease/lease.ts says what for).
 *
 * One `ip -batch` reads what is to be set, so that a renewal costs a line and not a process. It is started with the daemon, and
 * again if it has ended. What it cannot set (an interface that is gone) ends by the lifetime that it has.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Writable } from "node:stream";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { trySpawn } from "../../agents/try-spawn.js";
import type { ResourceId } from "../../core/model/names.js";
import { PRIORITY } from "../priority.js";
import type { WatchedAddress } from "./address-watch.js";

export class AddressLifetimes {
  private ip: ChildProcessByStdio<Writable, null, null> | undefined;
  private readonly addresses = new Map<ResourceId, readonly WatchedAddress[]>();

  /** Starting a process blocks the main thread, which must not happen in the middle of a failover. */
  constructor() {
    this.running();
  }

  track(resource: ResourceId, addresses: readonly WatchedAddress[]): void {
    if (addresses.length > 0) this.addresses.set(resource, addresses);
    else this.addresses.delete(resource);
  }

  /** Whole seconds from now on; 0: taken away at once, Infinity: for good. */
  set(resource: ResourceId, seconds: number): void {
    const addresses = this.addresses.get(resource) ?? [];
    const lines = addresses.map((address) => commandFor(address, seconds));
    if (lines.length > 0) this.running()?.stdin.write(lines.join(""));
  }

  close(): void {
    this.ip?.stdin.end();
    this.ip = undefined;
  }

  private running(): ChildProcessByStdio<Writable, null, null> | undefined {
    if (this.ip) return this.ip;
    const ip = trySpawn(() =>
      spawn("sh", ["-c", `chrt --rr --pid ${PRIORITY} $$; exec ip -force -batch -`], {
        stdio: ["pipe", "ignore", "ignore"],
        env: { PATH: SEARCH_PATH, LC_ALL: "C" },
      }),
    );
    if (ip instanceof Error) return undefined;
    const ended = () => {
      if (this.ip === ip) this.ip = undefined;
    };
    ip.once("error", ended).once("exit", ended);
    ip.stdin.on("error", ended);
    this.ip = ip;
    return ip;
  }
}

/** An IPv6 address stays deprecated, as its agent added it: it serves, and is no source of this node's own connections. */
function commandFor({ nic, address, prefix }: WatchedAddress, seconds: number): string {
  const place = `${address}${prefix === undefined ? "" : `/${prefix}`} dev ${nic}`;
  if (seconds === 0) return `address delete ${place}\n`;
  const valid = Number.isFinite(seconds) ? seconds : "forever";
  return `address change ${place} valid_lft ${valid} preferred_lft ${address.includes(":") ? 0 : valid}\n`;
}
