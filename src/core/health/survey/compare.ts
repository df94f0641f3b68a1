/**
 * Finds what one offer serves and another does not. The canary test compares two moments of a node, and the forecast two nodes.
 *
 * Never: a fault that both have is a loss.
 */
import type { Configuration } from "../../cib/configuration.js";
import { expectationOf } from "../../cib/health/backend-states.js";
import { formatClientPort } from "../../cib/health/client-ports.js";
import { isSamePort } from "../../cib/health/probe-results.js";
import type { Name } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import {
  canGetWorse,
  type Endpoint,
  type Offer,
  REPLY_GRADES,
  type Site,
  type SurveyedBackend,
  type SurveyedCertificate,
  type SurveyedReply,
} from "./survey.js";

export function missingListeners<Listener extends Endpoint>(
  before: readonly Listener[],
  after: readonly Endpoint[],
): Listener[] {
  const remaining = new Set(after.map(formatClientPort));
  return before.filter((listener) => !remaining.has(formatClientPort(listener)));
}

/** Returns whether the backend is meant to have a server. */
export function isRequired(configuration: Configuration, { resource, backend, unused }: SurveyedBackend): boolean {
  return expectationOf(configuration, resource, backend, unused !== undefined) !== "optional";
}

export function serves({ state }: Pick<SurveyedBackend, "state">): boolean {
  return state === "up" || state === "backup-only" || state === "untested";
}

/**
 * Returns those of `later` that have lost their usable servers, or have only backup servers left. Both lists are of one
 * proxy. A new backend without a server counts if it may have replaced one that served.
 */
export function failingBackends(
  earlier: readonly SurveyedBackend[],
  later: readonly SurveyedBackend[],
): SurveyedBackend[] {
  const earlierStates = new Map(earlier.map(({ backend, state }) => [backend, state]));
  const mayBeRenamed = removedBackends(earlier, later).length > 0;
  return later.filter(({ backend, state }) => {
    const earlierState = earlierStates.get(backend);
    if (earlierState === undefined) return mayBeRenamed && state === "empty";
    if (state === "backup-only") return earlierState === "up";
    return serves({ state: earlierState }) && (state === "empty" || state === "serverless");
  });
}

/** Returns those of `earlier` that serve, and whose names are not in `later`. */
export function removedBackends(
  earlier: readonly SurveyedBackend[],
  later: readonly SurveyedBackend[],
): SurveyedBackend[] {
  const laterNames = new Set(later.map(({ backend }) => backend));
  return earlier.filter((each) => serves(each) && !laterNames.has(each.backend));
}

/** Returns each request that gets a worse reply, unless the configuration of `after` shows that this is meant. */
export function worsenedReplies(
  before: Offer,
  after: Offer,
): { readonly earlier: SurveyedReply; readonly later: SurveyedReply }[] {
  return after.replies.flatMap((later) => {
    const earlier = before.replies.find((each) => isSameSite(each, later));
    if (!earlier || !isWorse(later, earlier)) return [];
    return isNoSite(later, before, after) ? [] : { earlier, later };
  });
}

export function isWorse(reply: SurveyedReply, other: SurveyedReply): boolean {
  return canGetWorse(other) && REPLY_GRADES.indexOf(reply.grade) > REPLY_GRADES.indexOf(other.grade);
}

export function isSameSite(a: Site, b: Site): boolean {
  return isSamePort(a, b) && a.host === b.host;
}

/**
 * Returns whether the request was for a site that the new configuration is not meant to serve. A proxy that names its
 * sites may reject the bare address. A name that is gone is retired, unless a new one may be its misspelling.
 */
function isNoSite({ host, grade }: SurveyedReply, before: Offer, after: Offer): boolean {
  if (host === undefined) return grade === "rejected" && after.hosts.length > 0;
  return !after.hosts.includes(host) && after.hosts.every((each) => before.hosts.includes(each));
}

/**
 * Returns why a client that accepts the `expected` certificate would refuse the one that is `shown`, whatever name it asks
 * for. `now` is in milliseconds since 1970.
 */
export function certificateFault(
  expected: SurveyedCertificate,
  shown: SurveyedCertificate,
  now: number,
): PublicText | undefined {
  const isValid = ({ validFrom, validTo }: SurveyedCertificate) => validFrom <= now && now <= validTo;
  if (isValid(expected) && !isValid(shown))
    return shown.validTo < now ? publicText`its certificate has expired` : publicText`its certificate is not valid yet`;
  // Another authority may sign with its root, and so need no chain.
  if (expected.hasChain && !shown.hasChain && shown.issuer === expected.issuer)
    return publicText`its certificate lacks the chain`;
  return shown.isSelfSigned && !expected.isSelfSigned ? publicText`its certificate is self-signed` : undefined;
}

/** Returns the names of sites in a certificate. A single label, such as `localhost` or that of a placeholder, is none. */
export function siteNamesOf({ names }: SurveyedCertificate): Name[] {
  return names.filter((name) => /[.:]/.test(name));
}

/** Returns whether the certificate is valid for the name. A wildcard stands for one label (RFC 9525, section 6.3). */
export function covers({ names }: SurveyedCertificate, name: Name): boolean {
  return names.includes(name) || names.includes(name.replace(/^[^.]+/, "*"));
}
