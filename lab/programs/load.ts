/**
 * `load.js HOST PORT RATE CONNECTIONS` requests /load RATE times per second over CONNECTIONS keep-alive connections, or
 * over a new connection each if that is 0. At the end of standard input it prints a LoadResult as JSON.
 *
 * The load is open-loop. A request fails unless it gets a complete 200 response within two seconds, and is never
 * retried. A connection that is closed between requests is replaced.
 */
import { connect, type Socket } from "node:net";
import { monotonicMs } from "../common/monotonic.js";
import type { LoadResult } from "../measure/load.js";

const [host = "", port = "80", rate = "2000", kept = "0"] = process.argv.slice(2);
const periodMs = 1000 / Number(rate);
const keep = Number(kept) > 0;
const REQUEST = `GET /load HTTP/1.1\r\nHost: ${host}\r\n${keep ? "" : "Connection: close\r\n"}\r\n`;
const TIMEOUT_MS = 2000;

const result = { sent: 0, succeeded: 0, failed: 0, firstError: "", lateMs: 0, worstMs: 0 };
const firstMs = monotonicMs();
const idle: Connection[] = [];
let [due, open] = [0, 0];
let ended = false;

class Connection {
  private readonly socket: Socket;
  private response = "";
  private sentMs = 0;
  private waiting: NodeJS.Timeout | undefined;

  constructor() {
    open++;
    this.socket = connect(Number(port), host).setEncoding("latin1").setNoDelay(true);
    this.socket.on("data", (text: string) => this.onData(text));
    this.socket.on("error", (error) => this.fail(error.message));
    this.socket.on("close", () => this.closed());
  }

  sendRequest(): void {
    result.sent++;
    this.response = "";
    this.sentMs = monotonicMs();
    this.waiting = setTimeout(() => this.onTimeout(), TIMEOUT_MS);
    this.socket.write(REQUEST);
  }

  /** After a stall, timers fire before I/O. Defer the timeout so that a buffered response is read first. */
  private onTimeout(): void {
    const { waiting } = this;
    setImmediate(() => {
      if (this.waiting === waiting) this.fail(`no response within ${TIMEOUT_MS} ms`);
    });
  }

  private onData(text: string): void {
    this.response += text;
    const end = this.response.indexOf("\r\n\r\n");
    if (end < 0) return;
    const head = this.response.slice(0, end);
    if (this.response.length < end + 4 + Number(/^content-length: *(\d+)/im.exec(head)?.[1] ?? 0)) return;
    if (head.startsWith("HTTP/1.1 200 ")) this.succeed(head);
    else this.fail(head.split("\r\n", 1)[0] ?? "");
  }

  private succeed(head: string): void {
    this.answered();
    result.succeeded++;
    result.worstMs = Math.max(result.worstMs, monotonicMs() - this.sentMs);
    if (keep && !/^connection: *close/im.test(head)) idle.push(this);
    else this.socket.destroy();
  }

  private fail(reason: string): void {
    if (this.waiting && result.failed++ === 0) result.firstError = reason;
    this.answered();
    this.socket.destroy();
  }

  private answered(): void {
    clearTimeout(this.waiting);
    this.waiting = undefined;
  }

  private closed(): void {
    this.fail("connection closed before the response was complete");
    open--;
    const index = idle.indexOf(this);
    if (index >= 0) idle.splice(index, 1);
  }
}

function sendDueRequests(): void {
  if (ended) return;
  const now = monotonicMs();
  result.lateMs = Math.max(result.lateMs, now - firstMs - due * periodMs);
  for (; firstMs + due * periodMs <= now; due++) takeConnection().sendRequest();
  setTimeout(sendDueRequests, firstMs + due * periodMs - monotonicMs());
}

/** Returns the longest-idle connection, or opens a new one. */
function takeConnection(): Connection {
  return (keep && open >= Number(kept) && idle.shift()) || new Connection();
}

process.stdin.on("end", () => {
  ended = true;
  setTimeout(() => {
    const finalResult: LoadResult = { ...result, seconds: (monotonicMs() - firstMs - TIMEOUT_MS) / 1000 };
    process.stdout.write(`${JSON.stringify(finalResult)}\n`, () => process.exit(0));
  }, TIMEOUT_MS);
});
process.stdin.resume();
sendDueRequests();
