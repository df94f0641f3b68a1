/**
 * Keeps the edits that nobody has asked to load out of a rollout's reloads, and keeps a rollback from destroying them.
 * See docs/internals/managed-files.md#unloaded-changes.
 *
 * For the time of a reload, a *stand-in* takes the place of such an edit: the content that the proxy has loaded, or else
 * the cluster's version. Never: an edit is put back over anything but its stand-in.
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { findFile, type ManagedFile } from "../../core/cib/files/managed-files.js";
import {
  describeUnmanaged,
  findChange,
  findEditObstacle,
  isLoaded,
  isUnloadedEdit,
  type LoadState,
  type ReaderState,
  type UnloadedChange,
  unmanagedChanges,
} from "../../core/cib/files/unloaded-files.js";
import { errorSummary } from "../../core/model/invariant.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import type { InstallationPurpose, ReloadScope } from "../../core/protocol/file-tasks.js";
import { mapInGroups } from "./batch.js";
import type { EditHost, Substitution } from "./edit-host.js";
import { EditStore, identify, type SavedEdit } from "./edit-store.js";
import type { LocalFile } from "./install.js";
import { type PushedEdit, RejectedEdits } from "./rejected-edits.js";

export class Edits {
  private readonly store: EditStore;
  readonly rejected: RejectedEdits;
  /** By path, what the candidates of the last validation were to overwrite (`identify`). */
  private readonly validated = new Map<string, string>();

  constructor(
    stateDirectory: string,
    private readonly host: EditHost,
  ) {
    this.store = new EditStore(join(stateDirectory, "files", "edits"));
    this.rejected = new RejectedEdits(stateDirectory, host);
  }

  /** Returns what each resource has loaded at this moment. Rejects if a proxy's files cannot be examined. */
  private async readStates({ readers }: ReloadScope): Promise<ReaderState[]> {
    const states: ReaderState[] = [];
    for (const { spec, name, isActive } of readers) {
      const resource = primitiveId(spec.resource);
      const state = await this.host.loadState(spec).catch((error) => {
        throw new Error(`cannot tell which files ${resource} has loaded: ${errorSummary(error)}`);
      });
      states.push({ resource, name, state: state ?? { kind: isActive ? "unknown" : "stopped" } });
    }
    return states;
  }

  /**
   * Returns the stand-ins with which the candidates are validated, and the edits that they come from. `replaced` are the
   * current versions of their paths. Rejects if another change forbids the rollout.
   */
  async prepareValidation(scope: ReloadScope, candidates: readonly LocalFile[], replaced: readonly ManagedFile[]) {
    const paths = candidates.map(({ path }) => path);
    this.validated.clear();
    await mapInGroups(paths, async (path) => this.validated.set(path, identify(await this.host.read(path))));
    const states = await this.readStates(scope);
    const substitutions = await this.substituteManaged(scope.others, states);
    const edited = substitutions.flatMap(({ path }) => findFile(scope.others, path) ?? []);
    const obstacle = findEditObstacle(states, [...paths, ...scope.others.map(({ path }) => path)], edited);
    if (obstacle) throw new Error(obstacle);
    const found = await mapInGroups(states.length > 0 ? candidates : [], (candidate) =>
      this.findPushed(candidate, findFile(replaced, candidate.path), states),
    );
    const pushed = found.filter((edit) => edit !== undefined);
    return { standIns: substitutions.flatMap(({ standIn }) => standIn ?? []), pushed };
  }

  /** Returns this node's edit if the candidate has its content. Rejects if a rollback could not take the edit back. */
  private async findPushed(
    candidate: LocalFile,
    current: ManagedFile | undefined,
    states: readonly ReaderState[],
  ): Promise<PushedEdit | undefined> {
    const { path } = candidate;
    const change = findChange(states, path);
    const loaded = change && (await this.substituteLoaded(change));
    if (!current && change?.kind === "changed" && !loaded) {
      const reader = states.find((each) => findChange([each], path));
      const reload = `crm resource reload ${shellQuote(reader?.name ?? reader?.resource ?? "")}`;
      throw new Error(
        `${path} has changed since it was loaded, and a rollback could not bring the loaded content back: first load it with \`${reload}\`, or undo the change and use --from`,
      );
    }
    if (this.validated.get(path) !== identify(candidate)) return undefined;
    if (!current) return loaded && { ...loaded, base: undefined, state: "unloaded" };
    const edit = loaded ? loaded.edit : await this.host.read(path);
    // If the node has lost the cluster's version, the push is the repair.
    const version = await this.host.render(current).catch(() => undefined);
    if (!version || identify(version) === identify(edit)) return undefined;
    const state = isLoaded(states, path) ? "loaded" : change ? "unloaded" : "unknown";
    const standIn = (change?.kind === "changed" && loaded?.standIn) || version;
    return { path, base: current.rollout, edit, standIn, state };
  }

  /** Takes the edits that `prepareValidation` has found out of their files. */
  async setAsidePushed(rollout: string, edits: readonly PushedEdit[]): Promise<void> {
    await this.rejected.begin(rollout, edits);
    for (const { path, standIn, state } of edits) if (state === "unloaded") this.validated.set(path, identify(standIn));
  }

  /** Returns the states before an installation. An undo or a catch-up cannot be rejected, so it goes on without them. */
  readStatesFor(scope: ReloadScope, purpose: InstallationPurpose): Promise<ReaderState[]> {
    return this.readStates(scope).catch((error): ReaderState[] => {
      if (purpose.kind === "candidates") throw error;
      this.host.warn(errorSummary(error));
      return scope.readers.map(({ spec }) => ({ resource: primitiveId(spec.resource), state: { kind: "unknown" } }));
    });
  }

  /**
   * Returns, by resource, why it must not be reloaded, after replacing the unloaded edits with their stand-ins. `states`
   * are from before the paths in `written` were installed, because a file that only those name is no edit.
   */
  async setAside(
    scope: ReloadScope,
    states: readonly ReaderState[],
    written: readonly string[],
    purpose: InstallationPurpose,
  ) {
    const running = states.filter(({ state }) => state.kind !== "stopped");
    await this.apply(await this.substituteManaged(scope.others, running));
    const managed = [...written, ...scope.others.map(({ path }) => path)];
    const blocked: Record<ResourceId, string> = {};
    for (const reader of running) {
      const remaining = await this.setAsideUnmanaged(reader.state, managed);
      if (remaining.length === 0) continue;
      // Files that have failed their test are worse than a change that has had none.
      const afterUndo = purpose.kind === "undo" ? await this.readStates(scope) : [];
      const mustReload = written.some((path) => findChange(afterUndo, path));
      if (mustReload)
        this.host.warn(`the rollback also loads the change of ${remaining.map(({ path }) => path).join(", ")}`);
      else blocked[reader.resource] = describeUnmanaged(reader, remaining);
    }
    return blocked;
  }

  /** Returns the file to which a failed registration returns: as the proxy has loaded it, if that is known. */
  async originalOf(path: string, states: readonly ReaderState[]): Promise<LocalFile | undefined> {
    const change = findChange(states, path);
    const substitution = change && (await this.substituteLoaded(change));
    return substitution ? substitution.standIn : this.host.read(path);
  }

  /**
   * Saves the edits that an installation is about to overwrite, so that they return if its rollout fails. One that was
   * saved during the rollout returns in any case. `replacements` are by path. `knownHashes` has the content that the
   * cluster has last seen or written at each.
   */
  async saveOverwritten(
    replacements: ReadonlyMap<string, LocalFile | undefined>,
    knownHashes: ReadonlyMap<string, string>,
    purpose: InstallationPurpose,
  ): Promise<void> {
    if (purpose.kind === "catch-up") return;
    const saved = new Map((await this.store.list()).map((edit) => [edit.path, edit]));
    const pushed = await this.rejected.pushedIn(purpose.kind === "candidates" ? purpose.rollout : undefined);
    const edits: SavedEdit[] = [];
    const outdated: string[] = [];
    await mapInGroups([...replacements], async ([path, replacement]) => {
      const file = await this.host.read(path);
      const earlier = saved.get(path);
      const isEdited = file !== undefined && identify(file) !== knownHashes.get(path);
      if (purpose.kind === "candidates") {
        // The pushed edit has a copy already, and must not return.
        if (pushed.get(path) === identify(file)) return;
        // The administrator has agreed to overwrite only what was there when the rollout began.
        const expected = [this.validated.get(path) ?? identify(file), identify(replacement)];
        if (isEdited && !expected.includes(identify(file))) edits.push({ path, file, standIn: identify(replacement) });
        else if (isEdited) edits.push({ path, file, rollout: purpose.rollout });
        else if (earlier && earlier.rollout !== purpose.rollout) outdated.push(path);
        return;
      }
      // A daemon that has restarted knows no hash, and finds the candidate.
      const edit = isEdited && knownHashes.has(path) ? { ...earlier, path, file } : earlier;
      if (edit) edits.push({ ...edit, standIn: identify(replacement) });
    });
    await this.store.save(edits);
    await this.store.delete(outdated);
  }

  async hasSaved(): Promise<boolean> {
    return (await this.store.list()).length > 0;
  }

  /**
   * Puts the edits back. One that a candidate has replaced waits until the node has installed and loaded (`isSettled`)
   * another of the `wanted` versions. After an error, the next call tries again.
   */
  async putBack(wanted: readonly ManagedFile[], isSettled: boolean): Promise<void> {
    for (const edit of await this.store.list()) {
      const { path, rollout } = edit;
      if (rollout !== undefined && (!isSettled || findFile(wanted, path)?.rollout === rollout)) continue;
      await this.putBackOne(edit).catch((error) =>
        this.host.warn(`cannot put back the edit of ${path}: ${errorSummary(error)}`),
      );
    }
  }

  /** Deletes the edits that these versions have replaced for good. */
  async discardReplaced(committed: readonly ManagedFile[]): Promise<void> {
    const replaced = (await this.store.list()).filter(
      ({ path, rollout }) => rollout !== undefined && findFile(committed, path)?.rollout === rollout,
    );
    await this.store.delete(replaced.map(({ path }) => path));
  }

  private async putBackOne({ path, file, standIn }: SavedEdit): Promise<void> {
    const present = identify(await this.host.read(path));
    if (present !== identify(file) && standIn !== undefined) {
      if (present === standIn) await this.host.replace(path, file);
      else if (file)
        this.host.warn(`${path} has changed again: saved its earlier edit as ${await this.host.keepCopy(file)}`);
    }
    await this.store.delete([path]);
  }

  private async apply(substitutions: readonly Substitution[]): Promise<void> {
    await this.store.save(
      substitutions.map(({ path, edit, standIn }) => ({ path, file: edit, standIn: identify(standIn) })),
    );
    await this.host.substitute(substitutions);
  }

  /** Returns the paths that have no stand-in. */
  private async setAsideUnmanaged(state: LoadState, managed: readonly string[]): Promise<UnloadedChange[]> {
    const changes = unmanagedChanges(state, managed);
    // Root must not replace a file that another user has pointed it to.
    if (state.kind === "known" && state.isExposed) return changes;
    const remaining: UnloadedChange[] = [];
    for (const change of changes) {
      const substitution = await this.substituteLoaded(change).catch(() => undefined);
      if (substitution) await this.apply([substitution]);
      else remaining.push(change);
    }
    return remaining;
  }

  private async substituteManaged(
    files: readonly ManagedFile[],
    states: readonly ReaderState[],
  ): Promise<Substitution[]> {
    const substitutions: Substitution[] = [];
    for (const file of files.filter((each) => isUnloadedEdit(each, states))) {
      const { path } = file;
      const edit = await this.host.read(path);
      const change = findChange(states, path);
      // Without a change, the proxy already runs without the deleted file.
      if (edit ? identify(edit) === file.hash && !file.template && !file.special : !change) continue;
      const version = await this.host.render(file);
      if (identify(edit) === identify(version)) continue;
      const loaded = change?.kind === "changed" ? await this.substituteLoaded(change) : undefined;
      substitutions.push(loaded ?? { path, edit, standIn: version });
    }
    return substitutions;
  }

  /** Returns undefined if the loaded content is not known. */
  private async substituteLoaded({ path, kind, loadedCopy }: UnloadedChange): Promise<Substitution | undefined> {
    const edit = await this.host.read(path);
    if (kind === "added") return { path, edit, standIn: undefined };
    const content = loadedCopy && (await readFile(loadedCopy).catch(() => undefined));
    if (!content || edit?.special) return undefined;
    return {
      path,
      edit,
      standIn: { path, content, uid: edit?.uid ?? 0, gid: edit?.gid ?? 0, mode: edit?.mode ?? 0o600 },
    };
  }
}
