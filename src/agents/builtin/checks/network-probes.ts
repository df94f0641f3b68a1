/** The checks that ask over the network. Each attempt makes a new connection, as a new client would. */
import { promises as dns, type LookupAddress } from "node:dns";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import type { CheckAttempt } from "../../../core/cib/check-results.js";
import type { CheckTarget } from "../../../core/cib/check-settings.js";
import type { Millis } from "../../../core/model/duration.js";
import { publicText } from "../../../core/model/public-text.js";
import { linkIndex } from "../../../linux/netlink/links.js";
import { ping } from "../../../linux/ping.js";
import { type ReplyListener, sendRequest } from "../../../linux/tcp-client.js";
import { SYSTEM_AUTHORITIES } from "../servers/requests.js";
import { parseHttpReply } from "./http-reply.js";
import { type AttemptLimit, CUT_OFF, failed, type Probe, type ProbeContext, passed, refreshed } from "./probe.js";

export type Target<Kind> = Extract<CheckTarget, { readonly kind: Kind }>;

const MAX_REPLY_BYTES = 1024 * 1024;
const NOT_CONNECTED = ["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH", "EADDRNOTAVAIL", "EAFNOSUPPORT"];
const LOOKUP_AGE_MS: Millis = 10_000;
const CA_AGE_MS: Millis = 60_000;

/** All lookups share a few threads, so an attempt must not wait for one each time. */
function addressesOf(host: string): () => Promise<LookupAddress[]> {
  const family = isIP(host);
  return family
    ? async () => [{ address: host, family }]
    : refreshed(LOOKUP_AGE_MS, () => dns.lookup(host, { all: true }));
}

/** Sends a request to one address. Returns a function that closes the connection. */
type Transport = (address: string, listener: ReplyListener) => () => void;

/** Tries the addresses in turn, until one accepts the connection. `judge` gets the reply so far. */
async function ask(
  addresses: readonly LookupAddress[],
  transport: Transport,
  limit: AttemptLimit,
  judge: (reply: string, hasEnded: boolean) => CheckAttempt | undefined,
): Promise<CheckAttempt> {
  const [first, ...others] = addresses;
  try {
    return await new Promise<CheckAttempt>((resolve, reject) => {
      let reply = "";
      const evaluate = (hasEnded: boolean) => {
        const attempt = judge(reply, hasEnded);
        if (attempt) resolve(attempt);
      };
      const received = (text: string) => {
        reply += text;
        evaluate(text === "");
      };
      limit.onEnd(transport(first?.address ?? "", { sent: () => evaluate(false), received, failed: reject }));
    });
  } catch (error) {
    if (others.length === 0 || !NOT_CONNECTED.includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    return ask(others, transport, limit, judge);
  }
}

export function tcpProbe({ host, port }: Target<"tcp">): Probe {
  const lookUp = addressesOf(host);
  const transport: Transport = (address, listener) => sendRequest(address, port, Buffer.alloc(0), listener);
  return { attempt: async (limit) => ask(await lookUp(), transport, limit, () => passed(publicText`connected`)) };
}

/** Redirects are not followed. */
export function httpProbe(target: Target<"http">): Probe {
  const url = new URL(target.url);
  const isTls = url.protocol === "https:";
  const [host, port] = [url.hostname.replace(/^\[|\]$/g, ""), Number(url.port) || (isTls ? 443 : 80)];
  const credentials = url.username && btoa(unescape(`${url.username}:${url.password}`));
  const header = [
    `GET ${url.pathname}${url.search} HTTP/1.1`,
    ...[`Host: ${target.host ?? url.host}`, "User-Agent: quorate-check", "Accept: */*", "Connection: close"],
    ...(credentials ? [`Authorization: Basic ${credentials}`] : []),
  ];
  const request = Buffer.from(`${header.join("\r\n")}\r\n\r\n`);
  const plain: Transport = (address, listener) => sendRequest(address, port, request, listener);
  const secure = isTls ? tlsTransport(target, target.host?.replace(/:\d+$/, "") ?? host, port, request) : undefined;
  const lookUp = addressesOf(host);
  const judge = (reply: string, hasEnded: boolean) => judgeReply(reply, hasEnded, target);
  return { attempt: async (limit) => ask(await lookUp(), secure ? await secure() : plain, limit, judge) };
}

/** The certificate must be valid for `name`. */
function tlsTransport(
  { caFile, verify }: Target<"http">,
  name: string,
  port: number,
  request: Buffer,
): () => Promise<Transport> {
  return refreshed(caFile ? CA_AGE_MS : 60 * CA_AGE_MS, async (): Promise<Transport> => {
    const { connect, createSecureContext, checkServerIdentity } = await import("node:tls");
    const file = verify && (caFile ?? SYSTEM_AUTHORITIES.find(existsSync));
    const secureContext = createSecureContext({ ca: file ? await readFile(file) : [] });
    const options = { port, secureContext, rejectUnauthorized: verify, ...(!isIP(name) && { servername: name }) };
    return (host, { received, failed }) => {
      const socket = connect({ ...options, host, checkServerIdentity: (_, peer) => checkServerIdentity(name, peer) });
      socket.on("secureConnect", () => socket.write(request));
      socket
        .setEncoding("latin1")
        .on("data", received)
        .on("end", () => received(""))
        .on("error", failed);
      return () => socket.destroy();
    };
  });
}

/** Waits for the whole body even if no text is expected, because a server that cannot finish a reply is not sound. */
function judgeReply(text: string, hasEnded: boolean, { statuses, expect }: Target<"http">): CheckAttempt | undefined {
  if (text.length > MAX_REPLY_BYTES) return failed(publicText`the reply is larger than 1 MiB`);
  const reply = parseHttpReply(text, hasEnded);
  if (reply.kind === "invalid") return failed(publicText`the reply is not HTTP`);
  const { status } = reply;
  const reason = publicText`HTTP status ${status}`;
  if (status && !statuses.some(([first, last]) => first <= status && status <= last)) return failed(reason);
  if (reply.kind === "incomplete") return hasEnded ? failed(CUT_OFF) : undefined;
  const isFound = !expect || Buffer.from(reply.body, "latin1").includes(expect);
  return isFound ? passed(reason) : failed(publicText`${reason} without the expected text`);
}

export function dnsProbe({ server, name, type, expect }: Target<"dns">, { timeoutMs }: ProbeContext): Probe {
  return {
    async attempt(limit) {
      // A resolver caches answers, so each attempt has its own. Its timeout is longer than that of the attempt.
      const resolver = new dns.Resolver({ timeout: Math.min(2 * timeoutMs, 2 ** 30), tries: 2 });
      resolver.setServers([server]);
      limit.onEnd(() => resolver.cancel());
      const records = [await resolver.resolve(name, type)].flat();
      const fields = records.flatMap((record) =>
        typeof record === "string" ? record : Object.values(record).map(String),
      );
      if (!expect || fields.includes(expect)) return passed(publicText`DNS answer received`);
      return failed(publicText`DNS answer without the expected value`, fields.toSorted().join(" "));
    },
  };
}

export function pingProbe({ hosts, attempts, required }: Target<"ping">, { timeoutMs }: ProbeContext): Probe {
  const lookUps = hosts.map(addressesOf);
  const answers = async (lookUp: () => Promise<LookupAddress[]>, limit: AttemptLimit) => {
    // A name that cannot be resolved in time must not keep the other hosts from counting.
    const late = new Promise<[]>((resolve) => setTimeout(resolve, timeoutMs, []).unref());
    const [first] = await Promise.race([lookUp().catch(() => []), late]);
    const [address, device = ""] = first?.address.split("%") ?? [];
    for (let count = 0; address && count < attempts && !limit.hasEnded; count++)
      if (await ping(address, linkIndex(device) ?? 0, timeoutMs)) return true;
    return false;
  };
  return {
    limitMs: (attempts + 2) * timeoutMs,
    async attempt(limit) {
      const results = await Promise.all(lookUps.map((lookUp) => answers(lookUp, limit)));
      const silent = hosts.filter((_, index) => !results[index]);
      const count = hosts.length - silent.length;
      const reason = publicText`${count} of ${hosts.length} hosts answer`;
      return {
        hasPassed: count >= required,
        reason,
        answers: count,
        output: silent[0] && `no reply from ${silent.join(" ")}`,
      };
    },
  };
}
