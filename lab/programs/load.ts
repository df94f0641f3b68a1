/**
 * `load.js HOST PORT RATE CONNECTIONS [TIMEOUT [tls]]` requests /load RATE times per second over CONNECTIONS keep-alive
 * connections, or over a new connection each if that is 0. At the end of standard input it prints a LoadResult as
 * JSON.
 *
 * The load is open-loop. A request fails unless it gets a complete 200 response within TIMEOUT ms (2000), and is never
 * retried. A connection that is closed between requests is replaced.
 */

import { connect, type Socket } from "node:net";
import { connect as connectTls, createSecureContext } from "node:tls";
import { timerDelay } from "../../src/core/model/timer-delay.js";
import { monotonicMs } from "../common/monotonic.js";
import type { LoadResult } from "../measure/load.js";

const [host = "", port = "80", rate = "2000", connectionLimit = "0", timeout = "2000", protocol] =
  process.argv.slice(2);
const periodMs = 1000 / Number(rate);
const keepAlive = Number(connectionLimit) > 0;
const REQUEST = `GET /load HTTP/1.1\r\nHost: ${host}\r\n${keepAlive ? "" : "Connection: close\r\n"}\r\n`;
const TIMEOUT_MS = Number(timeout);

const secureContext = createSecureContext({ ca: [] });
const result = { sent: 0, succeeded: 0, failed: 0, firstError: "", lateMs: 0, worstMs: 0 };
const startMs = monotonicMs();
const idleConnections: Connection[] = [];
let scheduledCount = 0;
let openCount = 0;
let stopped = false;

class Connection {
  private readonly socket: Socket;
  private response = "";
  private sentMs = 0;
  private responseTimer: NodeJS.Timeout | undefined;

  constructor() {
    openCount++;
    const target = { host, port: Number(port) };
    const socket =
      protocol === "tls" ? connectTls({ ...target, secureContext, rejectUnauthorized: false }) : connect(target);
    this.socket = socket.setEncoding("latin1").setNoDelay(true);
    this.socket.on("data", (text: string) => this.onData(text));
    this.socket.on("error", (error) => this.fail(error.message));
    this.socket.on("close", () => this.onClose());
  }

  sendRequest(): void {
    result.sent++;
    this.response = "";
    this.sentMs = monotonicMs();
    this.responseTimer = setTimeout(() => this.onTimeout(), TIMEOUT_MS);
    this.socket.write(REQUEST);
  }

  /**
   * Fails the request, unless its response is already buffered. The decision is deferred because timers fire before I/O
   * after a stall.
   */
  private onTimeout(): void {
    const { responseTimer } = this;
    setImmediate(() => {
      if (this.responseTimer === responseTimer) this.fail(`no response within ${TIMEOUT_MS} ms`);
    });
  }

  private onData(text: string): void {
    this.response += text;
    const headerEnd = this.response.indexOf("\r\n\r\n");
    if (headerEnd < 0) return;
    const head = this.response.slice(0, headerEnd);
    if (this.response.length < headerEnd + 4 + Number(/^content-length: *(\d+)/im.exec(head)?.[1] ?? 0)) return;
    if (head.startsWith("HTTP/1.1 200 ")) this.succeed(head);
    else this.fail(head.split("\r\n", 1)[0] ?? "");
  }

  private succeed(head: string): void {
    this.clearResponseTimer();
    result.succeeded++;
    result.worstMs = Math.max(result.worstMs, monotonicMs() - this.sentMs);
    if (keepAlive && !/^connection: *close/im.test(head)) idleConnections.push(this);
    else this.socket.destroy();
  }

  private fail(reason: string): void {
    if (this.responseTimer && result.failed++ === 0) result.firstError = reason;
    this.clearResponseTimer();
    this.socket.destroy();
  }

  private clearResponseTimer(): void {
    clearTimeout(this.responseTimer);
    this.responseTimer = undefined;
  }

  private onClose(): void {
    this.fail("connection closed before the response was complete");
    openCount--;
    const index = idleConnections.indexOf(this);
    if (index >= 0) idleConnections.splice(index, 1);
  }
}

function sendDueRequests(): void {
  if (stopped) return;
  const now = monotonicMs();
  result.lateMs = Math.max(result.lateMs, now - startMs - scheduledCount * periodMs);
  for (; startMs + scheduledCount * periodMs <= now && !isPoolBusy(); scheduledCount++) takeConnection().sendRequest();
  setTimeout(sendDueRequests, timerDelay(startMs + scheduledCount * periodMs - monotonicMs()));
}

/**
 * Returns whether the pool of TLS keep-alive connections is full and none is idle. A TLS handshake takes longer than
 * the period, so a generator that opened more when behind would never catch up.
 */
function isPoolBusy(): boolean {
  return protocol === "tls" && keepAlive && openCount >= Number(connectionLimit) && idleConnections.length === 0;
}

/** Returns the longest-idle connection, or opens a new one. */
function takeConnection(): Connection {
  return (keepAlive && openCount >= Number(connectionLimit) && idleConnections.shift()) || new Connection();
}

process.stdin.on("end", () => {
  stopped = true;
  const seconds = (monotonicMs() - startMs) / 1000;
  // Every request ends, at the latest by its timeout.
  const poll = setInterval(() => {
    if (result.succeeded + result.failed < result.sent) return;
    clearInterval(poll);
    const finalResult: LoadResult = { ...result, seconds };
    process.stdout.write(`${JSON.stringify(finalResult)}\n`, () => process.exit(0));
  }, 50);
});
process.stdin.resume();
sendDueRequests();
