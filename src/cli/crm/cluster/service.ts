/**
 * The daemon of this node as a service: a unit of systemd where that runs, else a process in the background that nobody starts
 * again (containers, trials).
 *
 * Starting means that the daemon answers: whoever reads "runs" can go on with the next command.
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, fstatSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ClusterClient } from "../../../client/cluster-client.js";
import type { Millis } from "../../../core/model/duration.js";
import { STANDARD_PLACES } from "../../../formats/node-config/quorate-config.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { QUORATED, QUORATED_UNIT } from "../../common/installation.js";

export interface Service {
  /** For a person: what is done where. */
  readonly how: string;
  /** `enable` can be asked for. */
  readonly survivesBoot: boolean;
  /** Where its log is, or what shows it. */
  readonly log: string;
  /** Resolves when the daemon answers. */
  start(): Promise<void>;
  /** Everything that runs here moves away first, however long that takes. */
  stop(): Promise<void>;
  /** With the machine, from now on or no longer. */
  enable(yes: boolean): Promise<void>;
}

const UNIT = "quorated.service";
const START_MS: Millis = 30_000;
const POLL_MS: Millis = 50;
const LOG = join(STANDARD_PLACES.runDir, "quorated.log");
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

/** A unit that no package has installed is taken from this project, which links it. */
async function systemctl(verb: string): Promise<void> {
  const isKnown = await run("systemctl", ["cat", UNIT]).then(
    () => true,
    () => false,
  );
  if (!isKnown) await orSay(run("systemctl", ["link", QUORATED_UNIT]));
  await orSay(run("systemctl", [verb, UNIT]));
}

const BACKGROUND: Service = {
  how: `in the background, for systemd does not run here; its log is ${LOG}`,
  survivesBoot: false,
  log: LOG,
  start: async () => {
    mkdirSync(STANDARD_PLACES.runDir, { recursive: true, mode: 0o755 });
    const log = openSync(LOG, "a", 0o600);
    const before = fstatSync(log).size;
    const daemon = spawn(process.execPath, [QUORATED], { detached: true, stdio: ["ignore", log, log], cwd: "/" });
    closeSync(log);
    const ended = once(daemon, "exit").then(([code]) => {
      const said = readFileSync(LOG).subarray(before).toString().trim();
      throw new CommandError(ExitCode.error, said || `quorated ended at once with ${code}`);
    });
    await Promise.race([ended, waitUntilAnswers(START_MS, LOG)]);
    daemon.unref();
  },
  stop: () => orSay(run(process.execPath, [QUORATED, "--stop"])),
  enable: async () => {
    throw new CommandError(
      ExitCode.error,
      "systemd does not run here: whatever starts this machine must start quorated, too",
    );
  },
};

/** As a fault of its own would end it. Whatever watches over it may start it again. */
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

/** `log`: where a daemon that does not come up says why. */
export async function waitUntilAnswers(limitMs: Millis, log: string): Promise<void> {
  for (const end = performance.now() + limitMs; !(await answers()); ) {
    if (performance.now() > end) throw new CommandError(ExitCode.timeout, `quorated does not answer; see ${log}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
