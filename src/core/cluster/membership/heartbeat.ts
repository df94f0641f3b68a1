/** The heartbeat that each node sends periodically to every peer, on every link. */

import type { RevisionVersion } from "../../cib/revisions/revision.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { PublicText } from "../../model/public-text.js";
import type { Timing } from "../../model/timing.js";
import type { ViewId } from "../../model/view-id.js";
import type { AnnouncedFault } from "./faults.js";
import type { Member } from "./view.js";

export interface Heartbeat {
  readonly incarnation: number;
  /** The sequence number within the incarnation, the same on every link. Reordered heartbeats are ignored. */
  readonly number: number;
  /** Counts the heartbeats that go to all peers, so a gap is a loss. Absent from those that go to only some. */
  readonly broadcastNumber?: number;
  /** The peers from which the sender has received a heartbeat within the last token timeout. */
  readonly reachable: readonly Member[];
  /** The reachable peers whose heartbeats are late at the time of sending. Normally empty. */
  readonly overdue: readonly OverduePeer[];
  /** The peers that were recently late, or whose heartbeats get lost (path-quality.ts). Absent if none. */
  readonly impaired?: readonly ImpairedPath[];
  /** Known peers whose heartbeats no longer arrive. Lets a node detect a stale incarnation (own-incarnation.ts). */
  readonly unreachable: readonly Member[];
  /** The last view that the sender installed. */
  readonly view?: ViewId;
  /** The sender still acts in `view`. False once it proposes or promises another view, or drops out. */
  readonly inView: boolean;
  /** False if the sender cannot write epochs or has withdrawn (peers/progress.ts): the others form views without it. */
  readonly eligible: boolean;
  /** The highest epoch that the sender has promised. */
  readonly epoch: number;
  /** The newest revision in force at the sender. */
  readonly revision: RevisionVersion;
  /** The links on which heartbeats of a peer are missing, although they arrive on others. Normally empty. */
  readonly downLinks: readonly DownLinks[];
  /** The sender's longest stall in the last few minutes. */
  readonly stall?: Stall;
  /** Present if the cluster uses watchdog fencing or address leases. */
  readonly acks?: HeartbeatAcks;
  readonly peerInfo?: PeerInfo;
  /** Absent while the sender has none. */
  readonly faults?: readonly AnnouncedFault[];
  /** The daemons that the sender knows to be fenced, possibly including itself (fencer/fence-reaction.ts). */
  readonly fenced?: readonly Member[];
}

/** The version and clock of a peer (peers/peer-info.ts, peers/compatibility.ts). */
export interface PeerInfo {
  /** The version of Quorate. */
  readonly version: string;
  /** The sender's clock: milliseconds since 1970. */
  readonly clock: number;
  /** The sender's reading of the cluster's steady clock (node/journal/clock.ts). */
  readonly steadyClock?: number;
  /** The feature level of the sender's build. Absent means level 1. */
  readonly featureLevel?: number;
  /** The feature level that the sender's newest revision requires. Absent means level 1. */
  readonly requiredLevel?: number;
  /** The token in the sender's quorate.yaml. */
  readonly tokenMs?: Millis;
  /** The timing of the sender's newest revision. */
  readonly timing?: Timing;
  /** Why a restarted daemon could not use the sender's key file, with the path and the remedy. */
  readonly keyFileProblem?: PublicText;
  /** The digest of the sender's quorate.yaml, while the sender is ready to load its resources (peers/node-file.ts). */
  readonly fileDigest?: string;
  /** See `NodeFileReport`. */
  readonly fileProblem?: PublicText;
  /** Why the lease gate of the sender does not work. */
  readonly gateProblem?: string;
  /** The problem that the sender has with etcd. */
  readonly etcdProblem?: string;
  /** See `NodeSettings`. */
  readonly bootId?: number;
  /** The highest generation among the sender's peers (peers/generations.ts). Absent means 0. */
  readonly heardGeneration?: HeardGeneration;
  /** The generation that was forced on the sender during its present boot, or 0. Absent until quorum is forced. */
  readonly keptGeneration?: number;
}

/** A generation, and a node whose revision has it. */
export interface HeardGeneration {
  readonly node: NodeName;
  readonly generation: number;
}

/** Heartbeat acknowledgements, which renew the membership leases of peers (lease/acks.ts). */
export interface HeartbeatAcks {
  /** The sender's watchdog is armed, and resets it unless peers keep acknowledging its heartbeats. */
  readonly watchdogArmed: boolean;
  /** The sender believes that its view is quorate. Only the DC's value is authoritative. */
  readonly quorate: boolean;
  /** The highest heartbeat number received from each peer, in the order of `reachable`; 0 for none. */
  readonly numbers: readonly number[];
  /** If quorum depends on witness votes: the time until they expire. Sent only by the DC. */
  readonly quorateMs?: Millis;
  /** The sender's leased addresses are silent after this time, unless a later claim is acknowledged (lease/timing.ts). */
  readonly claimMs?: Millis;
  /** The sender will allow for an extended claim even after a restart (leases/extension.ts). */
  readonly allowsExtension?: boolean;
  /** The nodes that were missing from a quorate view of the sender, and may not know that yet. */
  readonly absences?: readonly Absence[];
}

export interface Absence {
  readonly node: NodeName;
  /** The epoch of the newest quorate view without the node. */
  readonly epoch: number;
}

/** A period in which a node's daemon was not scheduled to run. */
export interface Stall {
  readonly lateMs: Millis;
  /** When the daemon resumed, in milliseconds since 1970 by its own clock. */
  readonly time: number;
}

export interface DownLinks {
  readonly node: NodeName;
  readonly links: readonly number[];
}

export interface ImpairedPath {
  readonly node: NodeName;
  /** The share of the peer's heartbeats that do not arrive, 0 to 100. */
  readonly lossPercent: number;
  /** The peer was recently slow, or its connection was broken. */
  readonly hadFault: boolean;
}

export interface OverduePeer {
  readonly node: NodeName;
  /** Whole milliseconds since the peer's last heartbeat. */
  readonly silentMs: number;
}
