/**
 * `prober.js HOST PORT RATE TIMEOUT_MS` requests a page RATE times per second, each over a new connection, until
 * standard input ends. On port 443, it uses TLS and accepts any certificate. On port 53, it asks for the address of www.example.test over UDP instead.
 *
 * The load is open-loop: requests are sent on schedule even if earlier ones are pending. A request succeeds if a
 * complete 200 response arrives in time. After a stall, overdue requests are sent at once and their results show the
 * delay.
 */
import { Resolver } from "node:dns";
import { connect } from "node:net";
import { connect as connectTls, createSecureContext } from "node:tls";
import { timerDelay } from "../../src/core/model/timer-delay.js";
import { monotonicMs } from "../common/monotonic.js";
import type { ProbeResult } from "../measure/probe-result.js";

type Outcome = Pick<ProbeResult, "servedBy" | "error">;

const HTTPS_PORT = "443";
/** Further requests are left out. Handshakes are so costly that a prober on a busy machine would never catch up. */
const MAX_PENDING_HANDSHAKES = 5;
const DNS_PORT = "53";
const DNS_NAME = "www.example.test";

const [host = "", port = "80", rate = "200", timeoutMs = "1000"] = process.argv.slice(2);
const periodMs = 1000 / Number(rate);
// Creating a context takes longer than a request.
const secureContext = port === HTTPS_PORT ? createSecureContext({ ca: [] }) : undefined;
const startMs = monotonicMs();
let sent = 0;
let pending = 0;

function sendDueRequests(): void {
  const now = monotonicMs();
  for (; startMs + sent * periodMs <= now; sent++)
    if (!secureContext || pending < MAX_PENDING_HANDSHAKES) probe(startMs + sent * periodMs);
  setTimeout(sendDueRequests, timerDelay(startMs + sent * periodMs - monotonicMs()));
}

function probe(dueMs: number): void {
  const sentMs = monotonicMs();
  let finished = false;
  pending++;
  const finish = (outcome: Outcome) => {
    if (finished) return;
    finished = true;
    pending--;
    clearTimeout(timer);
    close();
    const result: ProbeResult = { host, dueMs, sentMs, endedMs: monotonicMs(), ...outcome };
    process.stdout.write(`${JSON.stringify(result)}\n`);
  };
  const close = (port === DNS_PORT ? queryDns : requestPage)(finish);
  const timer = setTimeout(() => finish({ error: `no response within ${timeoutMs} ms` }), Number(timeoutMs));
}

/** Returns a function that closes the socket. */
function requestPage(finish: (outcome: Outcome) => void): () => void {
  let response = "";
  const address = { host, port: Number(port) };
  const socket = secureContext
    ? connectTls({ ...address, secureContext, rejectUnauthorized: false })
    : connect(address);
  socket.setEncoding("latin1");
  socket.on("connect", () => socket.write(`GET / HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`));
  socket.on("data", (text: string) => {
    response += text;
  });
  socket.on("error", (error) => finish({ error: error.message }));
  socket.on("close", () => finish(parseResponse(response)));
  return () => socket.destroy();
}

/** Sends one datagram, and accepts a reply only from the address that it asked. Returns a function that cancels it. */
function queryDns(finish: (outcome: Outcome) => void): () => void {
  const resolver = new Resolver({ timeout: Number(timeoutMs), tries: 1 });
  resolver.setServers([host]);
  resolver.resolve4(DNS_NAME, (error) => finish(error ? { error: error.message } : {}));
  return () => resolver.cancel();
}

function parseResponse(response: string): Outcome {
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
