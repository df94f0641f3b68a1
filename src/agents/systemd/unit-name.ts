/** Unit names and unit directories (systemd.unit(5), sd_booted(3)). */
import { existsSync } from "node:fs";

const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.:@\\-]*$/;
const TYPES = "service|socket|device|mount|automount|swap|target|path|timer|slice|scope";
const WITH_TYPE = new RegExp(`\\.(?:${TYPES})$`);

/** Returns the full unit name, with `.service` as the default suffix, or undefined for an invalid name. */
export function unitName(type: string): string | undefined {
  if (!NAME.test(type)) return undefined;
  return WITH_TYPE.test(type) ? type : `${type}.service`;
}

/** Returns the directory of runtime units, which is cleared on reboot. Tests override it with `QUORATE_SYSTEMD_RUN`. */
export function runtimeUnitDirectory(): string {
  return process.env.QUORATE_SYSTEMD_RUN || "/run/systemd/system";
}

/** Returns the directory of the administrator's units, which outlasts a reboot. Tests use one directory for both. */
export function localUnitDirectory(): string {
  return process.env.QUORATE_SYSTEMD_RUN || "/etc/systemd/system";
}

/** Returns whether the machine was booted with systemd, by the same test as sd_booted(3). */
export function isSystemdRunning(): boolean {
  return existsSync(runtimeUnitDirectory());
}
