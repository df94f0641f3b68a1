/**
 * Estimates when HAProxy lost its last server, or regained its first. Clients fail from the moment when the servers do,
 * which is several health checks before HAProxy marks them down. They succeed again only once it has marked one up.
 */
import type { EstimatedTime } from "../../../../core/cib/health/backend-attributes.js";
import type { Millis } from "../../../../core/model/duration.js";
import type { CheckIntervals } from "../server-attributes.js";
import { listServers, numericOption } from "./configuration.js";
import { isUp, type ServerStatistics } from "./replies.js";

/** The defaults of `inter` and `fall` (HAProxy Configuration Manual, "Server and default-server options"). */
const DEFAULT_INTERVAL_MS: Millis = 2000;
const DEFAULT_FALL = 3;
/** HAProxy counts the time since a change in whole seconds. */
const ROUNDING_MS: Millis = 500;

export class ServerOutageWatch {
  private hadServer: boolean | undefined;
  /** The time of the last call with servers, and whether one of them then lacked a weight. */
  private last = { time: 0, lackedWeight: false };
  private change: EstimatedTime | undefined;
  /** The configuration of the last call, and when it was first seen to have replaced another. */
  private loaded: { readonly configuration: string; readonly reloadedAt?: number } | undefined;
  private parsed: { readonly configuration: string; readonly intervals: CheckIntervals } | undefined;

  checkIntervals(configuration: string): CheckIntervals {
    if (this.parsed?.configuration !== configuration)
      this.parsed = { configuration, intervals: readCheckIntervals(configuration) };
    return this.parsed.intervals;
  }

  /** Returns the last change that two calls have shown. The result stays the same until the next change. */
  observe(servers: readonly ServerStatistics[], configuration: string, now: number): EstimatedTime | undefined {
    this.loaded ??= { configuration };
    if (this.loaded.configuration !== configuration) this.loaded = { configuration, reloadedAt: now };
    if (servers.length === 0) return this.change;
    const up = servers.filter(isUp);
    const hasServer = up.length > 0;
    const lacksWeight = servers.some((each) => each.lacksWeight);
    if (this.hadServer === !hasServer) {
      const errorMs = (now - this.last.time) / 2;
      // HAProxy does not report when a weight has changed.
      if (lacksWeight || this.last.lackedWeight) this.change = { time: now - errorMs, errorMs };
      else if (!hasServer) this.change = lastFailureTime(servers, configuration, now, this.loaded.reloadedAt);
      else this.change = { time: now - Math.max(...up.map(({ unchangedMs }) => unchangedMs)), errorMs: ROUNDING_MS };
    }
    this.last = { time: now, lackedWeight: lacksWeight };
    this.hadServer = hasServer;
    return this.change;
  }
}

function lastFailureTime(
  servers: readonly ServerStatistics[],
  configuration: string,
  now: number,
  reloadedAt?: number,
): EstimatedTime {
  const configured = listServers(configuration);
  return servers
    .map((each) => failureTime(each, configured.get(`${each.backend}/${each.server}`)?.options ?? [], now, reloadedAt))
    .reduce((a, b) => (a.time > b.time ? a : b));
}

/**
 * Returns an estimate of when a server failed. On average, a server fails half an interval before the first of the
 * checks that fail. After a reload, one failed check marks a server down, so the estimate does not go back beyond it.
 */
function failureTime(server: ServerStatistics, options: readonly string[], now: number, reloadedAt = 0): EstimatedTime {
  const markedAt = now - server.unchangedMs;
  if (server.status !== "DOWN") return { time: markedAt, errorMs: ROUNDING_MS };
  const option = (name: string) => numericOption(options, name);
  const intervalMs = option("inter") ?? DEFAULT_INTERVAL_MS;
  const fall = option("fall") ?? DEFAULT_FALL;
  const detectionMs = intervalMs / 2 + fall * server.checkMs + (fall - 1) * (option("fastinter") ?? intervalMs);
  const time = Math.max(markedAt - detectionMs, Math.min(reloadedAt, markedAt));
  return { time, errorMs: intervalMs / 2 + ROUNDING_MS };
}

function readCheckIntervals(configuration: string): CheckIntervals {
  const intervals = new Map<string, Millis>();
  for (const [name, { options }] of listServers(configuration)) {
    const [backend = ""] = name.split("/");
    const own = ["inter", "downinter"].map((option) => numericOption(options, option) ?? 0);
    intervals.set(backend, Math.max(intervals.get(backend) ?? 0, ...own));
  }
  return intervals;
}
