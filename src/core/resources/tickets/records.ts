/**
 * The records of an automatic ticket in etcd, stored as JSON.
 *
 * `tickets/TICKET/holder` is permanent and changes only by compare-and-swap. `tickets/TICKET/sites/SITE` is attached to
 * an etcd lease, and shows that the site is alive. It decides who acquires the ticket, but never shortens a wait.
 */
import type { EtcdEntry } from "../../cluster/etcd/messages.js";
import type { Millis } from "../../model/duration.js";
import { unlessThrown } from "../../model/invariant.js";

/** A site's promise to its successor. */
export interface Guarantee {
  /** The site's resources are stopped at most this long after the last read that showed it as the holder. */
  readonly waitMs: Millis;
  /** Why the site cannot promise to stop at all. No other site then takes the ticket unless it is forced to. */
  readonly blocked?: string;
}

export interface HolderRecord extends Guarantee {
  readonly site: string;
  /** The site's `EtcdOptions.clusterId`. */
  readonly clusterId: string;
  /** Identifies one tenure, and is never used for another. */
  readonly nonce: string;
  /** The holder has stopped its resources and passes the ticket to this site. */
  readonly releasedTo?: string;
}

/** A request to move the ticket. It applies only to the tenure with this nonce. */
export interface Switchover {
  readonly nonce: string;
  readonly to: string;
}

export interface SiteRecord {
  readonly waitMs: Millis;
  /** By the site's own configuration. Two sites can therefore never defer to each other. */
  readonly preferred: boolean;
  readonly granted: boolean;
  /** A dependent resource is active, or may become so. */
  readonly active: boolean;
  /** Why the site does not want the ticket. */
  readonly obstacle?: string;
  readonly switchover?: Switchover;
}

/** All records of a ticket at one revision. */
export interface TicketRecords {
  readonly holder: HolderRecord | undefined;
  /** The revision at which the holder's key was last modified; 0 if it is absent. */
  readonly revision: number;
  readonly sites: readonly LiveSite[];
}

export interface LiveSite {
  readonly name: string;
  readonly record: SiteRecord;
  readonly revision: number;
  /** The id of the etcd lease. */
  readonly lease: string | undefined;
}

export function ticketPrefix(ticket: string): string {
  return `tickets/${ticket}/`;
}

export function holderKey(ticket: string): string {
  return `${ticketPrefix(ticket)}holder`;
}

export function siteKey(ticket: string, site: string): string {
  return `${ticketPrefix(ticket)}sites/${site}`;
}

export function covers(recorded: Guarantee, needed: Guarantee): boolean {
  return recorded.waitMs >= needed.waitMs && (needed.blocked === undefined || recorded.blocked !== undefined);
}

/** Returns the shortest guarantee that covers both. */
export function combineGuarantees(first: Guarantee, second: Guarantee): Guarantee {
  const blocked = first.blocked ?? second.blocked;
  return { waitMs: Math.max(first.waitMs, second.waitMs), ...(blocked !== undefined && { blocked }) };
}

export function findSite({ sites }: TicketRecords, name: string | undefined): LiveSite | undefined {
  return sites.find((site) => site.name === name);
}

/** Returns whether the site is alive, and has the ticket or would accept it. */
export function isAvailable(site: LiveSite | undefined): site is LiveSite {
  return site !== undefined && site.record.obstacle === undefined;
}

/** A holder record that cannot be parsed may belong to a site that is running, so it blocks a takeover. */
export const UNREADABLE_HOLDER: HolderRecord = {
  site: "an unknown site",
  clusterId: "",
  nonce: "",
  waitMs: 0,
  blocked: "its record in etcd cannot be parsed",
};

export function parseRecords(ticket: string, entries: readonly EtcdEntry[]): TicketRecords {
  const holder = entries.find(({ key }) => key === holderKey(ticket));
  const sitePrefix = siteKey(ticket, "");
  return {
    holder: holder && (parseHolder(holder.value) ?? UNREADABLE_HOLDER),
    revision: holder?.modRevision ?? 0,
    sites: entries.flatMap(({ key, value, modRevision: revision, lease }) => {
      const record = key.startsWith(sitePrefix) ? parseSite(value) : undefined;
      return record ? [{ name: key.slice(sitePrefix.length), record, revision, lease }] : [];
    }),
  };
}

function parseHolder(text: string): HolderRecord | undefined {
  const { site, clusterId, nonce, waitMs, blocked, releasedTo } = parseObject(text);
  if (!isText(site) || !isText(clusterId) || !isText(nonce) || !isDuration(waitMs)) return undefined;
  if (!isOptionalText(blocked) || !isOptionalText(releasedTo)) return undefined;
  return {
    site,
    clusterId,
    nonce,
    waitMs,
    ...(isText(blocked) && { blocked }),
    ...(isText(releasedTo) && { releasedTo }),
  };
}

function parseSite(text: string): SiteRecord | undefined {
  const { waitMs, preferred, granted, active, obstacle, switchover } = parseObject(text);
  if (!isDuration(waitMs)) return undefined;
  const { nonce, to } = fieldsOf(switchover);
  return {
    waitMs,
    preferred: preferred === true,
    granted: granted === true,
    active: active !== false,
    ...(isText(obstacle) && { obstacle }),
    ...(isText(nonce) && isText(to) && { switchover: { nonce, to } }),
  };
}

function parseObject(text: string): Readonly<Record<string, unknown>> {
  return unlessThrown(() => fieldsOf(JSON.parse(text))) ?? {};
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" ? { ...value } : {};
}

function isText(value: unknown): value is string {
  return typeof value === "string";
}

function isOptionalText(value: unknown): boolean {
  return value === undefined || isText(value);
}

function isDuration(value: unknown): value is Millis {
  return typeof value === "number" && Number.isFinite(value) && value >= 0;
}
