/**
 * The files through which the agent and the drain process share a resource's handover. They are in the agents' directory.
 * deploy/debian/postrm and deploy/container/quorate-container use the first two.
 *
 *     vip-RESOURCE.handover            the state; exists while a handover is in progress on this node
 *     vip-RESOURCE.handover-timeout    the `drain_timeout` of the latest action, in milliseconds
 *     vip-RESOURCE.handover-lock       see `HandoverLock`
 *     vip-RESOURCE.handover-reported   exists while the cluster may have node attributes of the drain
 */
import { closeSync, fstatSync, ftruncateSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { HandoverState } from "../../../../core/addresses/handover/state.js";
import type { Millis } from "../../../../core/model/duration.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import type { ResourceId } from "../../../../core/model/names.js";
import { unlessCode } from "../../../../linux/errors.js";
import { tryLockFile } from "../../../../linux/file-lock.js";
import { readIfPresent, replaceRunFile } from "../../agent.js";

type FileKind = "handover" | "handover-timeout" | "handover-lock" | "handover-reported";

const PREFIX = "vip-";

export class DrainFiles {
  constructor(readonly directory: string) {}

  path(resource: ResourceId, kind: FileKind): string {
    return join(this.directory, `${PREFIX}${resource}.${kind}`);
  }

  /** Returns the resources that have a file of this kind. */
  list(kind: FileKind): ResourceId[] {
    const suffix = `.${kind}`;
    return (unlessCode(["ENOENT"], () => readdirSync(this.directory)) ?? [])
      .filter((name) => name.startsWith(PREFIX) && name.endsWith(suffix))
      .map((name) => name.slice(PREFIX.length, -suffix.length));
  }

  readTimeout(resource: ResourceId): Millis | undefined {
    const text = readIfPresent(this.path(resource, "handover-timeout"));
    return /^\d+\n$/.test(text) ? Number(text) : undefined;
  }

  writeTimeout(resource: ResourceId, timeoutMs: Millis): void {
    if (this.readTimeout(resource) !== timeoutMs)
      replaceRunFile(this.path(resource, "handover-timeout"), `${timeoutMs}\n`);
  }

  /** Returns undefined if the resource is locked already. */
  tryLock(resource: ResourceId): HandoverLock | undefined {
    const fd = tryLockFile(this.path(resource, "handover-lock"));
    return fd === undefined ? undefined : new HandoverLock(fd);
  }
}

/** The right to change a resource's handover, both in its state file and in the kernel. */
export class HandoverLock {
  constructor(private readonly fd: number) {}

  /**
   * Returns the number of changes so far. It is stored as the length of the sparse file, which works on a full file
   * system.
   */
  get generation(): number {
    return fstatSync(this.fd).size;
  }

  /** Advances the generation, which invalidates everything that others have observed. Call it before a change. */
  beginChange(): void {
    ftruncateSync(this.fd, this.generation + 1);
  }

  [Symbol.dispose](): void {
    closeSync(this.fd);
  }
}

/** Returns undefined if the file is missing or corrupt. Throws if it cannot be read. */
export function readState(file: string): HandoverState | undefined {
  const text = readIfPresent(file);
  const state = text === "" ? undefined : unlessThrown(() => JSON.parse(text));
  const isValid =
    allHave(state?.holds, ["id", "deadline", "address", "nic", "since"]) &&
    allHave(state.forwards, ["id", "deadline", "address", "nic", "nextHop", "connections"]) &&
    allHave(state.waits, ["id", "deadline"]);
  return isValid ? state : undefined;
}

function allHave(list: unknown, fields: readonly string[]): boolean {
  return Array.isArray(list) && list.every((item) => fields.every((field) => item?.[field] !== undefined));
}
