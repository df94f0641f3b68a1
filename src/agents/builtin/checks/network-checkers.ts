/** The checks that ask over the network. Each attempt makes a new connection, as a new client would. */
import { promises as dns, type LookupAddress } from "node:dns";
import { isIP } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { ConnectionOptions } from "node:tls";
import type { CheckAttempt } from "../../../core/cib/health/check-results.js";
import { exposesPassword, unbracketedHost, urlPort } from "../../../core/cib/health/check-settings.js";
import type { Millis } from "../../../core/model/duration.js";
import { publicText } from "../../../core/model/public-text.js";
import { linkIndex } from "../../../linux/netlink/links.js";
import { ping } from "../../../linux/ping.js";
import type { AttemptLimit } from "../attempt-limit.js";
import { type HttpReply, httpGet, loadAuthorities, openConnection } from "../http-client.js";
import { type Checker, type CheckerContext, CUT_OFF, failed, passed, refreshed, type Target } from "./checker.js";
import { listenerGuard, WrongListener } from "./listener-guards.js";

const NOT_CONNECTED = ["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH", "EADDRNOTAVAIL", "EAFNOSUPPORT"];
const LOOKUP_AGE_MS: Millis = 10_000;
const CA_AGE_MS: Millis = 60_000;

/**
 * Returns a function that resolves the host, with a cache. All lookups share a few threads, so an attempt must not wait
 * for one each time.
 */
export function addressesOf(host: string): () => Promise<LookupAddress[]> {
  const family = isIP(host);
  return family
    ? async () => [{ address: host, family }]
    : refreshed(LOOKUP_AGE_MS, () => dns.lookup(host, { all: true }));
}

/** Resolves with the answer from the first of the addresses that accepts the connection. */
export async function tryEach<T>(
  addresses: readonly LookupAddress[],
  ask: (address: string) => Promise<T>,
): Promise<T> {
  const errors: unknown[] = [];
  for (const { address } of addresses) {
    try {
      return await repeatIfReplaced(() => ask(address));
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      if (!(error instanceof WrongListener || NOT_CONNECTED.includes(code))) throw error;
      errors.push(error);
    }
  }
  throw errors.find((error) => error instanceof WrongListener && error.listener === "other-user") ?? errors.at(-1);
}

/** A reload may replace the listener at any moment, which is no failure. */
function repeatIfReplaced<T>(ask: () => Promise<T>): Promise<T> {
  return ask().catch((error) =>
    error instanceof WrongListener && error.listener === "replaced" ? ask() : Promise.reject(error),
  );
}

export function tcpChecker({ host, port, user }: Target<"tcp">, context: CheckerContext): Checker {
  const lookUp = addressesOf(host);
  const guard = listenerGuard(user, "tcp", context);
  const ask = async (address: string, limit: AttemptLimit) => {
    const confirmServer = await guard(address, port);
    await openConnection(address, port, limit);
    confirmServer();
    return passed(publicText`connected`);
  };
  return { attempt: async (limit) => tryEach(await lookUp(), (address) => ask(address, limit)) };
}

export function httpChecker(target: Target<"http">, context: CheckerContext): Checker {
  const url = new URL(target.url);
  const headers = { Host: target.host ?? url.host, "User-Agent": "quorate-check" };
  const loadTls = url.protocol === "https:" ? tlsOptions(target, headers.Host) : undefined;
  const lookUp = addressesOf(unbracketedHost(url));
  // A verified certificate identifies the server, whichever user runs it.
  const isVerified = url.protocol === "https:" && target.verify;
  const guard = listenerGuard(target.user, "tcp", context, exposesPassword(target));
  // The body counts even if no text is expected, because a server that cannot finish a reply is not sound.
  const needsBody = (status: number) => isPassingStatus(status, target);
  const ask = async (address: string, limit: AttemptLimit) => {
    const request = { url, address, headers, tls: await loadTls?.(), needsBody };
    try {
      return judgeReply(
        await httpGet({ ...request, confirmServer: await guard(address, urlPort(url)) }, limit),
        target,
      );
    } catch (error) {
      if (!(error instanceof WrongListener && error.stranger && isVerified && !target.user)) throw error;
      const reply = await Promise.race([
        httpGet(request, limit).catch(() => undefined),
        // A stranger who never answers must still be reported as one.
        delay(context.timeoutMs / 2, undefined, { ref: false }),
      ]);
      if (reply?.kind !== "complete") throw error;
      await context.trust?.accept(error.stranger);
      return judgeReply(reply, target);
    }
  };
  return { attempt: async (limit) => tryEach(await lookUp(), (address) => ask(address, limit)) };
}

/**
 * Returns a function that provides the TLS options of an HTTP check, with a cache. The certificate must be valid for
 * the host in the Host header.
 */
function tlsOptions({ caFile, verify }: Target<"http">, hostHeader: string): () => Promise<ConnectionOptions> {
  const name = hostHeader.replace(/:\d+$/, "").replace(/^\[|\]$/g, "");
  return refreshed(caFile ? CA_AGE_MS : 60 * CA_AGE_MS, async (): Promise<ConnectionOptions> => {
    const { createSecureContext, checkServerIdentity } = await import("node:tls");
    return {
      secureContext: verify ? await loadAuthorities(caFile) : createSecureContext({ ca: [] }),
      rejectUnauthorized: verify,
      checkServerIdentity: (_, peer) => checkServerIdentity(name, peer),
    };
  });
}

function isPassingStatus(status: number, { statuses }: Target<"http">): boolean {
  return statuses.some(([first, last]) => first <= status && status <= last);
}

function judgeReply(reply: HttpReply, target: Target<"http">): CheckAttempt {
  switch (reply.kind) {
    case "too-large":
      return failed(publicText`the reply is larger than 1 MiB or 4096 chunks`);
    case "not-http":
      return failed(publicText`the reply is not HTTP`);
    case "cut-off":
      return failed(CUT_OFF);
    case "untrusted":
      throw reply.error;
    case "complete": {
      const reason = publicText`HTTP status ${reply.status}`;
      if (!isPassingStatus(reply.status, target)) return failed(reason);
      const isFound = !target.expect || reply.body.includes(target.expect);
      return isFound ? passed(reason) : failed(publicText`${reason} without the expected text`);
    }
  }
}

export function dnsChecker({ server, name, type, expect, user }: Target<"dns">, context: CheckerContext): Checker {
  const { timeoutMs } = context;
  const url = new URL(`dns://${server}`);
  const guard = listenerGuard(user, "udp", context);
  const ask = async (limit: AttemptLimit) => {
    const confirmServer = await guard(unbracketedHost(url), urlPort(url));
    // A resolver caches answers, so each attempt has its own. Its timeout is longer than that of the attempt.
    const resolver = new dns.Resolver({ timeout: Math.min(2 * timeoutMs, 2 ** 30), tries: 2 });
    resolver.setServers([server]);
    limit.onEnd(() => resolver.cancel());
    const records = [await resolver.resolve(name, type)].flat();
    confirmServer();
    const fields = records.flatMap((record) =>
      typeof record === "string" ? record : Object.values(record).map(String),
    );
    if (!expect || fields.includes(expect)) return passed(publicText`DNS answer received`);
    return failed(publicText`DNS answer without the expected value`, fields.toSorted().join(" "));
  };
  return { attempt: (limit) => repeatIfReplaced(() => ask(limit)) };
}

export function pingChecker({ hosts, attempts, required }: Target<"ping">, { timeoutMs }: CheckerContext): Checker {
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
