/** A netlink socket that executes one nftables transaction at a time, off the main thread, and owns tables. */
import { randomBytes } from "node:crypto";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { Message } from "../../linux/netlink/message.js";
import { transaction } from "../../linux/netlink/nftables.js";
import { NETLINK_NETFILTER, NetlinkSocket, throwFirst } from "../../linux/netlink/socket.js";

export class NftablesSession {
  readonly id = randomBytes(4).toString("hex");
  private socket: NetlinkSocket | undefined;
  private failure: string | undefined;

  /**
   * `lastCall` is the `close` of the previous session. A call that waits for a kernel lock occupies a thread and cannot
   * be cancelled, so this session makes none before then. `onTimeout` is called at most once.
   */
  constructor(
    private lastCall: Promise<unknown> = Promise.resolve(),
    private readonly onTimeout?: (reason: string) => void,
  ) {}

  /** Resolves with the error, or undefined on success. After `timeoutMs` this call and all later ones fail. */
  run(commands: readonly Message[], timeoutMs: Millis): Promise<string | undefined> {
    if (this.failure !== undefined) return Promise.resolve(this.failure);
    const call = this.lastCall.then(() => this.execute(commands)).catch(errorSummary);
    this.lastCall = call;
    return new Promise((resolve) => {
      let timer: NodeJS.Timeout;
      let expiry: NodeJS.Immediate | undefined;
      const expire = () => {
        this.failure = `the kernel did not answer within ${timeoutMs} ms`;
        resolve(this.failure);
        this.onTimeout?.(this.failure);
      };
      const arm = () => {
        const armedAt = performance.now();
        timer = setTimeout(() => {
          // A timer that fires late shows that the daemon was stalled, so the kernel may not have had its time either.
          if (performance.now() - armedAt > 1.25 * timeoutMs) return arm();
          // After a long step of the core, timers run before an answer that has arrived meanwhile.
          expiry = setImmediate(expire);
        }, timeoutMs);
      };
      arm();
      void call.then((error) => {
        clearTimeout(timer);
        clearImmediate(expiry);
        resolve(error);
      });
    });
  }

  /** Resolves when the last call has ended and the kernel has removed the owned tables. Never rejects. */
  close(): Promise<unknown> {
    this.failure ??= "the session was closed";
    return this.lastCall.then(() => this.socket?.closeInThread()).catch(errorSummary);
  }

  private async execute(commands: readonly Message[]): Promise<string | undefined> {
    if (this.failure !== undefined) return this.failure;
    this.socket ??= await NetlinkSocket.openInThread(NETLINK_NETFILTER);
    throwFirst(await this.socket.requestInThread(transaction(commands)));
    return undefined;
  }
}
