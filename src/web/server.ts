/** The HTTP server of quorate-web: limits, authentication and security headers. The routes are in routes.ts. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { extname } from "node:path";
import type { Server as TlsServer } from "node:tls";
import Fastify, { type FastifyInstance, type FastifyRequest } from "fastify";
import { Analyst } from "./analysis.js";
import { isLoopback, limitConnections, limitPipelining } from "./connections.js";
import { isAuthorized, readKeyPair, readToken, watchCredential } from "./credentials.js";
import { Feed, type FeedOptions } from "./feed.js";
import { HttpError } from "./http-error.js";
import { addRoutes } from "./route.js";
import { apiRoutes } from "./routes.js";
import { Streams } from "./stream.js";

const DIRECTORY = new URL("../../dashboard/", import.meta.url);

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".svg": "image/svg+xml",
};

/** For the TLS handshake, and again for receiving a request. */
const REQUEST_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 30_000;
/** When the accept queue overflows, a health check has to wait for seconds until its SYN is retransmitted. */
const BACKLOG = 4096;
const METHODS = ["GET", "HEAD", "OPTIONS"];

const HEADERS = {
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "x-content-type-options": "nosniff",
  "referrer-policy": "no-referrer",
  "cross-origin-resource-policy": "same-origin",
  "cross-origin-opener-policy": "same-origin",
  "cache-control": "no-store",
};

export interface ServerOptions extends FeedOptions {
  readonly host: string;
  readonly port: number;
  readonly version: string;
  readonly tls?: { readonly certificateFile: string; readonly keyFile: string } | undefined;
  readonly tokenFile?: string | undefined;
}

/** Resolves to a function that stops the server. Rejects if the credentials are unusable or the address is in use. */
export async function startServer(options: ServerOptions): Promise<() => void> {
  const { host, port, version, log } = options;
  const app = createApp(options);
  const closeConnections = limitConnections(app.server);
  limitPipelining(app.server);
  guardRequests(app, options, closeConnections);
  const feed = new Feed(options);
  // Overviews have a thread of their own, so that simulations cannot hold up the dashboard.
  const analyst = new Analyst();
  const overviews = new Analyst();
  addRoutes(app, apiRoutes({ feed, analyst, overviews, streams: new Streams(feed, overviews), version }));
  addDashboard(app);
  app.setNotFoundHandler(() => {
    throw new HttpError(404, "no such path; see /api/v1/openapi.json");
  });
  app.setErrorHandler((error: Error & { statusCode?: number }, request, reply) => {
    const { statusCode = 500 } = error;
    if (statusCode === 500) log(`internal error in ${request.routeOptions.url}, please report it: ${error.stack}`);
    // A challenge to the dashboard's own requests would open a password dialog at each retry.
    if (statusCode === 401 && request.headers["sec-fetch-dest"] !== "empty")
      reply.header("www-authenticate", 'Basic realm="Quorate: the password is the access token"');
    if (statusCode === 405) reply.header("allow", METHODS.join(", "));
    if (statusCode === 429) reply.header("retry-after", "1");
    reply.code(statusCode).send({ error: statusCode === 500 ? "internal error; see the log" : error.message });
  });
  await app.listen({ host, port, backlog: BACKLOG });
  void feed.run();
  return () => {
    app.server.close();
    closeConnections();
    feed.stop();
    analyst.stop();
    overviews.stop();
  };
}

function createApp({ tls, log }: ServerOptions): FastifyInstance {
  const http = { headersTimeout: REQUEST_TIMEOUT_MS, connectionsCheckingInterval: 1000 };
  const common = {
    requestTimeout: REQUEST_TIMEOUT_MS,
    connectionTimeout: IDLE_TIMEOUT_MS,
    keepAliveTimeout: IDLE_TIMEOUT_MS,
    exposeHeadRoutes: true,
    routerOptions: { maxParamLength: 256, ignoreTrailingSlash: true },
  };
  if (!tls) return Fastify({ ...common, http });
  const read = () => readKeyPair(tls.certificateFile, tls.keyFile);
  const pair = read();
  const app = Fastify({ ...common, https: { ...http, ...pair, handshakeTimeout: REQUEST_TIMEOUT_MS } });
  const apply = (renewed: typeof pair) => {
    (app.server as TlsServer).setSecureContext(renewed);
    log(`loaded a new certificate from ${tls.certificateFile}`);
  };
  watchCredential(pair, read, apply, log);
  return app as unknown as FastifyInstance;
}

function guardRequests(app: FastifyInstance, { tokenFile, log }: ServerOptions, closeConnections: () => void): void {
  let token: string | undefined;
  if (tokenFile !== undefined) {
    token = readToken(tokenFile);
    const apply = (renewed: string) => {
      token = renewed;
      // Streams that were opened with the old token must end.
      closeConnections();
      log(`loaded a new access token from ${tokenFile}`);
    };
    watchCredential(token, () => readToken(tokenFile), apply, log);
  }
  app.addHook("onRequest", async (request, reply) => {
    for (const [name, value] of Object.entries(HEADERS)) reply.raw.setHeader(name, value);
    if (!METHODS.includes(request.method)) throw new HttpError(405, "this server is read-only; use crm for changes");
    if (request.routeOptions.config.isPublic) return;
    if (token === undefined) checkHost(request);
    else if (!isAuthorized(request.headers.authorization, token))
      throw new HttpError(401, "send the access token as a bearer token, or as the password with any user name");
  });
}

/**
 * Throws unless the Host header names the loopback interface. Without a token, a web page could read the API through a
 * name of its own that resolves to 127.0.0.1.
 */
function checkHost({ headers: { host = "localhost" } }: FastifyRequest): void {
  if (!isLoopback(host.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1")))
    throw new HttpError(403, "without --token-file, the Host header must be localhost or a loopback address");
}

/** Serves dist/dashboard/NAME at /NAME, and index.html at /, from memory. No request ever names a path on disk. */
function addDashboard(app: FastifyInstance): void {
  for (const name of existsSync(DIRECTORY) ? readdirSync(DIRECTORY) : []) {
    const type = CONTENT_TYPES[extname(name)];
    if (type === undefined) continue;
    const content = readFileSync(new URL(name, DIRECTORY));
    app.get(name === "index.html" ? "/" : `/${name}`, (_, reply) => void reply.type(type).send(content));
  }
}
