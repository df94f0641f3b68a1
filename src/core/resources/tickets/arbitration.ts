/**
 * Decides whether this site may use an automatic ticket. The DC runs one state machine per ticket.
 *
 * Each poll reads all records of the ticket, and then writes whatever must change. A site begins a tenure with a
 * compare-and-swap, and waits until the previous holder must have stopped. Every read that shows the tenure renews its
 * lease, counted from sending, so the steady state does not write.
 *
 * Never: a tenure is resumed after its lease has ended.
 * Never: a lease is renewed unless the record promises the time that this site needs to stop.
 * Never: the wait is skipped, except for a release that this site has just seen happen.
 * Safety argument: docs/internals/tickets.md
 */
import {
  type EtcdCompare,
  type EtcdOperation,
  type EtcdRequest,
  type EtcdResult,
  type EtcdSuccess,
  readRequest,
} from "../../cluster/etcd/messages.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import {
  combineGuarantees,
  covers,
  findSite,
  type Guarantee,
  type HolderRecord,
  holderKey,
  isAvailable,
  type LiveSite,
  parseRecords,
  type SiteRecord,
  type Switchover,
  siteKey,
  type TicketRecords,
  ticketPrefix,
  UNREADABLE_HOLDER,
} from "./records.js";
import type { Arbitration, ArbitrationStep, Purpose, Site, Tenure, TenurePhase } from "./state.js";
import { pollIntervalMs } from "./timing.js";

/** During a switchover the service is down until the target notices the release. */
const SWITCHOVER_POLL_MS: Millis = 200;
/** Enough for the holder to notice that its etcd lease is gone, and to replace it. */
const DEFERRAL_POLLS = 2;
const MAX_REQUEST_TIMEOUT_MS: Millis = 3000;

type Records = NonNullable<Arbitration["records"]>;

/** Returns the timeout of a request to etcd, which is short enough for several attempts within one lease. */
export function requestTimeoutMs(leaseMs: Millis): Millis {
  return Math.min(leaseMs / 4, MAX_REQUEST_TIMEOUT_MS);
}

/** Returns whether the site may run the dependent resources, or is still stopping them for a switchover. */
export function isGranted({ tenure }: Arbitration): boolean {
  return tenure?.phase.kind === "holding" || tenure?.phase.kind === "releasing";
}

/** Drops a tenure whose lease has ended. Must be called at `tenure.until`, even while the site cannot reach etcd. */
export function expireTenure(state: Arbitration, now: number): Arbitration {
  return state.tenure && now >= state.tenure.until ? { ...state, tenure: undefined } : state;
}

/** Abandons the request in flight, because the site has lost quorum or its DC. */
export function suspend(state: Arbitration): Arbitration {
  return state.pending ? { ...state, pending: undefined } : state;
}

/** Returns the time at which `poll` next has work to do, or Infinity while a request is pending. */
export function pollDeadline({ pending, nextPollAt }: Arbitration): number {
  return pending ? Number.POSITIVE_INFINITY : nextPollAt;
}

/** Starts the next poll if it is due. Only the DC of a quorate view may call this. */
export function poll(state: Arbitration, ticket: string, leaseMs: Millis, now: number): ArbitrationStep {
  if (now < pollDeadline(state)) return { state };
  const nextPollAt = now + pollIntervalMs(leaseMs);
  return send({ ...state, nextPollAt }, "read", readRequest(ticketPrefix(ticket), true), now);
}

export function handleResult(before: Arbitration, result: EtcdResult, site: Site, now: number): ArbitrationStep {
  const { pending } = before;
  if (!pending) return { state: before };
  const state = { ...expireRequests(expireTenure(before, now), site, now), pending: undefined, failure: undefined };
  if (result.kind === "failed") {
    if (result.cause === "lease-not-found") {
      const deferUntil = now + DEFERRAL_POLLS * pollIntervalMs(site.options.leaseMs);
      return { state: { ...state, liveness: undefined, deferUntil, nextPollAt: now } };
    }
    const nextPollAt = pending.sentAt + pollIntervalMs(site.options.leaseMs) / 2;
    return { state: { ...state, failure: result, nextPollAt } };
  }
  if (pending.purpose === "lease-grant" || pending.purpose === "lease-keepalive") {
    // Half the interval, so that the next poll does not just miss it.
    const keepaliveAt = pending.sentAt + pollIntervalMs(site.options.leaseMs) / 2;
    const liveness = result.lease && { id: result.lease.id, keepaliveAt };
    return { state: { ...state, liveness, ...(pending.purpose === "lease-grant" && { nextPollAt: now }) } };
  }
  return handleRecords(state, pending, result, site, now);
}

/**
 * Returns the state without the administrator's requests, unless its records are less than a lease old. The switchover
 * command reports a failure once the records are a lease old, so its request must not act later.
 */
function expireRequests(state: Arbitration, { options }: Site, now: number): Arbitration {
  const isCurrent = state.records !== undefined && now < state.records.sentAt + options.leaseMs;
  return isCurrent ? state : { ...state, requested: undefined, forcedUntil: Number.NEGATIVE_INFINITY };
}

function handleRecords(
  before: Arbitration,
  { purpose, sentAt }: NonNullable<Arbitration["pending"]>,
  result: EtcdSuccess,
  site: Site,
  now: number,
): ArbitrationStep {
  const records = { ...parseRecords(site.ticket, result.entries), sentAt };
  const needed = neededGuarantee(before, site, now);
  const hasWritten = purpose === "write-holder" && result.succeeded;
  const confirmed = confirmTenure(before, records, hasWritten, needed, site, now);
  const tenure = confirmed && { ...confirmed, phase: nextPhase(confirmed, records, needed, site, now) };
  const erasedHolder = tenure ? undefined : findErasedHolder(before, records);
  const state = schedulePoll({ ...remember(before, records, site), tenure, erasedHolder }, records, now);
  const wasStopped = before.tenure?.phase.kind === "stopped";
  return nextRequest(state, records, needed, wasStopped, site, now);
}

function neededGuarantee({ reserved }: Arbitration, { dependents }: Site, now: number): Guarantee {
  return reserved && now < reserved.until ? combineGuarantees(dependents.guarantee, reserved) : dependents.guarantee;
}

function remember(state: Arbitration, records: Records, site: Site): Arbitration {
  const { holder, sites, revision, sentAt } = records;
  const isSameTenure = holder && holder.nonce === state.records?.holder?.nonce && revision >= state.records.revision;
  const waits = [holder?.waitMs ?? 0, ...sites.map(({ record }) => record.waitMs)];
  const isHeld = holder && holder.releasedTo === undefined;
  const stillSeen = isSameTenure ? state.lastSeenHeld : undefined;
  return {
    ...state,
    records,
    longestWaitMs: Math.max(isSameTenure ? 0 : state.longestWaitMs, ...waits),
    lastSeenHeld: isHeld ? { nonce: holder.nonce, until: sentAt + site.options.leaseMs } : stillSeen,
  };
}

/**
 * Returns the erased record of a blocked holder that must be restored, or undefined. No wait is long enough for a
 * holder that cannot stop, so its record must outlive a deletion or a restored snapshot.
 */
function findErasedHolder({ records: previous, erasedHolder }: Arbitration, { holder, revision }: Records) {
  if (holder?.blocked !== undefined) return undefined;
  if (previous?.holder?.blocked === undefined || revision >= previous.revision) return erasedHolder;
  // Deleting an unreadable record is how an administrator repairs it.
  return previous.holder === UNREADABLE_HOLDER ? undefined : previous.holder;
}

function schedulePoll(state: Arbitration, records: Records, now: number): Arbitration {
  const phase = state.tenure?.phase;
  const waitUntil = phase?.kind === "waiting" && phase.waitUntil > records.sentAt ? phase.waitUntil : state.nextPollAt;
  const soon = switchoverTarget(state, now) === undefined ? state.nextPollAt : now + SWITCHOVER_POLL_MS;
  return { ...state, nextPollAt: Math.min(state.nextPollAt, waitUntil, soon) };
}

/** Returns the site to which some site has asked to move the current tenure. */
export function switchoverTarget({ tenure, records, requested }: Arbitration, now: number): string | undefined {
  if (tenure && "to" in tenure.phase) return tenure.phase.to;
  const own = requested && now < requested.until ? requested : undefined;
  const requests = [own, ...(records?.sites.map(({ record }) => record.switchover) ?? [])];
  return requests.find((request) => request && request.nonce === records?.holder?.nonce)?.to;
}

// --- This site's tenure ---

/** Renews the tenure if the record still shows it, and drops it otherwise. */
function confirmTenure(
  { tenure, records: previous }: Arbitration,
  { holder, revision, sentAt }: Records,
  hasWritten: boolean,
  needed: Guarantee,
  site: Site,
  now: number,
): Tenure | undefined {
  if (!tenure || holder?.nonce !== tenure.nonce || holder.releasedTo !== undefined) return undefined;
  const unsettled = tenure.unsettled && !hasWritten && tenure.phase.kind !== "acquiring";
  const isUnchanged = revision === previous?.revision;
  const isRenewed = !unsettled && covers(holder, needed);
  const excess = isUnchanged && deepEqual(tenure.excess?.needed, needed) ? tenure.excess : { since: now, needed };
  return {
    nonce: tenure.nonce,
    phase: confirmedPhase(tenure.phase, isUnchanged, now),
    until: isRenewed ? Math.max(tenure.until, sentAt + site.options.leaseMs) : tenure.until,
    unsettled,
    excess: covers(needed, holder) ? undefined : excess,
  };
}

function confirmedPhase(phase: TenurePhase, isUnchanged: boolean, now: number): TenurePhase {
  if (phase.kind === "acquiring")
    return { kind: "waiting", waitUntil: phase.delayMs > 0 ? now + phase.delayMs : Number.NEGATIVE_INFINITY };
  // The members' acknowledgement proves that no later DC exists only for the version of the record read before it.
  return phase.kind === "stopped" && !isUnchanged ? { kind: "releasing", to: phase.to, revoked: true } : phase;
}

function nextPhase(
  { phase, nonce, unsettled }: Tenure,
  records: Records,
  needed: Guarantee,
  site: Site,
  now: number,
): TenurePhase {
  if (unsettled || !records.holder || !covers(records.holder, needed)) return phase;
  if (phase.kind === "acquiring") return phase;
  if (phase.kind === "waiting")
    return records.sentAt >= phase.waitUntil && !findActiveSite(records, site.name) ? { kind: "holding" } : phase;
  if (phase.kind === "holding") {
    const target = records.sites.find(({ name, record }) => deepEqual(record.switchover, { nonce, to: name }));
    const mayBegin = isAvailable(target) && target.name !== site.name && site.mayRelease;
    return mayBegin && needed.blocked === undefined ? { kind: "releasing", to: target.name } : phase;
  }
  if (!isAvailable(findSite(records, phase.to)) || needed.blocked !== undefined) {
    // An unanswered release may have been used by the target, and then undone by a restored snapshot.
    const isRevoked = phase.kind === "stopped" || phase.revoked;
    return isRevoked ? { kind: "waiting", waitUntil: now + records.holder.waitMs } : { kind: "holding" };
  }
  return phase.kind === "releasing" && site.dependents.activity === "stopped"
    ? { kind: "stopped", to: phase.to }
    : phase;
}

/**
 * Returns another site that reports running resources, or undefined. Such a site has broken its guarantee, so waiting
 * for the time alone is not enough.
 */
export function findActiveSite({ sites }: TicketRecords, self: string): LiveSite | undefined {
  return sites.find(({ name, record }) => name !== self && record.active);
}

/** Returns the guarantee to record next. It grows at once, but shrinks only when nothing can rely on the old one. */
function nextGuarantee({ phase, excess }: Tenure, holder: HolderRecord, needed: Guarantee, site: Site, now: number) {
  const excessMs = excess ? now - excess.since : 0;
  // While it waits, the site's record must also cover the previous holder.
  if (phase.kind !== "waiting" && excessMs >= holder.waitMs) return needed;
  return combineGuarantees(needed, excessMs >= site.options.leaseMs ? { waitMs: holder.waitMs } : holder);
}

// --- Requests ---

/** Returns the step that sends the most urgent request, if any, after a transaction has returned `records`. */
function nextRequest(
  state: Arbitration,
  records: Records,
  needed: Guarantee,
  wasStopped: boolean,
  site: Site,
  now: number,
): ArbitrationStep {
  const { tenure, liveness, erasedHolder, longestWaitMs } = state;
  const { holder } = records;
  if (erasedHolder) {
    // The new nonce ends the erased tenure, as the deletion would have.
    const restored = { ...erasedHolder, nonce: site.freshNonce, waitMs: longestWaitMs };
    return send(state, "write-holder", replaceHolder(site.ticket, restored, records), now);
  }
  if (tenure && holder) {
    const guarantee = nextGuarantee(tenure, holder, needed, site, now);
    if (tenure.unsettled || !covers(holder, guarantee) || !covers(guarantee, holder))
      return writeHolder(state, tenure, guarantee, records, site, now);
  }
  const ttlSeconds = Math.ceil(site.options.leaseMs / 1000);
  if (!liveness) return send(state, "lease-grant", { kind: "lease-grant", ttlSeconds }, now);
  const record = ownRecord(state, records, needed, site, now);
  const published = findSite(records, site.name);
  if (published?.lease !== liveness.id || !deepEqual(published.record, record)) {
    const key = siteKey(site.ticket, site.name);
    const put = { kind: "put", key, value: JSON.stringify(record), lease: liveness.id } as const;
    return send(state, "write-site", transaction(site.ticket, [], put), now);
  }
  if (!tenure && mayAcquire(state, records, site, now)) return beginTenure(state, records, needed, site, now);
  if (tenure?.phase.kind === "stopped" && wasStopped && mayFinishRelease(site)) {
    const released = { waitMs: longestWaitMs, releasedTo: tenure.phase.to };
    return writeHolder(state, tenure, released, records, site, now);
  }
  if (now < liveness.keepaliveAt) return { state };
  return send(state, "lease-keepalive", { kind: "lease-keepalive", lease: liveness.id }, now);
}

function mayFinishRelease({ mayRelease, isReplicated, dependents }: Site): boolean {
  return mayRelease && isReplicated && dependents.activity === "stopped";
}

function ownRecord(state: Arbitration, records: Records, needed: Guarantee, site: Site, now: number): SiteRecord {
  const obstacle = state.tenure ? undefined : findObstacle(site);
  const switchover = ownSwitchover(state, records, site, now);
  return {
    waitMs: needed.waitMs,
    preferred: site.options.preferredSite === site.name,
    granted: isGranted(state),
    active: isGranted(state) || site.dependents.activity === "active",
    ...(obstacle !== undefined && { obstacle }),
    ...(switchover && { switchover }),
  };
}

/** Returns why the site does not want the ticket, or undefined if it does. */
export function findObstacle({ dependents, standby }: Site): string | undefined {
  return dependents.guarantee.blocked ?? (standby ? "the ticket is in standby" : dependents.obstacle);
}

/**
 * Returns the switchover request that this site should publish, or undefined. The target repeats the request of another
 * site. That proves to the holder that it is alive and watching.
 */
function ownSwitchover(state: Arbitration, records: Records, site: Site, now: number): Switchover | undefined {
  const { tenure, requested } = state;
  if (tenure && "to" in tenure.phase) return { nonce: tenure.nonce, to: tenure.phase.to };
  const nonce = records.holder?.nonce;
  if (nonce === undefined) return undefined;
  if (requested?.nonce === nonce && now < requested.until) return { nonce, to: requested.to };
  const toHere = { nonce, to: site.name };
  const isAsked = records.sites.some(({ name, record }) => name !== site.name && deepEqual(record.switchover, toHere));
  return isAsked ? toHere : undefined;
}

function mayAcquire({ forcedUntil, deferUntil }: Arbitration, records: Records, site: Site, now: number): boolean {
  const { holder, sites } = records;
  const successor = holder?.releasedTo ?? holder?.site;
  const isOwn = successor === site.name && holder?.clusterId === site.clusterId;
  // Even a site that cannot stop resumes its own ticket. It records that before it is granted.
  if (isOwn && !site.standby) return true;
  if (findObstacle(site) !== undefined) return false;
  if (successor !== site.name && isAvailable(findSite(records, successor))) return false;
  if (now < forcedUntil) return true;
  if (holder && successor !== site.name && now < deferUntil) return false;
  if (holder?.blocked !== undefined) return false;
  if (successor === site.name || site.options.preferredSite === site.name) return true;
  return !sites.some((other) => other.record.preferred && isAvailable(other));
}

function beginTenure(
  state: Arbitration,
  records: Records,
  needed: Guarantee,
  site: Site,
  now: number,
): ArbitrationStep {
  const { holder } = records;
  const { lastSeenHeld: seen } = state;
  const guarantee = combineGuarantees(needed, { waitMs: state.longestWaitMs });
  const isPassedOn = holder?.releasedTo === site.name && seen?.nonce === holder.nonce && now < seen.until;
  const tenure: Tenure = {
    nonce: site.freshNonce,
    phase: { kind: "acquiring", delayMs: isPassedOn ? 0 : guarantee.waitMs },
    until: isPassedOn ? seen.until : now + site.options.leaseMs,
    unsettled: true,
  };
  // A write that is applied late must not evict a holder that has come back.
  const predecessor = holder?.releasedTo ?? holder?.site ?? site.name;
  const revision = findSite(records, predecessor)?.revision ?? 0;
  const guard: EtcdCompare = { key: siteKey(site.ticket, predecessor), revision };
  return writeHolder({ ...state, lastSeenHeld: undefined }, tenure, guarantee, records, site, now, [guard]);
}

function writeHolder(
  state: Arbitration,
  tenure: Tenure,
  content: Guarantee & Pick<HolderRecord, "releasedTo">,
  records: Records,
  { name, clusterId, ticket }: Site,
  now: number,
  guards: readonly EtcdCompare[] = [],
): ArbitrationStep {
  const request = replaceHolder(ticket, { site: name, clusterId, nonce: tenure.nonce, ...content }, records, guards);
  return send({ ...state, tenure: { ...tenure, unsettled: true } }, "write-holder", request, now);
}

function replaceHolder(
  ticket: string,
  record: HolderRecord,
  { revision }: Records,
  guards: readonly EtcdCompare[] = [],
) {
  const key = holderKey(ticket);
  const put = { kind: "put", key, value: JSON.stringify(record) } as const;
  return transaction(ticket, [{ key, revision }, ...guards], put);
}

/** Returns a write that also returns all records, whether or not it succeeds. */
function transaction(ticket: string, compare: readonly EtcdCompare[], put: EtcdOperation): EtcdRequest {
  const get = { kind: "get", key: ticketPrefix(ticket), prefix: true } as const;
  return { kind: "txn", compare, success: [put, get], failure: [get] };
}

function send(state: Arbitration, purpose: Purpose, request: EtcdRequest, now: number): ArbitrationStep {
  return { state: { ...state, pending: { purpose, sentAt: now } }, request };
}
