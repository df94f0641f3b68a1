/**
 * `held-connections.js COUNT PORT HOST...` keeps COUNT connections open and prints events as JSON lines. It is driven
 * by ../measure/held-connections.ts.
 *
 * Each input line holds a timeout in ms. The program replies with the number of connections that respond within that
 * time. It exits at the end of input.
 */
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { monotonicMs } from "../common/monotonic.js";
import type { ConnectionEvent } from "../measure/held-connections.js";

const [count = "0", port = "80", ...hosts] = process.argv.slice(2);
const PERIOD_MS = 100;
const POLL_MS = 20;
let openCount = 0;
let worstMs = 0;
/** Maps each open connection to a function that sends a request, or to a no-op if it sends continuously. */
const connections = new Map<Socket, () => void>();
const pending = new Set<Socket>();

function emit(event: ConnectionEvent, onWritten?: () => void): void {
  process.stdout.write(`${JSON.stringify(event)}\n`, onWritten);
}

function openConnection(host: string, isBusy: boolean): void {
  const socket = connect(Number(port), host).setNoDelay(true);
  let sentMs = 0;
  let reason = "closed";
  const sendRequest = () => {
    sentMs = monotonicMs();
    socket.write("GET / HTTP/1.1\r\nHost: site\r\n\r\n");
  };
  connections.set(socket, isBusy ? () => undefined : sendRequest);
  socket.once("connect", sendRequest);
  socket.once("data", () => {
    if (++openCount === Number(count)) emit({ kind: "open" });
  });
  socket.on("data", () => {
    pending.delete(socket);
    worstMs = Math.max(worstMs, monotonicMs() - sentMs);
    if (isBusy) setTimeout(sendRequest, PERIOD_MS);
  });
  socket.on("error", (error: NodeJS.ErrnoException) => {
    reason = error.code ?? error.message;
  });
  socket.on("close", () => {
    connections.delete(socket);
    pending.delete(socket);
    emit({ kind: "end", atMs: monotonicMs(), isBusy, reason });
  });
}

function countResponding(untilMs: number): void {
  if (pending.size > 0 && monotonicMs() < untilMs) setTimeout(countResponding, POLL_MS, untilMs);
  else emit({ kind: "answering", count: connections.size - pending.size });
}

for (let index = 0; index < Number(count); index++) {
  openConnection(hosts[index % hosts.length] ?? "", Math.floor(index / hosts.length) % 2 === 0);
}
createInterface({ input: process.stdin }).on("line", (timeoutMs) => {
  for (const [socket, sendRequest] of connections) {
    pending.add(socket);
    sendRequest();
  }
  countResponding(monotonicMs() + Number(timeoutMs));
});
process.stdin.on("end", () => emit({ kind: "worst", worstMs }, () => process.exit(0)));
