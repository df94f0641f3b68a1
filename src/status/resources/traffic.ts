/** Sums of the proxies' traffic. The dashboard runs this in the browser. */

import type { CurrentTraffic } from "../../core/protocol/traffic.js";
import type { ServerRow } from "../overview/schema.js";

/** Returns the total traffic as text, such as `1,250 req/s, 38 sessions`. Undefined if there are no figures. */
export function describeTraffic(traffic: readonly CurrentTraffic[]): string | undefined {
  if (traffic.length === 0) return undefined;
  const total = (field: "rate" | "sessions") => traffic.reduce((sum, { current }) => sum + current[field], 0);
  const rate = total("rate").toLocaleString("en-US", { maximumFractionDigits: total("rate") < 10 ? 1 : 0 });
  const sessions = total("sessions");
  return `${rate} req/s, ${sessions.toLocaleString("en-US")} session${sessions === 1 ? "" : "s"}`;
}

/**
 * Returns the number of sessions of a backend server, or undefined if there are no figures. While a server is drained,
 * the count in the status is preferred, because it includes workers from before a reload.
 */
export function serverSessions(row: ServerRow, traffic: readonly CurrentTraffic[]): number | undefined {
  const counts = traffic
    .filter(({ resource }) => resource === row.resource)
    .flatMap(({ servers }) => servers.filter(({ name }) => name === `${row.backend}/${row.server}`));
  return row.sessions ?? (counts.length > 0 ? counts.reduce((sum, { sessions }) => sum + sessions, 0) : undefined);
}
