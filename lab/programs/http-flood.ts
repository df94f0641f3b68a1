/**
 * `http-flood.js PORT` floods quorate-web on loopback until standard input ends: with requests that never end, streams
 * that are never read, pipelined requests, and simulations. Prints a line once the server has closed enough connections to show
 * that it is at its limit.
 */
import { connect } from "node:net";

const RECONNECT_MS = 1000;
const port = Number(process.argv[2]);
const request = (path: string) => `GET ${path} HTTP/1.1\r\nHost: localhost\r\n`;
let closed = 0;

function flood(text: string, onData: "read" | "repeat" | "ignore"): void {
  const socket = connect(port, "127.0.0.1").on("error", () => undefined);
  socket.on("close", () => {
    if (++closed === 500) console.log("saturated");
    setTimeout(() => flood(text, onData), RECONNECT_MS);
  });
  if (onData === "read") socket.resume();
  if (onData === "repeat") socket.on("data", () => socket.write(text));
  socket.write(text);
}

const expensive = ["status", "resources/job/explanation", "nodes/lb1/failure-simulation"];
const pipeline = expensive.map((path) => `${request(`/api/v1/${path}`)}\r\n`).join("");
for (let count = 0; count < 20; count++) flood(pipeline.repeat(50), "read");
for (const path of expensive) flood(`${request(`/api/v1/${path}`)}\r\n`, "repeat");
for (let count = 0; count < 150; count++) flood(`${request("/api/v1/stream")}\r\n`, "ignore");
for (let count = 0; count < 700; count++) flood(request("/health"), "read");
process.stdin.resume().on("end", () => process.exit());
