/** Asks the proxy on this node for `/` or for its certificate, as a client of its service address would. */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import type { SecureVersion } from "node:tls";
import { AttemptLimit } from "../../agents/builtin/attempt-limit.js";
import { type HttpReply, httpGet } from "../../agents/builtin/http-client.js";
import { startTimer } from "../../agents/builtin/servers/requests.js";
import { urlPort } from "../../core/cib/health/check-settings.js";
import { isSamePort } from "../../core/cib/health/probe-results.js";
import { ATTEMPT_TIMEOUT_MS } from "../../core/health/probe/tasks.js";
import {
  type Endpoint,
  type HttpEndpoint,
  type Site,
  type SurveyedCertificate,
  type SurveyedReply,
  urlOf,
} from "../../core/health/survey/survey.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { sourceAddress } from "../../linux/half-open.js";
import { connectOverLoopback } from "../../linux/loopback-connection.js";
import { describeCertificate } from "./certificates.js";

/** A standby reaches a wildcard listener at the node's own address, and any other over the loopback interface. */
export type Route = "service-address" | "node-address" | "loopback";

interface RequestContext {
  readonly route: Route;
  /** All listeners of the proxy. */
  readonly listeners: readonly Endpoint[];
  /** The configuration has rules that read the client's address. */
  readonly filtersBySource: boolean;
  /** It counts the requests of each client, and may deny the burst of the test itself. */
  readonly limitsRates: boolean;
}

/** A part is absent if the attempt says nothing about what clients would get. */
export interface Visit {
  readonly reply?: SurveyedReply;
  readonly certificate?: SurveyedCertificate | undefined;
  readonly failedHandshake?: Site;
}

type Grade = Pick<SurveyedReply, "grade" | "description">;

const NO_REPLY: HttpReply = { kind: "cut-off" };
const FORBIDDEN = 403;
/** A request for a password, and a rate limit, come from a site that works. */
const SOUND_CLIENT_ERRORS = [401, 429];

/** Resolves with the graded reply, and with the certificate of an HTTPS endpoint. */
export async function requestRoot(endpoint: HttpEndpoint, context: RequestContext): Promise<Visit> {
  const url = new URL(urlOf(endpoint));
  return withConnection(endpoint, context.route, async (socket, limit, timeout): Promise<Visit> => {
    const tls = endpoint.scheme === "https" ? await startTls(endpoint, socket) : undefined;
    const connection = tls?.connection ?? socket;
    const request = { url, connection, headers: { "User-Agent": "quorate-canary" }, needsBody: () => false };
    const reply = await Promise.race([httpGet(request, limit).catch(() => NO_REPLY), timeout]);
    const certificate = tls?.certificate();
    if (!isRepresentative(reply, context)) return { certificate };
    const status = reply?.kind === "complete" ? reply.status : undefined;
    return { certificate, reply: { ...endpoint, status, ...gradeReply(reply, url, endpoint, context.listeners) } };
  });
}

/**
 * Resolves with the certificate that a TLS handshake shows. The extent `hello` sends only the ClientHello, which is enough
 * in TLS 1.3. After a whole handshake a proxy in TCP mode would connect to a server, which may count that as an attack.
 */
export async function shakeHands(site: Site, route: Route, extent: "hello" | "whole"): Promise<Visit> {
  return withConnection(site, route, async (socket, limit, timeout): Promise<Visit> => {
    const tls = await (extent === "hello" ? startTls(site, passFirstWrite(socket), "TLSv1.3") : startTls(site, socket));
    limit.onEnd(() => tls.connection.destroy());
    const ended = new Promise((resolve) => tls.connection.on("secureConnect", resolve).on("close", resolve));
    await Promise.race([ended, timeout]);
    const certificate = tls.certificate();
    return certificate ? { certificate } : { failedHandshake: site };
  });
}

/** Returns a stream that receives all that the socket does, but discards every write after the first. */
function passFirstWrite(socket: Socket): Duplex {
  const stream = new Duplex({
    read: () => socket.resume(),
    write(chunk, _encoding, done) {
      if (socket.bytesWritten === 0) socket.write(chunk);
      done();
    },
  });
  socket.on("data", (chunk) => stream.push(chunk) || socket.pause()).on("close", () => stream.push(null));
  return stream;
}

/** Returns whether clients would get the same reply. */
function isRepresentative(reply: HttpReply | undefined, context: RequestContext): boolean {
  const isForbidden = reply?.kind === "complete" && reply.status === FORBIDDEN;
  if (isForbidden && context.limitsRates) return false;
  const isTurnedAway = isForbidden || reply?.kind !== "complete";
  // A list of allowed networks rarely includes 127.0.0.1. The holder asks from the clients' network.
  return !(isTurnedAway && context.route === "loopback" && context.filtersBySource);
}

/** Resolves with the result of `use`, or with an empty visit if there is no connection. `use` must end at `timeout`. */
async function withConnection(
  endpoint: Endpoint,
  route: Route,
  use: (socket: Socket, limit: AttemptLimit, timeout: Promise<undefined>) => Promise<Visit>,
): Promise<Visit> {
  const limit = new AttemptLimit();
  const timeout = new Promise<undefined>((resolve) =>
    limit.onEnd(startTimer(ATTEMPT_TIMEOUT_MS, () => resolve(undefined))),
  );
  try {
    const socket = await Promise.race([open(endpoint, route, limit).catch(() => undefined), timeout]);
    return socket ? await use(socket, limit, timeout) : {};
  } finally {
    // Node.js can crash if a socket is destroyed during a callback of the TLS connection that wraps it.
    await yieldToEvents();
    limit.end();
  }
}

async function open({ address, port }: Endpoint, route: Route, limit: AttemptLimit): Promise<Socket> {
  const socket =
    route === "loopback"
      ? await connectOverLoopback({ address, port })
      : connect(port, route === "node-address" ? sourceAddress(address) : address);
  socket.on("error", () => undefined);
  limit.onEnd(() => socket.destroy());
  if (socket.connecting) await once(socket, "connect");
  return socket;
}

/**
 * Begins a TLS handshake. `certificate` returns undefined until that has ended. The certificate is not verified: the
 * request neither has a secret nor leaves the node.
 */
async function startTls(site: Site, socket: Duplex, minVersion?: SecureVersion) {
  const tls = await import("node:tls");
  const connection = tls.connect({ socket, servername: site.host, minVersion, ca: [], rejectUnauthorized: false });
  let certificate: SurveyedCertificate | undefined;
  connection.on("error", () => undefined);
  connection.once("secureConnect", () => {
    // Node.js completes the chain from the trusted certificates, of which `ca` leaves none.
    certificate = unlessThrown(() => describeCertificate(site, connection.getPeerCertificate(true)));
  });
  return { connection, certificate: () => certificate };
}

function gradeReply(
  reply: HttpReply | undefined,
  url: URL,
  { address }: Endpoint,
  listeners: readonly Endpoint[],
): Grade {
  if (!reply) return { grade: "failed", description: "no reply in time" };
  if (reply.kind !== "complete") return { grade: "broken", description: "no HTTP reply" };
  const { status, location } = reply;
  const description = `HTTP status ${status}`;
  if (status >= 500) return { grade: "failed", description };
  if (status >= 400) return { grade: SOUND_CLIENT_ERRORS.includes(status) ? "served" : "rejected", description };
  const target = status >= 300 && location && URL.canParse(location, url.href) ? new URL(location, url) : undefined;
  if (target?.hostname !== url.hostname) return { grade: "served", description };
  if (target.href === url.href) return { grade: "broken", description: "a redirect to itself" };
  const port = urlPort(target);
  if (listeners.some((each) => isSamePort(each, { address, port }))) return { grade: "served", description };
  return { grade: "broken", description: `a redirect to the closed port ${port}` };
}
