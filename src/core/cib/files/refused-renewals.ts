/** A failed push of certificates is remembered until it is made good, because certbot does not repeat its hook. */
import { findFile, type ManagedFiles, type Renewal } from "./managed-files.js";

/** Every revision carries the commands. */
export const MAX_RENEWAL_COMMAND_LENGTH = 4096;

/** Returns `files` with the renewal in the place of earlier ones of its paths. Paths that are not managed are left out. */
export function withRefusedRenewal(files: ManagedFiles, renewal: Renewal): ManagedFiles {
  const paths = renewal.paths.filter((path) => findFile(files.current, path));
  if (paths.length === 0) return files;
  const { refusedRenewals = [] } = withoutRefusedRenewals(files, paths);
  return { ...files, refusedRenewals: [...refusedRenewals, { ...renewal, paths }] };
}

/** Returns `files` without the warnings about these paths. */
export function withoutRefusedRenewals(
  { refusedRenewals = [], ...files }: ManagedFiles,
  settled: readonly string[],
): ManagedFiles {
  const remaining = refusedRenewals
    .map((renewal) => ({ ...renewal, paths: renewal.paths.filter((path) => !settled.includes(path)) }))
    .filter(({ paths }) => paths.length > 0);
  return remaining.length > 0 ? { ...files, refusedRenewals: remaining } : files;
}
