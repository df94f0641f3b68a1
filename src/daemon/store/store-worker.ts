/**
 * The worker that owns the state directory (see store-proxy.ts). It also runs the scheduler thread and saves its
 * inputs.
 */
import type { Revision } from "../../core/cib/revisions/revision.js";
import type { DiskRecord, DiskState } from "../../core/protocol/host-io.js";
import type { SchedulerJob, SchedulerResult } from "../../core/resources/planner/scheduler-job.js";
import { SchedulerInputArchive } from "../scheduler/scheduler-input-archive.js";
import { SchedulerWorker } from "../scheduler/scheduler-worker.js";
import { type Delta, DeltaDecoder } from "../workers/delta.js";
import { connectToMain } from "../workers/worker-process.js";
import type { StateOwner } from "./state-owner.js";
import { Store } from "./store.js";
import type { WriteFailure } from "./write-failure.js";

export interface StoreSettings {
  readonly stateDir: string;
  readonly owner: StateOwner;
}

export interface StoreService {
  open(settings: StoreSettings): Promise<{ disk: DiskState; incarnation: number }>;
  /** Opens the store in a replacement worker. The main process already has the contents. */
  reopen(settings: StoreSettings): Promise<void>;
  openArchive(stateDir: string, runDir: string): void;
  /** Resolves with undefined once the record is on disk. */
  persist(record: DiskRecord): Promise<WriteFailure | undefined>;
  /** Writes a revision that is encoded as a delta against the previous one, and returns the failure, if any. */
  persistRevision(revision: Delta): Promise<WriteFailure | undefined>;
  runScheduler(job: Delta): Promise<SchedulerResult>;
  close(): Promise<void>;
}

export function runStoreWorker(): void {
  const revisions = new DeltaDecoder<Revision>();
  const jobs = new DeltaDecoder<SchedulerJob>();
  let store: Store;
  let archive: SchedulerInputArchive;
  const service: StoreService = {
    open: async ({ stateDir, owner }) => {
      store = await Store.open(stateDir, owner, logger, Date.now());
      return { disk: store.disk, incarnation: store.incarnation };
    },
    reopen: async (settings) => {
      await service.open(settings);
    },
    openArchive: (stateDir, runDir) => {
      archive = SchedulerInputArchive.open(stateDir, runDir, (message) => logger.warn(message));
    },
    persist: (record) => store.persist(record),
    persistRevision: (delta) => store.persist({ kind: "revision", revision: revisions.decode(delta) }),
    runScheduler: async (delta) => {
      const job = jobs.decode(delta);
      const result = await scheduler.submit(job);
      archive.record(job, result);
      return result;
    },
    close: () => store.close(),
  };
  const { logger } = connectToMain(service);
  const scheduler = new SchedulerWorker(logger);
}
