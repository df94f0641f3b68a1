/** The npm packages that the bundles may contain: all of package-lock.json except the development dependencies. */
import { existsSync, readFileSync } from "node:fs";

interface LockEntry {
  readonly version: string;
  /** The digest of the package's archive, as `sha512-BASE64`. */
  readonly integrity: string;
  /** An SPDX expression. */
  readonly license?: string;
  readonly dev?: boolean;
  readonly cpu?: readonly string[];
}

export interface NpmPackage extends LockEntry {
  readonly name: string;
  readonly directory: string;
}

/**
 * Returns the installed npm packages that are needed at run time. `architecture` is a value of `process.arch`. Packages
 * for other platforms are left out.
 */
export function shippedNpmPackages(architecture: string): NpmPackage[] {
  const lock: { packages: Record<string, LockEntry> } = JSON.parse(readFileSync("package-lock.json", "utf8"));
  return Object.entries(lock.packages)
    .map(([directory, entry]) => ({ ...entry, directory, name: directory.replace(/.*node_modules\//, "") }))
    .filter(({ directory, dev }) => directory !== "" && !dev && existsSync(directory))
    .filter(({ cpu }) => cpu?.includes(architecture) ?? true);
}
