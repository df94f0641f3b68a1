/**
 * Detects a systemd unit that competes with the cluster for a service. Debian enables and starts such a unit when the
 * package is installed. Reads systemd's files instead of asking it, which would block whenever systemd is busy.
 */
import { existsSync, lstatSync, readdirSync, statSync } from "node:fs";
import { shellQuote } from "../../../../core/model/shell.js";

const UNITS = "/etc/systemd/system";

/** Returns a warning if the unit is enabled or active. */
export function checkUnit(name: string): string | undefined {
  if (name === "none" || !existsSync("/run/systemd/system")) return undefined;
  const unit = `${name.replace(/\.service$/, "")}.service`;
  const isEnabled = isWantedUnit(unit);
  const states = [isEnabled && "enabled", isLink(`/run/systemd/units/invocation:${unit}`) && "active"].filter(Boolean);
  if (states.length === 0) return undefined;
  return `${unit} is ${states.join(" and ")}, but the cluster manages this service: run 'systemctl disable --now ${shellQuote(unit)}'`;
}

/** Returns whether systemd starts the unit at boot. */
export function isWantedUnit(unit: string): boolean {
  const isWanted = (existsSync(UNITS) ? readdirSync(UNITS, { withFileTypes: true }) : []).some(
    (entry) => /\.(wants|requires)$/.test(entry.name) && !entry.isFile() && isLink(`${UNITS}/${entry.name}/${unit}`),
  );
  return isWanted && !statSync(`${UNITS}/${unit}`, { throwIfNoEntry: false })?.isCharacterDevice();
}

function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}
