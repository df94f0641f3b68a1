/**
 * The node attributes servers.RESOURCE.BACKEND, in which proxy agents describe each server. The value is the backend's
 * name, followed by one `SERVER,STATE,HEALTH,WEIGHT[,SESSIONS]` per server. A further word `SERVER=REASON` says why a
 * server is down.
 */

import { type ResourceId, sortedKeys } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { Values } from "../configuration.js";

const PREFIX = "servers.";
const ENTRY = /^([\w.:-]+),(ready|drain|maint),(up|down|unchecked|unresolved),(\d{1,10})(?:,(\d{1,9}))?$/;

const DOWN_REASONS = {
  refused: "connection refused",
  unreachable: "no route to host",
  "connect-failed": "connection failed",
  "connect-timeout": "connection timed out",
  "tls-failed": "TLS handshake failed",
  "reply-timeout": "reply timed out",
  "bad-reply": "unexpected reply",
  "command-failed": "check command failed",
  agent: "reported by its agent",
  traffic: "errors in real traffic",
  "no-weight": "weight 0",
} as const;

/** A number is the status code of the reply to a health check. No reason quotes the server, so all are public. */
export type DownReason = keyof typeof DOWN_REASONS | number;

/** Returns a phrase such as `connection refused` or `status 503`. */
function describeDownReason(reason: DownReason): string {
  return typeof reason === "number" ? `status ${reason}` : DOWN_REASONS[reason];
}

/** Returns the server and the reason in a word `SERVER=REASON`, or undefined if it is no such word. */
export function parseDownReason(word: string): readonly [server: string, reason: DownReason] | undefined {
  const [, server, reason = ""] = /^([\w.:-]+)=([a-z-]+|[1-9]\d\d)$/.exec(word) ?? [];
  if (server === undefined) return undefined;
  if (Object.hasOwn(DOWN_REASONS, reason)) return [server, reason as DownReason];
  return Number(reason) ? [server, Number(reason)] : undefined;
}

/** HAProxy's administrative states. `maint` is what `crm backend disable` sets. */
export type ServerState = "ready" | "drain" | "maint";

/** A server as one instance of its proxy sees it. */
export interface ReportedServer {
  readonly state: ServerState;
  /** `unchecked` if the server has no health check, or is in maintenance. */
  readonly health: "up" | "down" | "unchecked";
  /** Why it is down, such as `connection refused`, if that is known. */
  readonly reason?: string;
  readonly weight: number;
  /** Includes queued requests and old workers. Counted only while the cluster drains or disables the server. */
  readonly sessions?: number;
}

interface ServerEntry {
  readonly proxy: ResourceId;
  readonly backend: string;
  readonly server: string;
  readonly report: ReportedServer;
  /** The server is down because DNS has no address for it. */
  readonly isUnresolved: boolean;
}

/** Returns the servers of all proxies on a node. Skips malformed entries, because users can set these attributes too. */
export const serversIn = memoize((attributes: Values): readonly ServerEntry[] =>
  sortedKeys(attributes).flatMap((key) => {
    if (!key.startsWith(PREFIX)) return [];
    const [backend = "", ...entries] = attributes[key]?.split(" ") ?? [];
    if (!key.endsWith(`.${backend}`) || !/^[\w.:-]+$/.test(backend)) return [];
    const proxy = key.slice(PREFIX.length, -backend.length - 1);
    const reasons = new Map(entries.map(parseDownReason).filter((each) => each !== undefined));
    return entries.flatMap((entry) => {
      const [, server, state, health, weight, sessions] = ENTRY.exec(entry) ?? [];
      if (server === undefined) return [];
      const isUnresolved = health === "unresolved";
      const found = health === "down" ? reasons.get(server) : undefined;
      const reason = isUnresolved ? "no address in DNS" : found && describeDownReason(found);
      const report = {
        state,
        health: isUnresolved ? "down" : health,
        weight: Number(weight),
        ...(sessions !== undefined && { sessions: Number(sessions) }),
        ...(reason && { reason }),
      } as ReportedServer;
      return { proxy, backend, server, isUnresolved, report };
    });
  }),
);
