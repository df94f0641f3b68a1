/**
 * Starts and stops the local daemon: as a systemd unit, or as an unsupervised background process where systemd is not
 * running (containers, tests).
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, fstatSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ClusterClient } from "../../../client/cluster-client.js";
import type { Millis } from "../../../core/model/duration.js";
import { DEFAULT_PATHS } from "../../../formats/node-config/quorate-config.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { QUORATED, QUORATED_UNIT } from "../../common/installation.js";

export interface Service {
  /** Completes the sentence "start quorated ..." in progress messages. */
  readonly description: string;
  /** Whether `enable` is supported. */
  readonly canEnable: boolean;
  /** The path of the log, or the command that shows it. */
  readonly log: string;
  /** Resolves once the daemon accepts connections. */
  start(): Promise<void>;
  /** Resolves once all resources have left the node and the daemon has exited. There is no timeout. */
  stop(): Promise<void>;
  /** Sets whether the daemon starts at boot. */
  enable(enabled: boolean): Promise<void>;
}

const UNIT = "quorated.service";
const STARTUP_TIMEOUT_MS: Millis = 30_000;
const POLL_MS: Millis = 50;
const LOG = join(DEFAULT_PATHS.runDir, "quorated.log");
const run = promisify(execFile);

export function localService(): Service {
  return existsSync("/run/systemd/system") ? SYSTEMD : BACKGROUND;
}

const SYSTEMD: Service = {
  description: `as ${UNIT}`,
  canEnable: true,
  log: `journalctl -u ${UNIT}`,
  start: async () => {
    await systemctl("start");
    await waitForDaemon(STARTUP_TIMEOUT_MS, SYSTEMD.log);
  },
  stop: () => systemctl("stop"),
  enable: (enabled) => systemctl(enabled ? "enable" : "disable"),
};

/**
 * Runs `systemctl VERB` on the unit. If no package has installed the unit, links the one shipped with Quorate first.
 */
async function systemctl(verb: string): Promise<void> {
  const isKnown = await run("systemctl", ["cat", UNIT]).then(
    () => true,
    () => false,
  );
  if (!isKnown) await checkExit(run("systemctl", ["link", QUORATED_UNIT]));
  await checkExit(run("systemctl", [verb, UNIT]));
}

const BACKGROUND: Service = {
  description: `in the background (systemd is not running); log: ${LOG}`,
  canEnable: false,
  log: LOG,
  start: async () => {
    mkdirSync(DEFAULT_PATHS.runDir, { recursive: true, mode: 0o755 });
    const log = openSync(LOG, "a", 0o600);
    const logOffset = fstatSync(log).size;
    const daemon = spawn(process.execPath, [QUORATED], { detached: true, stdio: ["ignore", log, log], cwd: "/" });
    closeSync(log);
    const exited = once(daemon, "exit").then(([code]) => {
      const output = readFileSync(LOG).subarray(logOffset).toString().trim();
      throw new CommandError(ExitCode.error, output || `quorated exited during startup with code ${code}; see ${LOG}`);
    });
    await Promise.race([exited, waitForDaemon(STARTUP_TIMEOUT_MS, LOG)]);
    daemon.unref();
  },
  stop: () => checkExit(run(process.execPath, [QUORATED, "--stop"])),
  enable: async () => {
    throw new CommandError(
      ExitCode.error,
      "systemd is not running; configure this machine's init system to start quorated at boot",
    );
  },
};

/** Kills the daemon as if it had crashed. Its supervisor may restart it. */
export function crashDaemon(): Promise<void> {
  return checkExit(run(process.execPath, [QUORATED, "--crash"]));
}

async function checkExit(running: Promise<unknown>): Promise<void> {
  await running.catch(({ stderr, message }: Error & { readonly stderr?: string }) => {
    throw new CommandError(ExitCode.error, stderr?.trim() || message);
  });
}

export async function isDaemonReachable(): Promise<boolean> {
  const client = await ClusterClient.open().catch(() => undefined);
  client?.close();
  return client !== undefined;
}

/** Waits until the daemon accepts connections. The timeout error refers the user to `log`. */
export async function waitForDaemon(timeoutMs: Millis, log: string): Promise<void> {
  for (const deadline = performance.now() + timeoutMs; !(await isDaemonReachable()); ) {
    if (performance.now() > deadline)
      throw new CommandError(ExitCode.timeout, `quorated is not responding; see ${log}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
