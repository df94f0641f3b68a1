/** Publishes the node attributes of built-in agents. It sends only changes, and no agent waits for the cluster. */
import { isDeepStrictEqual } from "node:util";
import type { Values } from "../../core/cib/configuration.js";
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";

/** Deletions wait, so that a quick restart does not change the attributes. */
const CLEAR_DELAY_MS: Millis = 1000;

/** Changes this node's transient attributes. Resolves with whether the cluster has accepted the change. */
export type AttributeWriter = (set: Values, remove: readonly string[]) => Promise<boolean>;

interface Publication {
  wanted: Values;
  /** Undefined if it is unknown what the cluster has. */
  accepted: Values | undefined;
  /** The attributes that the cluster may have. */
  names: readonly string[];
  isSending: boolean;
  timer?: NodeJS.Timeout;
}

export class AgentAttributes {
  private readonly publications = new Map<ResourceId, Publication>();
  /** The attributes of `publishOne`, by name. */
  private readonly single = new Map<string, Publication>();

  constructor(private readonly write: AttributeWriter) {}

  /**
   * Replaces the resource's attributes. A failed update is repeated by the next call. A probe resends everything,
   * because the cluster may have restarted.
   */
  publish(resource: ResourceId, wanted: Values, isProbe: boolean): void {
    const publication = this.publications.getOrInsert(resource, { wanted, accepted: {}, names: [], isSending: false });
    publication.wanted = wanted;
    if (isProbe) for (const each of [publication, ...this.single.values()]) each.accepted = undefined;
    clearTimeout(publication.timer);
    if (Object.keys(wanted).length > 0) void this.send(publication);
    else if (publication.names.length > 0)
      publication.timer = setTimeout(() => void this.send(publication), CLEAR_DELAY_MS).unref();
  }

  /** Sets or deletes one attribute without delay. The first call also deletes a value that an earlier daemon has left. */
  publishOne(name: string, value: string | undefined): void {
    const publication = this.single.get(name) ?? { wanted: {}, accepted: undefined, names: [name], isSending: false };
    this.single.set(name, publication);
    publication.wanted = value === undefined ? {} : { [name]: value };
    if (value !== undefined || publication.names.length > 0) void this.send(publication);
  }

  /**
   * Sends the changed attributes. Updates go one at a time, each with the latest values, so that stale values cannot
   * reappear.
   */
  private async send(publication: Publication): Promise<void> {
    const { wanted, accepted, names, isSending } = publication;
    if (isSending || isDeepStrictEqual(wanted, accepted)) return;
    const set = Object.fromEntries(Object.entries(wanted).filter(([name, value]) => accepted?.[name] !== value));
    const remove = names.filter((name) => !Object.hasOwn(wanted, name));
    publication.names = [...Object.keys(wanted), ...remove];
    publication.accepted = wanted;
    publication.isSending = true;
    const isAccepted = await this.write(set, remove).catch(() => false);
    publication.isSending = false;
    if (isAccepted) publication.names = Object.keys(wanted);
    else publication.accepted = undefined;
    if (publication.wanted !== wanted) await this.send(publication);
  }
}
