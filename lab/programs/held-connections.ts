/**
 * `held-connections.js COUNT PORT HOST...` is driven by ../measure/held-connections.ts and prints events as JSON lines.
 * Each input line is a timeout in ms and requests a count of the responding connections. Exits at the end of input.
 */
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { monotonicMs } from "../common/monotonic.js";
import type { HeldNews } from "../measure/held-connections.js";

const [count = "0", port = "80", ...hosts] = process.argv.slice(2);
const PERIOD_MS = 100;
const AGAIN_MS = 20;
let [open, worstMs] = [0, 0];
/** Maps each open connection to a function that sends a request, or to a no-op if it sends continuously. */
const held = new Map<Socket, () => void>();
const unheard = new Set<Socket>();

function tell(news: HeldNews, then?: () => void): void {
  process.stdout.write(`${JSON.stringify(news)}\n`, then);
}

function hold(host: string, talks: boolean): void {
  const socket = connect(Number(port), host).setNoDelay(true);
  let [askedMs, how] = [0, "closed"];
  const ask = () => {
    askedMs = monotonicMs();
    socket.write("GET / HTTP/1.1\r\nHost: site\r\n\r\n");
  };
  held.set(socket, talks ? () => undefined : ask);
  socket.once("connect", ask);
  socket.once("data", () => {
    if (++open === Number(count)) tell({ kind: "open" });
  });
  socket.on("data", () => {
    unheard.delete(socket);
    worstMs = Math.max(worstMs, monotonicMs() - askedMs);
    if (talks) setTimeout(ask, PERIOD_MS);
  });
  socket.on("error", (error: NodeJS.ErrnoException) => {
    how = error.code ?? error.message;
  });
  socket.on("close", () => {
    held.delete(socket);
    unheard.delete(socket);
    tell({ kind: "end", atMs: monotonicMs(), talks, how });
  });
}

function countAnswering(untilMs: number): void {
  if (unheard.size > 0 && monotonicMs() < untilMs) setTimeout(countAnswering, AGAIN_MS, untilMs);
  else tell({ kind: "answering", count: held.size - unheard.size });
}

for (let index = 0; index < Number(count); index++) {
  hold(hosts[index % hosts.length] ?? "", Math.floor(index / hosts.length) % 2 === 0);
}
createInterface({ input: process.stdin }).on("line", (timeoutMs) => {
  for (const [socket, ask] of held) {
    unheard.add(socket);
    ask();
  }
  countAnswering(monotonicMs() + Number(timeoutMs));
});
process.stdin.on("end", () => tell({ kind: "worst", worstMs }, () => process.exit(0)));
