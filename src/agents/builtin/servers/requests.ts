/** Requests to a server, over HTTP or a Unix socket. A server has one second to answer. */
import { connect, isIP } from "node:net";
import type { SecureContext } from "node:tls";
import { passwordOrigin, unbracketedHost, urlPort } from "../../../core/cib/health/check-settings.js";
import type { Millis } from "../../../core/model/duration.js";
import type { PublicText } from "../../../core/model/public-text.js";
import { type AgentCall, isShortage } from "../agent.js";
import { AttemptLimit } from "../attempt-limit.js";
import { type ListenerGuard, recordGuard, WrongListener } from "../checks/listener-guards.js";
import { trustOfCall } from "../checks/listener-trust.js";
import { addressesOf, tryEach } from "../checks/network-checkers.js";
import { type HttpReply, type HttpRequest, httpGet, loadAuthorities } from "../http-client.js";

const TIME_LIMIT_MS: Millis = 1000;
/** HAProxy's statistics take some hundred bytes for each server. */
export const MAX_SOCKET_REPLY_MIB = 8;

export type NoReply = "refused" | "timeout" | "invalid";

export type SocketReply =
  { readonly kind: "answered"; readonly text: string } | { readonly kind: NoReply | "too-large" };

/** Nothing was sent, because the listener is not the recorded service. */
export interface Withheld {
  readonly kind: "withheld";
  readonly reason: PublicText;
}

let secureContext: SecureContext | undefined;

/**
 * Resolves with the HTTP status, once the response or its first MiB has arrived, or with "untrusted" if the server's
 * certificate cannot be verified, or with `Withheld`. The scheme defaults to http.
 */
export async function requestUrl(
  text: string,
  call: AgentCall,
  extraHeaders: Readonly<Record<string, string>> = {},
): Promise<number | "untrusted" | Withheld | NoReply> {
  const target = text.includes("://") ? text : `http://${text}`;
  if (!/^https?:/i.test(target) || !URL.canParse(target)) return "invalid";
  const url = new URL(target);
  if (url.protocol === "https:") secureContext ??= await loadAuthorities();
  const request = { url, headers: { "User-Agent": "quorate", ...extraHeaders }, tls: { secureContext } };
  // With https, the certificate identifies the server.
  const guard = url.protocol === "http:" ? await guardOf(url, call) : undefined;
  const reply = await exchange(call.signal, (limit) =>
    guard ? getGuarded(request, guard, limit) : httpGet(request, limit),
  );
  switch (reply.kind) {
    case "withheld":
      return reply;
    case "complete":
    case "too-large":
      return reply.status ?? "invalid";
    case "cut-off":
    case "not-http":
      return "invalid";
    default:
      return reply.kind;
  }
}

async function guardOf(url: URL, call: AgentCall): Promise<ListenerGuard> {
  const port = { host: unbracketedHost(url), port: urlPort(url), protocol: "tcp" } as const;
  const hasPassword = passwordOrigin({ target: url.href }) !== undefined;
  const trust = trustOfCall(call, port, { occasion: "set-up", hasPassword });
  // The first look must not use up the server's second. Only a host name could make it wait for long.
  if (isIP(port.host) || port.host === "localhost") await trust.begin()?.catch(() => undefined);
  return recordGuard(trust, "tcp", hasPassword);
}

/** Resolves like `httpGet`, but sends nothing to a user who has taken a port that the server does not use. */
async function getGuarded(
  request: HttpRequest,
  guard: ListenerGuard,
  limit: AttemptLimit,
): Promise<HttpReply | Withheld> {
  const { url } = request;
  try {
    return await tryEach(await addressesOf(unbracketedHost(url))(), async (address) =>
      httpGet({ ...request, address, confirmServer: await guard(address, urlPort(url)) }, limit),
    );
  } catch (error) {
    if (error instanceof WrongListener && error.listener === "other-user")
      return { kind: "withheld", reason: error.reason };
    throw error;
  }
}

/** Sends one line, and resolves with all that the server sends before it closes the connection. */
export function querySocket(path: string, line: string, signal: AbortSignal): Promise<SocketReply> {
  return exchange(signal, async (limit): Promise<SocketReply> => {
    const socket = connect({ path }).setEncoding("latin1").end(`${line}\n`);
    limit.onEnd(() => socket.destroy());
    let text = "";
    for await (const chunk of socket) {
      text += chunk;
      if (text.length > MAX_SOCKET_REPLY_MIB * 2 ** 20) return { kind: "too-large" };
    }
    return { kind: "answered", text };
  });
}

/** Applies the time limit. Rejects only if the action is aborted, or this process lacks resources. */
async function exchange<T>(
  signal: AbortSignal,
  ask: (limit: AttemptLimit) => Promise<T>,
): Promise<T | { readonly kind: NoReply }> {
  signal.throwIfAborted();
  const limit = new AttemptLimit();
  return new Promise<T | { readonly kind: NoReply }>((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener("abort", abort);
    limit.onEnd(() => signal.removeEventListener("abort", abort));
    limit.onEnd(startTimer(TIME_LIMIT_MS, () => resolve({ kind: "timeout" })));
    ask(limit).catch(classifyError).then(resolve, reject);
  }).finally(() => limit.end());
}

function classifyError(error: Error): { readonly kind: NoReply } {
  if (error instanceof WrongListener) return { kind: "refused" };
  // A host name with several addresses gives one error for each.
  const cause: NodeJS.ErrnoException = error instanceof AggregateError ? error.errors[0] : error;
  // The backlog of a Unix socket is full.
  if (cause.code === "EAGAIN") return { kind: "timeout" };
  if (isShortage(cause)) throw cause;
  return { kind: cause.syscall === "connect" ? "refused" : "invalid" };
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
