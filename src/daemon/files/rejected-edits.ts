/**
 * Takes a pushed edit out of its file, so that no start can load it unless its rollout is committed. See
 * docs/internals/managed-files.md#rejected-edits.
 *
 * Never: an edit leaves its file before its copy is on disk.
 */
import { lstat, mkdir, readFile, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { findFile, type ManagedFile } from "../../core/cib/files/managed-files.js";
import { errorSummary, unlessThrown } from "../../core/model/invariant.js";
import { type RejectedEdit, rejectedCopyPath, rejectedIndexPath } from "../../formats/managed-files/rejected-edits.js";
import { ignoreCodes } from "../../linux/errors.js";
import { replaceFile } from "../store/durable-file.js";
import { type Batch, writeTogether } from "./batch.js";
import type { EditHost, Substitution } from "./edit-host.js";
import { identify } from "./edit-store.js";
import { createFile, type LocalFile } from "./install.js";

export interface PushedEdit extends Substitution {
  /** The rollout of the cluster's version. Undefined if the path is not managed. */
  readonly base: string | undefined;
  /** `unloaded`: a running proxy has yet to load it. `unknown`: the resource is stopped, or cannot tell. */
  readonly state: "unloaded" | "loaded" | "unknown";
}

export class RejectedEdits {
  constructor(
    private readonly stateDirectory: string,
    private readonly host: EditHost,
  ) {}

  /**
   * Saves the edits of a rollout that begins, and replaces the unloaded ones at once. Any other may be in service, so it stays
   * until the rollout has failed.
   */
  async begin(rollout: string, edits: readonly PushedEdit[]): Promise<void> {
    if (edits.length === 0) return;
    await writeTogether(edits, ({ path, edit }, batch) => this.saveCopy(path, edit, batch));
    const paths = new Set(edits.map(({ path }) => path));
    const others = (await this.list()).filter(({ path }) => !paths.has(path));
    const added = edits.map(({ path, base, edit, standIn, state }): RejectedEdit => {
      const entry = { path, rollout, base, pushed: identify(edit), standIn: identify(standIn), isOpen: true } as const;
      return state === "loaded" ? { ...entry, wasLoaded: true } : entry;
    });
    await this.store([...others, ...added]);
    await this.host.substitute(edits.filter(({ state }) => state === "unloaded"));
  }

  /** Returns, by path, the contents (`identify`) of the edits that are saved for the rollout. */
  async pushedIn(rollout: string | undefined): Promise<Map<string, string>> {
    const edits = (await this.list()).filter((each) => each.rollout === rollout);
    return new Map(edits.map(({ path, pushed }) => [path, pushed]));
  }

  /**
   * Concludes the rollouts that have ended. `files` are the current versions, which this node has installed. After an error,
   * the next call tries again.
   */
  async conclude(files: readonly ManagedFile[], inProgress: string | undefined): Promise<void> {
    const before = await this.list();
    const after: RejectedEdit[] = [];
    for (const edit of before) {
      const next =
        edit.rollout === inProgress
          ? edit
          : await this.concludeOne(edit, findFile(files, edit.path), inProgress).catch((error) => {
              this.host.warn(`cannot set aside the rejected edit of ${edit.path}: ${errorSummary(error)}`);
              return edit;
            });
      if (next) after.push(next);
    }
    if (before.some((edit, index) => edit !== after[index])) await this.store(after);
  }

  /** Returns the entry as it is afterwards, or undefined if it has ended. */
  private async concludeOne(
    edit: RejectedEdit,
    current: ManagedFile | undefined,
    inProgress: string | undefined,
  ): Promise<RejectedEdit | undefined> {
    const { path, pushed } = edit;
    if (current && current.rollout === inProgress) return edit;
    // A later version ends the offer of a retry.
    if (current && current.rollout !== edit.base) return this.drop(path, identify(await this.host.render(current)));
    if (!edit.isOpen) return edit;
    if (identify(await this.host.read(path)) === pushed) {
      if (edit.wasLoaded || !current) return this.drop(path, pushed);
      await this.host.replace(path, await this.host.render(current));
    }
    this.host.warn(
      `the rollout of ${path} has failed: its edit is now in ${rejectedCopyPath(this.stateDirectory, path)}`,
    );
    const { isOpen: _, ...concluded } = edit;
    // A rollback installs the cluster's version, even if the proxy had loaded another.
    const present = identify(await this.host.read(path));
    return current && present === identify(await this.host.render(current))
      ? { ...concluded, standIn: present }
      : concluded;
  }

  private async saveCopy(path: string, edit: LocalFile | undefined, batch: Batch): Promise<void> {
    await this.drop(path, identify(edit));
    if (!edit) return;
    const copy = rejectedCopyPath(this.stateDirectory, path);
    const root = rejectedCopyPath(this.stateDirectory, "");
    await mkdir(root, { recursive: true, mode: 0o700 });
    await batch.createDirectories(root, dirname(copy));
    await createFile(copy, edit);
    for (const created of [copy, root]) batch.noteChange(created);
  }

  /** Deletes the copy. Unless it has the content `known`, it joins the replaced copies, so that no text is lost. */
  private async drop(path: string, known: string): Promise<undefined> {
    const copy = rejectedCopyPath(this.stateDirectory, path);
    const content = (await lstat(copy).catch(ignoreCodes("ENOENT")))?.isFile() && (await readFile(copy));
    const file = content && { path, content, uid: 0, gid: 0, mode: 0o600 };
    if (file && identify(file) !== known)
      this.host.warn(`moved the rejected edit of ${path} to ${await this.host.keepCopy(file)}`);
    await rm(copy, { force: true });
  }

  private async list(): Promise<RejectedEdit[]> {
    const text = await readFile(rejectedIndexPath(this.stateDirectory), "utf8").catch(ignoreCodes("ENOENT", "ENOTDIR"));
    return (text && unlessThrown(() => JSON.parse(text))) || [];
  }

  private async store(edits: readonly RejectedEdit[]): Promise<void> {
    const index = rejectedIndexPath(this.stateDirectory);
    await mkdir(dirname(index), { recursive: true, mode: 0o700 });
    await replaceFile(index, JSON.stringify(edits));
  }
}
