import type { Server as HttpServer, RequestListener } from "node:http";
import { BlockList, isIP, type Server, type Socket } from "node:net";

export const MAX_CONNECTIONS = 512;
const MAX_PIPELINED = 4;

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet("127.0.0.0", 8);
LOOPBACK.addAddress("::1", "ipv6");

/**
 * Returns whether the host is `localhost` or a loopback address. `host` is a name or an IP address without brackets.
 */
export function isLoopback(host: string): boolean {
  const family = isIP(host);
  return family === 0 ? host.toLowerCase() === "localhost" : LOOPBACK.check(host, family === 4 ? "ipv4" : "ipv6");
}

/**
 * Bounds the number of connections by closing the oldest one of the address that has the most. Refusing new connections
 * instead would let idle ones lock out health checks. Returns a function that closes all connections.
 */
export function limitConnections(server: Server): () => void {
  const byAddress = new Map<string, Set<Socket>>();
  let count = 0;
  const forget = (address: string, socket: Socket) => {
    const sockets = byAddress.get(address);
    if (sockets?.delete(socket)) count -= 1;
    if (sockets?.size === 0) byAddress.delete(address);
  };
  server.on("connection", (socket) => {
    const address = socket.remoteAddress ?? "";
    byAddress.set(address, (byAddress.get(address) ?? new Set<Socket>()).add(socket));
    count += 1;
    socket.once("close", () => forget(address, socket));
    if (count <= MAX_CONNECTIONS) return;
    const [busiest, [oldest = socket]] = [...byAddress].reduce((a, b) => (b[1].size > a[1].size ? b : a));
    forget(busiest, oldest);
    oldest.destroy();
  });
  return () => {
    for (const sockets of byAddress.values()) for (const socket of sockets) socket.destroy();
  };
}

/**
 * Closes a connection that sends requests faster than it receives the responses. One read can hold a thousand requests,
 * and Node.js would serve them all before it turns to the next client. Call it after the request handler is installed.
 */
export function limitPipelining(server: HttpServer): void {
  const handlers = server.listeners("request") as RequestListener[];
  const unanswered = new WeakMap<Socket, number>();
  const add = (socket: Socket, change: number) => unanswered.set(socket, (unanswered.get(socket) ?? 0) + change);
  server.removeAllListeners("request").on("request", (request, response) => {
    const { socket } = request;
    if (unanswered.get(socket) === MAX_PIPELINED) abortConnection(socket);
    if (socket.destroyed) return;
    add(socket, 1);
    response.once("finish", () => add(socket, -1));
    for (const handler of handlers) handler(request, response);
  });
}

/** The value with which llhttp's callback ends the parsing of a buffer, as for a protocol upgrade. */
const STOP_PARSING = 2;

/**
 * Destroys the socket, and stops its HTTP parser. Node.js parses the rest of a read even after the socket is destroyed,
 * which takes about 20 ms, and has no public way to stop that. If a later version lacks this internal hook, only the
 * saving is lost.
 */
function abortConnection(socket: Socket & { parser?: { onIncoming: unknown } }): void {
  if (socket.parser) socket.parser.onIncoming = () => STOP_PARSING;
  socket.destroy();
}
