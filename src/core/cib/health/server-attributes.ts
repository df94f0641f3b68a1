/**
 * The node attributes servers.RESOURCE.BACKEND, in which proxy agents describe each server. The value is the backend's
 * name, followed by one `SERVER,STATE,HEALTH,WEIGHT[,SESSIONS]` per server.
 */

import { type ResourceId, sortedKeys } from "../../model/names.js";
import { memoize } from "../../model/records.js";
import type { Values } from "../configuration.js";

const PREFIX = "servers.";
const ENTRY = /^([\w.:-]+),(ready|drain|maint),(up|down|unchecked|unresolved),(\d{1,10})(?:,(\d{1,9}))?$/;

/** HAProxy's administrative states. `maint` is what `crm backend disable` sets. */
export type ServerState = "ready" | "drain" | "maint";

/** A server as one instance of its proxy sees it. */
export interface ReportedServer {
  readonly state: ServerState;
  /** `unchecked` if the server has no health check, or is in maintenance. */
  readonly health: "up" | "down" | "unchecked";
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
    return entries.flatMap((entry) => {
      const [, server, state, health, weight, sessions] = ENTRY.exec(entry) ?? [];
      if (server === undefined) return [];
      const counted = sessions === undefined ? {} : { sessions: Number(sessions) };
      const isUnresolved = health === "unresolved";
      return {
        proxy,
        backend,
        server,
        isUnresolved,
        report: { state, health: isUnresolved ? "down" : health, weight: Number(weight), ...counted } as ReportedServer,
      };
    });
  }),
);
