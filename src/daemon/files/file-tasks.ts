/** Performs the core's tasks for managed files (core/protocol/file-tasks.ts). Runs in the executor worker. */

import type { Stats } from "node:fs";
import { readFile, readlink, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { linkTarget } from "../../core/cib/files/links.js";
import { FILE_LIMITS, findFile, type ManagedFile, withFiles } from "../../core/cib/files/managed-files.js";
import type { SkippedTest } from "../../core/cib/files/skipped-tests.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import { OBSCURED } from "../../core/cib/secrets/passwords.js";
import { at } from "../../core/model/collections.js";
import { errorSummary } from "../../core/model/invariant.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import type { ContentTask, FileTask, FileTaskResult, ProxyInputs } from "../../core/protocol/file-tasks.js";
import {
  containsPrivateKey,
  contentHash,
  isCertificateFile,
  linkContent,
  toNodeFile,
} from "../../formats/managed-files/content.js";
import { renderTemplate } from "../../formats/managed-files/template.js";
import { readLabel } from "../../linux/file-label.js";
import { oneLine } from "../executor/exit-reason.js";
import { groupId, userIds } from "../system/accounts.js";
import { mapInGroups, writeTogether } from "./batch.js";
import { type InView, withCandidates } from "./candidate-view.js";
import { ContentStore } from "./content-store.js";
import { Destinations, describeUnexpectedLink } from "./destination.js";
import type { EditHost, Substitution } from "./edit-host.js";
import { identify } from "./edit-store.js";
import { Edits } from "./edits.js";
import { FileHashes } from "./file-hashes.js";
import { FileStore } from "./file-store.js";
import { createPrivateDirectory, installFiles, type LocalFile, removeLeftovers } from "./install.js";
import { hasWiderAcl, listShielded, readModeAndAcl, refuseLostAccess } from "./readers.js";
import type { ValidationResult } from "./validator.js";

/** Shorter runs occur in ordinary text. */
const MIN_MASKED_LENGTH = 8;
const WORD = new RegExp(`[\\w+/=$.-]{${MIN_MASKED_LENGTH},}`, "g");

/** A larger file at a managed path is probably a mistake in the path, and is not overwritten. */
const MAX_REPLACED_BYTES = 2 * FILE_LIMITS.fileBytes;

export interface FileTaskHost {
  readonly runDirectory: string;
  readonly stateDirectory: string;
  /** Quorate's other files and directories, which cannot be managed either. */
  readonly reserved: readonly string[];
  /** Resolves with what the resource says about the files that `inView` shows. */
  readonly validate: (operation: OperationSpec, inView: InView) => Promise<ValidationResult>;
  readonly listInputs: (operation: OperationSpec) => Promise<ProxyInputs>;
  /** Resolves with what the resource has loaded, or with undefined if its agent cannot tell. */
  readonly loadState?: EditHost["loadState"];
  readonly warn: (message: string) => void;
}

export class FileTasks {
  private readonly store: FileStore;
  private readonly edits: Edits;
  private readonly contents: ContentStore;
  /** Settles when all tasks of the content store so far have ended. */
  private contentTasks: Promise<unknown> = Promise.resolve();
  private readonly hashes = new FileHashes();
  private readonly reserved: readonly string[];
  /** Replaced for each task, and after its validators, so that no task relies on an earlier check. */
  private destinations: Destinations;
  private readonly workDirectory: string;
  /** The files of the last inspection, and those written since. */
  private managed: readonly ManagedFile[] = [];
  /** By path, the hash of the cluster's version that was last seen or written there. */
  private readonly knownHashes = new Map<string, string>();
  /** By path, the SELinux label of each file that a rollout has deleted. Its rollback creates the file again. */
  private readonly deletedLabels = new Map<string, string>();

  constructor(private readonly host: FileTaskHost) {
    this.store = new FileStore(join(host.stateDirectory, "files"));
    this.contents = new ContentStore(join(host.stateDirectory, "files", "contents"), host.warn);
    this.reserved = [host.runDirectory, host.stateDirectory, ...host.reserved];
    this.destinations = new Destinations(this.reserved);
    this.workDirectory = join(host.runDirectory, "candidates");
    this.edits = new Edits(host.stateDirectory, {
      loadState: async (spec) => host.loadState?.(spec),
      read: (path) => this.read(path),
      replace: (path, file) => installFiles([file ?? deletionOf(path)], this.reserved),
      substitute: (substitutions) => this.substitute(substitutions),
      render: async (file) => at(await this.toLocalFiles([file]), 0),
      keepCopy: async (file) => {
        const version = (findFile(this.managed, file.path)?.version ?? 0) + 1;
        return at(await writeTogether([file], (each, batch) => this.store.keepReplaced(each, version, batch)), 0);
      },
      warn: host.warn,
    });
  }

  /** Returns the managed files whose rollouts reload the resource, which may be an instance of a clone. */
  pathsOf(resource: ResourceId): readonly string[] {
    const primitive = primitiveId(resource);
    return this.managed.filter(({ resources }) => resources.includes(primitive)).map(({ path }) => path);
  }

  /** Runs a task, and returns its result or error. See `FileTask` for the calls that may overlap. Never rejects. */
  async run(task: FileTask): Promise<FileTaskResult> {
    this.destinations = new Destinations(this.reserved);
    try {
      if (task.kind === "read") {
        const file = await this.read(task.path);
        return file ? { file: toNodeFile(file.content) } : {};
      }
      if (task.kind === "list-inputs") return { inputs: await this.host.listInputs(task.operation) };
      if (task.kind === "inspect") return await this.inspect(task);
      if (task.kind === "validate") return await this.validate(task);
      if (task.kind === "write") return await this.write(task);
      const result = this.contentTasks.then(() => this.runContentTask(task));
      this.contentTasks = result.catch(() => undefined);
      return await result;
    } catch (error) {
      return { error: oneLine(errorSummary(error)) };
    }
  }

  private async runContentTask(task: ContentTask): Promise<FileTaskResult> {
    if (task.kind === "read-chunks") return { chunks: await this.contents.readChunks(task.chunks) };
    if (task.kind === "store-chunks") return this.contents.storeChunks(task.chunks);
    const stored = new Set(await this.contents.sweep(task.keep && new Set(task.keep)));
    for (const { path, hash } of task.committed) {
      if (stored.has(hash)) continue;
      const file = await this.read(path).catch(() => undefined);
      if (file && contentHash(file.content) === hash)
        await this.contents.store(file.content).then(
          () => stored.add(hash),
          () => undefined,
        );
    }
    await this.store
      .eraseSuperseded(task.committed)
      .then(() => this.edits.discardReplaced(task.committed))
      .catch((error) => this.host.warn(`cannot erase a copy of a managed file: ${errorSummary(error)}`));
    return { stored: [...stored] };
  }

  private async inspect({
    files,
    isSettled = false,
    rollout,
  }: Extract<FileTask, { kind: "inspect" }>): Promise<FileTaskResult> {
    this.managed = files;
    await this.edits.putBack(files, isSettled);
    if (isSettled) await this.edits.rejected.conclude(files, rollout);
    // A worker that was killed during a validation has left its candidates behind.
    await rm(this.workDirectory, { recursive: true, force: true }).catch(() => undefined);
    const safeDirectories = new Set<string>();
    const differences = await mapInGroups(files, (file) =>
      this.findDifference(file, safeDirectories).catch((error) => oneLine(errorSummary(error))),
    );
    const drift = files.flatMap(({ path }, index) => (differences[index] ? [[path, differences[index]] as const] : []));
    for (const directory of safeDirectories) await removeLeftovers(directory);
    const record = await this.store.readRecord();
    // Repeats a deletion that a power failure has undone. The record alone would not do, because it may be damaged.
    await this.store.keepOnly([...Object.keys(record), ...files.map(({ path }) => path)]).catch(() => undefined);
    return { record, drift: Object.fromEntries(drift), shielded: await listShielded(files) };
  }

  /** Adds the file's directory to `safeDirectories` if it has passed `Destinations.check`. */
  private async findDifference(file: ManagedFile, safeDirectories: Set<string>): Promise<string | undefined> {
    const { stats } = await this.destinations.check(file.path);
    safeDirectories.add(dirname(file.path));
    if (file.special?.kind === "deleted") return stats && "the deleted file exists again";
    if (!stats) return "the file is missing";
    if (file.special) return this.findLinkDifference(file);
    if (stats.isSymbolicLink()) return describeUnexpectedLink(file.path);
    const expected = file.template ? contentHash(await this.contentOf(file)) : file.hash;
    if (stats.size > MAX_REPLACED_BYTES || (await this.hashes.of(file.path)) !== expected) return "the content differs";
    this.knownHashes.set(file.path, expected);
    const { uid, gid } = await resolveOwner(file);
    if (stats.uid !== uid || stats.gid !== gid) return `the owner is not ${file.owner}:${file.group}`;
    const mode = stats.mode & 0o7777;
    if (mode !== file.mode) return `the mode is ${mode.toString(8)}, not ${file.mode.toString(8)}`;
    return (await hasWiderAcl(file.path, stats)) ? "an ACL lets further users read it" : undefined;
  }

  private async findLinkDifference(file: ManagedFile): Promise<string | undefined> {
    const found = await this.read(file.path);
    if (!found?.special) return "the link was replaced with a file";
    if (linkTarget(found) !== linkTarget(file)) return "the link points to another file";
    this.knownHashes.set(file.path, file.hash);
    return undefined;
  }

  /** Rejects if a regular file would replace a link to an unmanaged file. Another program, such as certbot, may own it. */
  private async refuseForeignLinks(files: readonly ManagedFile[]): Promise<void> {
    const managed = new Set([...Object.keys(await this.store.readRecord()), ...files.map(({ path }) => path)]);
    const regular = files.filter(({ special }) => !special);
    await mapInGroups(regular, async ({ path }) => {
      const found = (await this.examine(path))?.isSymbolicLink() ? await this.read(path) : undefined;
      if (found?.special && !managed.has(linkTarget(found) ?? "")) throw new Error(describeUnexpectedLink(path));
    });
  }

  private async validate({
    files,
    operations,
    scope,
    replaced = [],
  }: Extract<FileTask, { kind: "validate" }>): Promise<FileTaskResult> {
    const candidates = await this.toLocalFiles(files);
    const secrets = candidates.filter((_, index) => files[index]?.secret);
    const exposed = candidates.find(({ content }, index) => !files[index]?.secret && containsPrivateKey(content));
    if (exposed) throw new Error(`${exposed.path} contains a private key, so it must be registered as secret`);
    await mapInGroups(files, ({ path }) => this.examine(path));
    await this.refuseForeignLinks(files);
    for (const operation of operations)
      await refuseLostAccess(candidates, primitiveId(operation.resource), () => this.host.listInputs(operation));
    const certificates = candidates.filter(({ content }) => isCertificateFile(content)).map(({ path }) => path);
    const { standIns = [], pushed = [] } = scope ? await this.edits.prepareValidation(scope, candidates, replaced) : {};
    secrets.push(...standIns.filter(({ path }) => findFile(scope?.others ?? [], path)?.secret));
    try {
      const skippedTests = await this.runValidators(operations, files, [...candidates, ...standIns], secrets);
      return { certificates, ...(skippedTests.length > 0 && { skippedTests }) };
    } finally {
      this.destinations = new Destinations(this.reserved);
      await this.edits.setAsidePushed(files[0]?.rollout ?? "", pushed);
    }
  }

  /** Rejects if a resource does not accept the files in `shown`. */
  private async runValidators(
    operations: readonly OperationSpec[],
    files: readonly ManagedFile[],
    shown: readonly LocalFile[],
    secrets: readonly LocalFile[],
  ): Promise<SkippedTest[]> {
    if (operations.length === 0) return [];
    const skippedTests: SkippedTest[] = [];
    await withCandidates(shown, { workDirectory: this.workDirectory, reserved: this.reserved }, async (inView) => {
      for (const operation of operations) {
        const result = await this.host.validate(operation, inView);
        if (result.kind === "skipped")
          skippedTests.push({ resource: primitiveId(operation.resource), cause: result.cause });
        if (result.kind !== "rejected") continue;
        const masked = maskSecretContent(
          result.reason,
          files.map(({ path }) => path),
          secrets.map(({ content }) => content),
        );
        throw new Error(`${operation.resource}: ${masked}`);
      }
    });
    return skippedTests;
  }

  private toLocalFiles(files: readonly ManagedFile[]): Promise<LocalFile[]> {
    return mapInGroups(files, async (file) => ({
      path: file.path,
      content: await this.contentOf(file),
      mode: file.mode,
      ...(file.special ? { special: file.special, uid: 0, gid: 0 } : await resolveOwner(file)),
    }));
  }

  /** Returns the content that this node installs. */
  private async contentOf({ path, hash, template }: ManagedFile): Promise<Buffer> {
    const content = await this.contents.load(hash);
    if (!content) throw new Error(`the stored content of ${path} is damaged or missing`);
    return template ? renderTemplate(path, content, template.values) : content;
  }

  private async write({
    preserve,
    record,
    files,
    restore,
    reload,
    shielded = [],
  }: Extract<FileTask, { kind: "write" }>): Promise<FileTaskResult> {
    const versions = await this.toLocalFiles(files);
    await this.refuseForeignLinks(files);
    await this.forgetAllExcept(Object.keys(record));
    const states = reload ? await this.edits.readStatesFor(reload.scope, reload.purpose) : [];
    await writeTogether(preserve, async (path, batch) =>
      this.store.saveOriginal(path, await this.edits.originalOf(path, states), batch),
    );
    await this.store.writeRecord(record);
    const originals = await this.readOriginals(restore);
    const replacements = new Map([...versions.map((file) => [file.path, file] as const), ...originals]);
    if (reload) await this.edits.saveOverwritten(replacements, this.knownHashes, reload.purpose);
    await this.keepUnknownContents(
      files.map(({ path }) => path),
      replacements,
      files,
    );
    for (const path of shielded) await createPrivateDirectory(path, this.reserved);
    await this.install(versions);
    this.managed = withFiles(this.managed, files);
    await this.keepUnknownContents([...originals.keys()], replacements);
    await this.install([...originals.values()].filter((original) => original !== undefined));
    await installFiles(
      [...originals].flatMap(([path, original]) => (original ? [] : deletionOf(path))),
      this.reserved,
    );
    if (!reload) return {};
    const blocked = await this.edits.setAside(reload.scope, states, [...replacements.keys()], reload.purpose);
    return { hasEditsAside: await this.edits.hasSaved(), ...(Object.keys(blocked).length > 0 && { blocked }) };
  }

  /** Returns the saved originals by path. One is undefined if there was no file. */
  private async readOriginals(paths: readonly string[]): Promise<Map<string, LocalFile | undefined>> {
    const originals = new Map<string, LocalFile | undefined>();
    for (const path of paths) {
      const original = await this.store.readOriginal(path);
      if (original !== "not-saved") originals.set(path, original === "absent" ? undefined : original);
    }
    return originals;
  }

  /**
   * Removes the stored data of all files except `paths`. Runs before the record loses the other paths, so that it is
   * repeated after a failure.
   */
  private async forgetAllExcept(paths: readonly string[]): Promise<void> {
    const dropped = new Set(Object.keys(await this.store.readRecord())).difference(new Set(paths));
    if (dropped.size === 0) return;
    await this.store.keepOnly(paths);
    for (const path of dropped) {
      this.knownHashes.delete(path);
      this.deletedLabels.delete(path);
      this.hashes.forget(path);
      // A path that is no longer safe is left alone.
      const destination = await this.destinations.check(path).catch(() => undefined);
      if (destination) await removeLeftovers(dirname(path));
    }
  }

  private async install(files: readonly LocalFile[]): Promise<void> {
    for (const { path, special } of files) {
      const label = special?.kind === "deleted" && (await this.read(path))?.label;
      if (label) this.deletedLabels.set(path, label);
    }
    const labeled = files.map((file) => {
      const label = this.deletedLabels.get(file.path);
      return label ? { ...file, label } : file;
    });
    await installFiles(labeled, this.reserved);
    for (const { path, content } of files) this.knownHashes.set(path, contentHash(content));
  }

  private async substitute(substitutions: readonly Substitution[]): Promise<void> {
    const edits = new Map(substitutions.map(({ path, edit }) => [path, identify(edit)]));
    const standIns = substitutions.map(({ path, standIn }) => standIn ?? deletionOf(path));
    await installFiles(standIns, this.reserved, async (path) => {
      if (identify(await this.read(path)) !== edits.get(path)) throw new Error(`${path} is being edited: try again`);
    });
  }

  /**
   * Saves a copy of each file unless its content is known to the cluster. An edit that is being rolled out is saved too,
   * because a rollback would leave no other copy of it. `versions` are those that will replace the files.
   */
  private async keepUnknownContents(
    paths: readonly string[],
    replacements: ReadonlyMap<string, LocalFile | undefined>,
    versions: readonly ManagedFile[] = [],
  ): Promise<void> {
    const kept = await writeTogether(paths, async (path, batch) => {
      const file = await this.read(path);
      if (!file || identify(file) === this.knownHashes.get(path)) return [];
      const version = findFile(versions, path);
      const copy = await this.store.keepReplaced(file, version?.version ?? 0, batch);
      const until = version?.secret ? `, until version ${version.version} is committed` : "";
      if (!replacements.get(path)?.content.equals(file.content))
        this.host.warn(`replacing ${path}, which is not the cluster's version: saved a copy as ${copy}${until}`);
      return [{ path, hash: identify(file) }];
    });
    // Only now are the copies on disk.
    for (const { path, hash } of kept.flat()) this.knownHashes.set(path, hash);
  }

  /** Returns the file's metadata, or undefined if there is no file. Rejects if the path is unsafe, or the file too large. */
  private async examine(path: string): Promise<Stats | undefined> {
    const { stats } = await this.destinations.check(path);
    if (stats && stats.size > MAX_REPLACED_BYTES)
      throw new Error(`${path} has ${stats.size} bytes: move it away first`);
    return stats;
  }

  /** Returns the file's content, owner, mode and label, or undefined if there is no file. Rejects like `examine`. */
  private async read(path: string): Promise<LocalFile | undefined> {
    const stats = await this.examine(path);
    if (!stats) return undefined;
    const label = await readLabel(path);
    const file = { path, uid: stats.uid, gid: stats.gid, mode: stats.mode & 0o7777, ...(label && { label }) };
    if (stats.isFile()) return { ...file, ...(await readModeAndAcl(path, stats)), content: await readFile(path) };
    const target = await readlink(path);
    return { ...file, content: linkContent(path, target), special: { kind: "link", target } };
  }
}

function deletionOf(path: string): LocalFile {
  return { path, content: Buffer.alloc(0), uid: 0, gid: 0, mode: 0, special: { kind: "deleted" } };
}

/**
 * Returns the uid and gid for a managed file, or rejects if an account is missing. Names are resolved on each node,
 * because the ids of system accounts differ.
 */
async function resolveOwner({ path, owner, group }: ManagedFile): Promise<{ uid: number; gid: number }> {
  const uid = owner === "root" ? 0 : (await userIds(owner))?.uid;
  const gid = group === "root" ? 0 : await groupId(group);
  if (uid === undefined) throw new Error(`the owner of ${path}, ${owner}, does not exist: create the user`);
  if (gid === undefined) throw new Error(`the group of ${path}, ${group}, does not exist: create the group`);
  return { uid, gid };
}

/**
 * Removes quotations of secret files from a validator's message. A parser quotes the word at which it stopped, and may
 * shorten it, so every long word that begins with a part of a secret file is masked. Managed paths are kept.
 */
function maskSecretContent(message: string, paths: readonly string[], secrets: readonly Buffer[]): string {
  const isSecret = (word: string) =>
    !paths.some((path) => word.startsWith(path)) &&
    secrets.some((content) => content.includes(word.slice(0, MIN_MASKED_LENGTH)));
  return message.replace(WORD, (word) => (isSecret(word) ? OBSCURED : word));
}
