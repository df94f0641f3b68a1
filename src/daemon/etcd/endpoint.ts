/** The connections to one etcd member, and the login there. */
import http from "node:http";
import https from "node:https";
import { createSecureContext } from "node:tls";
import type { EtcdOptions } from "../../core/cib/membership/membership-config.js";
import type { EtcdRequest, EtcdSuccess } from "../../core/cluster/etcd/messages.js";
import { unlessThrown } from "../../core/model/invariant.js";
import type { EtcdCredentials } from "./credentials.js";
import {
  AuthenticationDisabledError,
  connectionError,
  EtcdError,
  invalidResponse,
  leaseNotFound,
  StaleTokenError,
  serverError,
} from "./failures.js";
import { decodeError, decodeResponse, decodeToken, encodeLogin, encodeRequest, type GatewayCall } from "./gateway.js";

const MAX_RESPONSE_BYTES = 1024 * 1024;
/**
 * A call may outlast the timeout of its request by this much. Otherwise a timeout that suffices for a request, but not
 * for a handshake and a login, would never let a connection be established.
 */
const GRACE_MS = 3000;
const MIN_LOGIN_BACKOFF_MS = 2500;
const MAX_LOGIN_BACKOFF_MS = 60_000;
const LOGIN_BACKOFF_FACTOR = 25;
/**
 * How long a login may take once its connection is established. When many nodes log in at once, etcd completes the
 * abandoned password checks too, so retrying sooner would keep it overloaded.
 */
const LOGIN_TIMEOUT_MS = 120_000;
/** Detects a member that is lost during a login. */
const TCP_KEEPALIVE_MS = 1000;
/** For the same reason, a timeout discards a token only once it is this many times as old as its login took. */
const MIN_TOKEN_AGE_FACTOR = 4;

/**
 * Returns the least delay after a rejected login that took `loginMs`. Checking a password costs etcd about 100 ms of
 * CPU time, and a slower login shows that many nodes are trying. The backoff never shrinks, or they would overload etcd
 * again.
 */
export function nextLoginBackoff(previousMs: number, loginMs: number): number {
  return Math.min(Math.max(MIN_LOGIN_BACKOFF_MS, previousMs, LOGIN_BACKOFF_FACTOR * loginMs), MAX_LOGIN_BACKOFF_MS);
}

export class Endpoint {
  private readonly agent: http.Agent;
  /** Shared by concurrent requests. The token is undefined if etcd needs none. */
  private login: Promise<string | undefined> | undefined;
  private keepTokenUntil = 0;
  private loginBackoffMs = 0;

  constructor(
    readonly url: string,
    private readonly options: EtcdOptions,
    private readonly credentials: EtcdCredentials,
  ) {
    const { ca, cert, key } = credentials;
    const pool = { keepAlive: true, maxFreeSockets: 4 };
    this.agent = this.isSecure
      ? new https.Agent({ ...pool, secureContext: createSecureContext({ ca, cert, key }) })
      : new http.Agent(pool);
  }

  /** Rejects with an EtcdError. `deadline` is in terms of `performance.now()`; nothing is sent after it. */
  async send(request: EtcdRequest, deadline: number): Promise<EtcdSuccess> {
    const { prefix } = this.options;
    const json = await this.callWithLogin(encodeRequest(request, prefix), deadline);
    const result = decodeResponse(request, json, prefix);
    if (!result) throw invalidResponse(this.url, JSON.stringify(json));
    if (request.kind === "lease-keepalive" && (result.lease?.ttlSeconds ?? 0) <= 0) throw leaseNotFound();
    return result;
  }

  /** Closes each connection as soon as it is idle. */
  close(): void {
    this.agent.maxFreeSockets = 0;
    this.closeIdleSockets();
  }

  private closeIdleSockets(): void {
    for (const sockets of Object.values(this.agent.freeSockets)) for (const socket of sockets ?? []) socket.destroy();
  }

  private get isSecure(): boolean {
    return this.url.startsWith("https:");
  }

  private async callWithLogin(call: GatewayCall, deadline: number, mayRepeat = true): Promise<unknown> {
    this.login ??= this.logIn(deadline);
    const { login } = this;
    const token = await login;
    if (performance.now() >= deadline) throw this.timeoutError();
    try {
      return await this.call(call, token, deadline);
    } catch (error) {
      const { failureCause } = error as EtcdError;
      // Authentication may have been turned on since the login.
      const needsLogin = error instanceof StaleTokenError || (token === undefined && failureCause === "permission");
      // A token contains a log index. An etcd that was restored to an earlier one does not reject the token, but lets
      // the request wait for that index.
      const mayBeRestored =
        (failureCause === "timeout" || failureCause === "unreachable") && performance.now() >= this.keepTokenUntil;
      if ((needsLogin || mayBeRestored) && this.login === login) this.login = undefined;
      if (!needsLogin || !mayRepeat) throw error;
      return this.callWithLogin(call, deadline, false);
    }
  }

  private async logIn(deadline: number): Promise<string | undefined> {
    const { user } = this.options;
    if (user === undefined) return undefined;
    const startedAt = performance.now();
    // Only a new connection shows that the member is alive, and worth waiting for.
    this.closeIdleSockets();
    try {
      const login = encodeLogin(user, this.credentials.password ?? "");
      const token = decodeToken(await this.call(login, undefined, deadline, LOGIN_TIMEOUT_MS));
      if (token === undefined) throw invalidResponse(this.url, "no token");
      this.keepTokenUntil = performance.now() + MIN_TOKEN_AGE_FACTOR * (performance.now() - startedAt);
      this.loginBackoffMs = 0;
      return token;
    } catch (error) {
      // Like etcdctl, so that authentication can be turned on or off without an outage.
      if (error instanceof AuthenticationDisabledError) return undefined;
      const forget = () => {
        this.login = undefined;
      };
      const { failureCause = "other", message } = error as EtcdError;
      if (failureCause === "authentication") {
        this.loginBackoffMs = nextLoginBackoff(this.loginBackoffMs, performance.now() - startedAt);
        // The jitter separates nodes that were rejected together.
        setTimeout(forget, this.loginBackoffMs * (1 + Math.random())).unref();
      } else forget();
      // The request itself was not sent.
      throw new EtcdError(failureCause, message);
    }
  }

  /**
   * Returns the JSON reply to a gateway call, or throws EtcdError. `connectedLimitMs` replaces the deadline from the
   * moment when a new connection is established.
   */
  private async call(
    call: GatewayCall,
    token: string | undefined,
    deadline: number,
    connectedLimitMs?: number,
  ): Promise<unknown> {
    const { status, text } = await this.post(call, token, deadline + GRACE_MS - performance.now(), connectedLimitMs);
    const json = unlessThrown(() => JSON.parse(text));
    const message = decodeError(json) ?? (status === 400 ? text : undefined);
    if (message !== undefined && message !== "Not Found") throw serverError(message, this.url, this.options);
    if (status !== 200 || json === undefined) throw invalidResponse(this.url, `HTTP status ${status}`);
    return json;
  }

  private post({ path, body }: GatewayCall, token: string | undefined, limitMs: number, connectedLimitMs?: number) {
    return new Promise<{ status: number; text: string }>((resolve, reject) => {
      // Without the second header, a member that has lost its leader would let the request wait.
      const headers = {
        "Content-Type": "application/json",
        "Grpc-Metadata-Hasleader": "true",
        ...(token && { Authorization: token }),
      };
      const request = (this.isSecure ? https : http).request(this.url + path, {
        method: "POST",
        agent: this.agent,
        headers,
      });
      const abort = (error: EtcdError) => {
        reject(error);
        request.destroy();
      };
      const abortAfter = (delayMs: number) => setTimeout(() => abort(this.timeoutError()), delayMs).unref();
      let timer = abortAfter(limitMs);
      let wasConnected = false;
      const onError = (error: Error) =>
        void connectionError(error, wasConnected, this.url, this.options, this.credentials).then(reject, reject);
      request.on("socket", (socket) => {
        wasConnected = request.reusedSocket;
        if (wasConnected) return;
        socket.once("connect", () => {
          wasConnected = true;
          if (connectedLimitMs === undefined) return;
          socket.setKeepAlive(true, TCP_KEEPALIVE_MS);
          clearTimeout(timer);
          timer = abortAfter(connectedLimitMs);
        });
      });
      request.on("error", onError).on("close", () => clearTimeout(timer));
      request.on("response", (response) => {
        const chunks: Buffer[] = [];
        let length = 0;
        response.on("error", onError).on("data", (chunk: Buffer) => {
          chunks.push(chunk);
          length += chunk.length;
          if (length > MAX_RESPONSE_BYTES) abort(invalidResponse(this.url, "larger than 1 MiB"));
        });
        response.on("end", () => resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() }));
      });
      request.end(JSON.stringify(body));
    });
  }

  timeoutError(): EtcdError {
    return new EtcdError("timeout", `etcd at ${this.url} did not respond in time`, true);
  }
}
