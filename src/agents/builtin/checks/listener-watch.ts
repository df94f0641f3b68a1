/**
 * Reports when the processes that listen on a checked local port have exited. An event only causes an attempt, so it does
 * not matter whose processes they are. If none is found, as behind NAT or from a container, the check still polls.
 */
import type { CheckPort } from "../../../core/cib/health/check-settings.js";
import type { Millis } from "../../../core/model/duration.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { watchExit } from "../../../linux/process.js";
import { socketAt } from "../../../linux/programs.js";
import { findSocketHolders, type SocketHolder } from "../../../linux/socket-holders.js";
import { findListeners } from "./listeners.js";
import { addressesOf } from "./network-checkers.js";

/** Other users decide what a search costs, so a pause of this multiple of its processor time follows it. */
const PAUSE_FACTOR = 20;
/** When to search again for the holders of the same sockets, if none was found. */
const RETRY_MS: Millis = 60_000;

export interface PortWatch {
  /** Finds the processes that listen on the port. See `ListenerWatch.refresh`. */
  refresh(): Promise<void>;
  /** Returns the processes that the last search has found. */
  pids(): number[];
  close(): void;
}

const watches = new Map<string, { readonly watch: ListenerWatch; readonly subscribers: Set<() => void> }>();

/** Returns a subscription to the watch on a port. All checks of one server share it, and so one search through /proc. */
export function watchPort(port: CheckPort, onExit: () => void): PortWatch {
  const key = `${port.protocol} ${port.host} ${port.port}`;
  const subscribers = watches.get(key)?.subscribers ?? new Set<() => void>();
  const notify = () => {
    for (const subscriber of subscribers) subscriber();
  };
  const watch = watches.get(key)?.watch ?? new ListenerWatch(port, notify);
  watches.set(key, { watch, subscribers: subscribers.add(onExit) });
  return {
    refresh: () => watch.refresh(),
    pids: () => watch.pids(),
    close() {
      if (!subscribers.delete(onExit) || subscribers.size > 0) return;
      watches.delete(key);
      watch.close();
    },
  };
}

class ListenerWatch {
  private readonly lookUp: ReturnType<typeof addressesOf>;
  private readonly closing = new AbortController();
  private watched: readonly { readonly holder: SocketHolder; readonly cancel: () => void }[] = [];
  private isSearching = false;
  private nextSearchAt = 0;
  private unidentified: { readonly inodes: string; readonly until: Millis } | undefined;

  constructor(
    private readonly port: CheckPort,
    private readonly onExit: () => void,
  ) {
    this.lookUp = addressesOf(port.host);
  }

  /** Finds the processes, unless a watched one still listens. A reload can pass the socket on without any exit. Never rejects. */
  async refresh(): Promise<void> {
    if (this.isSearching || performance.now() < this.nextSearchAt || this.isListening()) return;
    this.isSearching = true;
    const start = process.cpuUsage();
    const holders = await this.search().catch(() => []);
    const { user, system } = process.cpuUsage(start);
    this.nextSearchAt = performance.now() + (PAUSE_FACTOR * (user + system)) / 1000;
    this.isSearching = false;
    if (!this.closing.signal.aborted) this.watch(holders);
  }

  pids(): number[] {
    return this.watched.map(({ holder }) => holder.pid);
  }

  close(): void {
    this.closing.abort();
    for (const { cancel } of this.watched) cancel();
  }

  private isListening(): boolean {
    return this.watched.some(
      ({ holder }) => unlessThrown(() => socketAt(holder.pid, holder.descriptor)) === holder.inode,
    );
  }

  private async search(): Promise<SocketHolder[]> {
    const { port, protocol } = this.port;
    const sockets = (await this.lookUp()).flatMap(({ address }) => findListeners(address, port, protocol) ?? []);
    const inodes = sockets.map(({ inode }) => inode).join();
    if (sockets.length === 0 || (inodes === this.unidentified?.inodes && performance.now() < this.unidentified.until))
      return [];
    const holders = await findSocketHolders(sockets, this.closing.signal);
    this.unidentified = holders.length === 0 ? { inodes, until: performance.now() + RETRY_MS } : undefined;
    return holders;
  }

  private watch(holders: readonly SocketHolder[]): void {
    const previous = this.watched;
    for (const { cancel } of previous) cancel();
    const reportIfGone = () => {
      if (!this.isListening()) this.onExit();
    };
    this.watched = holders.flatMap((holder) => {
      const cancel = unlessThrown(() => watchExit(holder.pid, reportIfGone));
      return cancel ? { holder, cancel } : [];
    });
    // The last worker may have exited during the search.
    if (previous.length > 0) reportIfGone();
  }
}
