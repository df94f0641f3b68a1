/** The losses that the canary test finds with its own requests and TLS handshakes. */

import { formatClientPort } from "../../cib/health/client-ports.js";
import { includesEndpoint, isSamePort } from "../../cib/health/probe-results.js";
import { certificateFault, covers, isSameSite, isWorse, siteNamesOf, worsenedReplies } from "../survey/compare.js";
import { type Site, type Survey, type SurveyedCertificate, type SurveyedReply, urlOf } from "../survey/survey.js";
import { type Loss, namedLoss } from "./loss.js";
import type { Sample } from "./sample.js";
import { siteGivesOnlyErrors } from "./server-errors.js";

/** Returns a loss for each working site that is no longer configured. Its requests may still succeed, at the default site. */
export function lostSites(before: Survey, after: Survey): Loss[] {
  const lost = removedHosts(before, after).filter((host) => !siteGivesOnlyErrors(host, before));
  return lost.map((id) => {
    const reason = `the proxy has no route for the site ${id}: no rule names it, or its backend does not exist`;
    return namedLoss("site", { kind: "site", id }, reason);
  });
}

/** Returns `after` without the results of the sites that were asked for only because `before` had them. */
export function withoutRemovedSites(before: Survey, after: Sample): Sample {
  const removed = removedHosts(before, after);
  const remains = ({ host = "" }: Site) => !removed.includes(host);
  return {
    ...after,
    replies: after.replies.filter(remains),
    certificates: after.certificates.filter(remains),
    failedHandshakes: after.failedHandshakes.filter(remains),
  };
}

function removedHosts(before: Survey, after: Survey): string[] {
  const remaining = new Set(after.hosts);
  return after.hasAllHosts ? before.hosts.filter((host) => !remaining.has(host)) : [];
}

/** Returns a loss for each request that gets a worse reply, unless the new configuration shows that this is meant. */
export function worseReplies(before: Survey, after: Survey): Loss[] {
  const worse = [...worsenedReplies(before, after), ...worsenedByMove(before, after)];
  const requests = worse.map(({ earlier }) => earlier);
  return worse
    .filter(({ earlier }) => !repeatsOtherSite(earlier, requests, before))
    .map(({ earlier, later }) => {
      const url = urlOf(later);
      return requestLoss(later, url, "reply", `${url} gives ${later.description} instead of ${earlier.description}`);
    });
}

/** A request without a host is accepted by its `test` and its port. */
function requestLoss({ host, port }: Site, url: string, test: "reply" | "tls", reason: string): Loss {
  const name = host === undefined ? `${test}:${port}` : `site:${host}`;
  return { kind: "reply", subject: { kind: "site", id: url }, name, reason };
}

/**
 * Returns whether the request has got the certificate of another site, whose loss on that port is among `lost`. Every
 * name is tried on every port, so a site that has only plain HTTP would otherwise be named too.
 */
function repeatsOtherSite(request: Site, lost: readonly Site[], { certificates }: Survey): boolean {
  const shown = certificates.find((each) => isSameSite(each, request));
  if (!shown || request.host === undefined || covers(shown, request.host)) return false;
  return lost.some((each) => isSamePort(each, request) && each.host !== undefined && covers(shown, each.host));
}

/** Returns the requests whose port has closed, and that get a worse reply on every port that has opened instead. */
function worsenedByMove(before: Survey, after: Survey): { earlier: SurveyedReply; later: SurveyedReply }[] {
  const onNewPorts = after.replies.filter((reply) => !includesEndpoint(before.ports, reply));
  return before.replies.flatMap((earlier) => {
    const successors = onNewPorts.filter(({ address, host }) => address === earlier.address && host === earlier.host);
    const [later] = successors;
    return later && !includesEndpoint(after.listeners, earlier) && successors.every((each) => isWorse(each, earlier))
      ? { earlier, later }
      : [];
  });
}

/** Returns a loss for each site that has shown a certificate before, and now fails the handshake. */
export function lostHandshakes(before: Survey, after: Survey): Loss[] {
  const removed = removedHosts(before, after);
  return after.failedHandshakes
    .filter((site) => before.certificates.some((each) => isSameSite(each, site)) && !removed.includes(site.host ?? ""))
    .map((site) =>
      requestLoss(site, `tls://${nameSite(site)}`, "tls", `the TLS handshake with ${nameSite(site)} fails`),
    );
}

/** Returns a loss for each certificate that clients would refuse, unlike its predecessor. `now` is in milliseconds since 1970. */
export function worseCertificates(before: Survey, after: Survey, now: number): Loss[] {
  const removed = removedHosts(before, after);
  return before.certificates.flatMap((expected): Loss[] => {
    const shown = after.certificates.find((each) => isSameSite(each, expected));
    if (!shown || removed.includes(expected.host ?? "")) return [];
    const loss = (id: string, reason: string) =>
      namedLoss("certificate", { kind: "certificate", id }, `clients would refuse ${nameSite(shown)}: ${reason}`);
    const lacking = lostNames(expected, shown, after).filter((name) => !removed.includes(name));
    if (lacking.length > 0) return lacking.map((name) => loss(name, `its certificate is not valid for ${name}`));
    // The default certificate may now be that of another site, and each server behind the proxy may have its own.
    const isSuccessor = expected.names.some((name) => covers(shown, name)) && !isPassedThrough(expected, after);
    const fault = isSuccessor && certificateFault(expected, shown, now);
    return fault ? [loss(expected.names[0] ?? "", fault)] : [];
  });
}

/** Returns the names in `expected` for which a client no longer gets a valid certificate. */
function lostNames(expected: SurveyedCertificate, shown: SurveyedCertificate, after: Survey): string[] {
  // The first real certificate replaces a placeholder, whose names mean nothing.
  if (expected.isSelfSigned && !shown.isSelfSigned) return [];
  const { host } = expected;
  const asked = host?.includes(".") && covers(expected, host) && !covers(shown, host) ? [host] : [];
  if (isPassedThrough(expected, after)) return asked;
  const onPort = after.certificates.filter((each) => isSamePort(each, expected));
  const dropped = siteNamesOf(expected).filter((name) => !onPort.some((each) => covers(each, name)));
  return [...new Set([...asked, ...dropped])];
}

function isPassedThrough(site: Site, { ports }: Survey): boolean {
  return ports.some((each) => isSamePort(each, site) && each.protocol === "passthrough");
}

function nameSite({ host, address, port }: Site): string {
  return formatClientPort({ address: host ?? address, port });
}
