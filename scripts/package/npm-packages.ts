/** The npm packages whose code Quorate ships: those that scripts/bundle.js has bundled, and koffi. */
import { readFileSync } from "node:fs";

interface LockEntry {
  readonly version: string;
  /** The digest of the package's archive, as `sha512-BASE64`. */
  readonly integrity: string;
  /** An SPDX expression. */
  readonly license?: string;
}

export interface NpmPackage extends LockEntry {
  readonly name: string;
  readonly directory: string;
}

/** `architectures` are the values of `process.arch` for which koffi's native module is shipped. */
export function shippedNpmPackages(architectures: readonly string[]): NpmPackage[] {
  const lock: { packages: Record<string, LockEntry> } = JSON.parse(readFileSync("package-lock.json", "utf8"));
  const bundled: string[] = JSON.parse(readFileSync("dist/bundled-packages.json", "utf8"));
  const native = architectures.map((architecture) => `node_modules/@koromix/koffi-linux-${architecture}`);
  return [...bundled, "node_modules/koffi", ...native].sort().map((directory) => {
    const entry = lock.packages[directory];
    if (!entry) throw new Error(`${directory} is not in package-lock.json; run \`npm install\`, and build again`);
    return { ...entry, directory, name: directory.replace(/.*node_modules\//, "") };
  });
}
