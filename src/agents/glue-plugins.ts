/** The fence plugins of cluster-glue, such as `external/ipmi` and `suicide`. Its program stonith(8) runs them. */
import { existsSync } from "node:fs";
import type { Values } from "../core/cib/configuration.js";

export const GLUE_PROGRAM = "/usr/sbin/stonith";

/**
 * Returns the directories of cluster-glue's fencing plugins. The second directory is that of RPM-based distributions.
 * Tests override both with `QUORATE_FENCE_DIR`.
 */
export function glueDirectories(): string[] {
  const override = process.env.QUORATE_FENCE_DIR;
  return override ? [override] : ["/usr/lib/stonith/plugins", "/usr/lib64/stonith/plugins"];
}

const PLUGIN_NAME = /^(external\/)?\w[\w.+-]*$/;

/** Returns whether `type` is an installed plugin. */
export function isGluePlugin(type: string): boolean {
  if (type.startsWith("fence_") || !PLUGIN_NAME.test(type)) return false;
  const file = type.includes("/") ? type : `stonith2/${type}.so`;
  return glueDirectories().some((directory) => existsSync(`${directory}/${file}`));
}

const POWER_ACTIONS = new Map([
  ["reboot", "reset"],
  ["reset", "reset"],
  ["off", "off"],
  ["on", "on"],
]);

/**
 * Translates a fence agent call to a call of stonith(8). The parameters go into the environment, where other users
 * cannot see passwords. Plugins cannot report a node's power state, so `status` checks the device, like `monitor`.
 * Returns undefined if plugins have no such action, or if the target is missing.
 */
export function glueCall(
  type: string,
  action: string,
  { plug, nodename, ...params }: Values,
): { readonly args: readonly string[]; readonly environment: Values } | undefined {
  const target = plug ?? nodename;
  const { port, ...withoutPort } = params;
  // The cluster also names the target as `port`, which a plugin would take for a TCP port.
  const environment = port === plug ? withoutPort : params;
  const call = (...args: readonly string[]) => ({ args: ["-t", type, "-E", ...args], environment });
  if (action === "list") return call("-l");
  if (action === "monitor" || action === "status") return call("-S");
  const powerAction = POWER_ACTIONS.get(action);
  return powerAction === undefined || target === undefined ? undefined : call("-T", powerAction, "--", target);
}
