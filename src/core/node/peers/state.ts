/** State about the other nodes: links, epochs, stalls and faults. */

import type { RevisionVersion } from "../../cib/revisions/revision.js";
import { createLinks, type LinksState } from "../../cluster/links/links.js";
import type { AnnouncedFault } from "../../cluster/membership/faults.js";
import type { HeardGeneration, PeerInfo, Stall } from "../../cluster/membership/heartbeat.js";
import { NEVER } from "../../cluster/membership/state.js";
import type { Millis } from "../../model/duration.js";
import type { Name, NodeName } from "../../model/names.js";
import type { PublicText } from "../../model/public-text.js";
import type { Now } from "../../model/step.js";
import type { ViewId } from "../../model/view-id.js";
import type { Endpoint, RejectionReason, RemovalNotice } from "../../protocol/announcement.js";
import type {
  ConnectionSample,
  DiskState,
  HeartbeatDirection,
  HeartbeatHint,
  NodeFileReport,
  NodeSettings,
} from "../../protocol/host-io.js";
import type { Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Journal } from "../journal/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Journal & Slice<"peers", PeersSlice>;
export type StepContext = Context<NodeState>;

export interface PeersSlice {
  readonly links: LinksState;
  /** The number of heartbeats that this node has sent to all its peers. */
  readonly broadcastHeartbeats: number;
  /** Links whose local interface has no carrier. */
  readonly linksWithoutCarrier: readonly number[];
  /** The highest epoch reserved on disk. Epochs up to this one may be used without another write. */
  readonly reservedEpoch: number;
  /** After a failed reservation, the monotonic time of the next attempt. */
  readonly reserveRetryAt: number;
  readonly stalls: StallState;
  readonly progress: ProgressState;
  /** Version and clock offset of each peer from which a heartbeat was received. */
  readonly peerInfo: Readonly<Record<NodeName, PeerRecord>>;
  /** The generation of each peer's revision, and the highest that it has heard of. Absent means 0 (generations.ts). */
  readonly generations: Readonly<
    Record<NodeName, { readonly own: number; readonly heard: HeardGeneration | undefined }>
  >;
  /** Why heartbeats of a peer seem to be unusable, and the monotonic time of the last such hint (mismatches.ts). */
  readonly hints: Readonly<Record<NodeName, HeartbeatHint>>;
  readonly hintedAt: Readonly<Record<NodeName, number>>;
  /** The peers with which heartbeats were not being exchanged at the monotonic time `at`. */
  readonly missingHeartbeats: {
    readonly directions: Readonly<Record<NodeName, HeartbeatDirection>>;
    readonly at: number;
  };
  /** Why a restarted daemon would not find the cluster key in the key file. */
  readonly keyFileProblem: PublicText | undefined;
  readonly file: NodeFileReport;
  /** The outcome of this node's trial of the drivers in the file with this digest (requests/first-drivers.ts). */
  readonly driverVerdict?: { readonly digest: string; readonly kind: "accepted" | "refused" };
  /** Why this node, as the DC of `view`, does not load the file with this digest (requests/first-disks.ts). */
  readonly diskRefusal?: { readonly digest: string; readonly view: ViewId; readonly problem: PublicText } | undefined;
  /** Monotonic time of this node's last announcement. */
  readonly announcedAt: number;
  /** By the name of the other node, and the monotonic time at which each was last confirmed (announcements.ts). */
  readonly rejections: Readonly<Record<NodeName, Rejection>>;
  readonly rejectedAt: Readonly<Record<NodeName, number>>;
  /** For how long this node had listened for its cluster at the monotonic time `at` (discovery.ts). */
  readonly listening: { readonly elapsedMs: Millis; readonly at: number };
  readonly foundCluster: FoundCluster | undefined;
  /** The digest of this node's key, if the node has been told that the key is retired (retired-key.ts). */
  readonly retiredKeyDigest: string | undefined;
  /** Present while this node knows that it was removed (removal.ts). */
  readonly removalNotice: RemovalNotice | undefined;
  /** The generation that was forced on this node during its present boot, or 0 (forced-boots.ts). */
  readonly keptGeneration: number;
  /** The same for the latest daemon of each peer. */
  readonly keptGenerations: Readonly<Record<NodeName, { readonly incarnation: number; readonly generation: number }>>;
  /** The node list that each peer has announced last. */
  readonly announcedLists: Readonly<Record<NodeName, AnnouncedList>>;
}

export interface AnnouncedList {
  readonly revision: RevisionVersion;
  readonly nodes: readonly NodeName[];
}

/** This node hears another, but one of them does not accept the other. */
export interface Rejection {
  readonly peer: Endpoint;
  readonly by: "self" | "peer";
  readonly reason: RejectionReason;
  /** Whether the peer has a configuration. False without `hasKey`. */
  readonly isConfigured: boolean;
  /** False if the peer has proved only a retired key. The rejection must then affect nothing but the display. */
  readonly hasKey: boolean;
}

export type FoundCluster =
  /** Whether this node can join under `revision`, the newest that was announced. */
  | { readonly kind: "accepting" | "rejecting"; readonly revision: RevisionVersion }
  /** `from` lists this node, but may be a removed node. */
  | { readonly kind: "unconfirmed"; readonly from: NodeName };

export function initialPeersState(settings: NodeSettings, disk: DiskState, now: Now): PeersSlice {
  const { self, membership } = settings;
  return {
    links: createLinks(self, membership, now.mono, now.wall),
    broadcastHeartbeats: 0,
    linksWithoutCarrier: [],
    reservedEpoch: disk.epoch,
    reserveRetryAt: now.mono,
    stalls: NO_STALLS,
    progress: INITIAL_PROGRESS,
    peerInfo: {},
    generations: {},
    hints: {},
    hintedAt: {},
    missingHeartbeats: { directions: {}, at: now.mono },
    keyFileProblem: undefined,
    file: {},
    announcedAt: NEVER,
    rejections: {},
    rejectedAt: {},
    listening: { elapsedMs: 0, at: now.mono },
    foundCluster: undefined,
    retiredKeyDigest: disk.retiredKeyDigest,
    removalNotice: disk.removalNotice,
    keptGeneration: disk.forcedBoot && disk.forcedBoot.bootId === settings.bootId ? disk.forcedBoot.generation : 0,
    keptGenerations: {},
    announcedLists: {},
  };
}

interface StallState {
  /** This node's recent stalls, oldest first. Each is longer than all later ones, so the first is the longest. */
  readonly own: readonly OwnStall[];
  /** The longest recent stall of each peer, from its heartbeats. */
  readonly peers: Readonly<Record<NodeName, Stall>>;
  /** The last stall recorded in the journal. */
  readonly lastJournaled?: OwnStall;
}

export interface OwnStall extends Stall {
  /** Monotonic time. */
  readonly at: number;
}

const NO_STALLS: StallState = { own: [], peers: {} };

export interface ProgressState {
  readonly connections: Readonly<Record<NodeName, Connection>>;
  /** Agent runs in flight, by correlation ID. Runs with the same `queue` execute one after another. */
  readonly runs: Readonly<Record<number, { readonly queue: string; readonly timeoutMs: Millis }>>;
  /** How long each `PendingTask` (overdue-tasks.ts) has been pending, by its key. */
  readonly waitedMs: Readonly<Record<string, Millis>>;
  /** Unresponsive peers are excluded until these monotonic times. */
  readonly excludedUntil: Readonly<Record<NodeName, number>>;
  /** This node's faults, and those that each peer announced last. */
  readonly faults: Readonly<Record<NodeName, readonly AnnouncedFault[]>>;
  /** The peers with faults, or named in faults, whose heartbeats have stopped. */
  readonly silent: readonly NodeName[];
  /** Monotonic times of the last new connection fault of any node, and of the last check. */
  readonly alertedAt: number;
  readonly checkedAt: number;
  /** Monotonic time at which a node last recovered from a local fault. If the cause was shared, this node is next. */
  readonly recoveredAt: number;
  readonly isExecutorSilent?: boolean;
  /** The last worker process that was replaced, and the monotonic time. */
  readonly replacedWorker?: { readonly name: Name; readonly at: number };
}

/** The TCP connection to a peer. See connection-faults.ts. */
export interface Connection extends ConnectionSample {
  readonly incarnation: number;
  /** For how long no byte has arrived, and for how long `undelivered` has stayed the same. */
  readonly idleMs: Millis;
  readonly stuckMs: Millis;
  /** Monotonic time of the last message of a recovery. The recovery may also wait for those that follow soon. */
  readonly awaitedAt: number;
  readonly broken: boolean;
}

const INITIAL_PROGRESS: ProgressState = {
  connections: {},
  runs: {},
  waitedMs: {},
  excludedUntil: {},
  faults: {},
  silent: [],
  alertedAt: NEVER,
  checkedAt: NEVER,
  recoveredAt: NEVER,
};

interface PeerRecord {
  readonly version: string;
  readonly featureLevel: number;
  readonly isConfigured: boolean;
  readonly tokenMs: Millis | undefined;
  readonly keyFileProblem: PublicText | undefined;
  readonly file: Pick<PeerInfo, "fileDigest" | "fileProblem">;
  readonly gateProblem: string | undefined;
  readonly etcdProblem: string | undefined;
  readonly skew?: {
    readonly aheadMs: Millis;
    /** Monotonic time at which the skew was first seen. */
    readonly since: number;
  };
}
