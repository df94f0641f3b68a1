/** Files of the installed package, located relative to the compiled module in dist/src/cli/common. */
import { lstatSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";

export const QUORATED = fileURLToPath(new URL("../../../../bin/quorated.js", import.meta.url));
export const CRM_MON = fileURLToPath(new URL("../../../../bin/crm_mon.js", import.meta.url));
export const QUORATED_UNIT = fileURLToPath(new URL("../../../../systemd/quorated.service", import.meta.url));
export const ALERT_AGENTS = fileURLToPath(new URL("../../../../alert-agents", import.meta.url));

/** The Node.js release line that Quorate's packages are meant to contain. */
interface SupportedNodejs {
  readonly major: number;
  /** The last day with security updates, as YYYY-MM-DD, from the Node.js release schedule. */
  readonly endOfLife: string;
}

export interface BundledRuntime {
  /** The version of Node.js, such as 24.16.0. */
  readonly version: string;
  readonly supported: SupportedNodejs;
}

/** Returns the version in package.json. */
export async function packageVersion(): Promise<string> {
  return (await readManifest()).version;
}

/**
 * Returns the Node.js that came with the package, or undefined in a checkout or a package that links to the system's.
 */
export async function bundledRuntime(): Promise<BundledRuntime | undefined> {
  const node = lstatSync(new URL("../../../../bin/node", import.meta.url), { throwIfNoEntry: false });
  if (!node?.isFile()) return undefined;
  return { version: process.versions.node, supported: (await readManifest()).bundledNodejs };
}

async function readManifest(): Promise<{ version: string; bundledNodejs: SupportedNodejs }> {
  return JSON.parse(await readFile(new URL("../../../../package.json", import.meta.url), "utf8"));
}
