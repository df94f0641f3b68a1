/**
 * Finds the ports and sites that give their clients only server errors. They may disappear without a loss.
 *
 * Never: the reply to `/` alone decides, if a rule may give other requests a better one.
 */
import { isSamePort } from "../../cib/health/probe-results.js";
import type { Name } from "../../model/names.js";
import { serves } from "../survey/compare.js";
import type { Survey, SurveyedPort, SurveyedReply } from "../survey/survey.js";

export function portGivesOnlyErrors(port: SurveyedPort, survey: Survey): boolean {
  const replies = survey.replies.filter((each) => isSamePort(each, port));
  if (replies.length === 0 || !replies.every(isServerError)) return false;
  const isAsked = (host: Name) => replies.some((each) => each.host === host);
  const hasOtherSites = !survey.hasAllHosts || !survey.hosts.every(isAsked) || port.hostPatterns.length > 0;
  const hasOtherRoutes = port.routes?.some(
    ({ backend, isConditional }) =>
      isConditional && survey.backends.every((each) => each.backend !== backend || serves(each)),
  );
  const hasServedClients = survey.frontends.some(
    ({ frontend, total, denied, rejected, failed }) =>
      port.frontends?.includes(frontend) && total > denied + rejected + failed,
  );
  return !(hasOtherSites || hasOtherRoutes || hasServedClients || port.filtersClients || port.paths.some(isLasting));
}

/**
 * Every site is asked for on every port. If a site has an error of its own on one port, a reply on another port does
 * not count when the bare address gets it too, as with a redirect to HTTPS.
 */
export function siteGivesOnlyErrors(host: Name, { replies, certificates, ports }: Survey): boolean {
  const own = replies.filter((each) => each.host === host);
  const bareOf = (reply: SurveyedReply) => replies.find((each) => each.host === undefined && isSamePort(each, reply));
  const hasOwnError = own.some((each) => isServerError(each) && bareOf(each)?.grade === "served");
  const isWorthless = (reply: SurveyedReply) =>
    isServerError(reply) || (hasOwnError && reply.status !== undefined && reply.status === bareOf(reply)?.status);
  const hasPaths = ports.flatMap(({ paths }) => paths).some((each) => (each.host ?? host) === host && isLasting(each));
  const hasOtherProtocol = certificates.some(
    (each) => each.host === host && !own.some((reply) => isSamePort(reply, each)),
  );
  return own.length > 0 && own.every(isWorthless) && !hasPaths && !hasOtherProtocol;
}

/** A timeout is none, because only that page may be slow. */
function isServerError({ status = 0 }: SurveyedReply): boolean {
  return status >= 500;
}

/** The path of ACME challenges (RFC 8555, section 8.3) has pages only during a challenge. */
export function isLasting({ path }: { readonly path?: string | undefined }): boolean {
  return !path?.startsWith("/.well-known/acme-challenge");
}
