/** Code shared by `quorated` and `quorate-witness`: option parsing, exit codes and fatal errors. */
import { readFile } from "node:fs/promises";
import { type Command, CommanderError, type OptionValues } from "commander";
import { describeUntrusted, examinePath } from "../agents/trusted-path.js";
import { decodeText } from "../core/model/text.js";
import { findArgumentProblem } from "../formats/common/lookalikes.js";
import { refuseRepeatedOptions } from "../formats/common/repeated-options.js";
import { type Log, type Logger, RateLimitedLog } from "./log.js";

/** The codes from 64 to 78 are those of sysexits(3). */
export const ExitCode = {
  ok: 0,
  usage: 64,
  /** The configuration file cannot be read. */
  noInput: 66,
  /** A bug in the program. */
  internal: 70,
  /** A system error, such as an address in use or an unwritable directory. */
  system: 71,
  /** The daemon must be restarted. */
  restart: 75,
  /** The configuration or a key is invalid. */
  configuration: 78,
  /** Another daemon is running, or the node was fenced. A service manager must not restart the daemon. */
  doNotRespawn: 100,
} as const;

/** An error that prevents startup. The message is printed as it is. */
export class StartupError extends Error {
  constructor(
    readonly exitCode: number,
    message: string,
  ) {
    super(message);
  }
}

/**
 * Parses `argv` with `command` and calls `run` with the options. Handles `--help` and `--version`, and prints usage and
 * start-up errors. Returns the exit code.
 */
export async function runProgram<Options extends OptionValues>(
  command: Command,
  argv: readonly string[],
  run: (options: Options) => Promise<void>,
): Promise<number> {
  // Agents inherit the umask. File modes must not depend on the shell that started the daemon.
  process.umask(0o022);
  command
    .version(`${command.name()} ${await programVersion()}`, "--version", "Show the version.")
    .helpOption("-h, --help", "Show this help.")
    .configureHelp({ helpWidth: 120 })
    .configureOutput({ outputError: (text, write) => write(text.replace(/^error/, command.name())) })
    .showHelpAfterError()
    .exitOverride();
  refuseRepeatedOptions(command);
  try {
    const problem = findArgumentProblem(argv);
    if (problem) throw new StartupError(ExitCode.usage, `${command.name()}: ${problem}`);
    await run(command.parse(argv, { from: "user" }).opts<Options>());
    return ExitCode.ok;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? ExitCode.ok : ExitCode.usage;
    if (!(error instanceof StartupError)) throw error;
    process.stderr.write(`${error.message}\n`);
    return error.exitCode;
  }
}

/** Returns the message that refuses a file which another user can change. Throws StartupError if that is unknown. */
export async function findTrustProblem(program: string, file: string): Promise<string | undefined> {
  const { untrusted } = await examinePath(file).catch(({ message }: Error) => {
    throw new StartupError(ExitCode.noInput, `${program}: cannot read ${file}: ${message}`);
  });
  return untrusted && `${program} does not use ${file}, because ${describeUntrusted(untrusted)}`;
}

/** Throws StartupError if the file cannot be read. `adviceIfMissing` tells the user how to create it. */
export async function readConfigFile(program: string, file: string, adviceIfMissing?: string): Promise<string> {
  return readFile(file).then(decodeText, (error: NodeJS.ErrnoException) => {
    const reason = error.code === "ENOENT" && adviceIfMissing ? `no such file; ${adviceIfMissing}` : error.message;
    throw new StartupError(ExitCode.noInput, `${program}: cannot read ${file}: ${reason}`);
  });
}

/** Reads the version from package.json. The path is relative to the compiled file in dist/src/daemon. */
export async function programVersion(): Promise<string> {
  const { version } = JSON.parse(await readFile(new URL("../../../package.json", import.meta.url), "utf8"));
  return version;
}

/**
 * Handles exceptions that nothing else caught. A failed system call in a timer or socket callback leaves the program's
 * state intact and is only logged. Anything else is a bug and goes to `onFatal`.
 */
export function handleUncaught(logger: Logger, onFatal: (error: unknown) => void): void {
  const log = new RateLimitedLog(logger);
  const handle = (error: unknown) => {
    if (error instanceof Error && "syscall" in error)
      log.warn(String(error.syscall), { err: error }, `a system call failed: ${error.message}`);
    else onFatal(error);
  };
  process.on("uncaughtException", handle).on("unhandledRejection", handle);
}

/** Exits without cleanup: the state in memory cannot be trusted, and peers notice closed connections immediately. */
export function failStop(log: Log, error: unknown): void {
  log.logger.fatal({ err: error }, `exiting after an internal error: ${error}`);
  log.flush();
  process.exit(ExitCode.internal);
}
