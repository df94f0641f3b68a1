/** A netlink socket that makes one call to nftables at a time, off the main thread, and owns tables. */
import { randomBytes } from "node:crypto";
import type { Millis } from "../../core/model/duration.js";
import type { Message } from "../../linux/netlink/message.js";
import { transaction } from "../../linux/netlink/nftables.js";
import { type Dump, NETLINK_NETFILTER, NetlinkSocket, throwFirst } from "../../linux/netlink/socket.js";

export class NftablesSession {
  readonly id = randomBytes(4).toString("hex");
  private socket: NetlinkSocket | undefined;
  private isClosed = false;

  /**
   * `lastCall` is the `close` of the previous session. A call that waits for a kernel lock occupies a thread and cannot
   * be cancelled, so this session makes none before then.
   */
  constructor(private lastCall: Promise<unknown> = Promise.resolve()) {}

  /** Executes the commands in one transaction, which waits for those of other programs. Rejects with the first error. */
  run(commands: readonly Message[]): Promise<void> {
    return this.call(async (socket) => throwFirst(await socket.requestInThread(transaction(commands))));
  }

  list<T>(dump: Dump<T>): Promise<T[]> {
    return this.call((socket) => socket.dumpInThread(dump));
  }

  /** Resolves when the last call has ended and the kernel has removed the owned tables. Never rejects. */
  close(): Promise<unknown> {
    this.isClosed = true;
    return this.lastCall.then(() => this.socket?.closeInThread()).catch(() => undefined);
  }

  private call<T>(use: (socket: NetlinkSocket) => Promise<T>): Promise<T> {
    if (this.isClosed) return Promise.reject(new Error("the session was closed"));
    const result = this.lastCall.then(async () => {
      this.socket ??= await NetlinkSocket.openInThread(NETLINK_NETFILTER);
      return use(this.socket);
    });
    this.lastCall = result.catch(() => undefined);
    return result;
  }
}

/** Resolves with false when the call ends, or with true when it has kept a responsive daemon waiting for `timeoutMs`. */
export function isOverdue(call: Promise<unknown>, timeoutMs: Millis): Promise<boolean> {
  return new Promise((resolve) => {
    let timer: NodeJS.Timeout;
    const arm = () => {
      const armedAt = performance.now();
      timer = setTimeout(() => {
        // A timer that fires late shows that the daemon was stalled, so the kernel may not have had its time either.
        if (performance.now() - armedAt > 1.25 * timeoutMs) return arm();
        // After a long step of the core, timers run before an answer that has arrived meanwhile.
        setImmediate(resolve, true);
      }, timeoutMs);
    };
    const end = () => {
      clearTimeout(timer);
      resolve(false);
    };
    arm();
    call.then(end, end);
  });
}
