/** npm installs no accounts and no units. The commands that start the daemon add them, by running `quorate-install`. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { findUntrustedComponent } from "../../../agents/trusted-path.js";
import { shellQuote } from "../../../core/model/shell.js";
import { commandFailed } from "../../common/command-error.js";
import { daemonCommand, INSTALLER, isHalfInstalled, runsFromNpm } from "../../common/installation.js";
import type { SetupStep } from "./steps.js";

const execFileAsync = promisify(execFile);

/** Returns the step that installs the daemon's unit, or none if systemd has the unit or is not running. */
export async function installSteps(): Promise<SetupStep[]> {
  if (!(await needsInstall())) return [];
  const description = "copy Quorate to /usr/lib/quorate, and add its accounts and systemd units";
  return [{ description, isDone: () => false, run: install }];
}

export async function installIfMissing(): Promise<void> {
  if (await needsInstall()) await install();
}

/** Throws if the daemon would run from an npm directory, or on a Node.js, that another user can change. */
export function requireTrustedDaemon(): void {
  const untrusted = runsFromNpm() && daemonCommand().map(findUntrustedComponent).find(Boolean);
  if (!untrusted) return;
  throw commandFailed(
    `cannot start quorated, because users other than root can write to ${untrusted}; to make a copy that only root can change, run: ${shellQuote(INSTALLER)}`,
  );
}

async function needsInstall(): Promise<boolean> {
  if (!existsSync(INSTALLER) || !existsSync("/run/systemd/system")) return false;
  if (isHalfInstalled()) return true;
  const query = execFileAsync("systemctl", ["show", "--property=LoadState", "--value", "quorated.service"]);
  // If systemd does not answer, the start reports that.
  return query.then(
    ({ stdout }) => stdout.trim() === "not-found",
    () => false,
  );
}

async function install(): Promise<void> {
  await execFileAsync(INSTALLER, { env: { ...process.env, QUORATE_NODE: process.execPath } }).catch(
    ({ stderr, message }: Error & { readonly stderr?: string }) => {
      throw commandFailed(stderr?.trim() || message);
    },
  );
}
