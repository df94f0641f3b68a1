/** Asks the proxy on this node for `/`, as a client of its service address would. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { AttemptLimit } from "../../agents/builtin/attempt-limit.js";
import { type HttpReply, httpGet } from "../../agents/builtin/http-client.js";
import { startTimer } from "../../agents/builtin/servers/requests.js";
import { ATTEMPT_TIMEOUT_MS } from "../../core/address-probe/tasks.js";
import { urlPort } from "../../core/cib/health/check-settings.js";
import { isSamePort } from "../../core/cib/health/probe-results.js";
import { type Endpoint, type HttpEndpoint, type SurveyedReply, urlOf } from "../../core/survey/survey.js";
import { sourceAddress } from "../../linux/half-open.js";
import { connectOverLoopback } from "../../linux/loopback-connection.js";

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

type Grade = Pick<SurveyedReply, "grade" | "description">;

const NO_REPLY: HttpReply = { kind: "cut-off" };
const FORBIDDEN = 403;
/** A request for a password, and a rate limit, come from a site that works. */
const SOUND_CLIENT_ERRORS = [401, 429];

/** Resolves with the graded reply, or with undefined if the attempt says nothing about what clients would get. */
export async function requestRoot(endpoint: HttpEndpoint, context: RequestContext): Promise<SurveyedReply | undefined> {
  const url = new URL(urlOf(endpoint));
  const limit = new AttemptLimit();
  const timeout = new Promise<undefined>((resolve) =>
    limit.onEnd(startTimer(ATTEMPT_TIMEOUT_MS, () => resolve(undefined))),
  );
  try {
    const socket = await Promise.race([open(endpoint, context.route, limit).catch(() => undefined), timeout]);
    if (!socket) return undefined;
    const reply = await Promise.race([get(url, endpoint.host, socket, limit).catch(() => NO_REPLY), timeout]);
    const isForbidden = reply?.kind === "complete" && reply.status === FORBIDDEN;
    if (isForbidden && context.limitsRates) return undefined;
    const isTurnedAway = isForbidden || reply?.kind !== "complete";
    // A list of allowed networks rarely includes 127.0.0.1. The holder asks from the clients' network.
    if (isTurnedAway && context.route === "loopback" && context.filtersBySource) return undefined;
    return { ...endpoint, ...gradeReply(reply, url, endpoint, context.listeners) };
  } finally {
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
 * Returns the reply to a GET request over the socket. The certificate is not verified: the request neither has a secret
 * nor leaves the node.
 */
async function get(url: URL, servername: string | undefined, socket: Socket, limit: AttemptLimit): Promise<HttpReply> {
  const tls = url.protocol === "https:" ? await import("node:tls") : undefined;
  const connection =
    tls?.connect({ socket, servername, ca: [], rejectUnauthorized: false }).on("error", () => undefined) ?? socket;
  return httpGet({ url, connection, headers: { "User-Agent": "quorate-canary" }, needsBody: () => false }, limit);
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
