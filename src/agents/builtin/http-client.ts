/** The HTTP client of health checks and monitors. The server may belong to another user, so its reply has a size limit. */
import { constants, existsSync } from "node:fs";
import { open } from "node:fs/promises";
import type { ClientRequest, IncomingMessage } from "node:http";
import { connect, type Socket } from "node:net";
import { Duplex } from "node:stream";
import type { ConnectionOptions, SecureContext, TLSSocket } from "node:tls";
import { unbracketedHost, urlPort } from "../../core/cib/health/check-settings.js";
import type { AttemptLimit } from "./attempt-limit.js";

/** Counts all that the parser sees: interim replies, headers, the framing of chunks, and the body. */
const MAX_REPLY_BYTES = 1024 * 1024;
/** Interim replies and reads of the body. A megabyte of tiny ones would occupy the thread of all checks for a second. */
const MAX_REPLY_PARTS = 4096;
const MAX_HEADER_BYTES = 64 * 1024;
const MAX_CERTIFICATES_BYTES = 2 * 1024 * 1024;
/** Node.js has its own list, which lacks the authorities that the administrator has added. */
const SYSTEM_AUTHORITIES = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"];

export interface HttpRequest {
  /** Its user and password are sent with basic authentication. */
  readonly url: URL;
  /** Where to connect. Defaults to the host of the URL. */
  readonly address?: string;
  /** An established connection, with TLS if the URL needs that, to use instead of a new one. */
  readonly connection?: Socket;
  readonly headers: Readonly<Record<string, string>>;
  readonly tls?: ConnectionOptions | undefined;
  /** Called once the connection is established. If it throws, the request is not sent. */
  readonly confirmServer?: () => void;
  /** Returns whether to read the body. If not, the reply counts as complete without it. */
  readonly needsBody?: (status: number) => boolean;
}

export type HttpReply =
  | { readonly kind: "complete"; readonly status: number; readonly body: Buffer; readonly location?: string }
  | { readonly kind: "too-large"; readonly status: number | undefined }
  | { readonly kind: "cut-off" | "not-http" }
  | { readonly kind: "untrusted"; readonly error: Error };

/** Reads the certificates in a PEM file, or else those of the system. */
export async function loadAuthorities(file = SYSTEM_AUTHORITIES.find(existsSync)): Promise<SecureContext> {
  const { createSecureContext } = await import("node:tls");
  return createSecureContext(file ? { ca: await readCertificates(file) } : {});
}

/**
 * Returns the content of a certificate file, and throws unless it is a regular file of at most 2 MiB. The file may
 * belong to the service's user, who can replace it with a FIFO or a huge file.
 */
async function readCertificates(path: string): Promise<Buffer> {
  await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  const stat = await file.stat();
  if (!stat.isFile() || stat.size > MAX_CERTIFICATES_BYTES)
    throw Object.assign(new Error(`${path} must be a regular file of at most 2 MiB`), { code: "EINVAL" });
  const { buffer, bytesRead } = await file.read(Buffer.alloc(stat.size), 0, stat.size, 0);
  return buffer.subarray(0, bytesRead);
}

/**
 * Sends a GET request over a new connection, and follows no redirect. Rejects with the error of the connection. The caller
 * limits the time, and must end `limit` in every case, which closes the connection.
 */
export async function httpGet(options: HttpRequest, limit: AttemptLimit): Promise<HttpReply> {
  const { url, address = unbracketedHost(url), headers, tls } = options;
  const isSecure = url.protocol === "https:";
  const client = await loadClient(isSecure);
  // Node.js refuses a connected socket with unread data, but shell scripts answer without waiting for the request. It
  // therefore gets a socket that is still connecting, or a plain stream.
  const { connection } = options;
  const createConnection = () => (connection ? plainStream(connection) : connect(urlPort(url), address));
  const request = client.request({
    ...tls,
    host: address,
    port: urlPort(url),
    path: url.pathname + url.search,
    headers: { Host: url.host, Accept: "*/*", ...authorization(url), ...headers },
    // TLS needs an agent to choose the server name.
    ...(connection || !isSecure ? { createConnection } : { agent: false }),
    maxHeaderSize: MAX_HEADER_BYTES,
    // Shell scripts answer with bare line feeds. Leniency is a risk only where messages are forwarded.
    insecureHTTPParser: true,
  });
  const reply = sendAndReceive(request, options);
  limit.onEnd(() => request.destroy());
  return reply;
}

function plainStream(socket: Socket): Duplex {
  // The type declarations have this form only for web streams.
  return Duplex.from({ readable: socket, writable: socket } as never);
}

/** Resolves with an established TCP connection, which closes when `limit` ends. */
export function openConnection(address: string, port: number, limit: AttemptLimit): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, address, () => resolve(socket)).on("error", reject);
    limit.onEnd(() => socket.destroy(socket.connecting ? new Error("the attempt has ended") : undefined));
  });
}

const clients: { http?: Promise<typeof import("node:http")>; https?: Promise<typeof import("node:https")> } = {};

/**
 * Returns `node:https` or `node:http`, which it loads on first use. Most processes need neither module. In a bundle,
 * each `import()` copies all exports, so the result is kept.
 */
function loadClient(isSecure: boolean) {
  if (isSecure) {
    clients.https ??= import("node:https");
    return clients.https;
  }
  clients.http ??= import("node:http");
  return clients.http;
}

function authorization({ username, password }: URL): Record<string, string> {
  // Unlike decodeURIComponent, unescape accepts any bytes and a stray percent sign.
  return username || password ? { Authorization: `Basic ${btoa(unescape(`${username}:${password}`))}` } : {};
}

function sendAndReceive(
  request: ClientRequest,
  { confirmServer, needsBody, connection }: HttpRequest,
): Promise<HttpReply> {
  return new Promise((resolve, reject) => {
    let response: IncomingMessage | undefined;
    let receivedBytes = 0;
    let receivedParts = 0;
    const send = () => {
      try {
        confirmServer?.();
        request.end();
      } catch (error) {
        reject(error);
        request.destroy();
      }
    };
    const giveUp = () => {
      resolve({ kind: "too-large", status: response?.statusCode });
      request.destroy();
    };
    const limitSize = (data: Buffer) => {
      receivedBytes += data.length;
      if (receivedBytes > MAX_REPLY_BYTES) giveUp();
    };
    const limitParts = () => {
      if (receivedParts++ === MAX_REPLY_PARTS) giveUp();
    };
    request.on("information", limitParts);
    request.on("socket", (socket) => {
      socket.prependListener("data", limitSize);
      if (connection) send();
      else socket.once("connect", send);
    });
    request.on("response", (message) => {
      response = message;
      const status = message.statusCode ?? 0;
      const { location } = message.headers;
      const chunks: Buffer[] = [];
      const finish = () =>
        resolve({ kind: "complete", status, body: Buffer.concat(chunks), ...(location && { location }) });
      message.on("data", limitParts);
      message.on("data", (chunk) => chunks.push(chunk)).on("end", finish);
      if (needsBody?.(status) === false) finish();
    });
    request.on("error", (error: NodeJS.ErrnoException) => {
      // Anything after a complete reply does not matter.
      if (response?.complete) return;
      const isUntrusted = (request.socket as TLSSocket | null)?.authorizationError === error.code;
      if (error.code?.startsWith("HPE_")) resolve({ kind: "not-http" });
      else if (error.code && isUntrusted) resolve({ kind: "untrusted", error });
      else reject(error);
    });
    request.on("close", () => {
      if (!response?.complete) resolve({ kind: "cut-off" });
    });
  });
}
