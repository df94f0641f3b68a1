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
import { chmod, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { findShortage } from "../../agents/shortage.js";
import { describeUntrusted, examinePath, requireTrustedPath } from "../../agents/trusted-path.js";
import { describeMembershipChanges } from "../../core/cib/membership/membership-changes.js";
import type { MembershipConfig } from "../../core/cib/membership/membership-config.js";
import { isEmptyVersion } from "../../core/cib/revisions/history.js";
import type { Revision } from "../../core/cib/revisions/revision.js";
import { type ComparedCluster, describeFileDrift } from "../../core/cluster/joining/file-drift.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Name } from "../../core/model/names.js";
import { joinPublic, type PublicText, publicText } from "../../core/model/public-text.js";
import type { NodeFileReport } from "../../core/protocol/host-io.js";
import { formatProblem, START_OF_FILE } from "../../formats/common/problem.js";
import { lastValidPath, type QuorateConfig } from "../../formats/node-config/quorate-config.js";
import { withMembership } from "../../formats/node-config/quorate-yaml-printer.js";
import type { WorkerLogger } from "../log.js";
import { replaceFile } from "../store/durable-file.js";
import { WorkerProcess } from "../workers/worker-process.js";
import type { FILE_SERVICE, ParsedFile } from "./file-worker.js";
import { describeExposedPassword, readIfTrusted, readTokens, resolveForWriting, type Tokens } from "./trusted-file.js";

/** How often the file's metadata are compared. The file is read when they have changed. */
const STAT_INTERVAL_MS = 2000;
/** How often the file is read in any case, because an earlier read may have failed. */
const READ_INTERVAL_MS = 20_000;
const PERMISSION_BITS = 0o777;

/** The result of the last read of the file. */
type FileState =
  | { readonly kind: "unread" }
  /** Also a file that is empty or cannot be read. */
  | { readonly kind: "missing" }
  | { readonly kind: "untrusted"; readonly reason: PublicText }
  /** `modifiedAt` is in milliseconds since 1970. It is known if the file has resources. */
  | (ParsedFile & { readonly text: string; readonly modifiedAt?: number });

type ValidFile = Extract<FileState, { kind: "ok" }>;

/** quorate.yaml as the daemon read it when it started. */
export interface StartupFile {
  readonly path: Name;
  /** The source of `config`. */
  readonly text: string;
  readonly config: QuorateConfig;
  /** The port that the daemon uses, which may be an earlier one than the file's (previous-settings.ts). */
  readonly port: number;
  /** False if `text` is an earlier version, because the file is invalid or untrusted. */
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
  private file: FileState;
  /** The text that was last saved as the last valid copy. */
  private copiedText: string | undefined;
  /** The cluster's membership configuration and revisions when the file was last compared with them. */
  private membership: MembershipConfig;
  private revisions: readonly Revision[] | undefined;
  private exposedPassword: PublicText | undefined;
  private parsedAt = 0;
  private tokens: Tokens = {};
  private reported: NodeFileReport = {};
  private queue: Promise<void> = Promise.resolve();
  private readonly check = () => this.refresh();
  private readonly timer = setInterval(this.check, READ_INTERVAL_MS).unref();

  constructor(
    private readonly startup: StartupFile,
    private readonly host: NodeFileHost,
    private readonly logger: WorkerLogger,
  ) {
    // At startup, the daemon parses the settings but not the resources.
    const isParsed = startup.isValid && !startup.config.hasResources;
    this.file = isParsed ? { kind: "ok", text: startup.text, config: startup.config } : { kind: "unread" };
    const { membership, revisions } = host.cluster();
    // Without a revision, another node list than the file's was announced by the cluster, and the file follows it.
    this.membership = revisions.every(({ version }) => isEmptyVersion(version))
      ? startup.config.membership
      : membership;
    watchFile(startup.path, { interval: STAT_INTERVAL_MS, persistent: false }, this.check);
    this.refresh();
  }

  /**
   * Compares the file with the cluster again if the revisions have changed. Call it after each visible change of the
   * node.
   */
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
      const hasExposureChanged = await this.checkPasswords();
      const haveTokensChanged = await this.checkTokens();
      if (isEdited || hasExposureChanged || haveTokensChanged || hasClusterChanged) this.report();
      await this.saveCopy();
    };
    this.queue = this.queue.then(update).catch(({ message }: Error) => {
      this.logger.warn({ reason: message }, `cannot check ${this.startup.path}: ${message}`);
    });
  }

  /** Returns true if the file has changed. */
  private async read(): Promise<boolean> {
    const { path } = this.startup;
    const previous = this.file;
    const untrusted = (await examinePath(path).catch(() => undefined))?.untrusted;
    if (untrusted) {
      this.file = { kind: "untrusted", reason: describeUntrusted(untrusted) };
      return !deepEqual(this.file, previous);
    }
    const text = await readIfTrusted(path);
    // A shortage says nothing about the file.
    if (text === "" && findShortage()) return false;
    if (text === "") {
      this.file = { kind: "missing" };
      return previous.kind !== "missing";
    }
    const isSameText = "text" in previous && previous.text === text;
    const awaitsAgent = previous.kind === "problems" && previous.lacksAgent === true;
    if (isSameText && !(awaitsAgent && performance.now() - this.parsedAt > READ_INTERVAL_MS / 2)) return false;
    const parsed = await inFileWorker(this.logger, (worker) => worker.call("parse", text, path, false));
    this.parsedAt = performance.now();
    if (isSameText && parsed.kind === "problems" && parsed.lacksAgent) return false;
    this.file = { ...parsed, text, modifiedAt: (await stat(path)).mtimeMs };
    if (parsed.kind === "problems") for (const problem of parsed.problems) this.logger.warn(formatProblem(problem));
    return true;
  }

  /** Returns true if the result has changed. A report waits for the first configuration, which any problem holds back. */
  private async checkPasswords(): Promise<boolean> {
    const { file, exposedPassword: previous } = this;
    const configuration = file.kind === "ok" && this.isConfigured() ? file.content?.configuration : undefined;
    this.exposedPassword = await describeExposedPassword(this.startup.path, configuration);
    return this.exposedPassword !== previous;
  }

  /** Returns true if the result has changed. Once the cluster has stored the tokens, their files may be deleted. */
  private async checkTokens(): Promise<boolean> {
    const { file, tokens: previous } = this;
    const tokens = await readTokens((file.kind === "ok" && !this.isConfigured() && file.tokenFiles) || []);
    if (!deepEqual(tokens, previous)) this.tokens = tokens;
    return this.tokens !== previous;
  }

  private isConfigured(): boolean {
    return this.host.cluster().revisions.some(({ version }) => !isEmptyVersion(version));
  }

  /** Writes a new membership configuration into a file that had the previous one. */
  private async follow(membership: MembershipConfig): Promise<void> {
    const { file, membership: previous } = this;
    this.membership = membership;
    if (file.kind !== "ok" || !hasMembership(file, previous) || hasMembership(file, membership)) return;
    try {
      const text = file.content
        ? await inFileWorker(this.logger, (worker) => worker.call("withMembership", file.text, membership))
        : withMembership(file.text, membership);
      await rewriteFile(this.startup.path, text);
      this.file = { ...file, text, config: { ...file.config, membership } };
    } catch (error) {
      const reason = (error as Error).message;
      this.logger.warn({ reason }, `cannot write the current node list to ${this.startup.path}: ${reason}`);
    }
  }

  /** Keeps a copy from which the daemon can start after a bad edit. */
  private async saveCopy(): Promise<void> {
    const { file, startup } = this;
    if (file.kind !== "ok" || file.config.port !== startup.port || file.text === this.copiedText) return;
    this.copiedText = file.text;
    const copy = lastValidPath(startup.path);
    if (file.text === (await readIfTrusted(copy))) return;
    // Nobody edits a file in a read-only directory either.
    await requireTrustedPath(dirname(copy))
      .then(() => replaceFile(copy, file.text))
      .catch(() => undefined);
  }

  private report(): void {
    const declared = this.file.kind === "ok" ? this.file.content : undefined;
    const { secrets } = this.tokens;
    const content = declared && secrets ? { ...declared, secrets } : declared;
    const problems = [this.findProblem(), this.tokens.problem, this.exposedPassword].filter(
      (each) => each !== undefined,
    );
    const problem = problems.length > 0 ? joinPublic(problems, "; it also ") : undefined;
    if (content === this.reported.content && problem === this.reported.problem) return;
    if (problem && problem !== this.reported.problem) this.logger.warn(`${this.startup.path} ${problem}`);
    this.reported = { ...(content && { content }), ...(problem && { problem }) };
    this.host.report(this.reported);
  }

  /** Completes "quorate.yaml ...". */
  private findProblem(): PublicText | undefined {
    const { file, startup } = this;
    const { path } = startup;
    switch (file.kind) {
      case "unread":
        return undefined;
      case "missing":
        return publicText`is missing, empty or unreadable; restore it from ${path}.last-valid before the daemon restarts`;
      case "untrusted":
        return publicText`has no effect, because ${file.reason}`;
      case "problems": {
        // The message may quote a password.
        const { line, column } = file.problems[0] ?? START_OF_FILE;
        return publicText`is invalid at ${path}:${line}:${column}, and has no effect; \`quorated --check\` there explains why`;
      }
      case "ok": {
        const shared = { ...file.config, path, content: file.content, modifiedAt: file.modifiedAt ?? 0 };
        return describeFileDrift(shared, this.host.cluster()) ?? describeUnusedSettings(file.config, startup);
      }
    }
  }
}

/** Replaces the content, but keeps the permissions and any symbolic link. */
async function rewriteFile(path: string, text: string): Promise<void> {
  const target = await resolveForWriting(path);
  const { mode } = await stat(target);
  await replaceFile(target, text);
  await chmod(target, mode & PERMISSION_BITS);
}

function hasMembership({ config }: ValidFile, membership: MembershipConfig): boolean {
  return describeMembershipChanges(config.membership, membership).length === 0;
}

function describeUnusedSettings(config: QuorateConfig, startup: StartupFile): PublicText | undefined {
  if (config.port !== startup.port)
    return publicText`has a port that is not in use; to change it, edit every node, stop them all, and then start them`;
  if (deepEqual(daemonSettings(config), daemonSettings(startup.config))) return undefined;
  return publicText`has settings that the daemon does not use yet; run \`crm cluster restart\` there`;
}

/** Returns the settings that take effect when this daemon restarts. */
function daemonSettings(config: QuorateConfig) {
  const { cluster: _cluster, membership: _membership, hasResources: _hasResources, port: _port, ...settings } = config;
  return settings;
}
