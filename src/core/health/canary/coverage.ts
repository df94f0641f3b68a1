/**
 * Says for each port what a sample has tested, and what it has not.
 *
 * Never: a reply with an error, or a check that fails, counts as a test that has passed.
 */
import type { CanaryReport, Gap, Page, PortCoverage } from "../../cib/files/canary-report.js";
import { isSamePort } from "../../cib/health/probe-results.js";
import { at } from "../../model/collections.js";
import { pick } from "../../model/records.js";
import { missingListeners } from "../survey/compare.js";
import type { Site, SurveyedPort } from "../survey/survey.js";
import type { CanaryPlan, PortCheck } from "./plan.js";
import { requiredUpstreams, type Sample } from "./sample.js";
import { isLasting } from "./server-errors.js";

const MAX_EXAMPLES = 3;
const MAX_EXAMPLE_LENGTH = 260;

export type Coverage = Pick<CanaryReport, "services" | "ports" | "commandChecks" | "untriedUpstreams">;

/** Returns the coverage of a sample whose survey has made requests. `baseline` is the sample of the old files. */
export function findCoverage(plan: CanaryPlan, sample: Sample, baseline = sample): Coverage {
  const passes = (id: string) => !sample.faults.some(({ kind, resource }) => kind === "check" && resource === id);
  const checks = plan.portChecks.filter(({ id }) => passes(id));
  // The kernel serves the ports of LVS, so only the address probe knows them.
  const probed = plan.probedPorts.map(
    (each): SurveyedPort => ({ protocol: "tcp", ...each, paths: [], hostPatterns: [] }),
  );
  const ports = sample.ports.length > 0 ? sample.ports : probed;
  return {
    services: plan.services,
    ports: ports.map((port) => coverPort(port, sample, baseline, checks)),
    commandChecks: plan.commandChecks.filter(passes),
    untriedUpstreams: requiredUpstreams(sample).flatMap(({ endpoint, state }) => (state === "untried" ? endpoint : [])),
  };
}

function coverPort(
  port: SurveyedPort,
  sample: Sample,
  baseline: Sample,
  allChecks: readonly PortCheck[],
): PortCoverage {
  const checks = allChecks.filter((each) => each.port === port.port && each.isUdp === (port.protocol === "udp"));
  const own = onPort(port, sample);
  return {
    ...pick(port, "address", "port", "protocol"),
    isBoundToAddress: port.isBoundToAddress === true,
    roots: countSites(own.replies.filter(({ grade }) => grade === "served")),
    handshakes: countSites(own.certificates),
    checks: checks.map(({ id }) => id),
    gaps: findGaps(port, sample, baseline, checks),
  };
}

/** The bare address leads to one of the named sites, if there are any. */
function countSites(sites: readonly Site[]): number {
  return sites.filter(({ host }) => host !== undefined).length || sites.length;
}

/** Returns the results of the requests and handshakes that the port has got. */
function onPort(port: SurveyedPort, { replies, certificates, failedHandshakes }: Sample) {
  const isOwn = (site: Pick<SurveyedPort, "address" | "port">) => isSamePort(site, port);
  return {
    replies: replies.filter(isOwn),
    certificates: certificates.filter(isOwn),
    failedHandshakes: failedHandshakes.filter(isOwn),
  };
}

function findGaps(port: SurveyedPort, sample: Sample, baseline: Sample, checks: readonly PortCheck[]): Gap[] {
  const compared = port.protocol === "udp" ? sample.udpListeners : sample.listeners;
  const isUnstated = sample.ports.includes(port) && missingListeners([port], compared).length > 0;
  if (isUnstated && checks.length === 0) return [{ kind: "unstated", examples: [], count: 0 }];
  const hasReplies = onPort(port, sample).replies.length > 0 || checks.length > 0;
  const isUnchecked = (page: Page) => !checks.some((check) => asksFor(check, page, sample.hosts));
  const toGap = (kind: Gap["kind"], pages: readonly Page[]): Gap[] => gapOf(kind, pages.filter(isUnchecked));
  return [
    ...(hasReplies ? [] : [{ kind: "replies", examples: [], count: 0 } as const]),
    ...toGap("failing-sites", failingSites(port, sample)),
    ...(hasReplies ? toGap("other-sites", otherSites(port, sample)) : []),
    // A check of an ACME challenge would fail most of the time.
    ...toGap("paths", port.paths.filter(isLasting)),
    ...toGap("removed-paths", removedPaths(port, sample, baseline)),
    ...(port.filtersClients ? [{ kind: "client-addresses", examples: [], count: 0 } as const] : []),
  ];
}

/** Returns the gap of these pages, or none if there are none. */
export function gapOf(kind: Gap["kind"], pages: readonly Page[]): Gap[] {
  const alike = Map.groupBy(pages, ({ host, path }) => `${host} ${path}`);
  const examples = [...alike.values()].slice(0, MAX_EXAMPLES).map((same) => shorten(at(same, 0)));
  return alike.size > 0 ? [{ kind, examples, count: alike.size }] : [];
}

/** Returns the paths that have lost their rules on this port. Those of a removed site are part of that loss. */
function removedPaths(port: SurveyedPort, { hosts }: Sample, baseline: Sample): Page[] {
  const earlier = baseline.ports.find((each) => isSamePort(each, port) && each.protocol === port.protocol);
  return (earlier?.paths ?? [])
    .filter(({ host }) => host === undefined || hosts.includes(host))
    .filter(({ host, path }) => !port.paths.some((each) => each.host === host && each.path === path));
}

/**
 * Returns the sites whose request or handshake has failed. Every site is asked for on every port, so a failure says
 * nothing if the port serves others, and the site has another port of that protocol.
 */
function failingSites(port: SurveyedPort, sample: Sample): Page[] {
  const resultsOn = (each: SurveyedPort) => {
    const { replies, certificates, failedHandshakes } = onPort(each, sample);
    if (each.protocol === "http" || each.protocol === "https")
      return replies.map(({ host, grade, description }) => ({
        host,
        reply: grade === "served" ? undefined : description,
      }));
    return [
      ...certificates.map(({ host }) => ({ host, reply: undefined })),
      ...failedHandshakes.map(({ host }) => ({ host, reply: "no TLS handshake" })),
    ];
  };
  const results = resultsOn(port);
  const failures = results.filter(({ reply }) => reply !== undefined);
  if (failures.length === results.length) return failures;
  const alike = sample.ports.filter(({ protocol }) => protocol === port.protocol).flatMap(resultsOn);
  return failures.filter(({ host }) => host && !alike.some((each) => each.host === host && each.reply === undefined));
}

/** Returns the sites that have got no request on this port. */
function otherSites(port: SurveyedPort, sample: Sample): Page[] {
  if (port.protocol === "tcp" || port.protocol === "udp") return [];
  const asked = new Set(onPort(port, sample).replies.map(({ host }) => host));
  return [...sample.hosts.filter((host) => !asked.has(host)), ...port.hostPatterns].map((host) => ({ host }));
}

/** Returns whether the check tests that site or path. A check without a name reaches the site of a proxy that has only one. */
export function asksFor(check: PortCheck, { host, path }: Page, hosts: readonly string[]): boolean {
  const checkedHost = check.host ?? (hosts.length === 1 ? hosts[0] : undefined);
  const isSameHost = host === undefined || (checkedHost !== undefined && matchesHost(host, checkedHost));
  return isSameHost && (path === undefined || matchesPath(path, check.path));
}

/** A directory needs a page below it, because a wrong rewrite often maps the directory itself to a page that works. */
function matchesPath(pattern: string, path: string): boolean {
  if (pattern.endsWith("/")) return path.startsWith(pattern) && path !== pattern;
  return path.startsWith(pattern) || path.endsWith(pattern);
}

/** A pattern may be `*.example.com`, `.example.com`, `www.*` or `www.`. Regular expressions never match. */
function matchesHost(pattern: string, host: string): boolean {
  const part = pattern.replace("*", "");
  return (
    host === part || (part.startsWith(".") && host.endsWith(part)) || (part.endsWith(".") && host.startsWith(part))
  );
}

function shorten({ host, path, reply }: Page): Page {
  return {
    ...(host && { host: host.slice(0, MAX_EXAMPLE_LENGTH) }),
    ...(path && { path: path.slice(0, MAX_EXAMPLE_LENGTH) }),
    ...(reply && { reply }),
  };
}
