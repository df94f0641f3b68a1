/**
 * The managed files on one machine, and the simulated host that works on them.
 *
 * The content of a file decides its effect. With the word `invalid` it fails validation, with `unloadable` a start or
 * reload, and with `unhealthy` the monitors of a resource that has loaded it. `unloadable-once` fails only the first
 * reload on each machine, after loading the file. `malformed` fails validation only if a resource's agent is asked.
 * A proxy that has loaded the word `deaf` has no listener, and an HAProxy with `mute` no statistics. Agents skip the
 * validation of a file with the word `exposed`. A file with the word `certificate` counts as a certificate.
 * A proxy reads every file on the disk that is not registered for other resources only, unless it has the word `unread`.
 * With the word `moved`, port 80 becomes 8000, and with `opaque` the survey fails.
 */

import type { Values } from "../../src/core/cib/configuration.js";
import { linkTarget } from "../../src/core/cib/files/links.js";
import type { FileData, ManagedFile } from "../../src/core/cib/files/managed-files.js";
import { isHaproxy } from "../../src/core/cib/health/server-states.js";
import { EMPTY_SURVEY, type Survey, type SurveyRequest } from "../../src/core/health/survey/survey.js";
import { primitiveId, type ResourceId } from "../../src/core/model/names.js";
import type { Request } from "../../src/core/protocol/client-api.js";
import { batchChunks, chunksOf, isLastChunk } from "../../src/core/protocol/content-chunks.js";
import type {
  ContentTask,
  FileTask,
  FileTaskResult,
  ProxyInputs,
  ReloadScope,
} from "../../src/core/protocol/file-tasks.js";
import { chunkOf, contentHash, toNodeFile } from "../../src/formats/managed-files/content.js";
import { placeholdersIn, renderTemplate } from "../../src/formats/managed-files/template.js";
import { Violation } from "../checks/violation.js";
import type { Clock } from "./clock.js";

const STEP_MS = 5;

export interface StoredFile {
  readonly text: string;
  readonly resources: readonly ResourceId[];
  /** Absent if the cluster did not write the file. */
  readonly version?: number;
  /** For a symbolic link: the absolute path of its file. */
  readonly target?: string | undefined;
}

/**
 * Returns the hash and size of a file's content. `text` is for the simulated client, which sends it ahead of the
 * request. The core ignores it.
 */
export function fileData(text: string): FileData & { readonly text: string } {
  return { hash: contentHash(Buffer.from(text)), size: Buffer.byteLength(text), text };
}

/** Returns the requests that send the contents of `request`, as far as they are from `fileData`. */
export function contentRequests(request: Request): Request[] {
  const updates = request.kind === "roll-out-files" ? request.files : [];
  const chunks = updates.flatMap(({ data }) =>
    data && "text" in data ? chunksOf(data).map((chunk) => chunkOf(Buffer.from(String(data.text)), chunk)) : [],
  );
  return batchChunks(chunks).map((batch) => ({ kind: "store-contents", chunks: batch }));
}

export class Files {
  readonly onDisk = new Map<string, StoredFile>();
  /** The content store, by hash. */
  readonly contents = new Map<string, Buffer>();
  /** The content store accepts nothing. */
  isFull = false;
  /** Writes of files fail. */
  isReadOnly = false;
  #record: Values = {};
  readonly #partial = new Map<string, Buffer>();
  readonly #failed = new Set<string>();
  readonly #preserved = new Map<string, StoredFile | undefined>();
  /** The unloaded edits that are set aside for a reload, each with the text that stands in for it. */
  readonly #edits = new Map<string, { readonly edit: string; readonly standIn: string }>();
  /** The file contents that each resource loaded at its last start or reload. */
  readonly #loaded = new Map<ResourceId, ReadonlyMap<string, StoredFile>>();

  constructor(private readonly clock: Clock) {}

  /**
   * Runs a file task, and passes its result to `done`. The task takes several steps, and is abandoned after any of them
   * once `isAlive` is false.
   */
  run(task: FileTask, isAlive: () => boolean, done: (result: FileTaskResult) => void): void {
    const error = task.kind === "write" || task.kind === "validate" ? this.#findUnusable(task.files) : undefined;
    const steps = error ? [() => error] : task.kind === "write" ? this.#writeSteps(task) : [];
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
    return !this.#hasLoaded(resource, "unhealthy");
  }

  /** Returns what the canary test finds, if sound servers listen on `ports`. */
  survey({ servers, addresses }: SurveyRequest, ports: readonly number[] = [80]): Survey | undefined {
    if (servers.some(({ resource }) => this.#hasLoaded(resource, "opaque"))) return undefined;
    const proxies = servers.filter(isHaproxy).map(({ resource }) => resource);
    const survey = { ...EMPTY_SURVEY, reporting: proxies.filter((resource) => !this.#hasLoaded(resource, "mute")) };
    if (servers.every(({ resource }) => this.#hasLoaded(resource, "deaf"))) return survey;
    const listeners = addresses.flatMap(({ address }) => this.movePorts(ports).map((port) => ({ address, port })));
    return {
      ...survey,
      listeners,
      ports: listeners.map((each) => ({ ...each, protocol: "tcp", paths: [], hostPatterns: [] })),
    };
  }

  /** Returns the ports on which this machine listens in place of the usual ones. */
  movePorts(usual: readonly number[]): readonly number[] {
    const hasMoved = [...this.#loaded.keys()].some((resource) => this.#hasLoaded(resource, "moved"));
    return hasMoved ? usual.map((port) => (port === 80 ? 8000 : port)) : usual;
  }

  #hasLoaded(resource: ResourceId, word: string): boolean {
    const loaded = [...(this.#loaded.get(resource)?.values() ?? [])];
    return loaded.some(({ text, resources }) => resources.includes(resource) && text.includes(word));
  }

  #result(task: FileTask): FileTaskResult {
    if (task.kind === "read") {
      const file = this.onDisk.get(task.path);
      return file ? { file: toNodeFile(Buffer.from(file.text)) } : {};
    }
    if (task.kind === "read-chunks" || task.kind === "store-chunks" || task.kind === "sweep")
      return this.#runContentTask(task);
    if (task.kind === "list-inputs") return { inputs: this.#listInputs(primitiveId(task.operation.resource)) };
    if (task.kind === "write") return { hasEditsAside: this.#edits.size > 0 };
    if (task.kind === "validate") {
      const isRefused = task.operations.length > 0 && this.#contain(task.files, "malformed");
      if (isRefused || this.#contain(task.files, "invalid")) return { error: "simulated: syntax error" };
      const certificates = task.files.filter((file) => this.#contain([file], "certificate")).map(({ path }) => path);
      const skippedTests = task.operations.map(
        ({ resource }) => ({ resource: primitiveId(resource), cause: "exposed-path" }) as const,
      );
      return { certificates, ...(this.#contain(task.files, "exposed") && { skippedTests }) };
    }
    for (const [path, { edit, standIn }] of this.#edits)
      if (this.onDisk.get(path)?.text === standIn) this.edit(path, edit);
    this.#edits.clear();
    const drifted = task.files.filter((file) => !this.isResultOf(file, this.onDisk.get(file.path)?.text));
    return {
      record: this.#record,
      drift: Object.fromEntries(drifted.map(({ path }) => [path, "the content differs"])),
    };
  }

  #listInputs(resource: ResourceId): ProxyInputs {
    const files = [...this.onDisk]
      .filter(
        ([, { text, resources }]) =>
          (resources.length === 0 || resources.includes(resource)) && !text.includes("unread"),
      )
      .map(([path, { target }]) => ({ path, realPath: target ?? path, type: "configuration" as const }));
    const isRunning = this.#loaded.has(resource);
    const unloaded = files
      .map(({ path }) => path)
      .filter((path) => isRunning && this.loadedText(resource, path) !== this.onDisk.get(path)?.text);
    return { files, isComplete: true, isRunning, ...(unloaded.length > 0 && { unloaded }) };
  }

  #runContentTask(task: ContentTask): FileTaskResult {
    const { contents } = this;
    if (task.kind === "read-chunks")
      return {
        chunks: task.chunks.flatMap((chunk) =>
          contents.has(chunk.hash) ? chunkOf(contents.get(chunk.hash) as Buffer, chunk) : [],
        ),
      };
    if (task.kind === "sweep") {
      for (const [hash, content] of contents)
        if (task.keep?.includes(hash) === false || contentHash(content) !== hash) contents.delete(hash);
      for (const { path, hash } of task.committed) {
        const installed = Buffer.from(this.onDisk.get(path)?.text ?? "");
        if (!contents.has(hash) && !this.isFull && contentHash(installed) === hash) contents.set(hash, installed);
      }
      return { stored: [...contents.keys()] };
    }
    if (this.isFull) return { error: "simulated: no space left on device" };
    for (const chunk of task.chunks) {
      const content = this.#partial.get(chunk.hash) ?? Buffer.alloc(chunk.size);
      content.write(chunk.data, chunk.offset, "base64");
      this.#partial.set(chunk.hash, content);
      if (!isLastChunk(chunk)) continue;
      this.#partial.delete(chunk.hash);
      if (contentHash(content) === chunk.hash) contents.set(chunk.hash, content);
    }
    return { stored: task.chunks.map(({ hash }) => hash).filter((hash) => contents.has(hash)) };
  }

  /** Returns whether `text` is what this machine installs for `file`, which has only this machine's values. */
  isResultOf(file: ManagedFile, text: string | undefined): boolean {
    if (file.special?.kind === "deleted") return text === undefined;
    return text !== undefined && (file.template ? text === this.#textOf(file) : fileData(text).hash === file.hash);
  }

  /** Returns the file's text with any template values filled in, or undefined if the content or a value is missing. */
  #textOf({ path, hash, template }: ManagedFile): string | undefined {
    const content = this.contents.get(hash);
    if (!content || !template) return content?.toString();
    const isComplete = placeholdersIn(content).every((name) => Object.hasOwn(template.values, name));
    return isComplete ? renderTemplate(path, content, template.values).toString() : undefined;
  }

  #findUnusable(files: readonly ManagedFile[]): string | undefined {
    const unusable = files.find((file) => this.#textOf(file) === undefined);
    return unusable && `simulated: the content or a value of ${unusable.path} is missing`;
  }

  #contain(files: readonly ManagedFile[], word: string): boolean {
    return files.some((file) => this.#textOf(file)?.includes(word));
  }

  /** Like a proxy, every simulated resource knows what it has loaded. */
  #setAside({ readers, others }: ReloadScope): void {
    for (const resource of readers.map(({ spec }) => spec.resource))
      for (const file of others.filter(({ resources }) => resources.includes(primitiveId(resource)))) {
        const edit = this.onDisk.get(file.path)?.text;
        const standIn = this.loadedText(resource, file.path);
        if (edit === undefined || standIn === undefined || edit === standIn || this.isResultOf(file, edit)) continue;
        this.#edits.set(file.path, { edit, standIn });
        this.edit(file.path, standIn);
      }
  }

  /** Returns the steps of a write task. Each step returns an error, or nothing. */
  #writeSteps({
    preserve,
    record,
    files,
    restore,
    reload,
  }: Extract<FileTask, { kind: "write" }>): (() => string | undefined)[] {
    if (this.#contain(files, "invalid")) throw new Violation("installed a file that had failed validation", {});
    const store = (path: string, file: StoredFile | undefined) => {
      if (this.isReadOnly) return `simulated: ${path} is read-only`;
      if (file) this.onDisk.set(path, file);
      else this.onDisk.delete(path);
      return undefined;
    };
    const prepare = () => {
      for (const path of preserve) this.#preserved.set(path, this.onDisk.get(path));
      this.#record = record;
      if (reload && !this.isReadOnly) this.#setAside(reload.scope);
      return undefined;
    };
    const install = (file: ManagedFile) => () => {
      const { path, resources, version, special } = file;
      if (special?.kind === "deleted") return store(path, undefined);
      return store(path, { text: this.#textOf(file) ?? "", resources, version, target: linkTarget(file) });
    };
    const putBack = (path: string) => () =>
      this.#preserved.has(path) ? store(path, this.#preserved.get(path)) : undefined;
    return [prepare, ...files.map(install), ...restore.map(putBack)];
  }
}
