/** A failed push of certificates is remembered until it is made good, because a program runs it, and nobody reads its output. */
import { deepEqual } from "../../model/deep-equal.js";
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

/** Returns the warnings after a split: those that either side has added since `base`, and those that neither has settled. */
export function mergeRefusedRenewals(base: ManagedFiles, ours: ManagedFiles, theirs: ManagedFiles): Renewal[] {
  const has = ({ refusedRenewals = [] }: ManagedFiles, renewal: Renewal) =>
    refusedRenewals.some((each) => deepEqual(each, renewal));
  const own = (ours.refusedRenewals ?? []).filter((each) => !has(base, each) || has(theirs, each));
  const { refusedRenewals: others = [] } = withoutRefusedRenewals(
    theirs,
    own.flatMap(({ paths }) => paths),
  );
  return [...own, ...others.filter((each) => !has(base, each))];
}
