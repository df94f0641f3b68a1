/** Files of the installed package, located relative to the compiled module in dist/src/cli/common. */
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";

export const QUORATED = fileURLToPath(new URL("../../../../bin/quorated.js", import.meta.url));
export const CRM_MON = fileURLToPath(new URL("../../../../bin/crm_mon.js", import.meta.url));
export const QUORATED_UNIT = fileURLToPath(new URL("../../../../systemd/quorated.service", import.meta.url));
export const ALERT_AGENTS = fileURLToPath(new URL("../../../../alert-agents", import.meta.url));

/** The version in package.json. */
export async function packageVersion(): Promise<string> {
  const text = await readFile(new URL("../../../../package.json", import.meta.url), "utf8");
  return (JSON.parse(text) as { version: string }).version;
}
