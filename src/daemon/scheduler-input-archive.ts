/**
 * Saves the input of each scheduler run that led to actions or failed verification, for `crm history transition N
 * scores` and for bug reports. Only the node that was DC has the file.
 *
 * The store worker writes the files to the state directory. Clients find them through a link in the run directory.
 *
 * Never: a transition waits for the archive or fails because of it.
 */
import { rmSync, symlinkSync } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Millis } from "../core/model/duration.js";
import type { SchedulerJob, SchedulerResult } from "../core/planner/scheduler-job.js";
import { DECISIONS_DIRECTORY } from "../wire/frames.js";
import { replaceFile } from "./store/durable-file.js";

const KEPT = 100;
/** Delays writing until most of the transition has run. */
const PAUSE_MS: Millis = 1000;

function isWorthSaving(answer: SchedulerResult): boolean {
  return answer.kind === "decided" && (answer.decision.graph.actions.length > 0 || answer.decision.error !== undefined);
}

export class DecisionFiles {
  private waiting: SchedulerJob[] = [];
  private writing: Promise<void> = Promise.resolve();
  private timer: NodeJS.Timeout | undefined;
  private trouble: string | undefined;

  constructor(
    private readonly directory: string,
    private readonly failed: (why: string) => void,
  ) {}

  static open(stateDirectory: string, runDirectory: string, failed: (why: string) => void): DecisionFiles {
    const files = new DecisionFiles(join(stateDirectory, DECISIONS_DIRECTORY), failed);
    files.linkFrom(join(runDirectory, DECISIONS_DIRECTORY));
    return files;
  }

  note(question: SchedulerJob, answer: SchedulerResult): void {
    if (!isWorthSaving(answer)) return;
    this.waiting.push(question);
    this.timer ??= setTimeout(() => void this.write(), PAUSE_MS).unref();
  }

  /** Writes all queued inputs now. Never rejects. */
  write(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    const questions = this.waiting;
    this.waiting = [];
    this.writing = this.writing.then(() => this.writeAll(questions)).catch((error) => this.complain(error));
    return this.writing;
  }

  private async writeAll(questions: readonly SchedulerJob[]): Promise<void> {
    // The inputs contain passwords.
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    for (const { input } of questions) {
      await replaceFile(join(this.directory, `${input.now}.json`), JSON.stringify(input));
    }
    const names = (await readdir(this.directory)).sort();
    for (const name of names.slice(0, -KEPT)) await rm(join(this.directory, name));
  }

  private linkFrom(path: string): void {
    try {
      rmSync(path, { force: true });
      symlinkSync(this.directory, path);
    } catch (error) {
      this.complain(error);
    }
  }

  /** Reports an error once, not on every scheduler run. */
  private complain(error: unknown): void {
    const why = error instanceof Error ? error.message : String(error);
    if (why !== this.trouble) this.failed(`what the cluster decides on is not kept: ${why}`);
    this.trouble = why;
  }
}
