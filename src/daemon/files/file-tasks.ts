/** Performs the core's tasks for managed files (core/protocol/file-tasks.ts). Runs in the executor worker. */
import { readFile, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { FILE_LIMITS, type ManagedFile, withFiles, withoutContent } from "../../core/cib/managed-files.js";
import type { OperationSpec } from "../../core/cib/operation-spec.js";
import { errorSummary } from "../../core/model/invariant.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import type { FileTask, FileTaskResult } from "../../core/protocol/file-tasks.js";
import { contentHash } from "../../formats/managed-files/content.js";
import { oneLine } from "../executor/exit-reason.js";
import { syncDirectory } from "../store/durable-file.js";
import { groupId, userIds } from "../system/accounts.js";
import { type InView, withCandidates } from "./candidate-view.js";
import { checkDestination } from "./destination.js";
import { FileStore } from "./file-store.js";
import { installFiles, type LocalFile, removeLeftovers } from "./install.js";
import { maskSecretContent } from "./secret-content.js";

/** A larger file at a managed path is probably a mistake in the path, and is not overwritten. */
const MAX_REPLACED_BYTES = 16 * FILE_LIMITS.fileBytes;

export interface FileTaskHost {
  readonly runDirectory: string;
  readonly stateDirectory: string;
  /** Quorate's other files and directories, which cannot be managed either. */
  readonly reserved: readonly string[];
  /** Resolves with the reason if the resource rejects the files that `inView` shows. */
  readonly validate: (operation: OperationSpec, inView: InView) => Promise<string | undefined>;
  readonly warn: (message: string) => void;
}

export class FileTasks {
  private readonly store: FileStore;
  private readonly reserved: readonly string[];
  private readonly workDirectory: string;
  /** The files of the last inspection, and those written since. */
  private managed: readonly ManagedFile[] = [];
  /** By path, the hash of the cluster's version that was last seen or written there. */
  private readonly knownHashes = new Map<string, string>();

  constructor(private readonly host: FileTaskHost) {
    this.store = new FileStore(join(host.stateDirectory, "files"));
    this.reserved = [host.runDirectory, host.stateDirectory, ...host.reserved];
    this.workDirectory = join(host.runDirectory, "candidates");
  }

  /** The managed files whose rollouts reload the resource, which may be an instance of a clone. */
  pathsOf(resource: ResourceId): readonly string[] {
    const primitive = primitiveId(resource);
    return this.managed.filter(({ resources }) => resources.includes(primitive)).map(({ path }) => path);
  }

  /** Only a `read` may overlap another call. Never rejects. */
  async run(task: FileTask): Promise<FileTaskResult> {
    try {
      if (task.kind === "read") return await this.readContent(task.path);
      if (task.kind === "inspect") return await this.inspect(task.files);
      await (task.kind === "validate" ? this.validate(task) : this.write(task));
      return {};
    } catch (error) {
      return { error: oneLine(maskSecretContent(errorSummary(error), task.kind === "read" ? [] : task.files)) };
    }
  }

  private async readContent(path: string): Promise<FileTaskResult> {
    const file = await this.read(path);
    if (file && file.content.length > FILE_LIMITS.fileBytes)
      throw new Error(`${path} has ${file.content.length} bytes`);
    return file ? { content: file.content.toString("base64") } : {};
  }

  private async inspect(files: readonly ManagedFile[]): Promise<FileTaskResult> {
    this.managed = files;
    // A worker that was killed during a validation has left its candidates behind.
    await rm(this.workDirectory, { recursive: true, force: true }).catch(() => undefined);
    const drift: [string, string][] = [];
    for (const file of files) {
      const difference = await this.findDifference(file).catch((error) => oneLine(errorSummary(error)));
      if (difference) drift.push([file.path, difference]);
    }
    const record = await this.store.readRecord();
    // Repeats a deletion that a power failure has undone. The record alone would not do, because it may be damaged.
    await this.store.keepOnly([...Object.keys(record), ...files.map(({ path }) => path)]).catch(() => undefined);
    return { record, drift: Object.fromEntries(drift) };
  }

  private async findDifference(file: ManagedFile): Promise<string | undefined> {
    const actual = await this.read(file.path);
    await removeLeftovers(dirname(file.path));
    if (!actual) return "the file is missing";
    if (contentHash(actual.content) !== file.hash) return "the content differs";
    this.knownHashes.set(file.path, file.hash);
    const { uid, gid } = await resolveOwner(file);
    if (actual.uid !== uid || actual.gid !== gid) return `the owner is not ${file.owner}:${file.group}`;
    return actual.mode === file.mode
      ? undefined
      : `the mode is ${actual.mode.toString(8)}, not ${file.mode.toString(8)}`;
  }

  private async validate({ files, operations }: Extract<FileTask, { kind: "validate" }>): Promise<void> {
    const candidates = await Promise.all(files.map(toLocalFile));
    for (const { path } of files) await this.read(path);
    if (operations.length === 0) return;
    await withCandidates(candidates, { workDirectory: this.workDirectory, reserved: this.reserved }, async (inView) => {
      for (const operation of operations) {
        const reason = await this.host.validate(operation, inView);
        if (reason !== undefined) throw new Error(`${operation.resource}: ${reason}`);
      }
    });
  }

  private async write({ preserve, record, files, restore }: Extract<FileTask, { kind: "write" }>): Promise<void> {
    const versions = await Promise.all(files.map(toLocalFile));
    await this.forgetAllExcept(Object.keys(record));
    for (const path of preserve) await this.store.saveOriginal(path, await this.read(path));
    await this.store.writeRecord(record);
    await this.replace(versions);
    this.managed = withFiles(this.managed, files.map(withoutContent));
    for (const path of restore) {
      const original = await this.store.readOriginal(path);
      if (original === "absent") await this.remove(path);
      else if (original !== "not-saved") await this.replace([original]);
    }
  }

  /** Runs before the record loses the other paths, so that it is repeated after a failure. */
  private async forgetAllExcept(paths: readonly string[]): Promise<void> {
    const dropped = Object.keys(await this.store.readRecord()).filter((path) => !paths.includes(path));
    if (dropped.length === 0) return;
    await this.store.keepOnly(paths);
    for (const path of dropped) {
      this.knownHashes.delete(path);
      // A path that is no longer safe is left alone.
      const destination = await checkDestination(path, this.reserved).catch(() => undefined);
      if (destination) await removeLeftovers(dirname(path));
    }
  }

  private async replace(files: readonly LocalFile[]): Promise<void> {
    for (const { path, content } of files) await this.keepUnknownContent(path, content);
    await installFiles(files, this.reserved);
    for (const { path, content } of files) this.knownHashes.set(path, contentHash(content));
  }

  private async remove(path: string): Promise<void> {
    if (!(await this.read(path))) return;
    await this.keepUnknownContent(path);
    await rm(path);
    await syncDirectory(dirname(path));
  }

  /** An edit that is being rolled out is saved too, because a rollback would leave no other copy of it. */
  private async keepUnknownContent(path: string, replacement?: Buffer): Promise<void> {
    const file = await this.read(path);
    if (!file || contentHash(file.content) === this.knownHashes.get(path)) return;
    const copy = await this.store.keepReplaced(file);
    this.knownHashes.set(path, contentHash(file.content));
    if (replacement?.equals(file.content)) return;
    this.host.warn(`replacing ${path}, which is not the cluster's version: saved a copy as ${copy}`);
  }

  /** Undefined if there is no file. Rejects if the path is unsafe. */
  private async read(path: string): Promise<LocalFile | undefined> {
    const { stats } = await checkDestination(path, this.reserved);
    if (!stats) return undefined;
    if (stats.size > MAX_REPLACED_BYTES) throw new Error(`${path} has ${stats.size} bytes: move it away first`);
    return { path, content: await readFile(path), uid: stats.uid, gid: stats.gid, mode: stats.mode & 0o7777 };
  }
}

async function toLocalFile(file: ManagedFile): Promise<LocalFile> {
  const content = Buffer.from(file.content, "base64");
  if (contentHash(content) !== file.hash) throw new Error(`the content of ${file.path} is damaged: push it again`);
  return { path: file.path, content, mode: file.mode, ...(await resolveOwner(file)) };
}

/** Names are resolved on each node, because the ids of system accounts differ. */
async function resolveOwner({ path, owner, group }: ManagedFile): Promise<{ uid: number; gid: number }> {
  const uid = owner === "root" ? 0 : (await userIds(owner))?.uid;
  const gid = group === "root" ? 0 : await groupId(group);
  if (uid === undefined) throw new Error(`the owner of ${path}, ${owner}, does not exist: create the user`);
  if (gid === undefined) throw new Error(`the group of ${path}, ${group}, does not exist: create the group`);
  return { uid, gid };
}
