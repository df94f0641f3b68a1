/** The `quorated` program: reads the configuration and runs one node. Exit codes are in program.ts. */

import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { Command, Option } from "commander";
import { formatProblem } from "../formats/common/problem.js";
import { DEFAULT_PATHS, type QuorateConfig } from "../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../formats/node-config/quorate-yaml.js";
import { releaseFreeMemoryRegularly } from "../linux/process.js";
import { processStartTime } from "../linux/process-start-time.js";
import { withAnnouncedNodes } from "./config/announced-nodes.js";
import { readClusterKey } from "./config/cluster-key.js";
import { findLocalNode, thisMachine, withStoredIdentity } from "./config/local-node.js";
import {
  checkNode,
  checkResources,
  describeRequiredLevel,
  listUnits,
  readHistory,
  repairAddresses,
} from "./config/offline-commands.js";
import { waitUntilRecognized } from "./config/own-address.js";
import {
  choosePort,
  hasRunBefore,
  readKeyOrCopy,
  readPreviousSettings,
  removeRestartCopies,
  type ValidSettings,
} from "./config/previous-settings.js";
import { Daemon, type DaemonSettings } from "./daemon.js";
import { openLog } from "./log.js";
import {
  ExitCode,
  failStop,
  findTrustProblem,
  handleUncaught,
  programVersion,
  readConfigFile,
  runProgram,
  StartupError,
} from "./program.js";
import { StateFormatError } from "./store/state-format.js";
import { findLockHolder, StateDirectoryInUse } from "./store/state-lock.js";
import { StateDirectoryError } from "./store/state-owner.js";
import { lockProgram, setRealtimePriority } from "./system/priority.js";
import { checkPrivateDirectory } from "./system/private-directory.js";
import { witnessKey } from "./witness/tls.js";

const DEFAULT_CONFIG = DEFAULT_PATHS.configFile;
interface Options {
  readonly config: string;
  readonly check?: boolean;
  readonly repairAddresses?: boolean;
  readonly listUnits?: boolean;
  readonly requiredLevel?: boolean;
  readonly witnessKey?: boolean;
  readonly stop?: boolean;
  readonly restart?: boolean;
  readonly crash?: boolean;
}

/** The options that cannot be combined with one that ends the daemon. */
const OTHER_ACTIONS = ["check", "repairAddresses", "listUnits", "requiredLevel", "witnessKey", "restart"];

const STOP_POLL_MS = 50;
/** Also named by RestartKillSignal in the unit file. */
const RESTART_SIGNAL = "SIGUSR2";

const PROGRAM = "quorated";

export async function quorated(argv: readonly string[]): Promise<number> {
  const command = new Command(PROGRAM)
    .description("Run the Quorate cluster daemon on this node.")
    .option("--config <file>", "The node's configuration file.", DEFAULT_CONFIG)
    .option("--check", "Check the configuration, the stored addresses and the key against this machine, then exit.")
    .option(
      "--repair-addresses",
      "While the daemon is stopped: use the file's node addresses instead of the stored ones.",
    )
    .option("--list-units", "Print the systemd units that the cluster starts or replaces, then exit.")
    .option("--required-level", "Print the feature level that the stored configuration needs, and why, then exit.")
    .option("--witness-key", "Print the key that quorate-witness needs for this cluster, then exit.")
    .addOption(
      new Option("--stop", "Stop the running daemon and wait until it has moved its resources away.").conflicts(
        OTHER_ACTIONS,
      ),
    )
    .option(
      "--restart",
      "Make the running daemon announce a restart, and wait until it has exited. Does not start the next one.",
    )
    .addOption(
      new Option(
        "--crash",
        "Kill the running daemon, for testing. The node counts as lost unless it is restarted in time.",
      ).conflicts(OTHER_ACTIONS),
    );
  return runProgram<Options>(command, argv, async (options) => {
    // A daemon must be stoppable even if this machine has lost its address or its key.
    if (options.stop || options.crash)
      return stopRunningDaemon((await readVersions(options)).chosen.config, options.stop ? "SIGTERM" : "SIGKILL");
    const startsDaemon = Object.keys(options).every((name) => name === "config");
    const settings = await readSettings(options, startsDaemon);
    if (options.check) await printResult(settings, checkNode);
    else if (options.repairAddresses) await printResult(settings, repairAddresses);
    else if (options.listUnits) await printResult(settings, listUnits);
    else if (options.requiredLevel) await printResult(settings, describeRequiredLevel);
    else if (options.witnessKey) process.stdout.write(`${formatWitnessKey(settings)}\n`);
    else if (options.restart) await requestRestart(settings);
    else await run(settings);
  });
}

async function printResult(settings: DaemonSettings, command: typeof checkNode): Promise<void> {
  const lines = await command(settings).catch((error: Error) => {
    throw error instanceof StartupError ? error : toStartupError(settings.config, error);
  });
  process.stdout.write(lines.map((line) => `${line}\n`).join(""));
}

/** Leaves the daemon running if this version could not start on its state, as after a downgrade. */
async function requestRestart(settings: DaemonSettings): Promise<void> {
  await readHistory(settings).catch((error: Error) => {
    throw toStartupError(settings.config, error);
  });
  await stopRunningDaemon(settings.config, RESTART_SIGNAL);
}

async function stopRunningDaemon({ stateDir }: QuorateConfig, signal: NodeJS.Signals): Promise<void> {
  const pid = await Promise.try(findLockHolder, stateDir).catch((error: Error) => {
    throw new StartupError(ExitCode.system, `quorated: cannot stop the daemon: ${error.message}`);
  });
  if (pid === undefined) return;
  process.kill(pid, signal);
  while (processStartTime(pid) !== undefined) await delay(STOP_POLL_MS);
}

function formatWitnessKey({ config, clusterKey }: DaemonSettings): string {
  return witnessKey(config.cluster, clusterKey).toString("hex");
}

type FileResult = ({ readonly ok: true } & ValidSettings) | { readonly ok: false; readonly reason: string };

async function readNodeFile({ config: file, check }: Options): Promise<FileResult> {
  const trustProblem = await findTrustProblem(PROGRAM, file);
  // Ansible, for one, has a draft checked in its user's home before it installs it.
  const isDraft = check && resolve(file) !== DEFAULT_CONFIG;
  if (trustProblem && !isDraft) return { ok: false, reason: trustProblem };
  if (trustProblem) process.stderr.write(`warning: ${trustProblem}\n`);
  const advice = "create a cluster with `crm cluster init`, or join one with `crm cluster join`";
  const text = await readConfigFile(PROGRAM, file, advice);
  const parsed = parseQuorateYaml(text, file);
  if (parsed.kind === "ok") return { ok: true, text, config: parsed.config };
  return { ok: false, reason: parsed.problems.map(formatProblem).join("\n") };
}

function chooseVersion(current: FileResult, previous: ValidSettings | undefined): ValidSettings {
  if (current.ok) return current;
  if (previous) return previous;
  throw new StartupError(ExitCode.configuration, current.reason);
}

function mayFallBack({ check, repairAddresses }: Options): boolean {
  return !check && !repairAddresses;
}

/** Returns the node's file, its last valid copy, and the one of them that applies. */
async function readVersions(options: Options) {
  const current = await readNodeFile(options);
  const previous = mayFallBack(options) ? await readPreviousSettings(options.config) : undefined;
  return { current, previous, chosen: chooseVersion(current, previous) };
}

async function readSettings(options: Options, mayWait: boolean): Promise<DaemonSettings> {
  const file = options.config;
  const { current, previous, chosen } = await readVersions(options);
  const { text, config: written } = chosen;
  await checkDirectories(written);
  const stored = await withStoredIdentity(written);
  const key = await (mayFallBack(options) ? readKeyOrCopy(stored) : readClusterKey(stored.keyFile));
  const config = mayWait && key.ok ? await withAnnouncedNodes(stored, key.key, thisMachine()) : stored;
  if (mayWait)
    await waitUntilRecognized(config, file).catch((error: Error) => {
      throw toStartupError(config, error);
    });
  const self = findLocalNode(config, thisMachine());
  const errors = [self, key].flatMap((each) => (each.ok ? [] : [`${file}: ${each.reason}`]));
  if (!self.ok || !key.ok) throw new StartupError(ExitCode.configuration, errors.join("\n"));
  const port = await choosePort(config, self.name, previous?.config.port);
  return {
    config: { ...config, port },
    file: { path: file, text, config: written, port, isValid: current.ok },
    self: self.name,
    clusterKey: key.key,
    version: await programVersion(),
  };
}

/**
 * Rejects unless the state and run directories are private. It also precedes a restart, so that a daemon does not exit
 * if its successor would refuse to start.
 */
async function checkDirectories(config: QuorateConfig): Promise<void> {
  await Promise.all([config.stateDir, config.runDir].map(checkPrivateDirectory)).catch((error: Error) => {
    throw toStartupError(config, error);
  });
}

async function run(settings: DaemonSettings): Promise<void> {
  // A node that has run before may have resources to look after. It starts anyway, and reports the problem.
  if (!hasRunBefore(settings.config)) await checkResources(settings);
  const log = openLog(settings.config.logLevel, { node: settings.self });
  const onFatal = (error: unknown) => failStop(log, error);
  handleUncaught(log.logger, onFatal);
  releaseFreeMemoryRegularly();
  for (const warning of [setRealtimePriority(), lockProgram()]) if (warning) log.logger.warn(warning);
  let stopRequested = false;
  const onExit = (reason: string, final: boolean, isRequested = false) => {
    stopRequested ||= isRequested;
    log.logger[final ? "error" : "info"](`quorated exiting: ${reason}`);
    log.flush();
    if (stopRequested || final) removeRestartCopies(settings.config);
    // The unit has Restart=on-failure, so only a requested stop may exit with 0.
    process.exit(final ? ExitCode.doNotRespawn : stopRequested ? ExitCode.ok : ExitCode.restart);
  };
  const interruption = new AbortController();
  const starting = Daemon.start(settings, log.logger, { onExit, onFatal, interrupted: interruption.signal });
  // A signal during startup must not kill the daemon: its predecessor may have left resources running.
  const whenStarted = (action: (daemon: Daemon) => void) => {
    interruption.abort();
    void starting.then(action, () => undefined);
  };
  const stop = () => {
    stopRequested = true;
    whenStarted((daemon) => daemon.shutDown());
  };
  process.on(RESTART_SIGNAL, () => whenStarted((daemon) => daemon.restart()));
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, stop);
  // Keep running if the terminal closes.
  process.on("SIGHUP", () => undefined);
  await starting.catch((error: Error) => {
    if (error.name === "AbortError") onExit("stopped while waiting for its address", false);
    throw toStartupError(settings.config, error);
  });
}

function toStartupError(config: QuorateConfig, error: Error): StartupError {
  // Errors from the store worker keep their name, but not their class.
  if (error.name === StateDirectoryInUse.name)
    return new StartupError(ExitCode.doNotRespawn, `quorated: ${error.message}`);
  if (error.name === StateFormatError.name)
    return new StartupError(ExitCode.configuration, `quorated: cannot start: ${error.message}`);
  if (error.name === StateDirectoryError.name)
    return new StartupError(ExitCode.system, `quorated: cannot start: ${error.message}`);
  const { code } = error as NodeJS.ErrnoException;
  if (code === undefined && error.name !== "Error") throw error;
  const hint =
    code === "EADDRINUSE"
      ? `; does another program use port ${config.port}? Beside corosync, set \`port: 5415\` in quorate.yaml on all nodes`
      : code === "EADDRNOTAVAIL"
        ? "; none of this node's configured addresses exists on this machine: check quorate.yaml and `ip address`"
        : "";
  return new StartupError(ExitCode.system, `quorated: cannot start: ${error.message}${hint}`);
}
