/**
 * The managed files on one machine, and the simulated host that works on them.
 *
 * The content of a file decides its effect. With the word `invalid` it fails validation, with `unloadable` a start or
 * reload, and with `unhealthy` the monitors of a resource that has loaded it. `unloadable-once` fails only the first
 * reload on each machine, after loading the file. `malformed` fails validation only if a resource's agent is asked.
 */
import type { Values } from "../../core/cib/configuration.js";
import type { FileData, ManagedFile } from "../../core/cib/managed-files.js";
import { md5 } from "../../core/model/md5.js";
import type { ResourceId } from "../../core/model/names.js";
import type { FileTask, FileTaskResult } from "../../core/protocol/file-tasks.js";
import { Violation } from "../checks/violation.js";
import type { Clock } from "./clock.js";

const STEP_MS = 5;

export interface StoredFile {
  readonly text: string;
  readonly resources: readonly ResourceId[];
  /** Absent if the cluster did not write the file. */
  readonly version?: number;
}

export function fileData(text: string): FileData {
  return { content: btoa(text), hash: md5(text).repeat(2) };
}

function textOf({ content }: FileData): string {
  return atob(content);
}

export class Files {
  readonly onDisk = new Map<string, StoredFile>();
  /** Writes of files fail. */
  isReadOnly = false;
  #record: Values = {};
  readonly #failed = new Set<string>();
  readonly #preserved = new Map<string, StoredFile | undefined>();
  /** The file contents that each resource loaded at its last start or reload. */
  readonly #loaded = new Map<ResourceId, ReadonlyMap<string, StoredFile>>();

  constructor(private readonly clock: Clock) {}

  /** The task takes several steps, and ends after any of them once `isAlive` is false. */
  run(task: FileTask, isAlive: () => boolean, done: (result: FileTaskResult) => void): void {
    const steps = task.kind === "write" ? this.#writeSteps(task) : [];
    const next = () => {
      if (!isAlive()) return;
      const step = steps.shift();
      const error = step?.();
      if (error) done({ error });
      else if (step) this.clock.after(STEP_MS, next);
      else done(this.#result(task));
    };
    this.clock.after(STEP_MS, next);
  }

  edit(path: string, text: string): void {
    this.onDisk.set(path, { resources: [], ...this.onDisk.get(path), text });
  }

  /** Returns false, and keeps what was loaded before, if the resource refuses a file. */
  load(resource: ResourceId): boolean {
    const isRefused = ({ text, resources }: StoredFile) =>
      resources.includes(resource) && /unloadable(?!-once)/.test(text);
    if ([...this.onDisk.values()].some(isRefused)) return false;
    this.#loaded.set(resource, new Map(this.onDisk));
    return true;
  }

  reload(resource: ResourceId): boolean {
    if (!this.load(resource)) return false;
    const failing = [...this.onDisk.values()].find(
      ({ text, resources }) =>
        resources.includes(resource) && text.includes("unloadable-once") && !this.#failed.has(text),
    );
    if (failing) this.#failed.add(failing.text);
    return !failing;
  }

  loadedText(resource: ResourceId, path: string): string | undefined {
    return this.#loaded.get(resource)?.get(path)?.text;
  }

  isHealthy(resource: ResourceId): boolean {
    const loaded = [...(this.#loaded.get(resource)?.values() ?? [])];
    return !loaded.some(({ text, resources }) => resources.includes(resource) && text.includes("unhealthy"));
  }

  #result(task: FileTask): FileTaskResult {
    if (task.kind === "read") {
      const file = this.onDisk.get(task.path);
      return file ? { content: btoa(file.text) } : {};
    }
    if (task.kind === "write") return {};
    if (task.kind === "validate") {
      const isRefused = task.operations.length > 0 && task.files.some((file) => textOf(file).includes("malformed"));
      return isRefused || task.files.some(isInvalid) ? { error: "simulated: syntax error" } : {};
    }
    const drifted = task.files.filter(({ path, hash }) => fileData(this.onDisk.get(path)?.text ?? "").hash !== hash);
    return {
      record: this.#record,
      drift: Object.fromEntries(drifted.map(({ path }) => [path, "the content differs"])),
    };
  }

  /** Each step returns an error, or nothing. */
  #writeSteps({
    preserve,
    record,
    files,
    restore,
  }: Extract<FileTask, { kind: "write" }>): (() => string | undefined)[] {
    if (files.some(isInvalid)) throw new Violation("installed a file that had failed validation", {});
    const store = (path: string, file: StoredFile | undefined) => {
      if (this.isReadOnly) return `simulated: ${path} is read-only`;
      if (file) this.onDisk.set(path, file);
      else this.onDisk.delete(path);
      return undefined;
    };
    const prepare = () => {
      for (const path of preserve) this.#preserved.set(path, this.onDisk.get(path));
      this.#record = record;
      return undefined;
    };
    const install = (file: ManagedFile) => () =>
      store(file.path, { text: textOf(file), resources: file.resources, version: file.version });
    const putBack = (path: string) => () =>
      this.#preserved.has(path) ? store(path, this.#preserved.get(path)) : undefined;
    return [prepare, ...files.map(install), ...restore.map(putBack)];
  }
}

function isInvalid(file: ManagedFile): boolean {
  return textOf(file).includes("invalid");
}
