/**
 * Tells the gaps of a canary test that an edit touches from those that every rollout has.
 *
 * Never: a gap is in neither list.
 */
import type { Gap, Page, PortCoverage } from "../../cib/files/canary-report.js";
import { asksFor, type Coverage, gapOf } from "./coverage.js";
import type { PortCheck } from "./plan.js";
import { isLasting } from "./server-errors.js";

/** A part of a proxy's traffic that an edit may change. An absent field stands for any port, site or path. */
export interface Touch {
  /** The first and the last port of each range. */
  readonly ports?: readonly (readonly [number, number])[] | undefined;
  readonly host?: string | undefined;
  /** `/` stands for the paths without a rule of their own. */
  readonly path?: string | undefined;
  /** The edit may change which client addresses are admitted. */
  readonly filtersClients?: boolean;
  /** The edit may change the address of a server. */
  readonly namesServer?: boolean;
}

/** For an edit that cannot be read, or that applies to the whole proxy. */
export const TOUCHES_ALL: Touch = { filtersClients: true, namesServer: true };

export interface PortGap {
  readonly port: PortCoverage;
  readonly gap: Gap;
}

export function divideGaps(
  { ports }: Coverage,
  touches: readonly Touch[],
  checks: readonly PortCheck[],
): { readonly touched: PortGap[]; readonly usual: PortGap[] } {
  const touched: PortGap[] = [];
  const usual: PortGap[] = [];
  for (const port of ports.toSorted((a, b) => a.port - b.port)) {
    const own = touches.filter((touch) => reaches(touch, port));
    // The report has only a few of a port's paths, and a dry run lacks the new ones, so the edit itself names them.
    const named = gapOf("paths", untestedPages(port, own, checks));
    touched.push(...named.map((gap) => ({ port, gap })));
    for (const gap of port.gaps) {
      const isReplaced = gap.kind === "paths" && named.length > 0;
      (isTouched(gap, own) && !isReplaced ? touched : usual).push({ port, gap });
    }
  }
  return { touched, usual };
}

function reaches({ ports, host, path }: Touch, { port, protocol }: PortCoverage): boolean {
  if (ports) return ports.some(([first, last]) => first <= port && port <= last);
  return (host === undefined && path === undefined) || (protocol !== "tcp" && protocol !== "udp");
}

function untestedPages(port: PortCoverage, touches: readonly Touch[], checks: readonly PortCheck[]): Page[] {
  if (port.protocol !== "http" && port.protocol !== "https") return [];
  const reported = port.gaps.flatMap(({ kind, examples }) => (kind === "removed-paths" ? examples : []));
  const passing = checks.filter(({ id }) => port.checks.includes(id));
  return touches
    .map(({ host, path }) => ({ host, path }))
    .filter((page) => page.path !== undefined && page.path !== "/" && isLasting(page))
    .filter(({ path }) => !reported.some((each) => each.path === path))
    .filter((page) => !passing.some((check) => asksFor(check, page, page.host && port.roots <= 1 ? [page.host] : [])));
}

function isTouched({ kind, examples, count }: Gap, touches: readonly Touch[]): boolean {
  switch (kind) {
    case "removed-paths":
      return true;
    case "unstated":
    case "replies":
      return touches.length > 0;
    case "client-addresses":
      return touches.some(({ filtersClients }) => filtersClients);
    case "paths":
      return touches.some(({ path }) => path === undefined);
    case "failing-sites":
    case "other-sites":
      return touches
        .filter(({ path = "/" }) => path === "/")
        .some(({ host }) => !host || count > examples.length || examples.some((each) => (each.host ?? host) === host));
  }
}
