/**
 * What `quorated` and `quorate-witness` have in common as programs: options, the file that they are given, exit codes.
 *
 * 0 stopped as asked · 64 a wrong command line · 66 no configuration file · 78 a configuration or key of no use · 71 the
 * system is in the way (an address that is taken, a directory that cannot be written) · 70 a fault of the program ·
 * 75 the daemon needs to be restarted ·
 * 100 another daemon of this node is running, or the node was fenced (a service manager must not try again).
 */
import { readFile } from "node:fs/promises";
import { type Command, CommanderError, type OptionValues } from "commander";
import { type Logger, RateLimitedLog } from "./log.js";

export const ExitCode = {
  ok: 0,
  usage: 64,
  noInput: 66,
  internal: 70,
  system: 71,
  restart: 75,
  configuration: 78,
  doNotRespawn: 100,
} as const;

/** An end before anything has started: what to print, and the exit code. */
export class Refusal extends Error {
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
  try {
    await run(command.parse(argv, { from: "user" }).opts<Options>());
    return ExitCode.ok;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? ExitCode.ok : ExitCode.usage;
    if (!(error instanceof Refusal)) throw error;
    process.stderr.write(`${error.message}\n`);
    return error.exitCode;
  }
}

export async function readConfigFile(program: string, file: string): Promise<string> {
  return readFile(file, "utf8").catch((error: Error) => {
    throw new Refusal(ExitCode.noInput, `${program}: cannot read ${file}: ${error.message}`);
  });
}

/** Seen from the compiled code: dist/src/daemon. */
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
