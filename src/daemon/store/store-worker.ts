/**
 * The worker that owns the state directory (see store-proxy.ts). It also runs the scheduler thread and saves its
 * inputs.
 */
import type { Revision } from "../../core/cib/revision.js";
import type { SchedulerJob, SchedulerResult } from "../../core/planner/scheduler-job.js";
import type { DiskRecord, DiskState } from "../../core/protocol/host-io.js";
import { SchedulerInputArchive } from "../scheduler/scheduler-input-archive.js";
import { SchedulerWorker } from "../scheduler/scheduler-worker.js";
import { type Delta, DeltaDecoder } from "../workers/delta.js";
import { connectToMain } from "../workers/worker-process.js";
import type { Owner } from "./state-refused.js";
import { Store } from "./store.js";

export interface StoreSettings {
  readonly stateDir: string;
  readonly owner: Owner;
}

export interface StoreService {
  open(settings: StoreSettings): Promise<{ disk: DiskState; incarnation: number }>;
  /** Opens the store in a replacement worker. The main process already has the contents. */
  reopen(settings: StoreSettings): Promise<void>;
  openDecisions(stateDir: string, runDir: string): void;
  persist(record: DiskRecord): Promise<string | undefined>;
  persistRevision(revision: Delta): Promise<string | undefined>;
  think(question: Delta): Promise<SchedulerResult>;
  close(): Promise<void>;
}

export function runStoreWorker(): void {
  const revisions = new DeltaDecoder<Revision>();
  const questions = new DeltaDecoder<SchedulerJob>();
  let store: Store;
  let decisions: SchedulerInputArchive;
  const service: StoreService = {
    open: async ({ stateDir, owner }) => {
      store = await Store.open(stateDir, owner, logger, Date.now(), process.ppid);
      return { disk: store.disk, incarnation: store.incarnation };
    },
    reopen: async (settings) => {
      await service.open(settings);
    },
    openDecisions: (stateDir, runDir) => {
      decisions = SchedulerInputArchive.open(stateDir, runDir, (why) => logger.warn(why));
    },
    persist: (record) => store.persist(record),
    persistRevision: (delta) => store.persist({ kind: "revision", revision: revisions.decode(delta) }),
    think: async (delta) => {
      const question = questions.decode(delta);
      const answer = await thinker.submit(question);
      decisions.record(question, answer);
      return answer;
    },
    close: () => store.close(),
  };
  const { logger } = connectToMain(service);
  const thinker = new SchedulerWorker(logger);
}
