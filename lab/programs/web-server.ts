/**
 * `web-server.js NAME PORT` responds with `NAME to CLIENT`, after one second on /slow. /health returns `ok`, with
 * status 503 while UNHEALTHY_FILE exists. /stream sends lines until the client leaves.
 */
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import { UNHEALTHY_FILE } from "../services/web-server.js";

const [name = "web", port = "8080"] = process.argv.slice(2);

createServer((request, response) => {
  if (request.url === "/stream") {
    const timer = setInterval(() => response.write(`${name}\n`), 100);
    response.on("close", () => clearInterval(timer));
    return;
  }
  const client = request.headers["x-forwarded-for"] ?? request.socket.remoteAddress?.replace(/^::ffff:/, "");
  const isHealthCheck = request.url === "/health";
  const body = isHealthCheck ? "ok\n" : `${name} to ${client}\n`;
  const status = isHealthCheck && existsSync(UNHEALTHY_FILE) ? 503 : 200;
  response.writeHead(status, { "content-type": "text/plain", "content-length": Buffer.byteLength(body) });
  setTimeout(() => response.end(body), request.url === "/slow" ? 1000 : 0);
}).listen(Number(port));
