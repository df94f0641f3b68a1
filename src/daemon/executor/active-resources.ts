/** The record of the resources that may be active here, for the next daemon. One file for each, in the run directory. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { replaceRunFile } from "../../agents/builtin/agent.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import type { ActiveRecord } from "../../core/protocol/host-io.js";

const DIRECTORY = "active";
const SUFFIX = ".json";

/**
 * Records that a resource is active, or removes the record if `spec` is undefined. Only the owner may read it, because
 * the parameters may contain secrets.
 */
export function writeActiveResource(runDirectory: string, resource: ResourceId, spec: ActiveRecord | undefined): void {
  const directory = join(runDirectory, DIRECTORY);
  const file = join(directory, encodeURIComponent(resource) + SUFFIX);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (spec) replaceRunFile(file, JSON.stringify(spec));
  else rmSync(file, { force: true });
}

/** Skips a damaged record with a warning. */
export function readActiveResources(runDirectory: string, warn: (message: string) => void): ActiveRecord[] {
  const directory = join(runDirectory, DIRECTORY);
  const names = existsSync(directory) ? readdirSync(directory).filter((name) => name.endsWith(SUFFIX)) : [];
  return names.flatMap((name) => {
    const file = join(directory, name);
    try {
      const spec: ActiveRecord | null = JSON.parse(readFileSync(file, "utf8"));
      if (typeof spec?.resource !== "string" || !spec.agent || !spec.params) throw new Error("it is incomplete");
      return [spec];
    } catch (error) {
      warn(`cannot read ${file}: ${errorSummary(error)}; if that resource has been deleted, stop it by hand`);
      return [];
    }
  });
}
