/**
 * Watches quorate.yaml while the daemon runs, tells the node how it compares with the cluster, and keeps its nodes and
 * quorum options up to date.
 *
 * A node that has lost its state directory knows only that file. If the file still listed just the founding node, that
 * node would be quorate alone and start every resource a second time.
 *
 * Never: nodes or quorum options that an administrator has edited are overwritten.
 * Never: the main process parses resources. A worker does, once for each edit.
 */
import { unwatchFile, watchFile } from "node:fs";
import { chmod, readFile, realpath, stat } from "node:fs/promises";
import { describeMembershipChanges } from "../../core/cib/membership-changes.js";
import type { MembershipConfig } from "../../core/cib/membership-config.js";
import type { Revision } from "../../core/cib/revision.js";
import { type ComparedCluster, describeFileDrift } from "../../core/joining/file-drift.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Name } from "../../core/model/names.js";
import { type PublicText, publicText } from "../../core/model/public-text.js";
import type { NodeFileReport } from "../../core/protocol/host-io.js";
import { formatProblem, START_OF_FILE } from "../../formats/common/problem.js";
import { lastValidPath, type QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { withMembership } from "../../formats/node-config/quorate-yaml-printer.js";
import type { WorkerLogger } from "../log.js";
import { replaceFile } from "../store/durable-file.js";
import { WorkerProcess } from "../workers/worker-process.js";
import type { FILE_SERVICE, ParsedFile } from "./file-worker.js";

/** The file is read when its metadata change, and now and then in case a read has failed. */
const [STAT_INTERVAL_MS, READ_INTERVAL_MS] = [2000, 20_000];

/** quorate.yaml as the daemon read it when it started. */
export interface StartupFile {
  readonly path: Name;
  readonly text: string;
  readonly config: QuorateConfig;
  /** The port that the daemon uses, which may be an earlier one than the file's (previous-settings.ts). */
  readonly port: number;
  /** False if `config` comes from the last valid file instead of `text`. */
  readonly isValid: boolean;
}

interface NodeFileHost {
  cluster(): ComparedCluster;
  report(file: NodeFileReport): void;
}

/** Starts a worker for one action. Rejects if the worker dies. */
export async function inFileWorker<T>(
  logger: WorkerLogger,
  action: (worker: WorkerProcess<typeof FILE_SERVICE>) => Promise<T>,
): Promise<T> {
  const worker = new WorkerProcess<typeof FILE_SERVICE>("file-worker", {}, logger, () => undefined);
  return action(worker).finally(() => worker.terminate());
}

export class NodeFile {
  /** The text that `parsed` describes. Undefined if the file has to be parsed. */
  private text: string | undefined;
  private copiedText: string | undefined;
  private parsed: ParsedFile;
  private membership: MembershipConfig;
  private revisions: readonly Revision[] | undefined;
  private reported: NodeFileReport = {};
  private queue: Promise<void> = Promise.resolve();
  private readonly check = () => this.refresh();
  private readonly timer = setInterval(this.check, READ_INTERVAL_MS).unref();

  constructor(
    private readonly startup: StartupFile,
    private readonly host: NodeFileHost,
    private readonly logger: WorkerLogger,
  ) {
    this.text = startup.config.hasResources || !startup.isValid ? undefined : startup.text;
    this.parsed = { kind: "ok", config: startup.config };
    this.membership = host.cluster().membership;
    watchFile(startup.path, { interval: STAT_INTERVAL_MS, persistent: false }, this.check);
    this.refresh();
  }

  /** Call after each visible change of the node. */
  onChange(): void {
    if (this.host.cluster().revisions !== this.revisions) this.refresh();
  }

  /** Resolves when the checks and writes that have begun are finished. */
  settled(): Promise<void> {
    return this.queue;
  }

  close(): Promise<void> {
    clearInterval(this.timer);
    unwatchFile(this.startup.path, this.check);
    return this.queue;
  }

  private refresh(): void {
    const hasClusterChanged = this.revisions !== this.host.cluster().revisions;
    this.revisions = this.host.cluster().revisions;
    const update = async () => {
      const isEdited = await this.read();
      while (this.membership !== this.host.cluster().membership) await this.follow(this.host.cluster().membership);
      if (isEdited || hasClusterChanged) this.report();
      await this.saveCopy();
    };
    this.queue = this.queue.then(update).catch(({ message }: Error) => {
      this.logger.warn({ reason: message }, `cannot check ${this.startup.path}: ${message}`);
    });
  }

  /** Returns true if the file has changed. A file that cannot be read counts as empty. */
  private async read(): Promise<boolean> {
    const { path } = this.startup;
    const text = await readFile(path, "utf8").catch(() => "");
    if (text === this.text) return false;
    this.parsed = await inFileWorker(this.logger, (worker) => worker.call("parse", text, path, false));
    this.text = text;
    if (this.parsed.kind === "problems")
      for (const problem of this.parsed.problems) this.logger.warn(formatProblem(problem));
    return true;
  }

  /** Writes a new membership configuration into a file that had the previous one. */
  private async follow(membership: MembershipConfig): Promise<void> {
    const { parsed, text = "", membership: previous } = this;
    this.membership = membership;
    const differsFrom = (other: MembershipConfig) =>
      parsed.kind === "ok" && describeMembershipChanges(parsed.config.membership, other).length > 0;
    if (parsed.kind === "problems" || differsFrom(previous) || !differsFrom(membership)) return;
    try {
      const updated = parsed.content
        ? await inFileWorker(this.logger, (worker) => worker.call("withMembership", text, membership))
        : withMembership(text, membership);
      const path = await realpath(this.startup.path);
      const { mode } = await stat(path);
      await replaceFile(path, updated);
      await chmod(path, mode & 0o777);
      this.text = updated;
      this.parsed = { ...parsed, config: { ...parsed.config, membership } };
    } catch (error) {
      const reason = (error as Error).message;
      this.logger.warn({ reason }, `cannot write the current node list to ${this.startup.path}: ${reason}`);
    }
  }

  private async saveCopy(): Promise<void> {
    const { parsed, text, startup } = this;
    if (parsed.kind !== "ok" || parsed.config.port !== startup.port || !text || text === this.copiedText) return;
    this.copiedText = text;
    const copy = lastValidPath(startup.path);
    if (text === (await readFile(copy, "utf8").catch(() => ""))) return;
    // Nobody edits a file in a read-only directory either.
    await replaceFile(copy, text).catch(() => undefined);
  }

  private report(): void {
    const content = this.parsed.kind === "ok" ? this.parsed.content : undefined;
    const problem = this.findProblem();
    if (content === this.reported.content && problem === this.reported.problem) return;
    if (problem && problem !== this.reported.problem) this.logger.warn(`${this.startup.path} ${problem}`);
    this.reported = { ...(content && { content }), ...(problem && { problem }) };
    this.host.report(this.reported);
  }

  private findProblem(): PublicText | undefined {
    const { parsed, startup } = this;
    const { path } = startup;
    if (this.text === "")
      return publicText`is missing, empty or unreadable; restore it from ${path}.last-valid before the daemon restarts`;
    if (parsed.kind === "problems") {
      // The message may quote a password.
      const { line, column } = parsed.problems[0] ?? START_OF_FILE;
      return publicText`is invalid at ${path}:${line}:${column}, and has no effect; \`quorated --check\` there explains why`;
    }
    const file = { ...parsed.config, path, configuration: parsed.content?.configuration };
    const drift = describeFileDrift(file, this.host.cluster());
    if (!drift && parsed.config.port !== startup.port)
      return publicText`has a port that is not in use; to change it, edit every node, stop them all, and then start them`;
    if (drift || deepEqual(daemonSettings(parsed.config), daemonSettings(startup.config))) return drift;
    return publicText`has settings that the daemon does not use yet; run \`crm cluster restart\` there`;
  }
}

function daemonSettings({
  cluster: _,
  membership: _membership,
  hasResources: _hasResources,
  port: _port,
  ...settings
}: QuorateConfig) {
  return settings;
}
