/**
 * The file of each resource in which its agent leaves a text to whoever runs the resource next, and finds what was left to it
 * (QUORATE_BEQUEST; core/node/executor/handover-data.ts). Most agents leave nothing.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ResourceId } from "../../core/model/names.js";

/** More is cut off. */
const LONGEST = 100_000;

export class BequestFiles {
  private readonly known = new Map<ResourceId, string>();

  constructor(private readonly directory: string) {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  }

  /** What the agent has left, if that is news. */
  news(resource: ResourceId): string | undefined {
    const text = this.read(resource);
    if (text === (this.known.get(resource) ?? "")) return undefined;
    this.known.set(resource, text);
    return text;
  }

  keep(resource: ResourceId, text: string): void {
    this.known.set(resource, text);
    try {
      writeFileSync(join(this.directory, resource), text, { mode: 0o600 });
    } catch {
      // Nothing rests on it: a full disk costs no more than this.
    }
  }

  private read(resource: ResourceId): string {
    try {
      return readFileSync(join(this.directory, resource), "utf8").slice(0, LONGEST);
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === "ENOENT" ? "" : (this.known.get(resource) ?? "");
    }
  }
}
