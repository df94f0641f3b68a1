/** Finds the certificates in a node's survey that have expired, or will soon. See docs/internals/service-health.md. */

import { isSamePort } from "../../cib/health/probe-results.js";
import {
  EXPIRY_WARNING_MS,
  type ServedCertificate,
  type ServedCertificates,
} from "../../cib/health/served-certificates.js";
import { isHaproxy } from "../../cib/health/server-states.js";
import { at } from "../../model/collections.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { covers, siteNamesOf } from "../survey/compare.js";
import type { SurveyedCertificate } from "../survey/survey.js";
import { type Observations, offerOf } from "./observations.js";
import type { StandbyPlan } from "./plan.js";

/** For each service. This bounds the size of the status. */
const MAX_CERTIFICATES = 4;

/** Returns the node's expiring certificates. A service whose proxy could not be surveyed keeps its earlier result. */
export function findExpiringCertificates(
  seen: Observations,
  plans: readonly StandbyPlan[],
  node: NodeName,
): ServedCertificates {
  const earlier = getOwn(seen.status.nodes, node)?.conditions?.certificates;
  const entries = plans.flatMap((plan) => {
    const offer = offerOf(seen, node, plan);
    const isKnown = offer && plan.servers.filter(isHaproxy).every(({ resource }) => offer.reporting.includes(resource));
    const expiring = isKnown
      ? selectExpiring(offer.certificates, seen.now)
      : (getOwn(earlier, plan.service)?.expiring ?? []);
    return expiring.length > 0 ? [[plan.service, { expiring }]] : [];
  });
  return Object.fromEntries(entries);
}

function selectExpiring(all: readonly SurveyedCertificate[], now: number): ServedCertificate[] {
  const expiring = all
    .filter((each) => each.validTo < now + EXPIRY_WARNING_MS && isMeantForClients(each, all))
    .flatMap((each) => {
      const [site] = siteNamesOf(each);
      return site === undefined ? [] : { site, expiresAt: each.validTo };
    })
    .sort((a, b) => a.expiresAt - b.expiresAt || (a.site < b.site ? -1 : 1));
  const alike = Map.groupBy(expiring, ({ site, expiresAt }) => `${site} ${expiresAt}`);
  return [...alike.values()].map((group) => at(group, 0)).slice(0, MAX_CERTIFICATES);
}

/**
 * Returns whether a client could accept the certificate, were it valid. Clients name their site, so a port's default
 * certificate does not count if it is a self-signed placeholder beside others, or if its sites get another one.
 */
function isMeantForClients(certificate: SurveyedCertificate, all: readonly SurveyedCertificate[]): boolean {
  if (certificate.host !== undefined) return covers(certificate, certificate.host);
  const named = all.filter(
    (each) => isSamePort(each, certificate) && each.host !== undefined && covers(each, each.host),
  );
  if (certificate.isSelfSigned && named.length > 0) return false;
  return !siteNamesOf(certificate).every((site) => named.some((each) => covers(each, site)));
}
