/**
 * `prober.js HOST PORT RATE TIMEOUT_MS` requests a page RATE times per second, each over a new connection, until
 * standard input ends.
 *
 * The load is open-loop: requests are sent on schedule even if earlier ones are pending. A request succeeds if a
 * complete 200 response arrives in time. After a stall, overdue requests are sent at once and their results show the
 * delay.
 */
import { connect } from "node:net";
import { timerDelay } from "../../src/core/model/timer-delay.js";
import { monotonicMs } from "../common/monotonic.js";
import type { ProbeResult } from "../measure/probe-result.js";

const [host = "", port = "80", rate = "200", timeoutMs = "1000"] = process.argv.slice(2);
const periodMs = 1000 / Number(rate);
const startMs = monotonicMs();
let sent = 0;

function sendDueRequests(): void {
  const now = monotonicMs();
  for (; startMs + sent * periodMs <= now; sent++) probe(startMs + sent * periodMs);
  setTimeout(sendDueRequests, timerDelay(startMs + sent * periodMs - monotonicMs()));
}

function probe(dueMs: number): void {
  const sentMs = monotonicMs();
  let response = "";
  let finished = false;
  const finish = (outcome: Pick<ProbeResult, "servedBy" | "error">) => {
    if (finished) return;
    finished = true;
    clearTimeout(timer);
    socket.destroy();
    const result: ProbeResult = { dueMs, sentMs, endedMs: monotonicMs(), ...outcome };
    process.stdout.write(`${JSON.stringify(result)}\n`);
  };
  const socket = connect(Number(port), host);
  const timer = setTimeout(() => finish({ error: `no response within ${timeoutMs} ms` }), Number(timeoutMs));
  socket.setEncoding("latin1");
  socket.on("connect", () => socket.write(`GET / HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`));
  socket.on("data", (text: string) => {
    response += text;
  });
  socket.on("error", (error) => finish({ error: error.message }));
  socket.on("close", () => finish(parseResponse(response)));
}

function parseResponse(response: string): Pick<ProbeResult, "servedBy" | "error"> {
  if (response === "") return { error: "connection closed without a response" };
  const [head = "", body = ""] = response.split("\r\n\r\n", 2);
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1];
  if (status !== "200") return { error: `status ${status ?? "unreadable"}` };
  const length = Number(/^content-length: *(\d+)/im.exec(head)?.[1] ?? body.length);
  if (body.length < length) return { error: "truncated response" };
  return { servedBy: body.split(" ", 1)[0] ?? "" };
}

process.stdin.on("end", () => process.exit(0)).resume();
sendDueRequests();
