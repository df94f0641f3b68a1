/** Requests to a server, over HTTP or a Unix socket. A server has one second to answer. */
import { existsSync, readFileSync } from "node:fs";
import type { ClientRequest } from "node:http";
import { connect } from "node:net";
import type { SecureContext, TLSSocket } from "node:tls";
import type { Millis } from "../../../core/model/duration.js";
import { isShortage } from "../agent.js";

const TIME_LIMIT_MS: Millis = 1000;
/** Node.js has its own list, which lacks the authorities that the administrator has added. */
export const SYSTEM_AUTHORITIES = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"];

export type NoReply = "refused" | "timeout" | "invalid";

let secureContext: SecureContext | undefined;

/**
 * Resolves with the HTTP status, once the whole response has arrived, or with "untrusted" if the server's certificate
 * cannot be verified. The scheme defaults to http.
 */
export async function requestUrl(
  url: string,
  signal: AbortSignal,
  extraHeaders: Readonly<Record<string, string>> = {},
): Promise<number | "untrusted" | NoReply> {
  const target = url.includes("://") ? url : `http://${url}`;
  if (!/^https?:/i.test(target) || !URL.canParse(target)) return "invalid";
  const isSecure = /^https:/i.test(target);
  const { get } = await (isSecure ? import("node:https") : import("node:http"));
  const headers = { "User-Agent": "quorate", Accept: "*/*", ...extraHeaders };
  const tls = isSecure && { secureContext: await systemSecureContext() };
  return exchange<number | "untrusted">(signal, (resolve, fail): ClientRequest => {
    const request = get(target, { agent: false, headers, insecureHTTPParser: true, ...tls }, (response) => {
      response.on("error", fail).on("end", () => resolve(response.statusCode ?? 0));
      response.resume();
    });
    return request.on("error", (error) => {
      if ((request.socket as TLSSocket | null)?.authorizationError) resolve("untrusted");
      else fail(error);
    });
  });
}

/** Sends one line, and resolves with all that the server sends before it closes the connection. */
export function querySocket(path: string, line: string, signal: AbortSignal): Promise<{ text: string } | NoReply> {
  return exchange<{ text: string }>(signal, (resolve, fail) => {
    let text = "";
    return connect({ path })
      .setEncoding("latin1")
      .on("data", (chunk) => {
        text += chunk;
      })
      .on("end", () => resolve({ text }))
      .on("error", fail)
      .end(`${line}\n`);
  });
}

async function systemSecureContext(): Promise<SecureContext> {
  const { createSecureContext } = await import("node:tls");
  const file = SYSTEM_AUTHORITIES.find(existsSync);
  secureContext ??= createSecureContext(file ? { ca: readFileSync(file) } : {});
  return secureContext;
}

/** Rejects only if the action is aborted, or this process lacks resources. */
async function exchange<T>(
  signal: AbortSignal,
  open: (resolve: (reply: T) => void, fail: (error: Error) => void) => { destroy(): unknown },
): Promise<T | NoReply> {
  signal.throwIfAborted();
  let cleanUp: (() => void) | undefined;
  return new Promise<T | NoReply>((resolve, reject) => {
    const connection = open(resolve, (error) => {
      // A host name with several addresses gives one error for each.
      const cause: NodeJS.ErrnoException = error instanceof AggregateError ? error.errors[0] : error;
      // The backlog of a Unix socket is full.
      if (cause.code === "EAGAIN") resolve("timeout");
      else if (isShortage(cause)) reject(cause);
      else resolve(cause.syscall === "connect" ? "refused" : "invalid");
    });
    const abort = () => reject(signal.reason);
    const stopTimer = startTimer(TIME_LIMIT_MS, () => resolve("timeout"));
    signal.addEventListener("abort", abort);
    cleanUp = () => {
      stopTimer();
      signal.removeEventListener("abort", abort);
      connection.destroy();
    };
  }).finally(() => cleanUp?.());
}

/**
 * Counts a time limit in steps, and returns a function that cancels it. The work takes several turns of the event loop,
 * so a pause of this process must not use up its time.
 */
export function startTimer(limitMs: Millis, expire: () => void): () => void {
  const STEPS = 10;
  let remaining = STEPS;
  const timer = setInterval(() => --remaining === 0 && expire(), limitMs / STEPS);
  return () => clearInterval(timer);
}
