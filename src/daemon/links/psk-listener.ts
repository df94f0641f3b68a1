/**
 * A TLS-PSK server, for nodes and for the witness. It hands over only connections that have proved a key.
 *
 * Unfinished handshakes are limited in number and duration. At the limit, a new connection evicts an old one instead of
 * being refused, so clients that hold connections open cannot lock out a peer.
 */
import { constants } from "node:crypto";
import { once } from "node:events";
import type { Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { PSK_TLS, type PskIdentity, parseIdentity } from "../../wire/psk.js";
import { type Logger, RateLimitedLog } from "../log.js";
import { takePort } from "./take-port.js";

export const MAX_HANDSHAKES = 128;
const HANDSHAKE_TIMEOUT_MS = 5000;

export interface ListenerHost {
  /** Returns the key that a client with this identity must prove, or undefined to reject the client. */
  readonly keyFor: (identity: PskIdentity) => Buffer | undefined;
  readonly accept: (socket: TLSSocket, identity: PskIdentity) => void;
}

interface Handshake {
  readonly origin: string;
  readonly address: string;
  readonly socket: Socket;
  isLookedUp?: boolean;
  /** Present once the client has named a valid key. */
  identity?: PskIdentity;
}

export class PskListener {
  /** By origin, oldest first. */
  private readonly handshakes = new Map<string, Handshake>();
  private readonly server: Server;
  private readonly limitedLog: RateLimitedLog;

  private constructor(
    private readonly host: ListenerHost,
    private readonly logger: Logger,
  ) {
    this.limitedLog = new RateLimitedLog(logger);
    this.server = createServer({
      ...PSK_TLS,
      // Disable session resumption, which would let a client skip proving its key.
      secureOptions: constants.SSL_OP_NO_TICKET,
      noDelay: true,
      pskCallback: (socket, identity) => this.findKey(socket, identity),
    });
    this.server.on("connection", (socket: Socket) => this.admit(socket));
    this.server.on("tlsClientError", (error, socket) => this.reject(error, socket));
    this.server.on("secureConnection", (socket) => this.accept(socket));
  }

  /** Listens on all addresses if `address` is undefined. Rejects if the port cannot be bound. */
  static async open(
    address: string | undefined,
    port: number,
    host: ListenerHost,
    logger: Logger,
  ): Promise<PskListener> {
    const listener = new PskListener(host, logger);
    await takePort({ protocol: "tcp", address, port }, logger, async (each) => {
      await once(listener.server.listen(each, address), "listening");
      return listener.server;
    });
    listener.server.on("error", (error) =>
      listener.limitedLog.warn("server", { error: error.message }, `cannot accept a connection: ${error.message}`),
    );
    return listener;
  }

  /** Stops listening and aborts unfinished handshakes. Accepted connections stay open. */
  close(): void {
    this.server.close();
    for (const { socket } of this.handshakes.values()) socket.destroy();
  }

  private admit(socket: Socket): void {
    const address = socket.remoteAddress;
    if (address === undefined) {
      socket.destroy();
      return;
    }
    if (this.handshakes.size >= MAX_HANDSHAKES) this.evict();
    const handshake = { origin: endpointKey(socket), address, socket };
    this.handshakes.set(handshake.origin, handshake);
    const deadline = setTimeout(() => this.abort(handshake), HANDSHAKE_TIMEOUT_MS);
    socket.once("close", () => {
      clearTimeout(deadline);
      this.abort(handshake);
    });
  }

  /** Aborts the oldest handshake of the address that has the most. Those that have named a valid key go last. */
  private evict(): void {
    const handshakes = [...this.handshakes.values()];
    const counts = new Map<string, number>();
    for (const { address } of handshakes) counts.set(address, (counts.get(address) ?? 0) + 1);
    const maxCount = Math.max(...counts.values());
    const candidates = handshakes.filter(({ address }) => counts.get(address) === maxCount);
    const victim = candidates.find(({ identity }) => !identity) ?? candidates[0];
    if (!victim) return;
    this.limitedLog.warn("handshakes", { address: victim.address }, "too many unfinished connections: dropped one");
    this.abort(victim);
  }

  /** Closes the connection, unless its handshake has finished. */
  private abort(handshake: Handshake): void {
    if (this.handshakes.get(handshake.origin) !== handshake) return;
    this.handshakes.delete(handshake.origin);
    handshake.socket.destroy();
  }

  private findKey(socket: TLSSocket, identityText: string): Buffer | null {
    const handshake = this.handshakes.get(endpointKey(socket));
    // A ClientHello can list thousands of identities. Only the first is looked up.
    if (!handshake || handshake.isLookedUp) return null;
    handshake.isLookedUp = true;
    const identity = parseIdentity(identityText);
    const key = identity && this.host.keyFor(identity);
    if (!key) return null;
    handshake.identity = identity;
    return key;
  }

  private reject(error: NodeJS.ErrnoException, socket: TLSSocket): void {
    const address = socket.remoteAddress ?? "an unknown address";
    const fields = { address, error: error.message };
    // This is normal after a pause of this process: the peers have abandoned their earlier attempts.
    if (error.code === "ECONNRESET") this.logger.debug(fields, `${address} disconnected during the handshake`);
    else
      this.limitedLog.warn(
        `tls ${address}`,
        fields,
        `refused a connection from ${address}: unknown node, or wrong or outdated key`,
      );
    socket.destroy();
  }

  private accept(socket: TLSSocket): void {
    const identity = this.handshakes.get(endpointKey(socket))?.identity;
    this.handshakes.delete(endpointKey(socket));
    // The key may have been revoked during the handshake.
    if (identity && this.host.keyFor(identity)) this.host.accept(socket, identity);
    else socket.destroy();
  }
}

/**
 * Returns a key that identifies the connection. Node.js has no public link from a TLS socket to its TCP socket, so they
 * are matched by their endpoints.
 */
function endpointKey(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
}
