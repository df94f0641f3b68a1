/** Says why HAProxy's servers are down, in a form that rarely changes: every new value is a cluster-wide update. */
import type { DownReason } from "../../../../core/cib/health/server-attributes.js";
import type { Millis } from "../../../../core/model/duration.js";
import type { ServerState } from "../server-attributes.js";
import type { ServerStatistics } from "./replies.js";
import { nameOf } from "./servers.js";

/** While a server stays down, another reason is published only after it has lasted this long. */
const SETTLE_MS: Millis = 30_000;

interface Entry {
  readonly published: DownReason | undefined;
  readonly latest: DownReason | undefined;
  /** When `latest` was first seen. */
  readonly since: Millis;
}

export class DownReasonWatch {
  private entries = new Map<string, Entry>();

  /** Returns `servers` with a reason for those that are down, if one is known. `now` is monotonic. */
  explain(servers: readonly ServerState[], statistics: readonly ServerStatistics[], now: Millis): ServerState[] {
    const current = new Map(statistics.map((each) => [nameOf(each), each.failure]));
    const entries = new Map<string, Entry>();
    for (const name of servers.filter(({ health }) => health === "down").map(nameOf))
      entries.set(name, advance(this.entries.get(name), current.get(name), now));
    this.entries = entries;
    return servers.map((server) => {
      const reason = entries.get(nameOf(server))?.published;
      return reason ? { ...server, reason } : server;
    });
  }
}

/** A server that is down has no reason while it passes the checks that will bring it back. It keeps the last one. */
function advance(entry: Entry | undefined, latest: DownReason | undefined, now: Millis): Entry {
  if (entry?.published === undefined) return { published: latest, latest, since: now };
  if (latest !== entry.latest) return { ...entry, latest, since: now };
  return latest && now - entry.since >= SETTLE_MS ? { ...entry, published: latest } : entry;
}
