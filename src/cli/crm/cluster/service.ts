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
  readonly how: string;
  /** Whether `enable` is supported. */
  readonly survivesBoot: boolean;
  /** The path of the log, or the command that shows it. */
  readonly log: string;
  /** Resolves once the daemon accepts connections. */
  start(): Promise<void>;
  /** Resolves once all resources have left the node and the daemon has exited. There is no timeout. */
  stop(): Promise<void>;
  /** Sets whether the daemon starts at boot. */
  enable(yes: boolean): Promise<void>;
}

const UNIT = "quorated.service";
const START_MS: Millis = 30_000;
const POLL_MS: Millis = 50;
const LOG = join(DEFAULT_PATHS.runDir, "quorated.log");
const run = promisify(execFile);

export function localService(): Service {
  return existsSync("/run/systemd/system") ? SYSTEMD : BACKGROUND;
}

const SYSTEMD: Service = {
  how: `as ${UNIT}`,
  survivesBoot: true,
  log: `journalctl -u ${UNIT}`,
  start: async () => {
    await systemctl("start");
    await waitUntilAnswers(START_MS, SYSTEMD.log);
  },
  stop: () => systemctl("stop"),
  enable: (yes) => systemctl(yes ? "enable" : "disable"),
};

/**
 * Runs `systemctl VERB` on the unit. If no package has installed the unit, links the one shipped with Quorate first.
 */
async function systemctl(verb: string): Promise<void> {
  const isKnown = await run("systemctl", ["cat", UNIT]).then(
    () => true,
    () => false,
  );
  if (!isKnown) await orSay(run("systemctl", ["link", QUORATED_UNIT]));
  await orSay(run("systemctl", [verb, UNIT]));
}

const BACKGROUND: Service = {
  how: `in the background (systemd is not running); log: ${LOG}`,
  survivesBoot: false,
  log: LOG,
  start: async () => {
    mkdirSync(DEFAULT_PATHS.runDir, { recursive: true, mode: 0o755 });
    const log = openSync(LOG, "a", 0o600);
    const before = fstatSync(log).size;
    const daemon = spawn(process.execPath, [QUORATED], { detached: true, stdio: ["ignore", log, log], cwd: "/" });
    closeSync(log);
    const ended = once(daemon, "exit").then(([code]) => {
      const said = readFileSync(LOG).subarray(before).toString().trim();
      throw new CommandError(ExitCode.error, said || `quorated exited during startup with code ${code}`);
    });
    await Promise.race([ended, waitUntilAnswers(START_MS, LOG)]);
    daemon.unref();
  },
  stop: () => orSay(run(process.execPath, [QUORATED, "--stop"])),
  enable: async () => {
    throw new CommandError(
      ExitCode.error,
      "systemd is not running; configure this machine's init system to start quorated at boot",
    );
  },
};

/** Kills the daemon as if it had crashed. Its supervisor may restart it. */
export function crashDaemon(): Promise<void> {
  return orSay(run(process.execPath, [QUORATED, "--crash"]));
}

async function orSay(running: Promise<unknown>): Promise<void> {
  await running.catch(({ stderr, message }: Error & { readonly stderr?: string }) => {
    throw new CommandError(ExitCode.error, stderr?.trim() || message);
  });
}

export async function answers(): Promise<boolean> {
  const client = await ClusterClient.open().catch(() => undefined);
  client?.close();
  return client !== undefined;
}

/** Waits until the daemon accepts connections. The timeout error refers the user to `log`. */
export async function waitUntilAnswers(limitMs: Millis, log: string): Promise<void> {
  for (const end = performance.now() + limitMs; !(await answers()); ) {
    if (performance.now() > end) throw new CommandError(ExitCode.timeout, `quorated is not responding; see ${log}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
