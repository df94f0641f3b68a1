/** State of the managed files on this node, of reloads, and of the rollout that the DC drives. */

import type { Values } from "../../cib/configuration.js";
import type { ContentRef, ManagedFile, ManagedFiles, RolloutResult } from "../../cib/files/managed-files.js";
import type { FileReport, RolloutVerdict } from "../../cib/health/conditions.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import type { Revision, RevisionVersion } from "../../cib/revisions/revision.js";
import type { ClusterStatus } from "../../cib/status.js";
import type { Canary } from "../../health/canary/canary.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import type { ViewId } from "../../model/view-id.js";
import type { QueuedRequest, RequestOrigin } from "../../protocol/client-api.js";
import type { ChunkRef } from "../../protocol/content-chunks.js";
import type { NodeState as Config } from "../config/state.js";
import type { DcSlice, Slice } from "../context/state.js";
import type { Context } from "../context/step-context.js";
import type { NodeState as Readiness } from "../readiness/state.js";

/** The state visible to this subsystem: its own slices and those of its dependencies. */
export type NodeState = Config & Readiness & Slice<"files", FilesSlice> & DcSlice<"files", FilesDcSlice>;
export type StepContext = Context<NodeState>;

export interface FilesSlice {
  readonly contents: ContentsState;
  /** The running tasks that answer a request of a client or of another member. */
  readonly served: readonly { readonly correlationId: number; readonly requester: Requester }[];
  /** The files for which nothing is left to do until the next inspection. Spares each step a look at all of them. */
  readonly idleWith: ManagedFiles | undefined;
  /** The record of installed versions on disk (record.ts). Undefined until it has been read. */
  readonly record: Values | undefined;
  readonly job: FileJob | undefined;
  /** The last inspection: the files that were compared with the disk, and the differences by path. */
  readonly inspected: readonly ManagedFile[];
  readonly drift: Values;
  readonly shielded: FileReport["shielded"];
  /** Monotonic time. */
  readonly inspectAt: number;
  /** The last write has set edits aside, so an inspection must follow its reloads. */
  readonly hasEditsAside: boolean;
  /** The last rollout after whose end an inspection has begun. */
  readonly concluded: string | undefined;
  /** This node's attributes when they were last examined for unloaded files. */
  readonly seenAttributes: Values;
  /** The last inspection or write failed. A write of the same `record` is not repeated before `retryAt` (monotonic). */
  readonly failure: { readonly error: string; readonly record?: Values; readonly retryAt: number } | undefined;
  /** A reload failed outside a rollout. This matters while the instances that were active then (`specs`) still are. */
  readonly staleResource:
    | { readonly error: string; readonly resource: ResourceId; readonly specs: readonly OperationSpec[] }
    | undefined;
  readonly verdict: RolloutVerdict | undefined;
  /** The paths of the certificates and keys among the candidates that were last validated. */
  readonly certificates: readonly string[];
  readonly canary: CanaryRun | undefined;
  /** When the files of the rollout in progress were written, in milliseconds since 1970. */
  readonly installedAt: number | undefined;
  /** The report stays as it is during a job, so that a rollout never blocks a failover. */
  readonly report: FileReport | undefined;
  readonly sent: { readonly report: FileReport | undefined; readonly view: ViewId } | undefined;
  /** The first is in progress. */
  readonly reloads: readonly Reload[];
}

interface CanaryRun {
  readonly rollout: string;
  /** Undefined if there is nothing to test. */
  readonly test: Canary | undefined;
  /** It pauses while the node changes its files. `since` is the monotonic time at which it resumed. */
  readonly sampling:
    | { readonly kind: "paused" }
    | { readonly kind: "waiting"; readonly since: number; readonly dueAt: number }
    | { readonly kind: "surveying"; readonly since: number; readonly correlationId: number };
}

export type Requester =
  | { readonly kind: "client"; readonly id: number }
  | { readonly kind: "relayed"; readonly view: ViewId; readonly client: RequestOrigin }
  | { readonly kind: "member"; readonly view: ViewId; readonly node: NodeName; readonly id: number };

/** This node's content store (contents.ts). All times are monotonic. */
export interface ContentsState {
  /** The hashes of the contents on disk. Undefined until the first sweep. */
  readonly stored: readonly string[] | undefined;
  readonly sweepAt: number;
  /** The revision that was the newest when the last sweep began. */
  readonly sweptFor: Revision | undefined;
  /** The last `files-committed` message. */
  readonly committed: { readonly view: ViewId; readonly version: RevisionVersion } | undefined;
  /** Contents that are kept for a request in progress, although no revision names them. */
  readonly reserved: readonly { readonly hash: string; readonly until: number }[];
  /** The unanswered `obtain-contents` messages. */
  readonly demands: readonly Demand[];
  readonly job: ContentJob | undefined;
  readonly search: Search | undefined;
  /** Why the last search left a content missing. */
  readonly error: string | undefined;
}

export interface Demand {
  readonly view: ViewId;
  readonly id: number;
  readonly contents: readonly ContentRef[];
  readonly until: number;
}

type ContentJob =
  | { readonly kind: "sweep"; readonly id: number }
  | { readonly kind: "fetch"; readonly id: number; readonly chunks: readonly ChunkRef[]; readonly until: number }
  | { readonly kind: "store"; readonly id: number; readonly chunks: readonly ChunkRef[] };

/** One pass over the other members of a view, in which each is asked for the contents that are still missing. */
export interface Search {
  readonly view: ViewId;
  /** The first is being asked. */
  readonly peers: readonly NodeName[];
  /** The hashes that the first peer could not supply. */
  readonly skipped: readonly string[];
  /** The next chunk of a content that the first peer has supplied in part. */
  readonly next?: ChunkRef | undefined;
  readonly error?: string | undefined;
}

type FileJob =
  | { readonly kind: "inspect"; readonly correlationId: number; readonly files: readonly ManagedFile[] }
  | { readonly kind: "validate"; readonly correlationId: number; readonly rollout: string }
  /** The three steps of an installation. */
  | { readonly kind: "write"; readonly correlationId: number; readonly installation: Installation }
  | { readonly kind: "reload"; readonly correlationId?: undefined; readonly installation: Installation }
  | { readonly kind: "record"; readonly correlationId: number; readonly installation: Installation };

export interface Installation {
  /** The record once the installation is complete. */
  readonly record: Values;
  /** The resources that have yet to be reloaded. */
  readonly resources: readonly ResourceId[];
  /** By resource, why it must not be reloaded. */
  readonly blocked?: Values | undefined;
  /** Set if the files include the candidates of this rollout. */
  readonly rollout: string | undefined;
}

export interface Reload {
  readonly resource: ResourceId;
  /** The DC's message. Absent if the reload is part of an installation. If `isTested`, the test reports a success. */
  readonly request?: { readonly view: ViewId; readonly id: number; readonly isTested?: true };
  /** The instances that have been dealt with. */
  readonly done: readonly ResourceId[];
  readonly running?: {
    readonly step: "probe" | "presence" | "reload" | "monitor";
    readonly correlationId: number;
    readonly spec: OperationSpec;
  };
  /** Set when the reload has ended. Empty on success. */
  readonly error?: string;
}

export interface FilesDcSlice {
  /** The input from which the `outdated` conditions were last computed. */
  readonly markedFor: { readonly revision: Revision; readonly nodes: ClusterStatus["nodes"] } | undefined;
  /** The step at which the rollout is waiting, and since when (monotonic). */
  readonly rolloutWait: RolloutWait | undefined;
  /** The results that the journal is known to have, and the monotonic time at which this DC first examined them. */
  readonly journaledResults: { readonly results?: ManagedFiles["results"]; readonly since: number } | undefined;
  /** Only the first for each resource is in progress. */
  readonly reloadRequests: readonly ReloadRequest[];
  /** The requests that wait for the members in `waitingFor` to store their contents. */
  readonly distributions: readonly {
    readonly id: number;
    readonly queued: QueuedRequest;
    readonly waitingFor: readonly NodeName[];
  }[];
  /** The last revision for which no `files-committed` is owed. */
  readonly announced: Revision | undefined;
}

interface RolloutWait {
  readonly id: string;
  readonly step: string;
  readonly since: number;
  readonly failure?: Pick<RolloutResult, "outcome" | "reason" | "skippedTests" | "report">;
  /** The number of the revision that was proposed to commit the rollout. */
  readonly commitNumber?: number;
}

export interface ReloadRequest {
  readonly id: number;
  readonly client: RequestOrigin;
  readonly resource: ResourceId;
  /** In order. The first `done` have finished, and the next is reloading. */
  readonly nodes: readonly NodeName[];
  readonly done: number;
  /** Each node compares what it serves before and after its reload. */
  readonly isTested: boolean;
}

export const INITIAL_FILES_STATE: FilesSlice = {
  contents: {
    stored: undefined,
    sweepAt: Number.POSITIVE_INFINITY,
    sweptFor: undefined,
    committed: undefined,
    reserved: [],
    demands: [],
    job: undefined,
    search: undefined,
    error: undefined,
  },
  served: [],
  idleWith: undefined,
  record: undefined,
  job: undefined,
  inspected: [],
  drift: {},
  shielded: undefined,
  inspectAt: Number.NEGATIVE_INFINITY,
  hasEditsAside: false,
  concluded: undefined,
  seenAttributes: {},
  failure: undefined,
  staleResource: undefined,
  verdict: undefined,
  certificates: [],
  canary: undefined,
  installedAt: undefined,
  report: undefined,
  sent: undefined,
  reloads: [],
};

export const INITIAL_FILES_DC_STATE: FilesDcSlice = {
  markedFor: undefined,
  rolloutWait: undefined,
  journaledResults: undefined,
  reloadRequests: [],
  distributions: [],
  announced: undefined,
};
