/** The thread that owns the state directory. The main thread talks to it through store-thread.ts. */
import type { Revision } from "../../core/cib/revision.js";
import type { DiskRecord, DiskState } from "../../core/node/io.js";
import type { Question } from "../../core/node/thinking.js";
import { DecisionFiles } from "../decision-files.js";
import { type Delta, DeltaDecoder } from "../threads/delta.js";
import { connectToMain } from "../threads/thread.js";
import type { Owner } from "./state-refused.js";
import { Store } from "./store.js";

export interface StoreSettings {
  readonly stateDir: string;
  readonly owner: Owner;
}

export interface StoreService {
  open(settings: StoreSettings): Promise<{ disk: DiskState; incarnation: number }>;
  openDecisions(stateDir: string, runDir: string): void;
  persist(record: DiskRecord): Promise<string | undefined>;
  persistRevision(revision: Delta): Promise<string | undefined>;
  saveDecision(question: Delta): void;
  close(): Promise<void>;
}

export function runStoreWorker(): void {
  const revisions = new DeltaDecoder<Revision>();
  const questions = new DeltaDecoder<Question>();
  let store: Store;
  let decisions: DecisionFiles;
  const service: StoreService = {
    open: async ({ stateDir, owner }) => {
      store = await Store.open(stateDir, owner, logger, Date.now());
      return { disk: store.disk, incarnation: store.incarnation };
    },
    openDecisions: (stateDir, runDir) => {
      decisions = DecisionFiles.open(stateDir, runDir, (why) => logger.warn(why));
    },
    persist: (record) => store.persist(record),
    persistRevision: (delta) => store.persist({ kind: "revision", revision: revisions.decode(delta) }),
    saveDecision: (delta) => decisions.note(questions.decode(delta)),
    close: () => store.close(),
  };
  const { logger } = connectToMain(service);
}
