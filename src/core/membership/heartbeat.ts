/** The heartbeat that each node sends periodically to every peer, on every link. */

import type { RevisionVersion } from "../cib/revision.js";
import type { Millis } from "../model/duration.js";
import type { NodeName } from "../model/names.js";
import type { ViewId } from "../model/view-id.js";
import type { NodeFault } from "./faults.js";
import type { Member } from "./view.js";

export interface Heartbeat {
  readonly incarnation: number;
  /** Counts the heartbeats of that incarnation: the same on every link. One that comes after a higher one is old news. */
  readonly number: number;
  /** Whom the sender has heard within a token, in which incarnation. */
  readonly reachable: readonly Member[];
  /** Of those, from whom nothing came for longer than it should, at the moment of sending. Empty in good weather. */
  readonly overdue: readonly Overdue[];
  /** Whom the sender knew once and does not hear now. A daemon that finds itself here as it never was has an old disk. */
  readonly unreachable: readonly Member[];
  /** The last view that the sender installed. */
  readonly view?: ViewId;
  /** Still in that view; false from the moment in which it proposes or promises another one, or counts itself out. */
  readonly inView: boolean;
  /** False if the sender cannot write epochs or has withdrawn (peers/progress.ts): the others form views without it. */
  readonly eligible: boolean;
  /** The highest epoch that the sender has promised. */
  readonly epoch: number;
  /** The newest revision in force at the sender. */
  readonly revision: RevisionVersion;
  /** The links on which the sender does not hear a peer that it hears on others. Empty while all links work. */
  readonly downLinks: readonly DownLinks[];
  /** The worst one of the last minutes. */
  readonly stall?: Stall;
  /** Where nodes are guarded by watchdogs, or hold leases. */
  readonly acks?: HeartbeatAcks;
  readonly peerInfo?: PeerInfo;
  /** Absent while the sender has none. */
  readonly faults?: readonly NodeFault[];
}

/** The version and clock of a peer (peers/peer-info.ts, peers/compatibility.ts). */
export interface PeerInfo {
  /** Of the program. */
  readonly version: string;
  /** The sender's clock: milliseconds since 1970. */
  readonly clock: number;
  /** The feature level of the sender's build. Absent means level 1. */
  readonly featureLevel?: number;
  /** The feature level that the sender's newest revision requires. Absent means level 1. */
  readonly requiredLevel?: number;
}

/** What proves to a node that it is wanted (quorum/membership-lease.ts). */
export interface HeartbeatAcks {
  /** The sender is guarded: its machine is reset unless its peers go on saying this. */
  readonly watchdogArmed: boolean;
  /** Its view is quorate, as far as it knows; the DC's word is what counts. */
  readonly quorate: boolean;
  /** In the order of `heard`: the highest number of a heartbeat that came from each, 0 for none. */
  readonly numbers: readonly number[];
  /** The quorum hangs on votes that a witness has lent, for so long from now on. Only said by a DC. */
  readonly quorateMs?: Millis;
}

/** A node was not run for that long when it should have been. */
export interface Stall {
  readonly lateMs: Millis;
  /** Milliseconds since 1970, by the clock of that node, when it ran again. */
  readonly time: number;
}

export interface DownLinks {
  readonly node: NodeName;
  readonly links: readonly number[];
}

export interface Overdue {
  readonly node: NodeName;
  /** Since its last heartbeat; whole milliseconds. */
  readonly silentMs: number;
}
