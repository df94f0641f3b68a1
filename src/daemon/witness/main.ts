/** The `quorate-witness` program: a tie-breaking vote for clusters with an even number of nodes. */
import { stat } from "node:fs/promises";
import { Command } from "commander";
import { isSystemdRunning } from "../../agents/systemd/unit-name.js";
import { shellQuote } from "../../core/model/shell.js";
import { formatProblem } from "../../formats/common/problem.js";
import { parseWitnessYaml, type WitnessConfig } from "../../formats/node-config/witness-yaml.js";
import { initgroups, seteuid, setgid, setuid } from "../../linux/credentials.js";
import { readClusterKey } from "../config/cluster-key.js";
import { type Log, openLog } from "../log.js";
import {
  ExitCode,
  failStop,
  findTrustProblem,
  handleUncaught,
  programVersion,
  readConfigFile,
  runProgram,
  StartupError,
} from "../program.js";
import { checkWitnessStateFormat } from "../store/state-format.js";
import { userIds } from "../system/accounts.js";
import { setRealtimePriority } from "../system/priority.js";
import { CorruptRevisionsFile } from "./revisions-file.js";
import { WitnessServer, type WitnessSettings } from "./server.js";

const DEFAULT_CONFIG = "/etc/quorate/witness.yaml";
interface Options {
  readonly config: string;
  readonly check?: boolean;
  readonly user?: string;
}

const PROGRAM = "quorate-witness";
/** `User=` of quorate-witness.service. */
const SERVICE_USER = "quorate-witness";

export async function quorateWitness(argv: readonly string[]): Promise<number> {
  const command = new Command(PROGRAM)
    .description("Provide a tie-breaking vote to one or more Quorate clusters.")
    .option("--config <file>", "The configuration file, with the listen address and the clusters.", DEFAULT_CONFIG)
    .option("--user <name>", "Run as this user. Root is used only to take the port, even from another user.")
    .option("--check", "Validate the configuration and the keys, then exit.");
  return runProgram<Options>(command, argv, async (options) => {
    const uid = options.user === undefined ? undefined : await actAs(options.user);
    const trustProblem = await findTrustProblem(PROGRAM, options.config);
    if (trustProblem) throw new StartupError(ExitCode.configuration, trustProblem);
    const config = await readConfig(options.config);
    if (options.check && process.geteuid?.() === 0 && uid === undefined && (await isForService(config))) {
      await actAs(SERVICE_USER);
      // The service's user must be able to read the configuration too.
      await readConfig(options.config);
    }
    const keys = await readKeys(config, options.config);
    await checkWitnessStateFormat(config.stateDir).catch((error: Error) => {
      throw new StartupError(ExitCode.configuration, `${PROGRAM}: cannot start: ${error.message}`);
    });
    if (options.check)
      process.stdout.write(`${options.config}: valid; serves these clusters: ${[...keys.keys()].join(", ")}\n`);
    else await run(config, keys, uid);
  });
}

/** Returns whether the witness will run as the service's user: systemd starts it, or that user owns one of the keys. */
async function isForService({ clusters }: WitnessConfig): Promise<boolean> {
  const account = await userIds(SERVICE_USER);
  if (!account) return false;
  if (isSystemdRunning()) return true;
  const files = await Promise.all(clusters.map(({ keyFile }) => stat(keyFile).catch(() => undefined)));
  return files.some((file) => file?.uid === account.uid);
}

/** Changes the groups and the effective user, so that root opens no file of that user. Returns the user's id. */
async function actAs(user: string): Promise<number> {
  try {
    const account = await userIds(user);
    if (!account) throw new Error("there is no such user; create it with useradd --system");
    if (process.geteuid?.() !== 0) throw new Error("only root can use --user");
    initgroups(user, account.gid);
    setgid(account.gid);
    seteuid(account.uid);
    return account.uid;
  } catch (error) {
    throw new StartupError(ExitCode.system, `${PROGRAM}: cannot run as ${user}: ${(error as Error).message}`);
  }
}

/** Suspends the effect of `actAs`, if `uid` is its result. */
async function asRoot<T>(uid: number | undefined, action: () => Promise<T>): Promise<T> {
  if (uid === undefined) return action();
  seteuid(0);
  return action().finally(() => seteuid(uid));
}

async function readConfig(file: string): Promise<WitnessConfig> {
  const text = await readConfigFile(PROGRAM, file);
  const parsed = parseWitnessYaml(text, file);
  if (parsed.kind === "ok") return parsed.config;
  throw new StartupError(ExitCode.configuration, parsed.problems.map(formatProblem).join("\n"));
}

async function readKeys(config: WitnessConfig, file: string): Promise<ReadonlyMap<string, Buffer>> {
  const hint = "print it on a node of that cluster with: quorated --witness-key";
  const results = await Promise.all(
    config.clusters.map(async ({ name, keyFile }) => ({
      name,
      key: await readClusterKey(
        keyFile,
        hint,
        `if the program runs as the right user, run: chown ${shellQuote(process.geteuid?.() ?? "USER")} ${shellQuote(keyFile)}`,
      ),
    })),
  );
  const errors = results.flatMap(({ name, key }) => (key.ok ? [] : [`${file}: cluster ${name}: ${key.reason}`]));
  if (errors.length > 0) throw new StartupError(ExitCode.configuration, errors.join("\n"));
  return new Map(results.flatMap(({ name, key }) => (key.ok ? [[name, key.key] as const] : [])));
}

async function run(config: WitnessConfig, keys: WitnessSettings["keys"], uid: number | undefined): Promise<void> {
  const log = openLog(config.logLevel, {});
  const priorityWarning = await asRoot(uid, async () => setRealtimePriority());
  if (priorityWarning) log.logger.warn(priorityWarning);
  const onFatal = (error: unknown) => failStop(log, error);
  handleUncaught(log.logger, onFatal);
  const { listen, port, longestLeaseMs, stateDir } = config;
  const settings = { listen, port, longestLeaseMs, stateDir, keys };
  const witness = await WitnessServer.open(settings, log.logger, (bind) => asRoot(uid, bind)).catch(
    (error: NodeJS.ErrnoException) => {
      if (error instanceof CorruptRevisionsFile) throw new StartupError(ExitCode.configuration, error.message);
      throw new StartupError(
        ExitCode.system,
        `quorate-witness: cannot start: ${error.message}${hintFor(error.code, port)}`,
      );
    },
  );
  // With an effective user of root, this also sets the real and saved users, and clears the capabilities of all threads.
  if (uid !== undefined) {
    seteuid(0);
    setuid(uid);
  }
  log.logger.info({ port, clusters: [...keys.keys()] }, `starting quorate-witness ${await programVersion()}`);
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => void shutDown(witness, log));
  process.on("SIGHUP", () => undefined);
}

async function shutDown(witness: WitnessServer, log: Log): Promise<void> {
  await witness.close();
  log.logger.info("quorate-witness exiting: shutdown requested");
  log.flush();
  process.exit(ExitCode.ok);
}

function hintFor(code: string | undefined, port: number): string {
  if (code === "EADDRINUSE") return `; does another program use port ${port}?`;
  return code === "EADDRNOTAVAIL" ? `; "listen" is not an address of this machine` : "";
}
