/**
 * `held-connections.js COUNT PORT HOST...`: see ../held-connections.ts. What happens to the connections is told on standard output, a line of JSON each
 * (HeldNews). A line on standard input is a number of milliseconds: which of them answer within that time? The end of standard input ends it.
 */
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { monotonicMs } from "../common/monotonic.js";
import type { HeldNews } from "../measure/held-connections.js";

const [count = "0", port = "80", ...hosts] = process.argv.slice(2);
const PERIOD_MS = 100;
const AGAIN_MS = 20;
let [open, worstMs] = [0, 0];
/** Those that are open, each with what asks over it unless that is done all the time anyway. */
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
