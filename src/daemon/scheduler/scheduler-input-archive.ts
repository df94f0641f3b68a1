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
import type { Millis } from "../../core/model/duration.js";
import { errorMessage } from "../../core/model/invariant.js";
import type { SchedulerJob, SchedulerResult } from "../../core/resources/planner/scheduler-job.js";
import type { ScheduleInput } from "../../core/resources/scheduler/input.js";
import { SCHEDULER_INPUT_DIRECTORY } from "../../wire/frames.js";
import { replaceFile } from "../store/durable-file.js";

const MAX_FILES = 100;
/** Delays writing until most of the transition has run. */
const WRITE_DELAY_MS: Millis = 1000;

interface NamedInput {
  /** Begins with the time, so that names sort by age. */
  readonly name: string;
  readonly input: ScheduleInput;
}

function isWorthSaving(result: SchedulerResult): boolean {
  return result.kind === "decided" && (result.decision.graph.actions.length > 0 || result.decision.error !== undefined);
}

export class SchedulerInputArchive {
  private queue: NamedInput[] = [];
  private writing: Promise<void> = Promise.resolve();
  private timer: NodeJS.Timeout | undefined;
  private lastError: string | undefined;

  constructor(
    private readonly directory: string,
    private readonly onError: (reason: string) => void,
  ) {}

  static open(stateDirectory: string, runDirectory: string, onError: (reason: string) => void): SchedulerInputArchive {
    const archive = new SchedulerInputArchive(join(stateDirectory, SCHEDULER_INPUT_DIRECTORY), onError);
    archive.linkFrom(join(runDirectory, SCHEDULER_INPUT_DIRECTORY));
    return archive;
  }

  record(job: SchedulerJob, result: SchedulerResult): void {
    if (job.kind !== "decide" || job.saveAs === undefined || !isWorthSaving(result)) return;
    this.queue.push({ name: job.saveAs, input: job.input });
    this.timer ??= setTimeout(() => void this.write(), WRITE_DELAY_MS).unref();
  }

  /** Writes all queued inputs now. Never rejects. */
  write(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    const inputs = this.queue;
    this.queue = [];
    this.writing = this.writing.then(() => this.writeAll(inputs)).catch((error) => this.reportError(error));
    return this.writing;
  }

  private async writeAll(inputs: readonly NamedInput[]): Promise<void> {
    // The inputs contain passwords.
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    for (const { name, input } of inputs)
      await replaceFile(join(this.directory, `${name}.json`), JSON.stringify(input));
    const names = (await readdir(this.directory)).sort();
    for (const name of names.slice(0, -MAX_FILES)) await rm(join(this.directory, name));
  }

  private linkFrom(path: string): void {
    try {
      rmSync(path, { force: true });
      symlinkSync(this.directory, path);
    } catch (error) {
      this.reportError(error);
    }
  }

  /** Reports an error once, not on every scheduler run. */
  private reportError(error: unknown): void {
    const reason = errorMessage(error);
    if (reason !== this.lastError) this.onError(`cannot save scheduler inputs: ${reason}`);
    this.lastError = reason;
  }
}
