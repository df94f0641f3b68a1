/** Managed files for readers who may not see everything (projection.ts): states, but no hashes or template values. */

import { allResources, type Configuration } from "../cib/configuration.js";
import type { ManagedFile, ManagedFiles } from "../cib/files/managed-files.js";
import type { FileReport } from "../cib/health/conditions.js";
import { type Public, type PublicText, publicText } from "../model/public-text.js";
import { mapValues, pick } from "../model/records.js";

/** Filters text that can quote a validator, and so a file. */
type OutputFilter = (text: string) => PublicText;

/**
 * Returns the managed files as a restricted reader may see them. `visible` is the configuration that the reader sees.
 */
export function projectFiles(files: ManagedFiles, visible: Configuration, output: OutputFilter): Public<ManagedFiles> {
  const ids = new Set(allResources(visible).map(({ id }) => id));
  const results = files.results.map((result) => ({
    ...pick(result, "id", "paths", "summary", "outcome", "time"),
    reason: output(result.reason),
    ...(result.skippedTests && { skippedTests: result.skippedTests.filter(({ resource }) => ids.has(resource)) }),
  }));
  const projectFile = (file: ManagedFile): Public<ManagedFile> => ({
    ...pick(file, "path", "owner", "group", "mode", "secret", "expires", "version", "rollout", "author", "time"),
    ...(file.special && { special: file.special }),
    resources: file.resources.filter((id) => ids.has(id)),
    size: file.secret ? 0 : file.size,
    hash: publicText``,
  });
  return {
    current: files.current.map(projectFile),
    previous: files.previous.map(projectFile),
    ...(files.rollout && { rollout: { id: files.rollout.id, files: files.rollout.files.map(projectFile) } }),
    results,
    ...(files.refusedRenewals && { refusedRenewals: files.refusedRenewals.map((each) => pick(each, "paths", "node")) }),
  };
}

export function projectFileReport(
  { installed, drift, error, rollout }: FileReport,
  output: OutputFilter,
): Public<FileReport> {
  return {
    installed,
    drift: mapValues(drift, (difference) => output(difference)),
    ...(error !== undefined && { error: output(error) }),
    ...(rollout && { rollout: { ...pick(rollout, "id", "state"), reason: output(rollout.reason) } }),
  };
}
