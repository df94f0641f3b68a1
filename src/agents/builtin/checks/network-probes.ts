/** The checks that ask over the network. Each attempt makes a new connection, as a new client would. */
import { promises as dns, type LookupAddress } from "node:dns";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { type IncomingMessage, request } from "node:http";
import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls, createSecureContext } from "node:tls";
import type { CheckAttempt } from "../../../core/cib/check-results.js";
import type { CheckTarget } from "../../../core/cib/check-settings.js";
import type { Millis } from "../../../core/model/duration.js";
import { publicText } from "../../../core/model/public-text.js";
import { linkIndex } from "../../../linux/netlink/links.js";
import { ping } from "../../../linux/ping.js";
import { type AttemptLimit, failed, type Probe, type ProbeContext, passed, refreshed } from "./probe.js";

export type Target<Kind> = Extract<CheckTarget, { readonly kind: Kind }>;

const MAX_REPLY_BYTES = 1024 * 1024;
const LOOKUP_AGE_MS: Millis = 10_000;
const CA_AGE_MS: Millis = 60_000;
/** The host's trusted certificates, on Debian and on Red Hat. Node.js would use a list of its own. */
const SYSTEM_CA_FILES = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"];

/** All lookups share a few threads, so an attempt must not wait for one each time. */
function addressesOf(host: string): () => Promise<LookupAddress[]> {
  const family = isIP(host);
  return family
    ? async () => [{ address: host, family }]
    : refreshed(LOOKUP_AGE_MS, () => dns.lookup(host, { all: true }));
}

/** Returns a function that connects to the first of the host's addresses that accepts. */
function connector(host: string, port: number): (limit: AttemptLimit) => Promise<Socket> {
  const lookUp = addressesOf(host);
  return async (limit) => {
    const addresses = await lookUp();
    const socket = connect({ host, port, autoSelectFamily: true, lookup: (_, __, done) => done(null, addresses) });
    limit.onEnd(() => socket.destroy());
    return new Promise((resolve, reject) => socket.on("error", reject).on("connect", () => resolve(socket)));
  };
}

export function tcpProbe({ host, port }: Target<"tcp">): Probe {
  const open = connector(host, port);
  return { attempt: (limit) => open(limit).then(() => passed(publicText`connected`)) };
}

/** Redirects are not followed. */
export function httpProbe(target: Target<"http">): Probe {
  const url = new URL(target.url);
  const isTls = url.protocol === "https:";
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const open = connector(host, Number(url.port) || (isTls ? 443 : 80));
  const secure = isTls ? tlsStarter(target, target.host?.replace(/:\d+$/, "") ?? host) : undefined;
  const credentials = url.username && Buffer.from(unescape(`${url.username}:${url.password}`), "latin1");
  const headers = [
    ...["Host", target.host ?? url.host, "User-Agent", "quorate-check", "Accept", "*/*", "Connection", "close"],
    ...(credentials ? ["Authorization", `Basic ${credentials.toString("base64")}`] : []),
  ];
  const path = url.pathname + url.search;
  return {
    async attempt(limit) {
      const plain = await open(limit);
      const socket = (await secure?.(plain)) ?? plain;
      return new Promise((resolve, reject) => {
        request({ path, headers: headers as never, createConnection: () => socket })
          .on("error", reject)
          .on("response", (response) => judgeReply(response.on("error", reject), target, resolve))
          .end();
      });
    },
  };
}

function tlsStarter({ caFile, verify }: Target<"http">, host: string): (socket: Socket) => Promise<Socket> {
  const context = refreshed(caFile ? CA_AGE_MS : 60 * CA_AGE_MS, async () => {
    const file = verify && (caFile ?? SYSTEM_CA_FILES.find(existsSync));
    return createSecureContext({ ca: file ? await readFile(file) : [] });
  });
  const options = { host, rejectUnauthorized: verify, ...(!isIP(host) && { servername: host }) };
  return async (socket) => {
    const secure = connectTls({ ...options, socket, secureContext: await context() });
    return new Promise((resolve, reject) => secure.on("error", reject).on("secureConnect", () => resolve(secure)));
  };
}

/** Reads the whole body even if no text is expected, because a server that cannot finish a reply is not sound. */
function judgeReply(
  response: IncomingMessage,
  { statuses, expect }: Target<"http">,
  done: (attempt: CheckAttempt) => void,
) {
  const status = response.statusCode ?? 0;
  const reason = publicText`HTTP status ${status}`;
  if (!statuses.some(([first, last]) => first <= status && status <= last)) return done(failed(reason));
  const wanted = Buffer.from(expect ?? "");
  let [size, isFound, tail] = [0, !expect, Buffer.alloc(0)];
  response.on("data", (chunk: Buffer) => {
    size += chunk.length;
    if (size > MAX_REPLY_BYTES) return done(failed(publicText`the reply is larger than 1 MiB`));
    if (isFound) return;
    tail = Buffer.concat([tail.subarray(-wanted.length), chunk]);
    isFound = tail.includes(wanted);
  });
  response.on("end", () => done(isFound ? passed(reason) : failed(publicText`${reason} without the expected text`)));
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
