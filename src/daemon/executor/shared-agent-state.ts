/**
 * Many agents decide whether a resource is running from a state or pid file in HA_RSCTMP. Quorate and Pacemaker must
 * use the same directory, or each would start a second copy of the resources that it takes over from the other.
 */
import { existsSync, lstatSync, mkdirSync, symlinkSync } from "node:fs";
import { dirname } from "node:path";
import { DEFAULT_PATHS } from "../../formats/node-config/quorate-config.js";

/** The agents' default, which the package resource-agents creates at boot. */
const STANDARD_DIRECTORY = "/run/resource-agents";

/**
 * Makes `directory` a link to the standard one. An existing directory stays, because it may hold the files of running
 * resources. A daemon with a custom `run` directory may share its machine with others, so it keeps its own.
 */
export function shareAgentState(directory: string): void {
  if (dirname(directory) !== DEFAULT_PATHS.runDir || !existsSync(STANDARD_DIRECTORY)) return;
  if (lstatSync(directory, { throwIfNoEntry: false })) return;
  mkdirSync(dirname(directory), { recursive: true, mode: 0o755 });
  symlinkSync(STANDARD_DIRECTORY, directory);
}
