/**
 * Compares a standby with the holder, one aspect at a time.
 *
 * Never: something that only the standby has is a difference; a fault that the holder has too is one, unless no
 * client reaches the holder.
 */

import { traitsOf } from "../../cib/agent-traits.js";
import { backendId } from "../../cib/health/backend-states.js";
import type { Aspect, Lack } from "../../cib/health/comparisons.js";
import { clientFaults } from "../../cib/health/node-faults.js";
import { includesEndpoint, isSamePort, isUdp, isUnreachable, type ProbedPort } from "../../cib/health/probe-results.js";
import { isHaproxy } from "../../cib/health/server-states.js";
import { NEW_NODE_STATUS } from "../../cib/status.js";
import type { Name, NodeName } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import { getOwn } from "../../model/records.js";
import { describeSubject, type Subject } from "../../model/subject.js";
import { backendLack } from "../forecast/standbys.js";
import { possibleProbers } from "../probe/judge.js";
import {
  certificateFault,
  covers,
  failingBackends,
  isRequired,
  isSameSite,
  missingListeners,
  removedBackends,
  siteNamesOf,
  worsenedReplies,
} from "../survey/compare.js";
import {
  type Endpoint,
  MAX_HOSTS,
  type Offer,
  type SurveyedCertificate,
  type SurveyedListener,
  urlOf,
} from "../survey/survey.js";
import { firewallOf, isCutOff, isKnownClosed, tcpPortsOf } from "./firewalls.js";
import { unreachablePorts } from "./holder-records.js";
import { earlierComparison, interfaceOf, type Observations, probeOn, runsOn } from "./observations.js";
import type { StandbyPlan } from "./plan.js";
import { familyOfAddress, missingRoute } from "./routes.js";

/** Two surveyed nodes. */
export interface Pair {
  readonly seen: Observations;
  readonly plan: StandbyPlan;
  readonly holder: NodeName;
  readonly standby: NodeName;
  readonly served: Offer;
  readonly offered: Offer;
}

export type AspectResult =
  /** The service has nothing of this kind. */
  | { readonly kind: "inapplicable" }
  /** `gap`: why a part could not be compared. */
  | { readonly kind: "compared"; readonly lacks: readonly Lack[]; readonly gap?: PublicText | undefined }
  | { readonly kind: "untestable"; readonly reason: PublicText }
  /** An observation is missing for the moment, so the earlier differences stand. */
  | { readonly kind: "unobserved"; readonly reason: PublicText };

export const COMPARATORS: Readonly<Record<Aspect, (pair: Pair) => AspectResult>> = {
  network: compareNetworks,
  listeners: compareListeners,
  firewall: compareFirewalls,
  route: compareRoutes,
  backends: (pair) => obstacleForProxy(pair) ?? compareBackends(pair),
  sites: (pair) => obstacleForProxy(pair) ?? compareSites(pair),
  certificates: (pair) => obstacleForProxy(pair) ?? compareCertificates(pair),
};

const INAPPLICABLE: AspectResult = { kind: "inapplicable" };
const NOT_TRIED: AspectResult = { kind: "unobserved", reason: publicText`no other node could try the ports` };
export const BLOCKED = publicText`blocked by its firewall`;
export const NO_LISTENER = publicText`nothing listens there`;
export const CUT_OFF: Lack = {
  subject: { kind: "clients" },
  reason: publicText`it is cut off from the network of the address`,
};

export function portSubject(
  { addresses }: StandbyPlan,
  { address, port, protocol = "tcp" }: Omit<ProbedPort, "method">,
): Subject {
  return addresses.length > 1 ? { kind: "port", protocol, port, address } : { kind: "port", protocol, port };
}

function namePort(plan: StandbyPlan, endpoint: Endpoint): Name {
  return describeSubject(portSubject(plan, endpoint));
}

function withoutPorts({ addresses }: StandbyPlan): AspectResult {
  const isNone = addresses.every(({ statedPorts }) => statedPorts?.length === 0);
  return { kind: "untestable", reason: isNone ? publicText`its port is set to none` : publicText`no port is known` };
}

/** Returns why the standby does not show what it would serve, or undefined if it does. */
function obstacleForServers({ seen, plan, standby }: Pair): AspectResult | undefined {
  const isServer = (id: string) => plan.servers.some(({ resource }) => resource === id);
  const moving = plan.movingParts.find(isServer) ?? plan.movingParts[0];
  if (moving) return { kind: "untestable", reason: publicText`${moving} starts only when it moves` };
  const stopped = plan.replicas.find((id) => !runsOn(seen, standby, id));
  return stopped ? { kind: "unobserved", reason: publicText`${stopped} does not run on ${standby}` } : undefined;
}

function proxiesOf({ servers }: StandbyPlan) {
  return servers.filter(({ agent }) => traitsOf(agent).role === "proxy");
}

/** Returns an HAProxy whose worker has not answered the survey. */
function silentProxy(plan: StandbyPlan, { reporting }: Offer) {
  return proxiesOf(plan).find((each) => isHaproxy(each) && !reporting.includes(each.resource));
}

function obstacleForProxy(pair: Pair): AspectResult | undefined {
  return proxiesOf(pair.plan).length === 0 ? INAPPLICABLE : obstacleForServers(pair);
}

/** Returns the faults that the standby's own checks and monitors report. Their consequences need no second warning. */
function ownFaults({ seen, plan, standby }: Pair) {
  return clientFaults(seen.configuration, getOwn(seen.status.nodes, standby) ?? NEW_NODE_STATUS, plan.parts);
}

/** Two nodes that reach each other have nothing to compare. */
function compareNetworks({ seen, plan, holder, standby }: Pair): AspectResult {
  const verdict = isCutOff(seen, plan, standby, holder);
  if (verdict) return { kind: "compared", lacks: [CUT_OFF] };
  const wasCutOff = earlierComparison(seen, plan, standby)?.differences.some(({ kind }) => kind === "network");
  return verdict === undefined && wasCutOff ? NOT_TRIED : INAPPLICABLE;
}

function compareListeners(pair: Pair): AspectResult {
  const { plan, served, offered, standby } = pair;
  const obstacle = obstacleForServers(pair);
  if (obstacle) return obstacle;
  const expected = [...served.listeners, ...portsLostByHolder(pair)];
  if (expected.length + served.udpListeners.length === 0) return withoutPorts(plan);
  const missing = [
    ...missingListeners(expected, offered.listeners),
    ...missingListeners(served.udpListeners, offered.udpListeners),
  ];
  const isCheckFailing = ownFaults(pair).some(({ kind }) => kind === "check");
  if (missing.length > 0 && isCheckFailing && !plan.mayListenLater)
    return { kind: "unobserved", reason: publicText`a check fails on ${standby}` };
  const doubtful = missing.filter((each) => mayOpenLater(pair, each));
  const unattributed = missing.filter((each) => mayBeUnattributed(pair, each));
  const lacks = missing
    .filter((each) => !doubtful.includes(each) && !unattributed.includes(each))
    .map((each) => ({ subject: portSubject(plan, each), reason: NO_LISTENER }));
  const gap = doubtful[0] && publicText`${standby} may open ${namePort(plan, doubtful[0])} only when it takes over`;
  const ownerGap =
    unattributed[0] &&
    publicText`it is unknown whether the checked program has ${namePort(plan, unattributed[0])} on ${standby}`;
  return { kind: "compared", lacks, gap: gap ?? ownerGap };
}

/**
 * Returns whether the standby may have a port that counts only because a checked program has it on the holder. The
 * standby may have failed to identify that program, so the port is certainly missing only if no program listens on it.
 */
function mayBeUnattributed({ seen, plan, standby }: Pair, { address, port }: Endpoint): boolean {
  const isStated = plan.addresses.some((each) => each.address === address && each.statedPorts);
  if (plan.servers.length > 0 || isStated || plan.checks.some((check) => check.port === port)) return false;
  const found = interfaceOf(seen, standby, address);
  return !found?.ownAddress || found.ownPorts.includes(port);
}

/**
 * Returns the TCP ports on which a holder that no client reaches has ceased to listen. Such a holder is no standard, and
 * a standby that lacks the same ports is no way out.
 */
function portsLostByHolder({ seen, plan, holder, served }: Pair): Endpoint[] {
  const probe = probeOn(seen, holder, plan.service);
  const unreachable = probe && isUnreachable(probe) ? unreachablePorts(probe) : [];
  return unreachable.filter((port) => !includesEndpoint(served.listeners, port));
}

/**
 * Returns whether a listener that the standby lacks may come with the address. Name servers bind each address when it
 * appears. A server that already listens on the standby's own address will not widen that for a promotion or a script.
 */
function mayOpenLater({ seen, plan, standby }: Pair, { address, port, isBoundToAddress }: SurveyedListener): boolean {
  if (proxiesOf(plan).length > 0) return false;
  if (isBoundToAddress) return true;
  return plan.mayListenLater && !interfaceOf(seen, standby, address)?.ownPorts.includes(port);
}

function compareFirewalls({ seen, plan, holder, standby, served }: Pair): AspectResult {
  if (isCutOff(seen, plan, standby, holder))
    return { kind: "untestable", reason: publicText`no packet reaches ${standby}` };
  // The status reports a lost carrier or gateway by itself, and the firewall is not to blame for it.
  if (!possibleProbers(seen.configuration, seen.status, plan, holder).includes(standby))
    return { kind: "unobserved", reason: publicText`${standby} cannot use the network of the address` };
  const ports = tcpPortsOf(seen, plan, holder);
  const { ports: probed = [], failures = [] } = probeOn(seen, holder, plan.service) ?? {};
  const udpGap = [...served.udpListeners, ...probed].find(isUdp) && publicText`a firewall cannot be tested for UDP`;
  if (ports.length === 0) return udpGap ? { kind: "untestable", reason: udpGap } : withoutPorts(plan);
  const unaddressed = [standby, holder].find((node) =>
    ports.some(({ address }) => !interfaceOf(seen, node, address)?.ownAddress),
  );
  if (unaddressed)
    return { kind: "untestable", reason: publicText`${unaddressed} has no address of its own in that network` };
  // A holder that no client reaches is no standard, but a standby that is blocked like it is still no way out.
  const isComparable = (port: Endpoint) =>
    includesEndpoint(failures, port) ||
    !(isKnownClosed(seen, holder, port) || firewallOf(seen, holder, port) === "blocked");
  const comparable = ports.filter(isComparable);
  if (comparable.some((port) => [holder, standby].some((node) => firewallOf(seen, node, port) === "untried")))
    return NOT_TRIED;
  const closed = ports.find(
    (port) => !comparable.includes(port) && (comparable.length === 0 || includesEndpoint(probed, port)),
  );
  const closedGap = closed && publicText`${holder} also blocks ${namePort(plan, closed)} at its own address`;
  // The holder may have broken a moment ago, which the address probe has yet to confirm.
  if (closedGap && comparable.length === 0)
    return { kind: isKnownClosed(seen, holder, closed) ? "untestable" : "unobserved", reason: closedGap };
  const lacks = comparable
    .filter((port) => firewallOf(seen, standby, port) === "blocked")
    .map((endpoint) => ({ subject: portSubject(plan, endpoint), reason: BLOCKED }));
  return { kind: "compared", lacks, gap: closedGap ?? udpGap };
}

function compareRoutes({ seen, plan, holder, standby }: Pair): AspectResult {
  const routed = plan.addresses.filter(({ address }) => interfaceOf(seen, holder, address)?.hasDefaultRoute);
  if (routed.length === 0) return INAPPLICABLE;
  const interfaces = routed.map(({ address }) => ({ address, found: interfaceOf(seen, standby, address) }));
  if (interfaces.some(({ found }) => !found))
    return { kind: "untestable", reason: publicText`${standby} has no interface for the address` };
  const lacking = interfaces.filter(({ found }) => !found?.hasDefaultRoute);
  if (lacking.length > 0 && plan.mayAddRoute)
    return { kind: "untestable", reason: publicText`a takeover may add the default route` };
  const families = new Set(lacking.map(({ address }) => familyOfAddress(address)));
  return { kind: "compared", lacks: [...families].map(missingRoute) };
}

function compareBackends(pair: Pair): AspectResult {
  const { plan, holder, standby, served, offered } = pair;
  const proxies = proxiesOf(plan);
  const silent = silentProxy(plan, served) ?? silentProxy(plan, offered);
  if (silent) return { kind: "unobserved", reason: publicText`${silent.resource} has not reported its backends` };
  if (served.backends.length === 0) return INAPPLICABLE;
  const reported = ownFaults(pair).flatMap((fault) => ("backend" in fault ? backendId(fault) : []));
  const lacks: Lack[] = [];
  let gap: PublicText | undefined;
  for (const { resource } of proxies) {
    const required = ({ backends }: Offer) =>
      backends.filter((each) => each.resource === resource && isRequired(pair.seen.configuration, each));
    const earlier = required(served);
    const later = required(offered);
    const failing = failingBackends(earlier, later).filter((each) => !reported.includes(backendId(each)));
    lacks.push(...failing.map(({ backend, state }) => backendLack(backend, state === "backup-only")));
    const removed = removedBackends(earlier, later);
    const isLoaded = (id: Name) => offered.backends.some((each) => each.resource === resource && each.backend === id);
    // A template may give each node's backends other names.
    if (removed.length > removedBackends(later, earlier).length)
      for (const { backend: id } of removed)
        lacks.push({ subject: { kind: "backend", id }, reason: isLoaded(id) ? UNUSED : NOT_CONFIGURED });
    else if (removed[0]) gap = publicText`the backends have other names on ${standby} than on ${holder}`;
  }
  return { kind: "compared", lacks, gap };
}

const UNUSED = publicText`no frontend sends clients to it`;
const NOT_CONFIGURED = publicText`its proxy has not loaded it`;
const NO_TLS = publicText`it does not speak TLS there`;
const ONLY_TLS = publicText`it expects TLS there`;

function siteLack(id: Name, reason: PublicText): Lack {
  return { subject: { kind: "site", id }, reason };
}

function compareSites(pair: Pair): AspectResult {
  const { plan, served, offered, standby } = pair;
  const hasSites = served.hosts.length + served.replies.length > 0;
  const silent = silentProxy(plan, served) ?? (hasSites && silentProxy(plan, offered));
  if (silent) return { kind: "unobserved", reason: publicText`${silent.resource} has not reported its sites` };
  if (!hasSites) return INAPPLICABLE;
  const known = new Set(offered.hosts);
  // A full list says nothing about the names that sort after its end.
  const last = offered.hosts[MAX_HOSTS - 1];
  const listed = served.hosts.filter((host) => last === undefined || host <= last);
  const removed = listed.filter((host) => !known.has(host) && !namesHolder(pair, host));
  const hasBackendFault = ownFaults(pair).some((fault) => "backend" in fault);
  const worse = worsenedReplies(served, offered).filter(({ later }) => !(hasBackendFault && later.grade === "failed"));
  const plain = served.replies.filter((each) =>
    offered.replies.some((other) => isSameSite(each, other) && each.scheme !== other.scheme),
  );
  const lacks = [
    ...removed.map((host) => siteLack(host, NOT_CONFIGURED)),
    ...plain.map((reply) => siteLack(urlOf(reply), reply.scheme === "https" ? NO_TLS : ONLY_TLS)),
    ...worse.map(({ later }) => siteLack(urlOf(later), WORSE_REPLIES[later.grade])),
  ];
  // A standby may reach only some of its own listeners, for example a wildcard but not one that needs ip_nonlocal_bind.
  const unasked = served.replies.find(
    (each) => includesEndpoint(offered.listeners, each) && !includesEndpoint(offered.replies, each),
  );
  const overflow = last === undefined ? undefined : publicText`${standby} has too many sites to compare them all`;
  return {
    kind: "compared",
    lacks,
    gap: unasked ? publicText`${standby} cannot request its own sites on ${namePort(plan, unasked)}` : overflow,
  };
}

/** The description of a reply may quote the server, so it is not public. */
const WORSE_REPLIES = {
  served: publicText`it answers`,
  rejected: publicText`it answers with a 4xx status`,
  failed: publicText`it answers with a 5xx status, or not in time`,
  broken: publicText`its reply is broken`,
} as const;

/** Returns whether the name is that of the holder's machine. No client expects another node to answer for it. */
function namesHolder({ seen, plan, holder }: Pair, name: Name): boolean {
  const firstLabel = (text: string) => text.toLowerCase().split(".")[0];
  const isOwnAddress = plan.addresses.some(({ address }) => interfaceOf(seen, holder, address)?.ownAddress === name);
  return isOwnAddress || firstLabel(name) === firstLabel(holder);
}

function compareCertificates(pair: Pair): AspectResult {
  const { plan, served, offered, standby } = pair;
  if (served.certificates.length === 0) return INAPPLICABLE;
  const lacks = served.certificates.flatMap((expected): Lack | [] => {
    const shown = counterpartOf(pair, expected);
    const reason = shown && reasonToRefuse(pair, expected, shown);
    return reason ? siteLack(urlOf({ ...expected, scheme: "https" }), reason) : [];
  });
  const unseen = served.certificates.find((each) => !includesEndpoint(offered.certificates, each));
  const gap = unseen && publicText`${standby} shows no certificate on ${namePort(plan, unseen)}`;
  return { kind: "compared", lacks, gap };
}

/** Returns the certificate that the standby would show to the clients of one of the holder's, if that is known. */
function counterpartOf({ served, offered }: Pair, expected: SurveyedCertificate): SurveyedCertificate | undefined {
  const shown = offered.certificates.filter((each) => isSamePort(each, expected));
  const asked = shown.find(({ host }) => host === expected.host);
  if (asked && expected.host !== undefined) return asked;
  // Clients name their site, so it does not matter which certificate is the default.
  const names = expected.host === undefined ? expected.names : [expected.host];
  const covering = shown.find((each) => names.length > 0 && names.every((name) => covers(each, name)));
  // A node asks for a bounded number of names, so one with as many certificates may have left this one out.
  const hasFewer = shown.length < served.certificates.filter((each) => isSamePort(each, expected)).length;
  return covering ?? asked ?? (hasFewer ? shown.find(({ host }) => host === undefined) : undefined);
}

/** Returns why a client that accepts the holder's certificate would refuse the standby's. Each node may have its own. */
function reasonToRefuse(pair: Pair, expected: SurveyedCertificate, shown: SurveyedCertificate): PublicText | undefined {
  const names: readonly Name[] = expected.host === undefined ? siteNamesOf(expected) : [expected.host.toLowerCase()];
  const lacking = names.find((name) => covers(expected, name) && !covers(shown, name) && !namesHolder(pair, name));
  if (lacking) return publicText`its certificate is not valid for ${lacking}`;
  return certificateFault(expected, shown, pair.seen.now);
}
