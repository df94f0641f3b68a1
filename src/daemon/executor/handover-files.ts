/**
 * Per-resource files (QUORATE_HANDOVER_DATA) through which an agent passes data to the next node that runs the
 * resource. See core/node/executor/handover-data.ts. Most agents do not use them.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { unlessThrown } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";

/** Longer data is truncated. The largest offer of the vip agent (core/addresses/handover/offer.ts) fits. */
const MAX_LENGTH = 5_000_000;

/**
 * Returns false for the operations of a node that need not run the resource. After a restart of its daemon, such a node
 * would publish its old copy, and so replace the holder's data.
 */
export function mayOwnHandoverData(operation: string, rc: number): boolean {
  return operation === "monitor" ? rc !== OcfRc.notRunning : operation !== "ready" && operation !== "validate-all";
}

export class HandoverFiles {
  private readonly lastContent = new Map<ResourceId, string>();

  constructor(private readonly directory: string) {}

  /** Returns the file's content if it has changed since the last read or write. */
  readIfChanged(resource: ResourceId): string | undefined {
    const text = this.read(resource);
    if (text === (this.lastContent.get(resource) ?? "")) return undefined;
    this.lastContent.set(resource, text);
    return text;
  }

  write(resource: ResourceId, text: string): void {
    this.lastContent.set(resource, text);
    // Handover data is best effort, so a full disk is not an error.
    unlessThrown(() => writeFileSync(join(this.directory, resource), text, { mode: 0o600 }));
  }

  private read(resource: ResourceId): string {
    try {
      return readFileSync(join(this.directory, resource), "utf8").slice(0, MAX_LENGTH);
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === "ENOENT" ? "" : (this.lastContent.get(resource) ?? "");
    }
  }
}
