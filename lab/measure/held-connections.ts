/**
 * Long-lived connections from a lab machine, kept open by programs/held-connections.ts. Half of them send ten requests
 * per second; the others send one and then stay idle.
 */
import type { ChildProcess } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { Millis } from "../../src/core/model/duration.js";
import { LabError } from "../common/command.js";
import type { Machine } from "../namespaces/machine.js";

const PROGRAM = fileURLToPath(new URL("../programs/held-connections.js", import.meta.url));
/** Only detects a hang. An idle connection whose server has vanished never ends. */
const OPEN_TIMEOUT_MS: Millis = 120_000;

export interface ClosedConnection {
  readonly atMs: Millis;
  /** True if the connection sent requests continuously. */
  readonly isBusy: boolean;
  /** An error code, or `closed`. */
  readonly reason: string;
}

/** A line of the program's output. */
export type ConnectionEvent =
  | { readonly kind: "open" }
  | ({ readonly kind: "end" } & ClosedConnection)
  | { readonly kind: "answering"; readonly count: number }
  /** The last message, with the slowest response time. */
  | { readonly kind: "worst"; readonly worstMs: Millis };

export class HeldConnections {
  /** The connections that broke or were closed by the server, oldest first. */
  readonly closedConnections: ClosedConnection[] = [];
  private worstMs = 0;

  private readonly countEvents = new EventEmitter();

  private constructor(private readonly child: ChildProcess) {}

  /** Spreads the connections over the hosts. Resolves when all are open, or one has ended. Rejects with LabError after two minutes. */
  static async open(machine: Machine, count: number, port: number, hosts: readonly string[]): Promise<HeldConnections> {
    const argv = [process.execPath, PROGRAM, String(count), String(port), ...hosts];
    const child = machine.spawn(argv, ["pipe", "pipe", "inherit"]);
    const held = new HeldConnections(child);
    if (!child.stdout) throw new Error("the program has no standard output");
    const lines = createInterface({ input: child.stdout });
    const open = once(lines, "line", { signal: AbortSignal.timeout(OPEN_TIMEOUT_MS) });
    lines.on("line", (line) => held.handleEvent(JSON.parse(line) as ConnectionEvent));
    await open.catch(() => {
      child.stdin?.end();
      throw new LabError(`some connections to ${hosts.join(" ")} got no response within ${OPEN_TIMEOUT_MS} ms`);
    });
    return held;
  }

  /**
   * Sends a request on every connection and counts the responses within the timeout. Without a request, a connection
   * whose peer has vanished still appears open.
   */
  async countResponding(timeoutMs: Millis): Promise<number> {
    const countEvent = once(this.countEvents, "count") as Promise<[number]>;
    this.child.stdin?.write(`${timeoutMs}\n`);
    return (await countEvent)[0];
  }

  /** Closes the connections and returns the slowest response time. */
  async close(): Promise<Millis> {
    this.child.stdin?.end();
    await once(this.child, "close");
    return this.worstMs;
  }

  private handleEvent(event: ConnectionEvent): void {
    if (event.kind === "end") this.closedConnections.push(event);
    if (event.kind === "answering") this.countEvents.emit("count", event.count);
    if (event.kind === "worst") this.worstMs = event.worstMs;
  }
}
